package run

import "trial/clock"

// Branch gives a run another future from a time on. Before that time the run is the same.
type Branch struct {
	At     clock.Instant
	Future uint64 // selects the random choices from then on: latencies, timeouts, what clients send; 0 keeps them
	Quiet  bool   // no fault begins from then on; active ones end at their time
}

// branch schedules the change of RunOptions.Branch.
func (r *run) branch() {
	b := r.o.Branch
	if b == nil {
		return
	}
	r.At(b.At, func() {
		if b.Future != 0 {
			r.Diverge(b.Future)
		}
		if b.Quiet {
			r.inj.Quiet()
		}
	})
}

// Diverge gives a stage other random choices from now on, as Branch.Future does.
func Diverge(s *Stage, future uint64) { s.run.Diverge(future) }

// Quiet drops the faults of a stage that have not begun, and those that it gets until the next Calm.
func Quiet(s *Stage) { s.inj.Quiet() }

// Freeze ends a stage, and keeps its state for an inspection; see world.Cluster.Freeze. No rule is checked any more.
func Freeze(s *Stage) {
	s.inj.Quiet()
	s.run.Freeze()
}

// OutliveViolations lets a run continue after the violation of a rule, which its result still has. A failed assertion ends it.
func OutliveViolations(s *Stage) { s.run.o.toEnd = true }
