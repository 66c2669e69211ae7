package mutants

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tests/internal/detect"
	"trial/tests/internal/mutanthunt"
	"trial/tools/evidence"
	"trial/tools/mutants/catalog"
)

// Each search begins with the same seeds, so their count of detections compares between releases. The seeds of searchesFile were
// chosen because they find their mutants.
const (
	firstSeed    = 5001
	commonSeeds  = 20
	searchesFile = "testdata/searches.txt"
)

// seedRange is a part of a search.
type seedRange struct {
	first uint64
	limit int
}

func TestPlantedBugsAreFound(t *testing.T) {
	further := furtherSeeds(t)
	ids := xslices.Map(all, func(q catalog.Mutant) string { return q.ID })
	found, whole := detect.Rows(t, ids, func(t *testing.T, i int) uint64 {
		q := &all[i]
		seed := search(t, q, further[q.ID])
		if seed != 0 && slices.Equal(q.Rules, []string{"V17"}) {
			showsOnlyWhileAMinorityIsDown(t, q, seed)
		}
		return seed
	})
	if whole {
		detect.Publish(t, summary(found))
	}
}

// sample has mutants of each area and each kind of checker. The first seeds find them, so .ci/run can afford the search.
var sample = []string{
	"LOG-01", "LOG-10", "REP-01", "REP-09", "REP-21", "CTL-01", "CTL-09", "IDM-01", "TXN-03",
	"TXN-07", "GRP-01", "GRP-04", "OFF-02", "OFF-05", "SHR-01", "SYN-V16", "EXT-11", "BLD-33",
}

func TestTheCommonSeedsFindASample(t *testing.T) {
	for _, id := range sample {
		t.Run(id, func(t *testing.T) {
			t.Parallel()
			q, err := catalog.Find(id)
			if err != nil {
				t.Fatal(err)
			}
			if hunt(t, q, seedRange{firstSeed, commonSeeds}) == 0 {
				t.Errorf("not found in %d seeds; have the faults or a checker become weaker?", commonSeeds)
			}
		})
	}
}

// search returns a seed that finds the mutant, or 0 for one that is recorded as missed.
func search(t *testing.T, q *catalog.Mutant, further seedRange) uint64 {
	seed := hunt(t, q, seedRange{firstSeed, commonSeeds})
	if further.limit == 0 && seed != 0 {
		t.Errorf("seed %d finds it now; remove its line from %s", seed, searchesFile)
	}
	if further.limit == 0 || seed != 0 {
		return seed
	}
	seed = hunt(t, q, further)
	if seed == 0 {
		t.Fatalf("not found in %d seeds from %d on; have the faults or a checker become weaker?", further.limit, further.first)
	}
	if seed > further.first+commonSeeds {
		t.Logf("this line in %s saves time: %s %d %d", searchesFile, q.ID, seed, further.limit)
	}
	return seed
}

// hunt returns the first seed of a range that finds the mutant, or 0.
func hunt(t *testing.T, q *catalog.Mutant, r seedRange) uint64 {
	h, err := mutanthunt.Hunt(q, r.first, r.limit, mutanthunt.HuntOptions{})
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range h.Trials {
		switch {
		case x.Found:
			t.Logf("seed %d: %v", x.Seed, x.Rules)
			return x.Seed
		case x.Other:
			t.Logf("seed %d: %s came first, which its spec does not expect", x.Seed, x.First)
		case x.Dirty && q.Scenario != "kip-890": // this scenario violates guarantees without a mutant, too
			t.Errorf("not even the correct engine passes seed %d\nreplay: %s", x.Seed,
				scenario.ReplayLine("replay", x.Seed, scenario.Options{Scenario: q.Scenario, Mode: x.Mode}))
		}
	}
	return 0
}

// showsOnlyWhileAMinorityIsDown requires that a seed which finds the mutant passes without that phase.
func showsOnlyWhileAMinorityIsDown(t *testing.T, q *catalog.Mutant, seed uint64) {
	p, err := scenario.Draw(seed, mutanthunt.Options(q, seed))
	if err != nil {
		t.Fatal(err)
	}
	p.Minority = plan.Minority{}
	r := run.Run(p, run.RunOptions{})
	if r.Failed() {
		t.Errorf("seed %d without its minority: %s", seed, r.Sentence())
	}
}

// furtherSeeds returns for each mutant the seeds that follow the common ones. A missed mutant has none.
func furtherSeeds(t *testing.T) map[string]seedRange {
	text, err := os.ReadFile(searchesFile)
	if err != nil {
		t.Fatal(err)
	}
	byID := map[string]seedRange{}
	for _, q := range all {
		byID[q.ID] = seedRange{firstSeed + commonSeeds, mutanthunt.Within}
	}
	for line := range strings.Lines(string(text)) {
		id, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if id == "" || id == "#" {
			continue
		}
		var r seedRange
		_, err := fmt.Sscan(rest, &r.first, &r.limit)
		valid := rest == "missed" || err == nil && r.first >= firstSeed+commonSeeds && r.limit > 0
		if _, known := byID[id]; !known || !valid {
			t.Fatalf("%s: %q needs the id of a mutant, and then missed or a seed from %d on with a limit", searchesFile, line, firstSeed+commonSeeds)
		}
		byID[id] = r
	}
	return byID
}

// summary returns the table for the results of search, which are in the order of the ids.
func summary(found []*uint64) evidence.Table {
	below := func(end uint64) string {
		n := xslices.Count(found, func(seed *uint64) bool { return *seed != 0 && *seed < end })
		return fmt.Sprintf("%d of %d", n, len(found))
	}
	table := evidence.Table{Name: "mutants"}
	table.Add("what", "result")
	table.Add("found at all", below(math.MaxUint64))
	table.Add(fmt.Sprintf("found within %d seeds", commonSeeds), below(firstSeed+commonSeeds))
	var missed []string
	for i, q := range all {
		if *found[i] == 0 {
			missed = append(missed, q.ID)
		}
	}
	table.Add("**not found**", strings.Join(missed, ", "))
	return table
}
