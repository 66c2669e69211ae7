package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// In the other scenarios a process gets a few hundred records, and lives for seconds after its restart. These rows show what takes
// longer: a leak, and a recovery or a timer that does its damage late. Each is one run for all services.

func (l *lister) longLives() {
	if l.forQuick {
		return
	}
	l.vary(rankIf(l.Executor != catalog.Live), Load, "a burst", "0s burst for "+l.volume().String()) // a Go test has only its own records
	l.vary(likely, Sequences, "minutes of work after a restart", l.restarts()...)
}

// volume returns how long a burst may last for a fixed amount of work, but at least three seconds. A plain consumer gets 5,000 records,
// and its busiest instance up to three quarters of them. A call to a peer adds half of a record's work; a transaction, and the fault-free
// run that a result is compared with, each add as much again.
func (l *lister) volume() clock.Duration {
	const work, least = 5000, 3
	halves := 2
	if l.Compares {
		halves += 2
	}
	for _, s := range l.Services {
		if s.Transactional {
			halves += 2
		}
		for _, p := range s.Peers {
			halves += p.Calls
		}
	}
	return clock.Second * clock.Duration(max(2*work/halves/cmp.Or(l.BurstWork, BurstRate), least))
}

// lateDamage outlasts timers of up to three minutes.
const lateDamage = 190 * clock.Second

// restarts ends the instances, and later their dependencies, so that new processes also meet that. It returns nil if nothing can restart.
func (l *lister) restarts() (round []string) {
	var instances, dependencies []string
	for _, s := range xslices.Filter(l.Services, func(s Service) bool { return slices.Contains(l.Machines, s.Machines[0]) }) {
		if s.Cluster && len(s.Volumes) == 0 { // the others must keep its data
			instances = append(instances, s.Machines[0])
		} else {
			instances = append(instances, s.Machines...)
		}
		called := xslices.Map(s.Peers, func(p Peer) string { return p.Name })
		dependencies = xslices.Union(dependencies, xslices.Filter(called, func(name string) bool { return slices.Contains(l.Dependencies, name) }))
	}
	at := clock.Duration(0)
	for _, machines := range [][]string{instances, dependencies} {
		if len(machines) == 0 {
			continue
		}
		action := faults.Kill
		if l.suspends(Round{{Action: action, Left: xslices.Map(machines, target)}}) {
			action = faults.Stop
		}
		at = 10 * clock.Second * clock.Duration(len(round))
		round = append(round, fmt.Sprintf("%v %s %s for 1s", at, action, strings.Join(machines, ", ")))
	}
	if round == nil {
		return nil
	}
	return append(round, fmt.Sprintf("%v %s for %v", at+clock.Second, Watch, lateDamage))
}
