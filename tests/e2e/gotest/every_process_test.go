package gotest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"

	"trial/tests/internal/usertest"
)

var runLine = regexp.MustCompile(`(?m)^run: .*$`)

// This test builds the tests of sim/internal/process with the patched runtime and runs them. One of them kills a
// worker again and again. It must do the same in every process, whatever disturbs the scheduler. SIM_RUNS
// sets the number of processes and gives them random settings.
func TestEveryProcessDoesTheSame(t *testing.T) {
	binary := usertest.Deterministic(t, "sim/internal/process")
	first := map[string]string{}
	for i, s := range allSettings(t) {
		test := "^TestOneSeedIsOneRun$"
		if i == 0 {
			test = "."
		}
		cmd := exec.Command(binary, "-test.timeout", "2m", "-test.run", test, "-seed", s.seed, "-noise", s.noise)
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(), "GOMAXPROCS="+s.procs, "GOGC="+s.gogc, "SIM_RUN_DIR=.")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%+v: %v\n%s", s, err, out)
		}
		got := runLine.FindString(string(out))
		if first[s.seed] == "" {
			first[s.seed] = got
		}
		if want := first[s.seed]; got == "" || got != want {
			t.Errorf("%+v: this process has the\n%s\nbut the first one with this seed had the\n%s", s, got, want)
		}
	}
}

type setting struct{ seed, procs, gogc, noise string }

func allSettings(t *testing.T) []setting {
	if os.Getenv("SIM_RUNS") == "" {
		return []setting{{"1", "8", "100", ""}, {"1", "1", "off", ""}, {"1", "4", "5", "gc,threads"}, {"1", "2", "20", "stop,alloc,timers"}}
	}
	n, err := strconv.Atoi(os.Getenv("SIM_RUNS"))
	if err != nil {
		t.Fatalf("SIM_RUNS: %v", err)
	}
	one := func(of ...string) string { return of[rand.N(len(of))] }
	var all []setting
	for range n {
		all = append(all, setting{fmt.Sprint(1 + rand.N(5)), one("1", "2", "3", "4", "8"), one("5", "20", "100", "off"), one("", "gc", "threads", "stop,alloc", "threads,timers,gc")})
	}
	return all
}
