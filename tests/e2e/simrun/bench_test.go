package simrun

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

func TestBenchMeasuresItsOwnProcessesAndSizeTakesTheCosts(t *testing.T) {
	t.Parallel()
	data, artifacts := t.TempDir(), t.TempDir()
	code, out, errs := trials.Simrun(t, "bench", "--engine", "trial", "--engine", suite.Simrun(t)+",processes=3,name=other", "--engine", "floor",
		"--workloads", "acks-all,large-batches,raw-acks-all", "--for", "20ms", "--rounds", "1", "--warm", "0s", "--data", data, "--artifacts", artifacts)
	if code != cli.ExitPass || !regexp.MustCompile(`(?m)^raw-acks-all: .*\n  trial .*\n  other .*\n  floor `).MatchString(out) ||
		runtime.GOOS == "linux" && !regexp.MustCompile(`(?m)^  floor( +[\d.]+){6}$`).MatchString(out) {
		t.Fatalf("exit %d\n%s%s", code, out, errs)
	}
	if left, _ := os.ReadDir(data); len(left) > 0 {
		t.Errorf("these files are left: %v", left)
	}
	saved, _ := filepath.Glob(filepath.Join(artifacts, "*", "result.*"))
	if len(saved) != 2 {
		t.Fatalf("saved: %v", saved)
	}
	if _, again, _ := trials.Simrun(t, "bench", saved[1]); again == "" || !strings.HasPrefix(out, again) {
		t.Errorf("the saved result prints\n%s", again)
	}
	trials.Simrun(t, "bench", saved[1], "--artifacts", artifacts) // it has the same start
	if all, _ := filepath.Glob(filepath.Join(artifacts, "*", "result.json")); len(all) != 2 {
		t.Errorf("a second result of the same second has no folder of its own: %v", all)
	}
	size := []string{"size", "--write", "1MB/s", "--no-simulation", "--costs", saved[1], "--costs-of"}
	if _, out, errs := trials.Simrun(t, append(size, "other")...); !strings.Contains(trytest.Unbroken(out), "those of other in simrun bench") {
		t.Errorf("size prints\n%s%s", out, errs)
	}
	if code, _, errs := trials.Simrun(t, append(size, "floor")...); code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), "its clusters are: trial, other") {
		t.Errorf("size with the floor: exit %d, %s", code, errs)
	}
}
