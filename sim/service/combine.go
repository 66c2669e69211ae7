package service

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// Every correct service survives each required situation. This file says which combinations of them it survives, too.

// LongestRound limits the times of faults.
const LongestRound = 2 * clock.Hour

// mostFaults limits a combination, without its events.
const mostFaults = 10

// inputEvents may stand beside any fault.
var inputEvents = []faults.Action{Burst, Silence, LargeRecords, HotKey, VariedRecord, ConcurrentCopies, EndLoad, EndHalfLoad}

// Survivable reports whether a round that is made of required situations is possible, and whether it is required, too.
func (s *Search) Survivable(round Round) bool {
	return (&lister{Setting: s.Setting, Map: s.Map}).survivable(round)
}

func (l *lister) survivable(round Round) bool {
	has := func(a faults.Action) bool {
		return slices.ContainsFunc(round, func(f faults.Fault) bool { return f.Action == a })
	}
	limited := slices.ContainsFunc(l.Services, func(v Service) bool { return v.MemoryLimit > 0 })
	switch {
	case len(round) == 0 || xslices.Count(round, func(f faults.Fault) bool { return !IsEvent(f) }) > mostFaults:
	case has(faults.FailSync) && has(faults.Power): // see volumesRefuse
	case has(Burst) && has(LargeRecords), limited && (has(Burst) || has(LargeRecords)): // see memory
	default:
		return !slices.ContainsFunc(round, func(f faults.Fault) bool {
			isInput := !IsEvent(f) || slices.Contains(inputEvents, f.Action)
			lacksMachine := slices.ContainsFunc(f.Machines(), func(ts []faults.Target) bool { return len(ts) != 1 || !l.isMachine(ts[0]) })
			return !isInput || lacksMachine || SetsClock(f) || !l.allows(f) || clock.Duration(f.At)+f.Longest()+f.Request.Within > LongestRound
		})
	}
	return false
}

func (s *Setting) isMachine(t faults.Target) bool {
	return t.Node == s.Endpoint || slices.Contains(slices.Concat(s.Machines, s.Dependencies, s.Spared), t.Node)
}
