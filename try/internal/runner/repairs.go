package runner

import (
	"context"
	"errors"
	"time"

	"trial/sim/linux/exits"
	"trial/sim/service/search"
	"trial/try/internal/look"
	"trial/try/internal/world"
)

// errStopJudged ends a run of Overtime.
var errStopJudged = errors.New("the stop has been judged")

// Overtime implements search.Executor. A run in real time does not repeat, and the notes of its report count such stops.
func (x *executor) Overtime(ctx context.Context, a search.Attempt, index int, stop exits.Stop) *exits.Warning {
	if x.o.RealTime {
		return nil
	}
	w := x.inOvertime(ctx, a, index, stop, exits.Overtime.Judge)
	if w == nil || w.Subject != exits.ForPeer {
		return w
	}
	// That program has ended. A dump may end it, too, so its stacks need another run.
	return x.inOvertime(ctx, a, index, stop, func(x exits.Overtime, _ exits.Stop) *exits.Warning {
		x.Rest(x.Limit(), x.Ended)
		return w
	})
}

// inOvertime calls judge in place of the kill, and adds the stacks to its warning.
func (t *trial) inOvertime(ctx context.Context, a search.Attempt, index int, stop exits.Stop, judge func(exits.Overtime, exits.Stop) *exits.Warning) *exits.Warning {
	found, _ := observe(ctx, t, attempt{Attempt: a}, func(r *run) (w *exits.Warning) {
		r.w.Reprieve = &world.Reprieve{Index: index, Take: func(s exits.Stop) {
			r.w.Enter("letting " + s.Machine + " continue its shutdown without a kill")
			stop.Began, stop.Service, stop.Machine = s.Began, s.Service, s.Machine
			w = judge(r.overtime(stop), stop)
			if r.w.Over() {
				w = nil
			}
			r.w.Abort(errStopJudged)
		}}
		r.play()
		if w != nil && r.w.Machine(stop.Machine).Stopping() {
			w.Stack = look.StacksOf(r.w, []string{stop.Machine}, r.w.Now()).Summary(t.spec.Hide)
		}
		return w
	})
	return found
}

func (r *run) overtime(s exits.Stop) exits.Overtime {
	m := r.w.Machine(s.Machine)
	return exits.Overtime{Await: r.awaitUnderLoad, Rest: r.w.Await, EndFaults: r.w.EndFaults, Timeout: r.w.Witness.Tap.Timeout(),
		Slack:      r.w.Witness.Pace.Slack(),
		Ended:      func() bool { return !m.Stopping() },
		FaultsLast: func() bool { return r.w.Injector.Lasts(r.w.Now()) },
	}
}

// awaitUnderLoad sends a few records while it waits, because many loops notice their stop only with the next record.
func (r *run) awaitUnderLoad(limit time.Duration, done func() bool) bool {
	const every = 10 * time.Second
	r.traffic.Resume()
	end := r.w.Now() + limit
	r.trickleWhile(func() bool { return r.w.Now() < end && !done() }, func() { r.w.Await(every, done) })
	return done()
}
