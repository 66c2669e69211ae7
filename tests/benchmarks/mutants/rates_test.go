package mutants

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"os"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/shrink"
	"trial/tests/internal/mutanthunt"
	"trial/tools/evidence"
	"trial/tools/mutants/catalog"
)

const ratesFile = "testdata/mutants.csv"

// A mutant gets batches of seeds until it has enough detections for a useful confidence interval.
const (
	batchSeeds    = 100
	enoughFound   = 5
	blackBoxSeeds = 60 // at least
)

// rate is the measurement of one mutant.
type rate struct {
	trials     int // seeds that pass without the mutant
	found      int // trials in which the first violated rule is one that the mutant's spec expects
	reached    int // trials in which the changed code ran
	infected   int // trials in which it changed the trace
	firstRules []string

	blackTrials, blackFound          int // with the rules for client histories alone
	faults, shrunkFaults, shrinkRuns int // of one failing schedule
}

func (r rate) shrinksWell() bool { return r.shrunkFaults <= 5 && r.shrinkRuns <= shrink.DefaultBudget }

// BenchmarkRates fails for a mutant that is found less than half as often as ratesFile says. Remove its row to accept that.
func BenchmarkRates(b *testing.B) {
	recorded, clean := readRates(b), mutanthunt.CleanSeeds{}
	rates, whole := each(b, func(b *testing.B, q *catalog.Mutant) rate {
		r := measureRate(b, q, clean)
		want := recorded[q.ID] * float64(r.trials)
		if want > 0 && r.found == 0 || want >= 20 && float64(r.found) < want/2 {
			b.Errorf("found in %d of %d seeds, and not about %.0f: the faults or a checker have become weaker", r.found, r.trials, want)
		}
		return r
	})
	if !whole {
		return
	}
	found := xslices.Filter(rates, func(r rate) bool { return r.found > 0 })
	b.Log("found by black-box rules alone:", share(found, func(r rate) bool { return r.blackFound > 0 }))
	b.Logf("shrunk to 5 faults or fewer within %d runs: %s", shrink.DefaultBudget, share(found, rate.shrinksWell))
	writeRates(b, rates)
	if 2*xslices.Count(found, rate.shrinksWell) < len(found) {
		b.Errorf("%s failing schedules shrink well, want half of them", share(found, rate.shrinksWell))
	}
}

func measureRate(b *testing.B, q *catalog.Mutant, clean mutanthunt.CleanSeeds) rate {
	var h mutanthunt.Hunted
	for len(h.Trials) < mutanthunt.Within && len(h.Found()) < enoughFound {
		more := hunt(b, q, 1+uint64(len(h.Trials)), batchSeeds, mutanthunt.HuntOptions{All: true, Clean: clean})
		h.Trials = append(h.Trials, more.Trials...)
	}
	r := rate{
		trials:   h.Judged(),
		found:    len(h.Found()),
		reached:  xslices.Count(h.Trials, func(x mutanthunt.Trial) bool { return !x.Dirty && x.Reached }),
		infected: xslices.Count(h.Trials, func(x mutanthunt.Trial) bool { return !x.Dirty && x.Infected }),
	}
	if r.found == 0 {
		return r
	}
	for _, e := range h.FirstRules(func(x *mutanthunt.Trial) bool { return x.Found }) {
		r.firstRules = append(r.firstRules, fmt.Sprint(e.Rule, " ", e.Failed))
	}

	limit := max(blackBoxSeeds, min(mutanthunt.Within/10, 2*r.trials/r.found))
	black := hunt(b, q, 1, limit, mutanthunt.HuntOptions{All: true, BlackBox: true, Clean: clean})
	r.blackTrials = black.Judged()
	r.blackFound = xslices.Count(black.Trials, func(x mutanthunt.Trial) bool { return !x.Dirty && x.ByClients() != "" })

	seed := h.Found()[0].Seed
	p := draw(b, seed, mutanthunt.Options(q, seed))
	shrunk, _, runs := shrink.Plan(p, shrink.Options{Budget: shrink.DefaultBudget})
	r.faults, r.shrunkFaults, r.shrinkRuns = len(p.Faults), len(shrunk.Faults), runs
	return r
}

// readRates returns for each mutant of ratesFile the share of its trials that found it.
func readRates(b *testing.B) map[string]float64 {
	text, err := os.ReadFile(ratesFile)
	if err != nil {
		b.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	if err != nil {
		b.Fatal(err)
	}
	byID := map[string]float64{}
	for _, row := range rows[1:] {
		var trials, found float64
		_, err := fmt.Sscan(row[3]+" "+row[4], &trials, &found)
		if err != nil {
			b.Fatalf("%s: %s: %v", ratesFile, row[0], err)
		}
		byID[row[0]] = found / trials
	}
	return byID
}

// writeRates writes ratesFile. The rates are in the order of the ids.
func writeRates(b *testing.B, rates []rate) {
	var table evidence.Table
	table.Add("mutant", "bug", "scenario", "trials", "found", "reached", "infected", "first rules",
		"black-box trials", "black-box found", "faults", "shrunk faults", "shrink runs")
	for i, r := range rates {
		q := all[i]
		table.Add(q.ID, q.What, cmp.Or(q.Scenario, plan.Mixed), r.trials, r.found, r.reached, r.infected, strings.Join(r.firstRules, ", "),
			r.blackTrials, r.blackFound, r.faults, r.shrunkFaults, r.shrinkRuns)
	}
	var text strings.Builder
	err := csv.NewWriter(&text).WriteAll(table.Rows)
	if err == nil {
		err = os.WriteFile(ratesFile, []byte(text.String()), 0o666)
	}
	if err != nil {
		b.Fatal(err)
	}
}
