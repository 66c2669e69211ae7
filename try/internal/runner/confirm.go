package runner

import (
	"context"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/rounds"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/report"
)

// Repeat runs the faults of a failed run with another spec or other options, such as another engine or real time. The spec
// must have these faults. An error means that they cannot run there.
func Repeat(ctx context.Context, s *spec.Spec, o Options, failed *report.Run) (*report.Report, error) {
	t := newTrial(ctx, s.Alone(failed.Alone), o)
	defer t.keepTelling()()
	defer t.warm.release()
	a := attempt{Attempt: search.Attempt{Purpose: search.Showing, Seed: failed.Seed, Schedule: s.Schedule}, roles: failed.Roles, owners: failed.Owners}
	last := t.onValidDay(ctx, func() outcome {
		t.prepare(ctx)
		return t.execute(ctx, a)
	})
	// The coordinators of one broker may be on two here, and it is not known which of them the failure needs.
	a.tried = xslices.Filter(last.StandIns, service.StandIn.LacksCoordinator)
	if len(a.tried) > 0 && last.Verdict() == report.Pass && !o.RealTime {
		t.progress(0, "retrying with the faults aimed at the other coordinator")
		last = t.execute(ctx, a)
		last.Tried = a.tried
	}
	rep := t.newReport()
	rep.Add(&last.Run)
	return rep, t.conclude(rep, last)
}

// castBrokers notes the roles of the brokers before the faults. If the faults are from a run with other roles, it aims them anew.
func (r *run) castBrokers() {
	if r.w.Over() {
		return
	}
	topics := xslices.Map(r.w.Spec.Topics, func(t spec.Topic) string { return t.Name })
	r.roles = rounds.Roles(r.w.Stage, r.w.Witness.Tap, r.w.Spec.MachineNames(), topics)
	if r.a.roles != nil {
		var err error
		r.a.Schedule, r.standIns, err = r.a.Schedule.Recast(r.a.roles, r.roles, r.a.tried)
		r.w.Abort(err)
	}
	r.castReplicas()
}

// castReplicas does the same for the replicas, whose roles are their partitions. A sudden kill is aimed by its window instead.
func (r *run) castReplicas() {
	r.owners = nil
	for i, v := range r.w.Spec.Services {
		r.owners = append(r.owners, rounds.Owners(r.w.Witness.Tap, v.Machines()))
		if i < len(r.a.owners) && r.a.Schedule.Sudden() == nil {
			var err error
			r.a.Schedule, _, err = r.a.Schedule.Recast(r.a.owners[i], r.owners[i], nil)
			r.w.Abort(err)
		}
	}
}
