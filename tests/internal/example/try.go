package example

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"trial/internal/text/escape"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// Result has the parts of the JSON of simrun try that the tests read.
type Result struct {
	Verdict, Failure, Text, Hash string
	Faults, Notes                []string
	Broken                       struct {
		Kind, Code string
		Caveats    []string
		Events     []struct{ Kind string }
		Doubts     []struct{ Code, Text string }
	}
	Remarks       []struct{ Text string }
	SkippedFaults []any
	Runs          []struct {
		Hash, Situation            string
		Failed                     bool
		Records, Faults, VirtualMs int
		Checks                     map[string]int
	}
	Situations []struct{ Name, Faults, Result, Why string }
	Code       struct{ Lines int }
	Part       struct {
		Digest struct{ Given map[string]string }
	}

	Seconds float64 `json:"-"` // the CPU time of all processes
	json    string
}

// Expect checks that the report matches patterns of [trytest.ExpectJSON].
func (r Result) Expect(t testing.TB, patterns ...string) {
	t.Helper()
	trytest.ExpectJSON(t, 0, r.json, 0, patterns...)
}

// Try runs simrun try with one job. A shell reads the arguments.
func Try(t testing.TB, dir, arguments string) Result {
	t.Helper()
	return ResultOf(t, Command(t.Context(), t, dir, "exec simrun try --json --jobs 1 "+arguments))
}

// ResultOf runs a command that prints the JSON of a trial, and logs the report.
func ResultOf(t testing.TB, cmd *exec.Cmd) (r Result) {
	t.Helper()
	status, stdout, stderr := suite.Run(t, cmd)
	err := json.Unmarshal([]byte(stdout), &r)
	if err != nil {
		t.Fatalf("%v: exit status %d, %v\n%s%s", cmd, status, err, stdout, stderr)
	}
	r.Seconds, r.json = suite.CPU(cmd).Seconds(), stdout
	t.Logf("%v takes %.1f CPU seconds:\n%s%s", cmd, r.Seconds, stderr, r.Text)
	return r
}

// FoundBy returns the situation of the run that has failed.
func (r Result) FoundBy() string {
	for _, run := range r.Runs {
		if run.Failed {
			return run.Situation
		}
	}
	return ""
}

// Occurred returns the names of the situations that have occurred and passed.
func (r Result) Occurred() (names []string) {
	for _, s := range r.Situations {
		if s.Result == "occurred" {
			names = append(names, s.Name)
		}
	}
	return names
}

// Situations returns the flag that selects some situations, with quotes for a shell and a final space.
func Situations(names ...string) string {
	return "--situations " + escape.ShellWord(strings.Join(names, ",")) + " "
}

// MustPassIn requires that a situation occurs in a corrected service, and that the service passes it. A correction often has no
// unfinished record at the moment of the fault. Such a run proves little, so another seed follows.
func MustPassIn(t *testing.T, dir, situation, arguments string) {
	t.Helper()
	for seed := 1; seed <= 20; seed++ {
		r := Try(t, dir, fmt.Sprint("--seed ", seed, " ", Situations(situation), arguments))
		if r.Verdict != "pass" || r.Runs[0].Faults == 0 {
			t.Fatalf("the corrected service must pass %q: %s", situation, r.Failure)
		}
		if len(r.Occurred()) > 0 {
			return
		}
	}
	t.Errorf("%q must occur in the corrected service", situation)
}
