package cluster

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

// firstFile contains the measurements of TestFirstDetections.
const firstFile = "testdata/first_detections.json"

// firstDetection is one search for a mutant, from the seed firstSeed to the first detection.
type firstDetection struct {
	ID     string `json:"id"`
	Seeds  int    `json:"seeds"`
	Rule   string `json:"rule"` // empty: not found
	Events int64  `json:"events"`
}

const firstSeed = 5001

func loadFirstDetections(t *testing.T) map[string]firstDetection {
	t.Helper()
	b, err := os.ReadFile(firstFile)
	if err != nil {
		t.Fatal(err)
	}
	byID := map[string]firstDetection{}
	for line := range strings.Lines(string(b)) {
		var d firstDetection
		if err := json.Unmarshal([]byte(line), &d); err != nil {
			t.Fatalf("%s: %v", firstFile, err)
		}
		byID[d.ID] = d
	}
	return byID
}

func median[T cmp.Ordered](list []T) (middle T) {
	if len(list) == 0 {
		return middle
	}
	slices.Sort(list)
	return list[len(list)/2]
}
