// Package mutation shows that tools/mutation builds its mutants with an overlay, and tells their fates. Run it after a change of
// that tool, and with a new version of Go.
package mutation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tools/mutation/planted"
)

func tool(t *testing.T, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), suite.Build(t, "tools/mutation"), args...)
	cmd.Dir = dir
	return cmd
}

func expect(t *testing.T, cmd *exec.Cmd, status int, parts ...string) {
	t.Helper()
	code, stdout, stderr := suite.Run(t, cmd)
	for _, part := range parts {
		trytest.Expect(t, code, stdout+stderr, status, regexp.QuoteMeta(part))
	}
}

// The folder testdata stands for the project, with a toy in place of the engine.
func TestMutantsWithKnownFates(t *testing.T) {
	dir := t.TempDir()
	trytest.Must(0, os.CopyFS(dir, os.DirFS("testdata")))
	trytest.Must(0, os.CopyFS(filepath.Join(dir, "tools/mutation/planted"), os.DirFS(suite.Path("tools/mutation/planted"))))
	trytest.Must(0, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module trial\n\ngo 1.27\n"), 0o666))
	args := strings.Fields("-seed 1 -mutants 100 -seeds 3 -packages ./toy -out out.json")
	const survivor = "survived    2x toy/account.go:18 Pay: drop a.Payments++"
	expect(t, tool(t, dir, args...), 0, "8 of 11 possible", "seed 1 fails without a mutant: false alarm\n  replay 1", survivor,
		"drop a.Balance -= n\n  wrong balance", "use > in a.Balance >= 0\n  wrong answer", "crash: panic: runtime error",
		"drop n--\n  crash: more than 16 MiB", "drop done = true\n  hang",
		"no change      toy/account.go:16", "detected: 5 of 6, 83 %")
	expect(t, tool(t, dir, append(args, "-retry", "out.json")...), 0, survivor, "mutants:  3,", "detected: 0 of 1")
}

func TestWrongPackagesAreRefused(t *testing.T) {
	for packages, want := range map[string]string{"./nowhere": "nowhere", "unicode/utf8": "utf8 is not in this module"} {
		expect(t, tool(t, suite.Path(), "-packages", packages), 1, want)
	}
}

// keepingGo is a go command that keeps the program of "go build -overlay FILE -o PROGRAM". Then it fails, which ends the tool before
// its long hunt.
const keepingGo = `#!/bin/sh
[ "$1" = build ] || exec "$REAL_GO" "$@"
"$REAL_GO" "$@" && cp "$5" "$KEPT" && echo the runner is kept
exit 1
`

func TestMutantsOfTheEngineCompileAndPassWhenOff(t *testing.T) {
	dir := t.TempDir()
	runner := exec.CommandContext(t.Context(), filepath.Join(dir, "runner"))
	trytest.Must(0, os.WriteFile(filepath.Join(dir, "go"), []byte(keepingGo), 0o700))
	plant := tool(t, suite.Path(), "-seed", "1", "-mutants", fmt.Sprint(planted.Max))
	plant.Env = append(plant.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "REAL_GO="+suite.Tool(t, "go"), "KEPT="+runner.Path)
	expect(t, plant, 1, "the runner is kept")

	orders, outcomes := json.NewEncoder(trytest.Must(runner.StdinPipe())), json.NewDecoder(trytest.Must(runner.StdoutPipe()))
	runner.Stderr = t.Output()
	err := runner.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = runner.Wait() }) // the end of the test kills it
	for seed := range uint64(3) {
		var out planted.Outcome
		err := cmp.Or(orders.Encode(planted.Order{Seed: seed + 1}), outcomes.Decode(&out))
		if err != nil || out.Failure != "" || len(out.Changed) < planted.Max/10 {
			t.Errorf("%s: error %v, failure %q, %d mutants would change a value", out.Replay, err, out.Failure, len(out.Changed))
		}
	}
}
