package run

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
	"trial/disk/spill"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// sameWithLittleMemory runs a plan in memory, and with a limit so low that nearly everything is in the file.
func sameWithLittleMemory(t *testing.T, seed uint64, draw scenario.Options, o RunOptions) (res Result, fileBytes int64) {
	t.Helper()
	p, err := scenario.Draw(seed, draw)
	if err != nil {
		t.Fatal(err)
	}
	want := runWithFile(p, o)
	o.file = spill.New(48 << 10)
	defer o.file.Close()
	got := runWithFile(p, o)
	got.Plan, want.Plan = plan.Plan{}, plan.Plan{}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s, seed %d: the result depends on the memory limit (-in memory +in the file):\n%s", draw.Scenario, seed, diff)
	}
	return got, o.file.Size()
}

func TestTheResultDoesNotDependOnTheMemoryLimit(t *testing.T) {
	for _, name := range []string{"mixed", "compaction", "pipelines", "groups"} {
		t.Run(name, func(t *testing.T) {
			if _, size := sameWithLittleMemory(t, 2, scenario.Options{Scenario: name, For: 8 * clock.Second}, RunOptions{}); size == 0 {
				t.Error("nothing was moved to the file")
			}
		})
	}
}

func TestARunNeedsNoTemporaryDirectory(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv("TMPDIR", missing)
	t.Setenv("TMP", missing)
	if _, size := sameWithLittleMemory(t, 5, scenario.Options{For: 8 * clock.Second}, RunOptions{}); size != 0 {
		t.Errorf("the file has %d bytes", size)
	}
}
