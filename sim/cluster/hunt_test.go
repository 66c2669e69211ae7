//go:build mutants && unix

package cluster

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"trial/checks"
	"trial/internal/testkit/tier"
)

// Every mutant is detected within the expected number of seeds, starting at its recorded seed. With
// SIM_RUNS=n the test runs n new seeds for each, and fails if the mutant is detected less than half
// as often as recorded.
func TestPlantedBugsAreFound(t *testing.T) {
	t.Parallel()
	clean := CleanSeeds{}
	firsts := loadFirstDetections(t)
	for i, m := range loadHunts(t) {
		if d := firsts[m.ID]; d.Rule != "" {
			m.Seed = d.seed()
		}
		t.Run(m.ID, func(t *testing.T) {
			if s := os.Getenv("SIM_RUNS"); s != "" {
				huntFresh(t, &m, s, clean)
				return
			}
			if m.oneIn() > oftenSeeds {
				tier.Need(t, tier.Full, fmt.Sprintf("one in %.0f seeds finds it", m.oneIn()))
				tier.Rotate(t, i, 3)
			}
			h, err := Hunt(m.ID, m.Seed, m.window(), HuntOptions{Clean: clean})
			if err != nil {
				t.Fatal(err)
			}
			found := h.Found()
			if len(found) == 0 {
				t.Fatalf("not found in seeds %d to %d; first rules otherwise: %v\nmeasure anew: SIM_PUBLISH=1 go test -tags mutants -run TestPublish/%s ./sim/cluster",
					m.Seed, m.Seed+uint64(m.window())-1, h.FirstRules(func(t *Trial) bool { return t.Other }), m.ID)
			}
			t.Logf("seed %d after %d seeds: %v", found[0].Seed, len(h.Trials), found[0].Rules)
			for _, x := range h.Trials {
				if x.Dirty && h.Quarry.Scenario != "kip-890" { // this scenario violates guarantees without a mutant, too
					t.Errorf("not even the correct engine passes seed %d", x.Seed)
				}
			}
		})
	}
}

// A normal test run tests only mutants that are detected in at least one of oftenSeeds seeds. For rarer
// mutants, the search takes minutes if a change of the code has made the recorded seed useless.
const oftenSeeds = 8

func huntFresh(t *testing.T, m *measured, runs string, clean CleanSeeds) {
	n, err := strconv.Atoi(runs)
	if err != nil || n < 1 {
		t.Fatalf("SIM_RUNS=%q is not a number of runs", runs)
	}
	h, err := Hunt(m.ID, 1_000_000, n, HuntOptions{All: true, Clean: clean})
	if err != nil {
		t.Fatal(err)
	}
	got := h.measure()
	t.Logf("found in %d of %d seeds, median %d seeds to detect (recorded: one in %.1f); first %v", got.Found, got.Trials, got.Median, m.oneIn(), got.First)
	if want := float64(got.Trials) / m.oneIn(); want >= 20 && float64(got.Found) < want/2 {
		t.Errorf("found in %d of %d seeds, recorded is one in %.1f: the climate or a judge has become weaker", got.Found, got.Trials, m.oneIn())
	}
}

// window returns the largest number of seeds that a search may need after a change that affects the
// recorded seed. One search in 400 (e^-6) takes longer.
func (m *measured) window() int { return min(Within, max(20, int(math.Ceil(6*m.oneIn())))) }

// measure returns the statistics of a seed search.
func (h *Hunted) measure() measured {
	m := measured{ID: h.ID, Trials: h.Judged()}
	var gaps []int
	gap := 0
	for _, x := range h.Trials {
		if x.Dirty {
			continue
		}
		gap++
		m.Reached += one(x.Reached > 0)
		m.Infected += one(x.Infected > 0)
		m.Other += one(x.Other)
		if !x.Found {
			continue
		}
		if m.Found++; m.Found == 1 {
			m.Seed = x.Seed
		}
		gaps, gap = append(gaps, gap), 0
		for _, r := range x.Rules {
			m.All = count(m.All, r)
		}
	}
	m.First = hitsOf(h.FirstRules(func(t *Trial) bool { return t.Found }))
	m.Median = median(gaps)
	return m
}

func one(b bool) int {
	if b {
		return 1
	}
	return 0
}

func count(list []hits, rule string) []hits {
	for i := range list {
		if list[i].Rule == rule {
			list[i].Times++
			return list
		}
	}
	return append(list, hits{rule, 1})
}

func hitsOf(list []checks.Evaluation) []hits {
	var out []hits
	for _, e := range list {
		out = append(out, hits{e.Rule, int(e.Failed)})
	}
	return out
}

