package try

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/report/timeline"
	"trial/sim/testkit/pagetest"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// writerTrial has a service that appends the key of each record to a file in its volume.
const writerTrial = `
services:
  app: {command: SERVICE file, replicas: 1, volumes: [data], environment: {DB_PASSWORD: hunter2hunter2}}
load: [{topic: orders}]
promises: [at-least-once: {rows: SERVICE rows, on: app}]
`

// answer is the result of --exec at one moment.
type answer struct {
	State, Stdout, Stderr string
	Status                int
}

func answersIn(t *testing.T, output string) (all []answer) {
	t.Helper()
	for line := range strings.Lines(output) {
		var a answer
		if json.Unmarshal([]byte(line), &a) == nil {
			all = append(all, a)
		}
	}
	return all
}

func TestALookRunsCommandsInAFrozenRun(t *testing.T) {
	cases{
		"a command sees the state of its moment":                 seeEachMoment,
		"it reaches a server that stands still":                  reachAServer,
		"a shell reads a pipe and outlives a command that hangs": typeIntoAShell,
	}.run(t)
}

func seeEachMoment(t *testing.T) {
	const faults = "2s pause app-1 for 2s; 6s kill app-1 for 2s"
	dir := t.TempDir()
	trials.File(t, writerTrial, nil, "--faults", faults, "--artifacts", dir, "--keep-output")
	log := trytest.Must(os.ReadFile(dir + "/output.log"))
	at := func(note string, later float64) string {
		seconds := regexp.MustCompile(`([\d.]+)s app-1 \* ` + note).FindSubmatch(log)[1]
		return strconv.FormatFloat(trytest.Must(strconv.ParseFloat(string(seconds), 64))+later, 'f', 3, 64) + "s"
	}
	moments := []string{at("is paused", -1), at("is paused", 1), at("is killed", -0.001), at("is killed", 0), "end"}
	code, output := trials.File(t, writerTrial, nil, "--faults", faults, "--json", "--at", strings.Join(moments, ","),
		"--exec", "wc -l <data/rows; sleep 30; wc -l <data/rows; rm data/rows; echo {{machine}} $DB_PASSWORD >&2; test -d /proc/100/task/101")
	answers := answersIn(t, output)
	if code != 1 || len(answers) != len(moments) {
		t.Fatalf("exit code %d:\n%s", code, output)
	}
	var rows []int
	for i, state := range []string{"running", "paused", "running", "down", "running"} {
		a := answers[i]
		counts := strings.Fields(a.Stdout)
		if a.State != state || len(counts) != 2 || counts[0] != counts[1] || a.Stderr != "app-1 [hidden DB_PASSWORD]\n" || (a.Status != 0) != (state == "down") {
			t.Fatalf("at %s: %+v", moments[i], a)
		}
		rows = append(rows, trytest.Must(strconv.Atoi(counts[0])))
	}
	if !slices.IsSorted(rows) || len(slices.Compact(slices.Clone(rows))) != 4 {
		t.Errorf("the rows are %v", rows)
	}
}

func reachAServer(t *testing.T) {
	const trial = `
services:
  store: {command: SERVICE counter, port: 7000}
  job: {command: "true", restart: "no"}
  app: {command: SERVICE counts, replicas: 1, port: 8000, depends_on: [store, job]}
load: [{topic: orders}]
promises: [at-least-once: {topic: invoices}]
`
	get := trials.App(t) + " " + testapp.Service + " get "
	code, output := trials.File(t, trial, nil, "--faults", "1s pause store for 5m", "--at", "18s", "--on", "app", "--json",
		"--exec", get+"store:7000; sleep 20; "+get+"store:7000; "+get+"localhost:8000")
	answers := answersIn(t, output)
	if code != 0 || len(answers) != 1 {
		t.Fatalf("exit code %d:\n%s", code, output)
	}
	counts := strings.Fields(answers[0].Stdout)
	if len(counts) != 3 || len(slices.Compact(counts)) != 1 || len(counts[0]) != 2 {
		t.Errorf("want one count of a part of the records, three times: %+v", answers[0])
	}
}

func typeIntoAShell(t *testing.T) {
	cmd := trials.Command(t, "try", "--in", "orders", "--out", "invoices", "--faults", "none", "--at", "1s", "--on", "app-2", "--shell", "--", trials.App(t), testapp.Service)
	cmd.Stdin = strings.NewReader("x=$HOSTNAME\nsleep 1000\nread y\ntyped\necho $x $y\nexit 7")
	output, _ := cmd.CombinedOutput() // the exit code tells the error
	trytest.Expect(t, cmd.ProcessState.ExitCode(), string(output), 7, "== app-2 at 1.000s", "killed after 1m0s", "app-2 typed\n")
}

func TestAServiceThatStandsStillShowsItsStacksAndOutput(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,--faults,calm,--within,5s,-e,DB_PASSWORD=hunter2hunter2,--artifacts,"+t.TempDir(), "hangs")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `stacks: ['~app-\d', '~goroutine 1: sync.Mutex.Lock', '~lockTwice \(service.go:\d+\)']`,
		`look: '~^simrun try --at end --on app-\d --shell --in orders'`)
	r := trials.Read(t, output)
	trytest.Expect(t, 0, trytest.ReadText(t, r.Artifacts["stacks"]), 0, "== app-", "lockTwice", "== app-", "PollRecords")
	page := pagetest.Read[timeline.Doc](t, r.Artifacts["timeline"])
	if !slices.ContainsFunc(page.Output, func(l timeline.Line) bool {
		return l.Text == "<b>locks</b> with [hidden DB_PASSWORD]" && strings.Contains(r.Stacks[0], page.Nodes[l.Node].Name)
	}) {
		t.Errorf("the timeline has the output %+v", page.Output)
	}
}

func TestWhyFindsTheFaultThatLostARecord(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	why := func(faults string) (int, string) {
		code, stdout, stderr := trials.Simrun(t, "why", "--replicas=1", "--partitions=1", "--rate=4", "--within=15s", "--futures", "2", "--in", "orders", "--out", "invoices", "--seed", "1", "--faults", faults,
			"--", trials.App(t), testapp.Service, "commit-first")
		return code, stdout + stderr
	}
	code, output := why("1s pause n2 for 0.1s; 3s kill app-1 after commit for 1s; 8s pause n2 for 0.1s")
	trytest.Expect(t, code, output, cli.ExitFail, "not in invoices", "was inevitable after", `At that time:\n +[\d.]+s  FAULT: app-1 is killed just after a commit, and restarts 1s later\n\n`,
		`look: simrun try --at [\d.]+s --on app-1 --shell --in orders`)
	code, output = why("none")
	trytest.Expect(t, code, output, cli.ExitPass, "no failure to explain")
	code, output = why("all")
	trytest.Expect(t, code, output, cli.ExitUsage, "replay line")
}

func TestLookingAndDebuggingSayWhatIsWrongInTheirRun(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, c := range []struct {
		flags, want string
		code        int
	}{
		{"--at,1h,--exec,true", "the run ends at", cli.ExitUsage},
		{"--at,1s,--exec,no-such-tool", "not found", 127},
		{"--at,1s,--exec,sleep 9,--exec-timeout,5s", "killed after 5s", 124},
		{"--debug", "app-1 ran no JVM, Node or Python", cli.ExitUsage},
		{"--debug,--at,1h", "the run ends at", cli.ExitUsage},
	} {
		code, output := trials.Service(t, single+",--out,invoices,--faults,none,"+c.flags, "")
		trytest.Expect(t, code, trytest.Unbroken(output), c.code, c.want)
	}
}
