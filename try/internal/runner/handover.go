package runner

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/try/internal/world"
)

// handOver follows the checks of a run that has passed. It stops the younger instances, sends a last batch, and checks again. The
// outcome of the run stays as it was.
func (r *run) handOver(o *outcome) (h search.Handover) {
	for _, v := range o.Seen.Services {
		younger := r.youngerInstances(v)
		h.Stops = append(h.Stops, v.Handover(clock.Instant(r.w.Now()-r.w.Began(1)), younger)...)
		r.w.Retired = append(r.w.Retired, younger...)
	}
	if len(h.Stops) == 0 {
		return h
	}
	defer r.w.Restore(o.Outcome)
	r.w.Tolerates = nil
	r.beginRound(xslices.Map(h.Stops, func(f faults.Fault) faults.Fault {
		f.At, f.For = 0, service.ForGood // a restart would cost more than the whole handover
		return f
	}))
	r.w.Await(world.SettleLimit, func() bool {
		return !slices.ContainsFunc(r.w.Retired, func(name string) bool { return r.w.Machine(name).Running() }) && r.w.Witness.Settled(r.w.Now())
	})
	r.traffic.SendFor(trickle)
	r.settle(false)
	r.judge()
	r.checkResult()
	r.checkWithMoreInput(r.effects.AwaitCommits)

	r.w.SumUp()
	after := r.w.Outcome()
	if after.Failure != nil {
		h.Damage = after.Failure.Key()
	}
	known, isStuck := slices.Concat(o.found.Warnings, exits.Warnings(o.Exits, nil)), false
	for _, w := range slices.Concat(r.effects.Warnings(), exits.Warnings(after.Exits, nil)) {
		if !slices.ContainsFunc(known, func(old exits.Warning) bool { return old.Kind == w.Kind && old.Subject == w.Subject }) {
			h.Damage, isStuck = cmp.Or(h.Damage, string(w.Kind)+" "+w.Subject), isStuck || w.Kind == exits.StuckCommit
		}
	}
	if isStuck { // that shows only while the others stay away
		for i := range h.Stops {
			h.Stops[i].For = service.ForGood
		}
	}
	return h
}

// youngerInstances returns those that must stop so that the oldest process which has lost a partition gets it back.
func (r *run) youngerInstances(v service.Service) []string {
	running := xslices.Filter(r.w.Machines, func(m *linux.Machine) bool { return m.Service.Name == v.Name && m.Running() })
	slices.SortStableFunc(running, func(a, b *linux.Machine) int { return cmp.Compare(a.StartedAt(), b.StartedAt()) })
	oldest := slices.IndexFunc(running, func(m *linux.Machine) bool { return r.w.Witness.HasLostPartition(m.Name(), m.StartedAt()) })
	if oldest < 0 || !slices.Contains(r.w.Spec.Setting(false).Machines, v.Machines[0]) {
		return nil
	}
	return xslices.Map(slices.Delete(running, oldest, oldest+1), (*linux.Machine).Name)
}
