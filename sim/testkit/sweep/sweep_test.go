package sweep

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	_ "pgregory.net/rapid" // defines the flags that Checks sets
)

func TestTheVariableReplacesTheUsualNumber(t *testing.T) {
	for text, want := range map[string]int{"": 3, "200": 200} {
		t.Setenv("SIM_RUNS", text)
		if got := Runs(t, 3); got != want {
			t.Errorf("SIM_RUNS=%q gives %d runs, want %d", text, got, want)
		}
	}
}

func TestVariablesSelectTheSeeds(t *testing.T) {
	for _, c := range []struct {
		seed, runs string
		want       []uint64
		fixed      bool
		rapid      string // its seed and number of checks
	}{
		{"", "", []uint64{5, 6, 7}, true, "0 3"},
		{"fixed", "", []uint64{5, 6, 7}, true, "1 3"},
		{"", "2", []uint64{5, 6}, true, "0 2"},
		{"0x2a", "", []uint64{42}, false, "42 1"},
		{"042", "2", []uint64{42, 43}, false, "42 2"},
	} {
		t.Run(c.seed+","+c.runs, func(t *testing.T) {
			t.Setenv(envSeed, c.seed)
			t.Setenv(envRuns, c.runs)
			if got := Seeds(t, 5, 3); !slices.Equal(got, c.want) || Seed(t, 5) != c.want[0] || Fixed() != c.fixed {
				t.Errorf("Seeds %v, Seed %d, Fixed %t; want %v, %t", got, Seed(t, 5), Fixed(), c.want, c.fixed)
			}
			Checks(t, 3)
			if got := fmt.Sprint(flag.Lookup("rapid.seed").Value, flag.Lookup("rapid.checks").Value); got != c.rapid {
				t.Errorf("rapid's seed and checks are %s, want %s", got, c.rapid)
			}
		})
	}
}

const envChild = "SWEEP_CHILD"

// failingSweep makes the test a sweep that fails, if failAgain has started it.
func failingSweep(t *testing.T) {
	if os.Getenv(envChild) != "" {
		t.Fatal("seeds:", Seeds(t, 5, 3), Seeds(t, 5, 3))
	}
}

// failAgain runs the calling test in another process, and returns its output.
func failAgain(t *testing.T, variables string, flags ...string) string {
	t.Helper()
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(exe, append(flags, "-test.run=^"+t.Name()+"$")...)
	cmd.Env = slices.Concat(cmd.Environ(), []string{envChild + "=1", envRuns + "="}, strings.Fields(variables))
	output, err := cmd.CombinedOutput()
	if err == nil {
		t.Fatalf("the sweep passed with %s:\n%s", variables, output)
	}
	return string(output)
}

func TestAFailurePrintsItsReplayCommand(t *testing.T) {
	failingSweep(t)
	report := regexp.MustCompile(`seeds: (\[.*\]) (\[.*\])\n.*replay: (.*) go test -C .*sweep'? -run '\^` + t.Name() + `\$'\n`)
	run := func(variables string) (seeds, replay string) {
		output := failAgain(t, variables)
		m := report.FindStringSubmatch(output)
		if m == nil || m[1] != m[2] || strings.Count(output, "replay:") != 1 {
			t.Fatalf("%s: want the same seeds twice and one replay command:\n%s", variables, output)
		}
		return m[1], m[3]
	}
	seen := map[string]bool{}
	for _, variables := range []string{"SIM_SEED=", "SIM_SEED=random", "SIM_SEED=random", "SIM_SEED=random SIM_RUNS=4", "SIM_SEED=7"} {
		seeds, replay := run(variables)
		if again, _ := run(replay); again != seeds || seen[seeds] {
			t.Errorf("%s ran %s, and its replay %s ran %s; earlier sweeps ran %v", variables, seeds, replay, again, seen)
		}
		seen[seeds] = true
	}
}

func TestACrashKeepsItsRandomSeeds(t *testing.T) {
	if os.Getenv(envChild) != "" {
		fmt.Printf("crashed at %#x\n", Seeds(t, 5, 3)[0])
		os.Exit(2)
	}
	output := failAgain(t, "SIM_SEED=random")
	_, seed, _ := strings.Cut(output, "crashed at ")
	seed, _, _ = strings.Cut(seed, "\n")
	if !strings.Contains(output, t.Name()+" runs SIM_SEED="+seed+" SIM_RUNS=3\n") {
		t.Error(output)
	}
}

func TestAnInvalidSeedFails(t *testing.T) {
	failingSweep(t)
	if output := failAgain(t, "SIM_SEED=fresh"); !strings.Contains(output, "use a seed such as 0x2a, random or fixed") {
		t.Error(output)
	}
}

// go test caches no result without a complete log of the test's inputs.
func TestOnlyRandomSeedsBypassTheTestCache(t *testing.T) {
	failingSweep(t)
	for seed, want := range map[string]bool{"fixed": true, "0x2a": true, "random": false} {
		file := filepath.Join(t.TempDir(), "inputs.log")
		failAgain(t, "SIM_SEED="+seed, "-test.testlogfile="+file)
		log, err := os.ReadFile(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		if got := strings.HasSuffix(string(log), "\n"); got != want {
			t.Errorf("SIM_SEED=%s: cacheable is %t, want %t", seed, got, want)
		}
	}
}
