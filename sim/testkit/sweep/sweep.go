// Package sweep (internal) selects the seeds of Trial's own tests. tests/detection/seeds runs the same tests with more seeds.
//
//	SIM_RUNS=500     500 seeds instead of the test's usual number
//	SIM_SEED=random  consecutive seeds from a random start; go test does not cache the result
//	SIM_SEED=0x2a    only this seed; with SIM_RUNS, that many consecutive seeds starting with it
//	SIM_SEED=fixed   the test's usual seeds, as without SIM_SEED
//
// A test that fails logs the command that replays its seeds.
//
// Not here: the selection of tests. A test's folder selects it.
package sweep

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"trial/internal/machine/testcache"
	"trial/internal/text/escape"
)

const (
	envSeed = "SIM_SEED"
	envRuns = "SIM_RUNS"

	randomWord = "random"
	fixedWord  = "fixed"
)

// Runs returns the number in SIM_RUNS, or the argument usual if SIM_RUNS is not set. It is for counts of rounds or table rows;
// a loop over seeds uses [Seeds].
func Runs(t testing.TB, usual int) int {
	t.Helper()
	text := os.Getenv(envRuns)
	if text == "" {
		return usual
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("SIM_RUNS=%q: use a number of seeds, such as 200", text)
	}
	return n
}

// Seeds returns n consecutive seeds starting with first, unless SIM_SEED or SIM_RUNS selects others. Repeated calls with the same
// arguments return the same seeds.
func Seeds(t testing.TB, first uint64, n int) []uint64 {
	t.Helper()
	seeds := make([]uint64, count(t, n))
	first = start(t, first, strconv.Itoa(len(seeds)))
	for i := range seeds {
		seeds[i] = first + uint64(i)
	}
	return seeds
}

// Seed returns the seed for a test that draws all its cases from one generator: usual, unless SIM_SEED selects another.
func Seed(t testing.TB, usual uint64) uint64 {
	t.Helper()
	return start(t, usual, os.Getenv(envRuns))
}

// Fixed reports whether tests run their usual seeds. Use it to guard an assertion that other seeds need not satisfy, such as
// that some run reaches a rare case.
func Fixed() bool {
	text := os.Getenv(envSeed)
	return text == "" || text == fixedWord
}

// count is Runs, except that a given seed runs alone by default.
func count(t testing.TB, usual int) int {
	t.Helper()
	if !Fixed() && os.Getenv(envSeed) != randomWord {
		usual = 1
	}
	return Runs(t, usual)
}

// start returns the first seed to run, and logs a replay command if t fails. That command sets SIM_RUNS to runs, unless runs is empty.
func start(t testing.TB, usual uint64, runs string) uint64 {
	t.Helper()
	first, variables := usual, envSeed+"="+fixedWord // a number would turn off the assertions behind Fixed
	if !Fixed() {
		first = selected(t)
		variables = fmt.Sprintf("%s=%#x", envSeed, first)
	}
	if runs != "" {
		variables += " " + envRuns + "=" + runs
	}
	isNew := logOnFailure(t, "replay: "+variables+" "+command(t))
	if isNew && os.Getenv(envSeed) == randomWord { // a crash or a timeout runs no cleanup, and loses the log of t
		fmt.Printf("sweep: %s runs %s\n", t.Name(), variables)
	}
	return first
}

// randomSeeds maps each running test to its random first seed, so that one command replays all of its loops.
var randomSeeds sync.Map

// selected returns the seed that SIM_SEED gives, or a random one.
func selected(t testing.TB) uint64 {
	t.Helper()
	text := os.Getenv(envSeed)
	if text == randomWord {
		testcache.Avoid()
		seed, _ := randomSeeds.LoadOrStore(t, 1+rand.Uint64N(1<<48))
		t.Cleanup(func() { randomSeeds.Delete(t) })
		return seed.(uint64)
	}
	base := 0
	if strings.Trim(text, "0123456789") == "" { // as in simrun, a leading zero does not mean octal
		base = 10
	}
	seed, err := strconv.ParseUint(text, base, 64)
	if err != nil {
		t.Fatalf("SIM_SEED=%q: use a seed such as 0x2a, %s or %s", text, randomWord, fixedWord)
	}
	return seed
}

// command returns the go test command that runs only t, from any directory.
func command(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	return escape.ShellLine([]string{"go", "test", "-C", dir, "-run", pattern})
}

// pendingLines is the set of lines that running tests will log if they fail.
var pendingLines sync.Map

// logOnFailure logs a line at the end of t if t has failed. It ignores a repeated line, and returns false for it.
func logOnFailure(t testing.TB, line string) bool {
	t.Helper()
	key := [2]any{t, line}
	if _, isPending := pendingLines.LoadOrStore(key, true); isPending {
		return false
	}
	t.Cleanup(func() {
		t.Helper()
		pendingLines.Delete(key)
		if t.Failed() {
			t.Log(line)
		}
	})
	return true
}
