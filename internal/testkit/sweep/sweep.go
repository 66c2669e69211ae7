// Package sweep gives a unit test its number of seeds. tests/detection/seeds runs the same tests with more.
//
// Not here: the selection of tests. A test's folder selects it.
package sweep

import (
	"os"
	"strconv"
	"testing"
)

// Runs returns the number in SIM_RUNS, or the argument usual if SIM_RUNS is not set.
func Runs(t testing.TB, usual int) int {
	t.Helper()
	text := os.Getenv("SIM_RUNS")
	if text == "" {
		return usual
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("SIM_RUNS=%q: use a number of seeds, such as 200", text)
	}
	return n
}
