package search

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"trial/sim/service"
	"trial/sim/service/ledger"
	"trial/sim/verdict"
)

// Shrink returns the run with the fewest faults that shows the mistake of a failed one. It has the details for a report.
func (s *Search) Shrink(ctx context.Context, o *Outcome) *Outcome {
	if o.Key == "" || o.Result != Fail && o.Rounds > 0 || o.Schedule == nil {
		return o
	}
	if o.Rounds > 0 && (!s.OnlyEntries || len(o.Mistake.Needs) > 1) {
		o = s.smallest(ctx, o)
	}
	if o.Purpose == Showing || ctx.Err() != nil {
		return o
	}
	a := o.Attempt
	a.Purpose, a.Branch, a.Counts, a.Schedule = Showing, true, false, o.Begun()
	a.Hasty = a.Hasty && !o.Unconfirmed // a run that ends a wait early has no timeline
	s.Observer.Doing("a run failed; rerunning it to record a timeline")
	second := s.Executor.Run(ctx, a)
	if ctx.Err() != nil {
		return o
	} else if !failsLike(o, second) {
		o.Notes = append(o.Notes, verdict.Notef("flaky", "the failure did not reproduce in a second run; --verify finds the first difference"))
		return o
	}
	second.ShrinkRuns = o.ShrinkRuns
	return second
}

// Explained settles the cause of a failure that a kill has hidden. It runs the faults without that kill, and then the failed run again
// with the result. What identifies the failure stays, because a check against a baseline makes no such runs.
func (s *Search) Explained(ctx context.Context, o *Outcome) *Outcome {
	if len(o.Interruption) != 1 {
		return o
	}
	s.Observer.Doing("a run failed; rerunning it without its kill")
	kill, control, a := o.Interruption[0], o.with(Shrinking, slices.Clone(o.Schedule)), o.Attempt
	control.Schedule[kill.Round-1] = slices.Delete(slices.Clone(o.Schedule[kill.Round-1]), kill.Index, kill.Index+1)
	control.Branch, control.Window, a.Counts = o.Branch, nil, false
	switch without := s.Executor.Run(ctx, control); {
	case without.Result == Pass && len(without.Met.Accepted)+len(without.Met.Surveyed) == 0:
		a.Rerun = ledger.RerunProcessed
	case failsLike(o, without):
		a.Rerun = o.Loss.After(without.Loss)
	}
	if a.Rerun == 0 {
		return o
	}
	again := s.Executor.Run(ctx, a)
	if !failsLike(o, again) {
		return o
	}
	code := again.Code
	again.Attempt, again.Failure, again.Judgment = o.Attempt, o.Failure, o.Judgment
	again.Code = code
	s.noteCode(again)
	return again
}

// smallest returns a run with fewer faults that fails in the same way, or else o.
func (s *Search) smallest(ctx context.Context, o *Outcome) *Outcome {
	k := s.Reduce(ctx, o, Cost{s.ShrinkRuns, math.MaxInt64}, func(k *Shrinker) { k.Rounds(o.Probe(Shrinking, o.Begun())) })
	o.ShrinkRuns = k.Used.Runs
	if k.Best == nil {
		return o
	}
	s.Observer.Doing("rerunning the shrunk failure")
	a := o.with(Showing, k.Best.Schedule)
	a.Branch, a.Window = true, k.Best.Window
	if o.WarnsOnly() {
		a.Purpose = Advising
	}
	small := s.Executor.Run(ctx, a)
	if !s.keepsMistake(o, small) {
		return o
	}
	small.ShrunkFrom, small.ShrinkRuns = o, o.ShrinkRuns
	return small
}

func failsLike(found, other *Outcome) bool {
	return other.Failed() && other.Key == found.Key && (other.Mistake.Known == "") == (found.Mistake.Known == "")
}

// keepsMistake reports whether a run with fewer faults shows the mistake of a failed one. The same symptom may have another cause.
func (s *Search) keepsMistake(found, small *Outcome) bool {
	isOtherBug := s.KeepGoing && found.Code.DiffersFrom(small.Code)
	return failsLike(found, small) && !isOtherBug && s.EntryOf(found).Survives(s.EntryOf(small))
}

