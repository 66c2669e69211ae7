package seeds

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/unittest"
)

// Each line of testdata/*.txt runs a unit test with more seeds.
func TestWideSweeps(t *testing.T) {
	byPackage := map[string][]unittest.Sweep{}
	for _, s := range unittest.Sweeps(t) {
		byPackage[s.Package] = append(byPackage[s.Package], s)
	}
	for _, folder := range slices.Sorted(maps.Keys(byPackage)) {
		t.Run(unittest.Name(folder), func(t *testing.T) {
			t.Parallel()
			tests := unittest.Of(t, folder)
			for _, s := range byPackage[folder] {
				t.Run(s.Test, func(t *testing.T) {
					detect.Resume(t)
					tests.Run(t, []string{s.Test}, fmt.Sprint("SIM_RUNS=", s.Runs))
				})
			}
		})
	}
}