// TestFirstDetections searches each mutant until its first detection, and writes tableFile. SIM_RUNS
// limits the seeds of a search.
func TestFirstDetections(t *testing.T) {
	if os.Getenv("SIM_PUBLISH") == "" {
		t.Skip("SIM_PUBLISH=1 searches each mutant once and writes " + tableFile)
	}
	limit, err := strconv.Atoi(cmp.Or(os.Getenv("SIM_RUNS"), strconv.Itoa(Within)))
	if err != nil {
		t.Fatalf("SIM_RUNS is not a number of runs: %v", err)
	}
	clean := CleanSeeds{}
	for _, q := range Quarries {
		t.Run(q.ID, func(t *testing.T) {
			h, err := Hunt(q.ID, firstSeed, limit, HuntOptions{Clean: clean})
			if err != nil {
				t.Fatal(err)
			}
			d := firstDetection{ID: q.ID, Seeds: len(h.Trials)}
			for _, x := range h.Trials {
				if d.Events += x.Events; x.Found {
					d.Rule = x.First
				} else if x.Other || x.Dirty {
					t.Logf("seed %d: %s, also without the mutant: %v", x.Seed, x.First, x.Dirty)
				}
			}
			saveFirstDetection(t, d)
			writeTable(t)
			t.Logf("%+v", d)
		})
	}
}

// seed returns the seed that detected the mutant.
func (d *firstDetection) seed() uint64 { return firstSeed + uint64(d.Seeds) - 1 }

// saveFirstDetection replaces the line of one mutant.
func saveFirstDetection(t *testing.T, d firstDetection) {
	t.Helper()
	byID := loadFirstDetections(t)
	byID[d.ID] = d
	var out []byte
	for _, q := range Quarries {
		if d, ok := byID[q.ID]; ok {
			line, _ := json.Marshal(d) // it has only numbers and strings
			out = append(append(out, line...), '\n')
		}
	}
	if err := os.WriteFile(firstFile, out, 0o644); err != nil {
		t.Fatal(err)
	}
}

// Number of seeds that TestPublish runs for each mutant. It runs more of them until there are enough
// detections for a useful confidence interval.
const (
	publishFirst  = 1
	publishTrials = 100
	publishFound  = 5
	publishBlack  = 60
)

// TestPublish measures every mutant and writes tableFile. It takes long, so it
// runs only if SIM_PUBLISH is set.
func TestPublish(t *testing.T) {
	if os.Getenv("SIM_PUBLISH") == "" {
		t.Skip("SIM_PUBLISH=1 measures all planted bugs and writes " + tableFile)
	}
	clean := CleanSeeds{}
	for i := range Quarries {
		q := &Quarries[i]
		t.Run(q.ID, func(t *testing.T) {
			m := publish(t, q, clean)
			save(t, m)
			t.Logf("%+v", m)
		})
	}
}

func publish(t *testing.T, q *Quarry, clean CleanSeeds) measured {
	var h Hunted
	for len(h.Trials) < Within {
		more, err := Hunt(q.ID, publishFirst+uint64(len(h.Trials)), publishTrials, HuntOptions{All: true, Clean: clean})
		if err != nil {
			t.Fatal(err)
		}
		h.Quarry, h.Trials = more.Quarry, append(h.Trials, more.Trials...)
		if len(h.Found()) >= publishFound {
			break
		}
	}
	m := h.measure()
	m.FirstSeed = publishFirst
	if m.Found == 0 {
		t.Errorf("not found within %d seeds", len(h.Trials))
		return m
	}
	black, err := Hunt(q.ID, publishFirst, max(publishBlack, min(Within/10, 2*int(m.oneIn()))), HuntOptions{All: true, BlackBox: true, Clean: clean})
	if err != nil {
		t.Fatal(err)
	}
	m.BlackTrials = black.Judged()
	for _, x := range black.Trials {
		if rule := x.ByClients(); rule != "" && !x.Dirty {
			m.BlackFound++
			m.BlackFirst = count(m.BlackFirst, rule)
		}
	}
	p, err := Draw(m.Seed, q.Options(m.Seed))
	if err != nil {
		t.Fatal(err)
	}
	start := cpu()
	best, r, used := Shrink(p, ShrinkBudget, nil)
	m.Shrunk = shrunk{m.Seed, r.First(), len(p.Faults), len(best.Faults), used, tenths((cpu() - start).Seconds())}
	return m
}

func tenths(x float64) float64 { return float64(int64(x*10+0.5)) / 10 }

// cpu is the CPU time of this process.
func cpu() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// save updates the entry of one mutant, and writes the file and the table.
func save(t *testing.T, m measured) {
	t.Helper()
	var list []measured
	if _, err := os.Stat(huntsFile); err == nil {
		list = loadHunts(t)
	}
	var out []measured
	for _, q := range Quarries {
		if q.ID == m.ID {
			out = append(out, m)
			continue
		}
		if i := slices.IndexFunc(list, func(x measured) bool { return x.ID == q.ID }); i >= 0 {
			out = append(out, list[i])
		}
	}
	b, err := json.MarshalIndent(out, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll("testdata", 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(huntsFile, append(b, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
	writeTable(t)
}
