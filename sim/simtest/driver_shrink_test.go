package simtest_test

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// passing is a test function that keeps its attempts, and always passes.
type passing struct{ attempts []testrun.Attempt }

func (*passing) TakeMessages(testing.TB) func() { return func() {} }

func (f *passing) Play(_ testing.TB, _ *testrun.Test, a testrun.Attempt, h testrun.Hooks) {
	f.attempts = append(f.attempts, a)
	h.Done(testrun.Outcome{})
}

// The faults that the failure names come first, then kills at moments of clients, then faults of services.
func TestLikelyFaultsAreTriedFirst(t *testing.T) {
	cfg := testconfig.Config{Topics: []testconfig.Topic{{Name: "orders"}}, ShrinkRuns: 100}.WithDefaults(true)
	p, err := cfg.PlanOf(1)
	if err != nil {
		t.Fatal(err)
	}
	p.Faults, err = faults.Parse("1s kill n1 for 1s\n2s cut n1 | n2 for 1s\n3s kill service 2 for 4s\n4s stop service 1 for 1s\n")
	if err != nil {
		t.Fatal(err)
	}
	o := testrun.FailedWith("lost", 0, "a record was lost")
	o.Script.Suspects.Add(p.Faults[3].At, 0, p.Faults[3], nil)
	for _, f := range p.Faults {
		o.Script.Story.Add(f.At, 0, f, nil)
	}
	fn, in := &passing{}, driver.Input{Attempt: testrun.Attempt{Plan: p}}
	x := driver.NewRunner(&testrun.Test{Config: cfg, Function: fn}).NewExecutor(t)
	x.Shrink(x.Judged(in.Planned(), &driver.Ran{In: in, Outcome: o}), func(testrun.Attempt) testrun.Outcome { return o })
	var alone faults.Schedule
	for _, a := range fn.attempts {
		if len(a.Plan.Faults) == 1 {
			alone = append(alone, a.Plan.Faults[0])
		}
	}
	const aims = 24 // they follow the fault that the failure names
	if len(alone) < len(p.Faults)+aims {
		t.Fatalf("only these faults were tried alone:\n%v", alone)
	}
	aimed, got := alone[1:1+aims], xslices.Map(slices.Concat(alone[:1], alone[1+aims:len(p.Faults)+aims]), faults.Fault.String)
	if want := []string{"stop service 1 for 1s", "kill service 2 for 4s", "kill n1 for 1s", "cut n1 | n2 for 1s"}; !slices.Equal(got, want) {
		t.Errorf("order %q, want %q", got, want)
	}
	if aimed[0].String() != "kill service 1 after commit for 4s" || aimed[1].String() != "stop service 1 after commit for 1s" {
		t.Fatalf("aimed:\n%v", aimed)
	}
	if first, last := aimed[0], aimed[aims-1]; first.At != clock.Instant(p.For/2) || last.At != clock.Instant(p.For/4*3) || last.Left[0].Of != "3" {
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
