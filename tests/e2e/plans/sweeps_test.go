package plans

import (
	"testing"

	"trial/tests/internal/unittest"
)

// Without this test, only the detection suite would notice that a sweep was renamed. Sweeps reports such a line.
func TestEachWideSweepExistsOnce(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range unittest.Sweeps(t) {
		name := s.Package + " " + s.Test
		if seen[name] {
			t.Errorf("%s has two lines in tests/detection/seeds/testdata", name)
		}
		seen[name] = true
	}
}
