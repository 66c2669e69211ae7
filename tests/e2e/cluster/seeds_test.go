package cluster_test

import (
	"slices"
	"testing"

	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// The correct engine violates no rule, in either mode, and two runs of a seed have the same hash. The
// median run has acknowledged records, leader changes and ISR changes.
func TestCorrectEnginePasses(t *testing.T) {
	t.Parallel()
	const few = 10
	evaluated := map[string]int64{}
	var names []string
	var runs, acked, elections, isr int
	for _, mode := range []cluster.Mode{cluster.Budget, cluster.Unbounded} {
		t.Run(string(mode), func(t *testing.T) {
			for i, seed := range sweep.Seeds(t, 1, few) {
				o := cluster.Options{Mode: mode}
				p, err := cluster.Draw(seed, o)
				if err != nil {
					t.Fatal(err)
				}
				run := cluster.Run
				if i < 2 || i >= few || !sweep.Fixed() { // wide and random sweeps have time for second runs
					run = cluster.Verify
				}
				r := run(p, cluster.RunOptions{})
				if r.Failed() {
					t.Errorf("seed %s: %s\nreplay: %s", plan.SeedString(seed), r.Sentence(), cluster.ReplayLine("replay", seed, o))
				}
				runs++
				acked += min(1, int(r.Acked/200))
				elections += min(1, int(r.Elections))
				isr += min(1, int(r.ISRChanges))
				for _, e := range r.Evaluations {
					if _, known := evaluated[e.Rule]; !known {
						names = append(names, e.Rule)
					}
					evaluated[e.Rule] += e.Evaluated
				}
			}
		})
	}
	if !sweep.Fixed() {
		return
	}
	unused := func(rule string) bool { return evaluated[rule] == 0 && rule != "G12" } // sim/bubble runs streams groups
	for seed := uint64(1); seed <= 40 && slices.ContainsFunc(names, unused); seed++ { // mixed has no groups or transactions
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "groups"})
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range cluster.Run(p, cluster.RunOptions{}).Evaluations {
			evaluated[e.Rule] += e.Evaluated
		}
	}
	for _, rule := range names { // a rule that is never checked proves nothing
		if unused(rule) {
			t.Errorf("rule %s was never evaluated", rule)
		}
	}
	if acked <= runs/2 || elections <= runs/2 || isr <= runs/2 {
		t.Errorf("of %d runs %d acknowledged 200 records, %d changed a leader, %d changed an ISR; want more than half of each", runs, acked, elections, isr)
	}
}

// Without faults no record is lost, duplicated or reordered.
func TestCalmRunsAreExact(t *testing.T) {
	t.Parallel()
	for _, seed := range sweep.Seeds(t, 1, 2) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "calm", For: 10_000_000_000, Acks: "all"})
		if err != nil {
			t.Fatal(err)
		}
		r := cluster.Run(p, cluster.RunOptions{})
		// With other seeds, a producer without idempotence may retry a record even without faults.
		if r.Failed() || r.Lost != 0 || sweep.Fixed() && r.Duplicated != 0 || r.Faults != 0 {
			t.Errorf("seed %s: %s; %d lost, %d duplicated, %d faults", plan.SeedString(seed), r.Sentence(), r.Lost, r.Duplicated, r.Faults)
		}
		if sweep.Fixed() && r.Acked < 100 {
			t.Errorf("seed %s: only %d records acknowledged", plan.SeedString(seed), r.Acked)
		}
	}
}

// A trace does not change the run, and the text of a plan is complete.
func TestHashDependsOnThePlanAlone(t *testing.T) {
	t.Parallel()
	p, err := cluster.Draw(7, cluster.Options{For: 3_000_000_000})
	if err != nil {
		t.Fatal(err)
	}
	plain := cluster.Run(p, cluster.RunOptions{})
	var lines counter
	traced := cluster.Run(p, cluster.RunOptions{Trace: &lines})
	again, err := cluster.ParsePlan(p.String())
	if err != nil {
		t.Fatal(err)
	}
	parsed := cluster.Run(again, cluster.RunOptions{})
	if plain.Hash != traced.Hash || plain.Hash != parsed.Hash || lines == 0 {
		t.Errorf("hashes: plain %#x, traced %#x (%d bytes of trace), from its text %#x", plain.Hash, traced.Hash, lines, parsed.Hash)
	}
	q := p.Clone()
	q.Seed++
	if other := cluster.Run(q, cluster.RunOptions{}); other.Hash == plain.Hash {
		t.Error("two seeds have one hash")
	}
}

type counter int

func (c *counter) Write(b []byte) (int, error) { *c += counter(len(b)); return len(b), nil }

func BenchmarkLight(b *testing.B) {
	p, err := cluster.Draw(1, cluster.Options{Scenario: "light", For: 60_000_000_000})
	if err != nil {
		b.Fatal(err)
	}
	benchmark(b, p)
}

func BenchmarkMixed(b *testing.B) {
	p, err := cluster.Draw(1, cluster.Options{})
	if err != nil {
		b.Fatal(err)
	}
	benchmark(b, p)
}

// benchmark reports virtual seconds per second, and the time for one seed.
func benchmark(b *testing.B, p cluster.Plan) {
	b.ReportAllocs()
	var virtual, events int64
	for b.Loop() {
		r := cluster.Run(p, cluster.RunOptions{})
		if r.Failed() {
			b.Fatal(r.Sentence())
		}
		virtual += int64(r.Virtual)
		events += r.Events
	}
	b.ReportMetric(float64(virtual)/1e9/b.Elapsed().Seconds(), "virtual-s/s")
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
}
