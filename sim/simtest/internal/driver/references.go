package driver

import (
	"slices"
	"sync"

	"trial/sim/simtest/internal/testrun"
)

// keptReferences has the latest references of a test, by the text of their attempt.
type keptReferences struct {
	mu        sync.Mutex
	byAttempt map[string][]testrun.Reference
}

// swap returns the references for a key, after it has stored longer ones.
func (k *keptReferences) swap(key func() string, made []testrun.Reference) []testrun.Reference {
	const most = 64 // a long search has a new plan for each seed
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(made) == 0 && len(k.byAttempt) == 0 {
		return nil
	}
	if old := k.byAttempt[key()]; len(old) >= len(made) {
		return old
	}
	if k.byAttempt == nil || len(k.byAttempt) == most {
		k.byAttempt = map[string][]testrun.Reference{}
	}
	k.byAttempt[key()] = made
	return made
}

// withReferences runs an attempt, and repeats it if it needs references that it didn't have.
func (r *Runner) withReferences(a testrun.Attempt, run func(testrun.Attempt) testrun.Outcome) testrun.Outcome {
	if a.References.Makes || r.Case != nil { // rapid would draw other values
		return run(a)
	}
	calm := testrun.Attempt{Plan: a.Plan, Pace: a.Pace, Sizes: a.Sizes, Options: testrun.Options{Stop: a.Stop}}
	calm.Plan.Faults = nil
	key := sync.OnceValue(func() string { return calm.Text("") })
	made := r.references.swap(key, nil)
	for {
		a.References.Made = made
		o := run(a)
		// In this process, a function that misses its own faults could fail the test's testing.T.
		if o.Compared.Needs <= len(made) || o.Script.Count > 0 && r.procs == nil {
			return o
		}
		next := calm
		next.References = testrun.References{Made: make([]testrun.Reference, len(made)), Makes: true}
		for n := range o.Script.Count {
			next.Skip = append(next.Skip, n+1)
		}
		got := run(next)
		if got.Result.Virtual == 0 && got.Compared.Reference == nil && got.Key() == "" { // the search has stopped it
			return o
		}
		made = r.references.swap(key, append(slices.Clip(made), got.Compared.Reference))
	}
}
