// Package why (internal) finds the time after which the failure of a run is inevitable. It runs the plan again with
// other futures: up to a given time the run is the same, and then it has other latencies and other random choices. In
// half of the futures no more faults begin.
//
// # Invariants
//
//   - a search depends on the plan and the options only; equal ones give equal turns
//   - no goroutine: Options.Each decides what runs at the same time
//
// Not here: sentences about what happened (package sim/report/explain).
package why

import (
	"cmp"
	"slices"
	"sort"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// Futures is the default number of futures that are tried for one time.
const Futures = 8

// Options are the options of a search.
type Options struct {
	Futures  int                        // for each time that is tried; 0 for the default
	Each     func(n int, f func(i int)) // calls f for 0 to n-1, possibly at the same time; nil for one after the other
	Progress func(runs int)             // if not nil, called after every run
	Stop     func() bool                // if not nil, the search ends when it returns true
	Fails    func(run.Branch) bool      // whether a future fails in the same way; nil runs the plan
}

// Tally is how many futures after a time failed in the same way as the run.
type Tally struct {
	At        clock.Instant
	Fails, Of int
}

// Turn is the time after which a failure is inevitable.
type Turn struct {
	Rule   string
	After  Tally   // with the events of this time, every future fails
	Before Tally   // the last time before at which the search tried another future that does not fail; Of is 0 if there is none
	Tried  []Tally // in the order of time
	Runs   int
	Whole  bool // false if Stop ended the search
}

type search struct {
	Options
	turn  Turn
	tried map[clock.Instant]Tally
}

// Search finds the turn of a failing run.
func Search(r *recording.Recording, o Options) Turn {
	times := instants(r)
	s := newSearch(r, o)
	s.turn.Whole = true
	if s.inevitable(0) { // the plan alone is enough
		s.turn.After = s.tried[0]
		return s.end()
	}
	i := sort.Search(len(times), func(i int) bool { return s.inevitable(times[i]) })
	if i == len(times) { // only the last event of the run decides
		i--
	}
	s.turn.After = s.whole(times[i])
	if i > 0 {
		s.turn.Before = s.whole(times[i-1])
	} else {
		s.turn.Before = s.whole(0)
	}
	return s.end()
}

// Mark finds the first step of a story after which the failure was inevitable, and says so in the step. It needs few runs,
// because it tries only the times of the steps.
func Mark(s *explain.Story, r *recording.Recording, o Options) {
	if s.Tone != explain.Broken || len(s.Steps) < 2 || r.Plan.Engine != nil { // the runs of another engine are too expensive
		return
	}
	o.Futures = cmp.Or(o.Futures, 4)
	x := newSearch(r, o)
	if x.inevitable(0) {
		return
	}
	last := len(s.Steps) - 1 // the wrong act itself
	i := sort.Search(last, func(i int) bool { return x.inevitable(s.Steps[i].At) })
	if i < last && (o.Stop == nil || !o.Stop()) {
		s.Steps[i].Text += " From here on, the failure was inevitable."
	}
}

func newSearch(r *recording.Recording, o Options) *search {
	s := searchWith(o)
	s.turn.Rule = r.Checked.First()
	if s.Fails == nil {
		s.Fails = func(b run.Branch) bool {
			res := run.Run(r.Plan, run.RunOptions{Branch: &b})
			return res.First() == s.turn.Rule // as in a search for a smaller plan
		}
	}
	return s
}

func searchWith(o Options) *search {
	s := &search{Options: o, tried: map[clock.Instant]Tally{}}
	s.Futures = cmp.Or(s.Futures, Futures)
	if s.Each == nil {
		s.Each = func(n int, f func(int)) {
			for i := range n {
				f(i)
			}
		}
	}
	return s
}

// instants returns the times at which something happened, without repetitions.
func instants(r *recording.Recording) []clock.Instant {
	list := xslices.Map(r.Facts, func(f recording.Fact) clock.Instant { return f.At })
	for i := range r.History {
		list = append(list, r.History[i].At)
	}
	for i := range r.Changes {
		list = append(list, r.Changes[i].At)
	}
	end := clock.Instant(r.Checked.Virtual)
	list = slices.DeleteFunc(append(list, end), func(at clock.Instant) bool { return at > end })
	slices.Sort(list)
	return slices.Compact(list)
}

// atOnce is how many futures are tried before their results count. It does not depend on the machine.
const atOnce = 2

// inevitable reports whether all futures after a time fail. It tries no more of them than it needs.
func (s *search) inevitable(at clock.Instant) bool { return s.try(at, false) }

// whole tries all futures after a time.
func (s *search) whole(at clock.Instant) Tally {
	s.try(at, true)
	return s.tried[at]
}

func (s *search) try(at clock.Instant, all bool) bool {
	t, known := s.tried[at]
	if t.At = at; !known {
		t.Of = 0
	}
	for t.Of < s.Futures && (all || t.Fails == t.Of) {
		if s.Stop != nil && s.Stop() {
			s.turn.Whole = false
			break
		}
		n := min(atOnce, s.Futures-t.Of)
		failed := make([]bool, n)
		s.Each(n, func(i int) { failed[i] = s.Fails(future(at, t.Of+i)) })
		for _, f := range failed {
			if t.Of++; f {
				t.Fails++
			}
		}
		if s.turn.Runs += n; s.Progress != nil {
			s.Progress(s.turn.Runs)
		}
	}
	s.tried[at] = t
	return t.Of > 0 && t.Fails == t.Of
}

// future returns the branch number n after a time: with and without later faults in turn.
func future(at clock.Instant, n int) run.Branch {
	if at > 0 {
		at++ // the events of this time still happen
	}
	return run.Branch{At: at, Future: uint64(n/2 + 1), Quiet: n%2 == 0}
}

func (s *search) end() Turn {
	for _, t := range s.tried { // unordered: sorted below
		s.turn.Tried = append(s.turn.Tried, t)
	}
	slices.SortFunc(s.turn.Tried, func(a, b Tally) int { return int(min(max(a.At-b.At, -1), 1)) })
	return s.turn
}
