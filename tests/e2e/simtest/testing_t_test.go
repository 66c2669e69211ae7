package simtest_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestAnErrorOfTheTestingTCanBeWanted(t *testing.T) {
	cfg := simtest.Config{Topics: orders, Brokers: 1, Idle: true, Seeds: 4, Parallel: true, WantFailure: "two"}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		c.Service("app", 1, func(*simtest.Process) error { t.Errorf("two\nlines"); return nil })
		c.RunFor(time.Second)
	})
}

// These tests fail or skip, so TestTheTestingTReportsItsSeed runs them in another process.
func TestReportsToT(t *testing.T) {
	mode := os.Getenv("REPORT")
	if mode == "" {
		t.Skip("REPORT is not set")
	}
	seeds := simtest.Seeds(t, 4)
	simtest.Run(t, simtest.Config{Topics: orders, Brokers: 1, Idle: true, Seeds: 4, Parallel: mode != "Fail"}, func(c *simtest.Cluster) {
		switch {
		case mode == "SkipAll":
			t.Skip("not today")
		case c.Seed() != seeds[2]:
			t.Log("a plain line")
		case mode == "Error":
			t.Error("first\nsecond")
		case mode == "Cleanup":
			t.Cleanup(func() { c.Errorf("too late") })
		case mode == "Wait":
			t.Cleanup(func() { c.RunFor(time.Second) })
		case mode == "Fail":
			t.Fail()
		case mode == "Skip":
			t.Skip("not today")
		}
	})
}

func FuzzReportsToT(f *testing.F) {
	if os.Getenv("REPORT") == "" {
		f.Skip("REPORT is not set")
	}
	simtest.Fuzz(f, simtest.Config{Topics: orders, Brokers: 1, Idle: true, Seeds: 1}, func(*simtest.Cluster) { f.Error("first") })
}

func TestTheTestingTReportsItsSeed(t *testing.T) {
	const twoPass = `(\s+--- PASS: TestReportsToT/0x\w+ \S+){2}\s+`
	for _, x := range []struct{ test, mode, want string }{
		{"Test", "Error", `testing_t_test.go:\d+: a plain line\n.*testing_t_test.go:\d+: first [^\n]*\n\s+second\n.*replay: SIM_SEED=.*` + twoPass + `--- FAIL`},
		{"Test", "Fail", `replay: SIM_SEED=.*` + twoPass + `--- FAIL`},
		{"Test", "Skip", `not today.*--- PASS: TestReportsToT \S+` + twoPass + `--- SKIP[^\n]*\s+--- PASS`},
		{"Test", "Cleanup", `too late.*--- FAIL: TestReportsToT `},
		{"Test", "Wait", `needs a running cluster.*--- FAIL: TestReportsToT `},
		{"Test", "SkipAll", `--- SKIP: TestReportsToT `},
		{"Fuzz", "Error", `testing_t_test.go:\d+: first .*replay: `},
	} {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+x.test+"ReportsToT$")
		cmd.Env = append(os.Environ(), "REPORT="+x.mode, "SIM_SEED=fixed", "SIM_RUNS=")
		out, _ := cmd.CombinedOutput()                                                                  // the output has the verdict
		if !regexp.MustCompile(`(?s)`+x.want).Match(out) || strings.Count(string(out), ": first") > 2 { // before and after shrinking
			t.Errorf("%s %s: want %s in\n%s", x.test, x.mode, x.want, out)
		}
	}
}
