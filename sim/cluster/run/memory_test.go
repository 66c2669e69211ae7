package run

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"trial/checks"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// sameWithLittleMemory runs a plan twice. The second time nearly all events of the history are packed.
func sameWithLittleMemory(t *testing.T, seed uint64, draw scenario.Options, o RunOptions) Result {
	t.Helper()
	p, err := scenario.Draw(seed, draw)
	if err != nil {
		t.Fatal(err)
	}
	want := Run(p, o)
	o.unpacked = 750
	got := Run(p, o)
	got.Plan, want.Plan = plan.Plan{}, plan.Plan{}
	if diff := cmp.Diff(want, got, cmpopts.IgnoreUnexported(checks.Violation{})); diff != "" {
		t.Errorf("%s, seed %d: the result depends on the memory limit (-unpacked +packed):\n%s", draw.Scenario, seed, diff)
	}
	return got
}

func TestTheResultDoesNotDependOnTheMemoryLimit(t *testing.T) {
	for _, name := range []string{"mixed", "compaction", "pipelines", "groups"} {
		t.Run(name, func(t *testing.T) {
			sameWithLittleMemory(t, 2, scenario.Options{Scenario: name, For: 8 * clock.Second}, RunOptions{})
		})
	}
}
