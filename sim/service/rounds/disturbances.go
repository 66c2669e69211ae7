package rounds

import (
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// Disturbances has what may justify a duplicate. It implements promise.Disturbances.
type Disturbances struct {
	Faults FaultLog
	Exits  []time.Duration // of processes that no fault has ended
}

// find returns the first matching fault between two times, or nil.
func (d Disturbances) find(from, to time.Duration, matches func(*loggedFault) bool) *loggedFault {
	return xslices.Find(d.Faults, func(f *loggedFault) bool {
		return f.from <= to && from <= f.to && !service.IsShape(f.Fault) && matches(f)
	})
}

// changesLoad reports whether an event changes only the records that are sent.
func changesLoad(f *loggedFault) bool {
	return service.IsEvent(f.Fault) && !service.OfPlatform(f.Fault) && !service.ChangesClocks(f.Fault)
}

// Any implements promise.Disturbances.
func (d Disturbances) Any(from, to time.Duration, ofLoad bool) bool {
	return slices.ContainsFunc(d.Exits, func(at time.Duration) bool { return from <= at && at <= to }) ||
		d.find(from, to, func(f *loggedFault) bool { return ofLoad || !changesLoad(f) }) != nil
}

// Hinder implements promise.Disturbances. A rebalance, a backlog and slow responses are the conditions that a member must cope with.
func (d Disturbances) Hinder(machine string, from, to time.Duration) bool {
	isOther := func(node string) bool { return promise.ServiceOf(node) != promise.ServiceOf(machine) }
	return d.find(from, to, func(f *loggedFault) bool {
		ends := f.Action == faults.Stop || f.Action == faults.Kill && !slices.Contains(f.nodes, machine)
		rebalances := ends && len(f.nodes) > 0 && !slices.ContainsFunc(f.nodes, isOther)
		return !changesLoad(f) && !rebalances && !(f.Action == faults.Slow && f.By <= clock.Second/2)
	}) != nil
}

// Stopped implements promise.Disturbances.
func (d Disturbances) Stopped(machine string, from, to time.Duration) time.Duration {
	if f := d.find(from, to, func(f *loggedFault) bool { return f.Action == faults.Stop && slices.Contains(f.nodes, machine) }); f != nil {
		return f.from
	}
	return 0
}

// HitOthers implements promise.Disturbances.
func (d Disturbances) HitOthers(except []string, from, to time.Duration) bool {
	isOther := func(node string) bool {
		return !slices.Contains(except, node) && !slices.Contains(except, promise.ServiceOf(node))
	}
	return d.find(from, to, func(f *loggedFault) bool { return !service.IsEvent(f.Fault) && slices.ContainsFunc(f.nodes, isOther) }) != nil
}
