package simtest_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/simtest/gen"
)

func TestDrawnPlansAreValidAndReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := gen.Plan(gen.Options{Faults: 30}).Draw(t, "plan")
		if err := p.Validate(); err != nil {
			t.Fatal(err)
		}
		back, err := plan.ParsePlan(p.String())
		if err != nil {
			t.Fatalf("%v\n%s", err, p)
		}
		if diff := cmp.Diff(p, back); diff != "" {
			t.Fatalf("a plan does not read back as printed (-want +got):\n%s", diff)
		}
	})
}

// The method Example of rapid generates the same plans in every run. With random plans,
// the test could fail by chance, because an action may be missing in 100 plans.
func TestEveryActionIsDrawnSoon(t *testing.T) {
	g, seen := gen.Plan(gen.Options{Faults: 30}), map[faults.Action]bool{}
	for seed := range 100 {
		for _, f := range g.Example(seed).Faults {
			seen[f.Action] = true
		}
	}
	for _, a := range faults.Actions() {
		if seen[a] != a.Drawn() {
			t.Errorf("the action %s is in one of 100 plans: %t; the catalog says that it is drawn: %t", a, seen[a], a.Drawn())
		}
	}
}

func TestDataIsNullOrDifficultSoon(t *testing.T) {
	null, batch := 0, 0
	for seed := range 200 {
		if gen.Key().Example(seed) == nil {
			null++
		}
		if v := gen.Value().Example(seed); len(v) > 61 && v[16] == 2 {
			batch++
		}
	}
	if null < 20 || batch == 0 {
		t.Errorf("of 200 keys %d are null, and of 200 values %d are record batches", null, batch)
	}
}

// The fuzzer starts with the mildest plan.
func TestZeroDrawsAreTame(t *testing.T) {
	ran := false
	rapid.MakeFuzz(func(t *rapid.T) {
		ran = true
		p := gen.Plan(gen.Options{}).Draw(t, "plan")
		if p.Brokers != 1 || len(p.Faults) != 0 || p.Mode != plan.Budget || p.Buggify || len(p.Topics) != 1 || len(p.Clients) != 3 || p.Net.TailOneIn != 0 {
			t.Errorf("not the tamest plan:\n%s", p)
		}
	})(t, make([]byte, 8<<10))
	if !ran {
		t.Error("eight KiB of zeros draw no plan")
	}
}
