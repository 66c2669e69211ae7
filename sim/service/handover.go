package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// A handover gives partitions back to a process that has had them before, and may still have their old positions or state. Only the
// other instances stop, because a restart would erase that. An old position repeats records if another instance has passed it, and
// otherwise skips some.

// handoverSuffix ends the name of a scenario that was extended with a handover.
const handoverSuffix = "; then a handover"

// NamesHandover reports whether a name is that of a result of Situation.WithHandover.
func NamesHandover(name string) bool { return strings.HasSuffix(name, handoverSuffix) }

// Handover returns the faults that stop some instances at a time, for so long that their sessions expire.
func (s *Service) Handover(at clock.Instant, instances []string) Round {
	return xslices.Map(instances, func(name string) faults.Fault {
		return faults.Fault{At: at, Action: faults.Stop, Left: []faults.Target{{Node: name}}, For: s.beyondSession()}
	})
}

// WithHandover returns a new scenario in which the result of Service.Handover follows the faults.
func (s Situation) WithHandover(stops Round) Situation {
	return Situation{Family: Sequences, Name: s.Name + handoverSuffix, Service: s.Service, Size: s.Size, Round: slices.Concat(s.Round, stops), rank: rare}
}

// MayHandOver reports whether the user allows graceful shutdowns, and some guarantee is checked after them.
func (s *Setting) MayHandOver() bool {
	return len(s.Machines) > 0 && s.Has(Deployments) && !s.suspends(Round{{Action: faults.Stop, Left: []faults.Target{{Node: s.Machines[0]}}}})
}

// handovers lists the scenarios that have their own handover. The function of a Go test sends all its records, so no handover can
// follow its checks.
func (l *lister) handovers() {
	if !l.readsLoad(*l.of) || !l.of.has(faults.JoinRequest) {
		return
	}
	l.vary(rankIf(l.Executor == catalog.Live), Sequences, "partitions return to their earlier owner", "0s stop {B} for 4s; 14s stop {B} for 6s")
	side, trips := l.busiestLink()
	// {A} gets the whole backlog in one held fetch. The slow link keeps {B} from passing the end of that before it stops again.
	l.vary(likely, Sequences, "partitions return before their backlog has drained", "0s stop {B} for 6s; 2.5s hold fetch from {A} for 1.5s; 3.7s burst for 0.2s",
		fmt.Sprintf("4s slow {all} | %s by %v for 10s", side, clock.Ms(slowRecord.Ms()/int64(4*trips))), "12s stop {B} for 6s")
}
