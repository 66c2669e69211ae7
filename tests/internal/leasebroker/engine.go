package leasebroker

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/linux"
	"trial/sim/service/enginefile"
	"trial/tests/internal/example"
)

// Load loads a description with one node, in which SELF is the test binary.
func Load(t *testing.T, text string) (*plan.Engine, error) {
	if err := linux.VirtualTime(); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir()) // for the logs of a first run that fails
	file := filepath.Join(t.TempDir(), "broker.yaml")
	example.Must(0, os.WriteFile(file, []byte("max_brokers: 1\n"+strings.ReplaceAll(text, "SELF", example.Must(os.Executable()))), 0o666))
	return enginefile.Load(file, io.Discard)
}

// Plan returns a plan with one producer and some faults.
func Plan(e *plan.Engine, faults string) plan.Plan {
	p := example.Must(plan.ParseFor(`plan 2
for 14s
brokers 1
net latency=1ms bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=1ms bytes.per.ms=1000000
topic t partitions=1 replicas=1
client c1 producer partitions=1 rate=2
faults
`+faults, e.Name))
	p.SetEngine(e)
	return p
}

// Expect requires a pass without a skipped fault, and patterns in the notes or the logs.
func Expect(t *testing.T, r run.Result, patterns ...string) {
	t.Helper()
	all := strings.Join(r.Notes, "\n") + "\n" + fmt.Sprint(r.Logs)
	missing := slices.DeleteFunc(slices.Clone(patterns), func(p string) bool { return regexp.MustCompile(p).MatchString(all) })
	if r.Verdict != run.Pass || r.Skipped > 0 || len(missing) > 0 {
		t.Errorf("%v%s; skipped %q; missing %q in:\n%s", r.Plan.Faults, r.Sentence(), r.Missed, missing, all)
	}
}