// Cost is the work of some runs.
type Cost struct {
	Runs    int
	Virtual time.Duration
}

// Shrinker tries candidates for a failure. Reduce repeats its passes with the results known so far, until they need no new one. So
// several candidates run at the same time: those that come next if the earlier ones do not fail. Only the candidates of the last
// repetition count for the limit, so the number of jobs does not change the result.
type Shrinker struct {
	// Best is the last candidate that has kept the mistake, or nil.
	Best        *Attempt
	Limit, Used Cost
	// Reached says that the limit has kept a candidate from running, and Interrupted that the context has.
	Reached, Interrupted bool

	found   *Outcome
	jobs    int
	known   map[string]tried // by the keys of attempts
	counted map[string]bool
	next    []Attempt // candidates without a result
}

// tried is the result of a candidate.
type tried struct {
	fails   bool // in the same way
	rounds  int
	virtual time.Duration
	// These differ from those of the candidate if its sudden kill was derived again.
	schedule service.Schedule
	window   *service.Window
}

// Reduce calls passes until each of its candidates has a result. They must depend only on what Shrinker.Try returns.
func (s *Search) Reduce(ctx context.Context, found *Outcome, limit Cost, passes func(*Shrinker)) *Shrinker {
	known := map[string]tried{}
	for interrupted := false; ; {
		k := &Shrinker{Limit: limit, Interrupted: interrupted, found: found, jobs: max(s.Jobs, 1), known: known, counted: map[string]bool{}}
		passes(k)
		if len(k.next) == 0 {
			return k
		}
		before := len(known)
		work := func(ctx context.Context, i int) *Outcome {
			s.Observer.Doing(fmt.Sprintf("a run failed; shrinking its faults (run %d)", before+i+1))
			return s.aimed(ctx, k.next[i])
		}
		for i, await := range inOrder(ctx, s.Jobs, len(k.next), work, func(o *Outcome) bool { return s.keepsMistake(found, o) }) {
			o := await()
			if o.Result != Interrupted {
				known[k.next[i].key()] = tried{s.keepsMistake(found, o), o.Rounds, o.Virtual, o.Schedule, o.Window}
			}
		}
		interrupted = len(known) == before
	}
}

// IsOver reports whether no further candidate can count.
func (k *Shrinker) IsOver() bool { return k.Reached || len(k.next) == k.jobs }

// Try reports whether an attempt shows the same mistake, and keeps it as Best in this case.
func (k *Shrinker) Try(a Attempt) bool {
	if k.IsOver() {
		return false
	}
	key := a.key()
	result, isKnown := k.known[key]
	switch {
	case k.counted[key]:
	case k.Used.Runs >= k.Limit.Runs || k.Used.Virtual >= k.Limit.Virtual:
		k.Reached = true
		return false
	case isKnown || !k.Interrupted:
		k.counted[key], k.Used = true, Cost{k.Used.Runs + 1, k.Used.Virtual + result.virtual}
		if !isKnown {
			a.Purpose, a.Hasty, a.Branch, a.Window, a.source = Shrinking, true, true, k.found.Window, k.found.source
			k.next = append(k.next, a)
		}
	}
	if result.fails {
		a.Schedule, a.Window = result.schedule[:min(max(result.rounds, 1), len(result.schedule))], result.window
		k.Best = &a
	}
	return result.fails
}

// Rounds is the pass that removes and simplifies the faults in the schedule of an attempt.
func (k *Shrinker) Rounds(a Attempt) {
	f := service.Failure{Schedule: a.Schedule, Round: k.found.Round, Suspects: k.found.Suspects}
	service.Shrink(f, func(c service.Schedule) (rounds int, fails bool) {
		a.Schedule = c
		if !k.Try(a) {
			return 0, false
		} else if k.Best.Schedule.Sudden() != nil { // the candidate may have it in a later round
			return len(c), true
		}
		return len(k.Best.Schedule), true
	})
}
