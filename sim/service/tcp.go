package service

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// ShortTCPTimeouts is an event that holds for its whole round. Silent connections then fail after the timeouts of the
// cluster's plan, and not after those of Linux. Stored regression cases and replay lines need it: a failure that was found with
// those timeouts would otherwise pass, and neither says which timeouts it had.
const ShortTCPTimeouts faults.Action = "short-tcp-timeouts"

// shortestTCPTimeout is the least one that a seed draws.
const shortestTCPTimeout = 4 * clock.Second

// MayTimeOut reports whether a fault drops packets for so long that ShortTCPTimeouts can matter.
func MayTimeOut(f faults.Fault) bool {
	return catalog.Of(f.Action).Harm.Has(catalog.Drops) && f.Longest() >= shortestTCPTimeout
}

// SplitTCP returns the round without ShortTCPTimeouts, and whether it has those timeouts. So has a round whose cut waits until a service
// gives up: with a quarter of an hour for each attempt, no service would use up its retries within Patience.
func (r Round) SplitTCP() (rest Round, short bool) {
	rest = xslices.Filter(r, func(f faults.Fault) bool { return f.Action != ShortTCPTimeouts })
	return rest, len(rest) < len(r) || slices.ContainsFunc(r, func(f faults.Fault) bool { return MayTimeOut(f) && f.Until.Kind == faults.GaveUp })
}

// DependsOnTCP reports whether ShortTCPTimeouts can change the round.
func (r Round) DependsOnTCP() bool {
	_, short := r.SplitTCP()
	return !short && slices.ContainsFunc(r, MayTimeOut)
}

// WithShortTCPTimeouts returns the schedule with that event in each round, and with at least one round.
func (s Schedule) WithShortTCPTimeouts() Schedule {
	if len(s) == 0 {
		s = Schedule{nil}
	}
	return xslices.Map(s, func(r Round) Round { return slices.Concat(r, Round{{Action: ShortTCPTimeouts}}) })
}
