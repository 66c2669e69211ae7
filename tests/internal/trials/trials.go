// Package trials runs the built simrun try with the built test service, and has the cases that several suites use.
//
// # Invariants
//
//   - it sees only what a user sees: the exit code, the output and the files
//
// Not here: what unit tests need, too (sim/testkit/trytest).
package trials

import (
	"encoding/json"
	"os/exec"
	"slices"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// App returns the path of the test service. Package testapp describes its arguments.
func App(t *testing.T) string {
	t.Helper()
	return suite.Build(t, "tests/internal/app")
}

// Command returns a command of simrun that ends with the test.
func Command(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), suite.Simrun(t), args...)
	cmd.Args[0] = "simrun" // the commands in a report begin with it
	return cmd
}

// Simrun runs simrun to its end. The log of the test gets the arguments and the cost.
func Simrun(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	cmd := Command(t, args...)
	code, stdout, stderr = suite.Run(t, cmd)
	t.Logf("%.2f CPU s: %.200q", suite.CPU(cmd).Seconds(), cmd.Args)
	return code, stdout, stderr
}

// JSON runs a command of simrun with --json, for [trytest.ExpectJSON]. The output is stdout and then stderr, which has usage errors.
func JSON(t *testing.T, args ...string) (code int, output string) {
	t.Helper()
	if !slices.Contains(args, "--json") {
		args = slices.Concat(args[:1], []string{"--json"}, args[1:])
	}
	code, stdout, stderr := Simrun(t, args...)
	return code, stderr + stdout // the report must be the last JSON line, and a shard also logs JSON
}

// Read returns the report in an output of [JSON].
func Read(t *testing.T, output string) (r Report) {
	t.Helper()
	trytest.ReadJSON(t, output, &r)
	return r
}

// Service is [JSON] with the arguments of [trytest.ServiceArgs].
func Service(t *testing.T, flags, words string) (code int, output string) {
	t.Helper()
	return JSON(t, trytest.ServiceArgs(App(t), flags, words)...)
}

// File is [JSON] with the arguments of [trytest.FileArgs].
func File(t *testing.T, text string, files map[string]string, flags ...string) (code int, output string) {
	t.Helper()
	return JSON(t, trytest.FileArgs(t, App(t), text, files, flags...)...)
}

// Collect merges the shards in some folders. It returns the text of all trials, and the report of the first one.
func Collect(t *testing.T, folders ...string) (code int, text string, first Report) {
	t.Helper()
	code, stdout, stderr := Simrun(t, append([]string{"collect", "--json"}, folders...)...)
	var all struct {
		Text   string
		Trials []Report
	}
	err := json.Unmarshal([]byte(stdout), &all)
	if err != nil || len(all.Trials) == 0 {
		t.Fatalf("exit code %d, %v:\n%s%s", code, err, stdout, stderr)
	}
	return code, all.Text, all.Trials[0]
}

// Report has the fields of simrun try --json that tests read.
type Report struct {
	Verdict, Text, Headline, Failure   string
	Hash, Replay, Confirm, Engine      string
	RealTime, FailedAgain, BudgetEnded bool
	Reused, Untried                    int
	Notes, Stacks, Faults, Output      []string
	Remarks                            []struct{ Level, Code, Subject, Text, Replay string }
	Runs, Account                      []any
	Artifacts                          map[string]string
	Broken                             struct{ Kind, Code string }
	Kept                               []struct{ Result string }
	Offers                             []struct{ Keep, Accept string } `json:"mistakes"`
	Confirmations                      []struct {
		RealTime bool
		Result   string
		Report   Report
	}
}
