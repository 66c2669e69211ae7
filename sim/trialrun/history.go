package trialrun

import (
	"errors"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim"
)

// History has the operations of a run's clients. Package sim/linear implements it.
type History interface {
	// Completed reports whether a client has completed an operation that it called at or after a time.
	Completed(client engine.NodeID, since clock.Instant) bool
	// Stalled describes an operation that was called at or after lately, although none of its kind, such as writes, has completed
	// since a time. It returns "" if there is none.
	Stalled(since, lately clock.Instant) string
	// Check returns nil if the history is linearizable, and an error that wraps ErrUndecided if it can't tell.
	Check() error
}

// ErrUndecided means that a History is neither proved linearizable nor refuted. Such a run does not pass.
var ErrUndecided = errors.New("no verdict")

// clientWithoutProgress is the default of Cast.Progress. An operation from the fault phase doesn't count, because its response may
// have been on its way when the servers stopped working.
func (r *run) clientWithoutProgress(w *sim.World) string {
	for i := range r.plan.Clients {
		id := ClientID(i)
		exited, err := w.Ended(id)
		switch {
		case exited && err == nil || r.cast.History.Completed(id, clock.Instant(r.plan.For)):
		case exited:
			return Name(id) + " has exited: " + err.Error()
		default:
			return Name(id) + " has completed no new operation; a client without more work must call Host.Exit(nil)"
		}
	}
	// Reads must not hide that all writes fail, or the reverse. A kind that the clients no longer try has no work left.
	if op := r.cast.History.Stalled(clock.Instant(r.plan.For), w.Now().Add(-r.plan.Liveness/2)); op != "" {
		return "clients keep trying, but have completed no operation like: " + op
	}
	return ""
}

func (r *run) hasCompletedAny() bool {
	return slices.ContainsFunc(r.nodeIDs(), func(id engine.NodeID) bool { return r.cast.History.Completed(id, 0) })
}

// checkHistory evaluates the rule LIN. Its violation has no reason until Result.explain.
func (r *run) checkHistory() (conflict, undecided error) {
	if r.cast.History == nil {
		return nil, nil
	}
	err := r.cast.History.Check()
	if errors.Is(err, ErrUndecided) {
		return nil, err
	}
	r.found.Hold(RuleLinearizable, err == nil, "")
	return err, nil
}

func (r *Result) explain() {
	v := xslices.Find(r.Violations, func(v *Violation) bool { return v.Rule == RuleLinearizable && v.Reason == "" })
	if r.conflict != nil && v != nil {
		v.Reason = r.conflict.Error()
		if timed, ok := r.conflict.(interface{ At() clock.Instant }); ok {
			v.At = timed.At()
		}
	}
	r.conflict = nil
}
