package cluster

import (
	"cmp"
	"encoding/json"
	"fmt"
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
	// Released is the median of Events in the first release; 0 if it did not have or find the mutant.
	Released int64 `json:"releasedEvents"`
}

const firstSeed = 5001

// eventCost is the CPU time of an event, as a share of that in the first release. docs/guide/hunts.md has the
// measurement.
const eventCost = 0.56

// cost returns the CPU time of the search, as a share of that in the first release.
func (d *firstDetection) cost() float64 { return eventCost * float64(d.Events) / float64(d.Released) }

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

// firstDetections returns the part of docs/MUTANTS.md with one search for each mutant.
func firstDetections(byID map[string]firstDetection) string {
	var rows, missed strings.Builder
	var seeds []int
	var costs []float64
	var events, released int64
	for _, q := range Quarries {
		d := byID[q.ID]
		if d.Rule == "" {
			fmt.Fprintf(&missed, "- %s, %s. %s\n", q.ID, q.What, whyMissed(&q, &d))
			continue
		}
		seeds = append(seeds, d.Seeds)
		before, cost := "–", "–"
		if d.Released > 0 {
			costs, events, released = append(costs, d.cost()), events+d.Events, released+d.Released
			before, cost = fmt.Sprint(d.Released), fmt.Sprintf("%.2f", d.cost())
		}
		fmt.Fprintf(&rows, "| %s | %s | %s | %d | %s | %d | %s | %s |\n", q.ID, q.What, cmp.Or(q.Scenario, Mixed), d.Seeds, d.Rule, d.Events, before, cost)
	}
	faster := len(slices.DeleteFunc(slices.Clone(costs), func(c float64) bool { return c >= 1 }))
	out := fmt.Sprintf(`## First detections

Each mutant was searched once, from seed %d on. %d of %d mutants are found, in the median after %d seeds. The first release found %d of these, too. Today they take
%.2f of its CPU time in the median, and %.2f in total; %d of them take less. The CPU time is computed: it is the number of events until the detection, and an event costs %.2f of
one of the first release ([measurement](guide/hunts.md)). The events of the first release are medians of several searches. A single search can take several times the median.

| mutant | bug | scenario | seeds | first rule | events | in the first release | CPU time, as a share |
|---|---|---|---|---|---|---|---|
%s`, firstSeed, len(seeds), len(Quarries), median(seeds), len(costs), median(costs), eventCost*float64(events)/float64(max(released, 1)), faster, eventCost, &rows)
	if missed.Len() > 0 {
		out += "\n## Not found in this search\n\n" + missed.String()
	}
	return out
}

func whyMissed(q *Quarry, d *firstDetection) string {
	why := "No search ran."
	if d.Seeds > 0 {
		why = fmt.Sprintf("%d seeds ran.", d.Seeds)
	}
	if q.Lacks != "" {
		why += " Seeds lack " + q.Lacks + "."
	}
	return why
}

func median[T cmp.Ordered](list []T) (middle T) {
	if len(list) == 0 {
		return middle
	}
	slices.Sort(list)
	return list[len(list)/2]
}
