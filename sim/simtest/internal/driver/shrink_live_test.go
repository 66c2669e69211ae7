package driver

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// The faults that the failure names come first, then kills at moments of clients, then faults of services.
func TestLikelyFaultsAreTriedFirst(t *testing.T) {
	p, err := testconfig.Config{Topics: []testconfig.Topic{{Name: "orders"}}}.WithDefaults(false).PlanOf(1)
	if err != nil {
		t.Fatal(err)
	}
	p.Faults, err = faults.Parse("1s kill n1 for 1s\n2s cut n1 | n2 for 1s\n3s kill service 2 for 4s\n4s stop service 1 for 1s\n")
	if err != nil {
		t.Fatal(err)
	}
	o := &testrun.Outcome{}
	o.Script.Suspects.Add(p.Faults[3].At, 0, p.Faults[3], nil)
	for _, f := range p.Faults {
		o.Script.Story.Add(f.At, 0, f, nil)
	}
	s := &shrinker{best: testrun.Attempt{Plan: p}}
	var got []string
	for _, c := range s.choices(o) {
		got = append(got, c.fault.String())
	}
	if want := []string{"stop service 1 for 1s", "kill service 2 for 4s", "kill n1 for 1s", "cut n1 | n2 for 1s"}; !slices.Equal(got, want) {
		t.Errorf("order %q, want %q", got, want)
	}
	aimed := s.aimed(s.choices(o))
	if len(aimed) != aims || aimed[0].fault.String() != "kill service 1 after commit for 4s" || aimed[1].fault.String() != "stop service 1 after commit for 1s" {
		t.Fatalf("aimed: %+v", aimed)
	}
	if first, last := aimed[0].fault, aimed[aims-1].fault; first.At != clock.Instant(p.For/2) || last.At != clock.Instant(p.For/4*3) || last.Left[0].Of != "3" {
		t.Errorf("the aimed faults go from %v %v to %v %v", first.At, first, last.At, last)
	}
}

func TestReducedSizesAreReported(t *testing.T) {
	o := &testrun.Outcome{}
	o.Script.Sizes = []testrun.Size{{What: "replicas payments", N: 3}, {What: "count 1", N: 400}, {What: "count 2", N: 5}}
	want := "the replay uses 1 instance of payments instead of 3, Count(400) = 50"
	if got := o.Reduced([]testrun.Size{{What: "count 1", N: 50}, {What: "replicas payments", N: 1}}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := o.Reduced(nil); got != "" {
		t.Errorf("got %q", got)
	}
}
