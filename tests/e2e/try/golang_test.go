package try

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// goService accepts each order, and calls the endpoint for it. Its argument is a further mistake.
const goService = `package main

import ("bytes"; "fmt"; "io"; "log"; "net/http"; "os")

type refusal struct{ status string }

func (r refusal) Error() string { os.Exit(9); return "" } // the agent must not call it

func post(order []byte) error {
	r, err := http.Post(os.Getenv("ENDPOINT_URL")+"/charge", "text/plain", bytes.NewReader(order))
	if err != nil {
		return fmt.Errorf("post: %w", err)
	}
	r.Body.Close()
	if r.StatusCode != 200 {
		return refusal{r.Status}
	}
	return nil
}

func charge(order []byte) error {
	if err := post(order); err != nil {
		return err
	}
	return nil
}

func main() {
	switch _, err := os.Open("missing"); {
	case os.Args[1] == "panics":
		panic("no database")
	case os.Args[1] == "exits" && err != nil:
		log.Fatal(err)
	}
	http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		order, _ := io.ReadAll(r.Body)
		if os.Args[1] == "skips" && bytes.Contains(order, []byte("7")) {
			return
		}
		if err := charge(order); err != nil {
			log.Print("not charged")
		}
	}))
}
`

func TestTheCodeOfAGoPackageIsWatched(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Setenv("TRIAL_CACHE", t.TempDir())
	dir, artifacts := t.TempDir(), t.TempDir()
	write := func(name, text string) { trytest.Must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666)) }
	write("go.mod", "module shop\ngo 1.16\n")
	write("main.go", goService)
	var flags []string
	try := func(command, faults string, want int, patterns ...string) string {
		t.Helper()
		write("trial.yaml", trials.OrdersTrial(command))
		code, output := trials.JSON(t, slices.Concat([]string{"try", "-v", dir + "/trial.yaml", "--artifacts", artifacts, "--shrink-runs=0", "--faults", faults}, flags)...)
		expectReportOrUsage(t, code, output, want, patterns...)
		return output
	}
	const refusal = "brief: 1s refuse call at endpoint with 503 for 1s"
	try(". works", "brief: 1s kill app-1 before line main.go:14 for 1s", cli.ExitPass, "shortfalls: []",
		"code: {handlers: 4, handlersRun: 0, handlersNeverRun: ['main.go:12', 'main.go:23', 'main.go:33', 'main.go:41']}")
	try(". skips", "none", cli.ExitFail, `inCode: [{code: line-for-record, places: [
		{role: unusual, file: main.go, line: 38, function: main.func, source: return}, {role: condition, file: main.go, line: 37}]}]`)
	try(". panics", "none", cli.ExitFail, `inCode: [{code: uncaught-exception, text: '~panic .*app-1.*no database',
		places: [{role: exception, file: main.go, line: 31, function: main}]}]`)
	try(". exits", "none", cli.ExitFail, `inCode: [{code: uncaught-exception, text: '~fs.PathError .*app-1.*open missing',
		places: [{role: exception, file: main.go, line: 29, function: main}]}]`)
	first := try("go run . works", refusal, cli.ExitFail, `inCode: [
		{code: swallowed-exception, text: '~main.refusal.*503', places: [{role: handler, file: main.go, line: 41, function: main.func},
			{role: exception, file: main.go, line: 22, function: charge}, {role: caller, file: main.go, line: 40}]},
		{code: line-for-record, places: [{role: unusual, file: main.go, line: 16, function: post}]}]`)

	t.Setenv("TRIAL_CACHE", filepath.Join(t.TempDir(), "the cache of another computer"))
	flags = []string{"--verify", "--recorded", regexp.MustCompile(`--recorded (\S+)`).FindStringSubmatch(trials.Read(t, first).Replay)[1]}
	try("go run . works", refusal, cli.ExitFail, identical)
	flags = []string{"--code=off"}
	try(". works", refusal, cli.ExitFail, "inCode: [], code: null")
	flags = nil
	trytest.Must(exec.Command("go", "-C", dir, "build").Output())
	try("./shop works", "none", cli.ExitPass, "remarks: [{code: not-instrumented, text: '~go run'}]")
	write("more.go", "package main\nvar _trial_ int")
	try(". works", "none", cli.ExitPass, "code: null, remarks: [{level: note, text: '~(?s)app .*_trial_ already declared'}]")
	write("more.go", "package main\nfunc f() { unused := `` \n return }")
	try(". works", "none", cli.ExitUsage, "more.go:2:12: declared and not used")
}
