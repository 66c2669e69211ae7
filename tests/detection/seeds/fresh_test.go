// Package seeds shows that the correct engine passes: with fresh seeds, with each stored plan twice, and in the wide runs of the
// unit tests' sweeps.
//
// The fresh seeds derive from a checksum of the sources.
//
// The white-box rules W18, W16, G9 and V12 cause the most false alarms. They stay, because no other rule detects some mutants;
// BenchmarkOnlyOneRule in tests/benchmarks/mutants lists those.
package seeds

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

// batchSeeds is the number of seeds of a default simrun run.
const batchSeeds = 125

// A failure is a bug of the engine or a false alarm. Its plan belongs into seeds/, because the fix changes the fresh seeds.
func TestFreshSeedsPass(t *testing.T) {
	table := evidence.Table{Name: "fresh-seeds"}
	table.Add("command", fmt.Sprintf("CPU seconds for %d seeds", batchSeeds))
	first, complete := detect.FreshSeed(t), true
	for _, c := range []struct {
		mode, command string
		batches       int
	}{{"budget", "run", 6}, {"unbounded", "run --mode unbounded", 2}} {
		var names []string
		for i := range c.batches {
			names = append(names, fmt.Sprint(c.mode, "-", i+1))
		}
		times, whole := detect.Rows(t, names, func(t *testing.T, i int) time.Duration {
			return runBatch(t, c.command, first+uint64(i*batchSeeds))
		})
		complete = complete && whole
		if !whole {
			continue
		}
		var cpu time.Duration
		for _, d := range times {
			cpu += *d
		}
		table.Add("`simrun "+c.command+"`", fmt.Sprintf("%.0f", cpu.Seconds()/float64(c.batches)))
	}
	if complete {
		detect.Publish(t, table)
	}
}

// runBatch requires that a command passes its default number of seeds, and returns its CPU time.
func runBatch(t *testing.T, command string, first uint64) time.Duration {
	cmd := exec.Command(suite.Simrun(t), append(strings.Fields(command), "--first-seed", fmt.Sprint(first), "--jobs", "1", "--json")...)
	cmd.Dir = t.TempDir()
	status, stdout, stderr := suite.Run(t, cmd)
	ran := 0
	for line := range strings.Lines(stdout) {
		var r struct{ Seed, Verdict, Reason string }
		err := json.Unmarshal([]byte(line), &r)
		if err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if r.Verdict != "pass" {
			t.Errorf("%s\nrepeat: simrun %s --first-seed %s --seeds 1 --verify", r.Reason, command, r.Seed)
		}
		ran++
	}
	if status != 0 || ran != batchSeeds {
		t.Errorf("%v: exit status %d after %d of %d seeds\n%s", cmd, status, ran, batchSeeds, stderr)
	}
	return suite.CPU(cmd)
}
