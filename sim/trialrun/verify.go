package trialrun

import (
	"fmt"

	"trial/clock"
	"trial/sim"
	"trial/sim/internal/seededrand"
)

// Verify runs a plan twice and compares the hash, the number of events and the first violated rule.
// It returns the result of the first run. If the runs differ, the verdict is Nondeterministic, and
// the note names the first event that differs, if it can be found.
func (s *System) Verify(p Plan, o RunOptions) Result {
	first := s.Run(p, o)
	second := s.runUnexplained(p, RunOptions{})
	if first.Hash == second.Hash && first.Events == second.Events && first.First() == second.First() {
		return first
	}
	first.Verdict, first.Violations = Nondeterministic, nil
	first.Note = fmt.Sprintf("two runs of one plan differ: hash %#016x after %d events (%s), then %#016x after %d events (%s)",
		first.Hash, first.Events, first.First(), second.Hash, second.Events, second.First())
	var d *sim.Divergence
	sharedRandom := seededrand.With(p.Seed, func() {
		a, b := s.newRun(p, RunOptions{}), s.newRun(p, RunOptions{})
		d = sim.Lockstep(a.world, b.world, clock.Instant(p.For))
	})
	if d != nil && !sharedRandom { // two runs that take turns at one stream differ for that reason alone
		first.Note = d.Error()
	}
	return first
}
