package faults

import (
	"slices"

	"trial/clock"
)

// requestWait is a fault that waits for a moment of a node, to begin or to end.
type requestWait struct {
	f      Fault
	node   string
	moment RequestFault
	seen   int // of its moments
	ends   bool
	then   func(now clock.Instant, missed bool)
}

// awaitMoment calls a.then at the moment, or after the limit of the wait. It returns false if the moment has no node now.
func (in *Injector) awaitMoment(a *requestWait) bool {
	nodes, ok := in.group(a.f.MachineOf(a.moment), nil)
	if !ok {
		return false
	}
	a.node, in.requestWaits = nodes[0], append(in.requestWaits, a)
	limit := a.f.At.Add(a.moment.Limit())
	in.world.At(limit, func() { in.endRequestWait(a, limit, true) })
	return true
}

func (in *Injector) awaitRequest(f Fault) bool {
	return in.awaitMoment(&requestWait{f: f, moment: f.Request, then: func(now clock.Instant, missed bool) {
		f.At, f.Request.Missed = now, missed
		in.begin(f)
	}})
}

func (in *Injector) endRequestWait(a *requestWait, now clock.Instant, missed bool) {
	if i := slices.Index(in.requestWaits, a); i >= 0 {
		in.requestWaits = slices.Delete(in.requestWaits, i, i+1)
		a.then(now, missed)
	}
}

// AwaitsRequest reports whether a fault is waiting for an injection point on a node.
func (in *Injector) AwaitsRequest(node string) bool {
	return slices.ContainsFunc(in.requestWaits, func(a *requestWait) bool { return a.node == node })
}

// AwaitsAt reports whether a fault waits for one injection point on a node.
func (in *Injector) AwaitsAt(node string, moment RequestFault) bool {
	return slices.ContainsFunc(in.requestWaits, func(a *requestWait) bool { return a.node == node && a.moment.Matches(moment) })
}

// Awaited returns the injection points on a node that faults are waiting for.
func (in *Injector) Awaited(node string) (list []RequestFault) {
	for _, a := range in.requestWaits {
		if a.node == node {
			list = append(list, a.moment)
		}
	}
	return list
}

// finishing is the time after the beginning of a fault in which commits may still be for earlier work.
const finishing = 10 * clock.Second

// Reached starts and ends the faults that wait for this injection point on a node. A processing step starts only the
// first of them, so that identical faults hit consecutive steps.
func (in *Injector) Reached(now clock.Instant, node string, moment RequestFault) {
	begun := false
	for _, a := range slices.Clone(in.requestWaits) {
		isEarly := moment.Kind == GaveUp && now < a.f.At.Add(finishing)
		if a.node != node || !a.moment.Matches(moment) || isEarly || begun && !a.ends {
			continue
		}
		a.seen++
		if a.seen > a.moment.Skip {
			begun = begun || !a.ends && moment.Kind.IsStep()
			in.endRequestWait(a, now, false)
		}
	}
}
