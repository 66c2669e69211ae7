package trialrun_test

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/trialrun"
)

func drawnFaults(t *testing.T, s *trialrun.System, seeds uint64) (all faults.Schedule) {
	for seed := range seeds {
		all = append(all, draw(t, s, seed, trialrun.Options{}).Faults...)
	}
	return all
}

func TestANetworkFaultSeparatesDifferentNodes(t *testing.T) {
	for _, groups := range [][]string{nil, {"a"}, {"a", "b"}} {
		for servers := 1; servers <= 3; servers++ {
			s := pingPong(nil, nil)
			s.Groups, s.Servers = groups, servers
			isServer := func(x faults.Target) bool { return x.Of != "" || x.Node[0] == 'n' }
			for _, f := range drawnFaults(t, s, 200) {
				if len(f.Right) == 0 {
					continue
				}
				if a, b := f.Left[0], f.Right[0]; a == b || isServer(a) && isServer(b) && a.Of != b.Of {
					t.Fatalf("%d servers, groups %v: both sides of %q may be one node", servers, groups, f)
				}
			}
		}
	}
}

func TestCrashesAroundSyncsAreGenerated(t *testing.T) {
	all := drawnFaults(t, pingPong(nil, nil), 200)
	for _, action := range []faults.Action{faults.Power, faults.Kill} {
		for _, when := range []faults.Moment{faults.Before, faults.After} {
			for _, op := range []faults.Operation{faults.ToSync, faults.ToDirSync} {
				if !slices.ContainsFunc(all, func(f faults.Fault) bool { return f.Action == action && f.File.When == when && f.File.Op == op }) {
					t.Errorf("no plan has %s %s %s", action, when, op)
				}
			}
		}
	}
}

func TestClockFaultsAreGeneratedOnRequest(t *testing.T) {
	for _, actions := range [][]faults.Action{nil, {faults.ClockBack}, {faults.Cut, faults.ClockAhead}, faults.Actions()} {
		s := pingPong(nil, nil)
		s.Actions = actions
		ahead, back := drawnFaults(t, s, 50).ClockErrors()
		if ahead > clock.Second != slices.Contains(actions, faults.ClockAhead) || back > clock.Second != slices.Contains(actions, faults.ClockBack) {
			t.Errorf("%v: clocks are up to %v ahead and %v back", actions, ahead, back)
		}
	}
}

// clockWatcher is a server that notes the error of its wall clock once a second.
type clockWatcher struct {
	engine.Program
	errorsMs *[]int64
}

func (c clockWatcher) Boot(h engine.Host) {
	c.Program.Boot(h)
	epoch := h.WallMs() - h.Now().Ms()
	var timer engine.Timer
	timer.Fire = func() {
		*c.errorsMs = append(*c.errorsMs, h.WallMs()-h.Now().Ms()-epoch)
		h.SetTimer(&timer, h.Now().Add(clock.Second))
	}
	timer.Fire()
}

func TestAClockFaultLastsUntilItsEndOrTheNextOne(t *testing.T) {
	var got []int64
	var w *watcher
	s := pingPong(&w, func(_ *trialrun.Plan, c *trialrun.Cast, _ *watcher) {
		server := c.Servers[0].New
		c.Servers[0].New = func() engine.Program { return clockWatcher{server(), &got} }
	})
	r := s.Run(calm(t, s, "0.5s clockahead n1 by 3s for 2s\n1.5s clockback n1 by 1s for 2s"), trialrun.RunOptions{})
	if want := []int64{0, 3000, -1000, -1000, 0}; r.Failed() || !slices.Equal(got[:5], want) {
		t.Errorf("%s; errors of the clock: %v, want %v", r.Sentence(), got, want)
	}
	if len(w.did(faults.ClockAhead, false)) != 1 || len(w.did(faults.ClockBack, true)) != 1 {
		t.Errorf("the checker saw %+v", w.events)
	}
}
