package driver

import (
	"sync/atomic"

	"trial/sim/simtest/internal/testrun"
)

// A test is about its services and settings. Most rules are about the internals of Trial's own brokers, which its author cannot fix.
// So most runs are screened: they skip those rules (run.RunOptions.Screened), and are repeated with all of them after anything
// suspicious. Both runs have the same events until the function returns.

// screening counts the screened runs of a test.
type screening struct{ runs, Repeated atomic.Int64 }

// mayScreen is false once so many runs have needed a repeat that screening costs more than it saves.
func (r *Runner) mayScreen() bool {
	const tolerated = 3
	return !r.Config.TestsBrokers() && r.repeats() && !r.isSingle && r.Screening.Repeated.Load() < tolerated+r.Screening.runs.Load()/8
}

// screened returns an attempt that is screened if that is wanted and allowed. In Run it is then also hasty.
func (r *Runner) screened(a testrun.Attempt, isWanted bool) testrun.Attempt {
	a.Screened = isWanted && r.mayScreen()
	a.Hasty = a.Screened && !r.Config.Live
	return a
}

// needsAllRules reports whether a run was screened, and has a failure, a warning or a sign of loss.
func (r *Runner) needsAllRules(o *testrun.Outcome) bool {
	if !o.Screened {
		return false
	}
	warns := len(o.Exits)+len(o.Warnings)+len(o.Weaknesses)+len(o.Met.Accepted)+o.CutShort > 0
	if r.Screening.runs.Add(1); o.Key() == "" && !warns && !o.Durability.Lost || o.EndsTest() {
		return false
	}
	r.Screening.Repeated.Add(1)
	return true
}

// showsScreened reports whether screened runs can reproduce a failure.
func (r *Runner) showsScreened(o *testrun.Outcome) bool {
	return !r.Config.TestsBrokers() && !o.BreaksRule && len(o.Weaknesses) == 0
}

// isSampled reports whether the seed with an index has all rules, and is repeated to check determinism. These checks find nearly all
// that they can at their first tries.
func isSampled(i int) bool { return i == 10 || i%50 == 0 }

// manyEvents makes a run so costly that its pass is not repeated to check determinism.
const manyEvents = 100_000
