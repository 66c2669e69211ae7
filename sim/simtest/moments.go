package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/clock"
	"trial/faults"
	"trial/internal/wiretap"
)

// moment is a time at which the crash of a service's machine shows most: just before it commits offsets or sends
// records, or just after the response. In between, what a service did and what brokers know differ.
type moment struct {
	At      clock.Instant
	Service int // the machine, as in the fault target "service 2"
}

const (
	// near is the distance between a moment and a request or its response.
	near = 200 * time.Microsecond
	// fewMoments is the number of moments that a run reports.
	fewMoments = 16
)

// moments returns moments of the run, from the middle to both ends.
func (c *Cluster) moments() []moment {
	machines := map[string]int{}
	for _, s := range c.live.services {
		for range s.Machines() {
			k := len(machines) + 1
			if names, _ := c.stage.Resolve(fmt.Sprint(faults.Service, " ", k)); len(names) == 1 {
				machines[names[0]] = k
			}
		}
	}
	around := func(machine string, sent, answered time.Duration) [2]moment {
		k := machines[machine]
		return [2]moment{{clock.Instant(sent - near), k}, {clock.Instant(answered + near), k}}
	}
	var commits, sends [][2]moment
	declared := func(k history.Kind, p wiretap.Partition) bool {
		return k == history.CommitInvoked && slices.ContainsFunc(c.cfg.Topics, func(t Topic) bool { return t.Name == p.Topic && p.Number < max(t.Partitions, 1) })
	}
	for _, e := range c.live.saw.ClientEvents(declared) {
		if machines[e.Machine] > 0 && e.Done > 0 {
			commits = append(commits, around(e.Machine, e.At, e.Done))
		}
	}
	for _, a := range c.live.saw.ShareAcks() {
		if machines[a.Machine] > 0 {
			commits = append(commits, around(a.Machine, a.At, a.Done))
		}
	}
	for _, b := range c.live.saw.Tap.AckedBatches() {
		if machines[b.Machine] > 0 && b.Answered > 0 {
			sends = append(sends, around(b.Machine, b.Sent, b.Answered))
		}
	}
	return choose(commits, sends)
}

// choose returns moments of each kind in turn.
func choose(kinds ...[][2]moment) (some []moment) {
	kinds = slices.DeleteFunc(kinds, func(pairs [][2]moment) bool { return len(pairs) == 0 })
	for k, pairs := range kinds {
		slices.SortFunc(pairs, func(a, b [2]moment) int { return cmp.Or(cmp.Compare(a[0].At, b[0].At), a[0].Service-b[0].Service) })
		kinds[k] = slices.Compact(pairs) // one request can have several partitions
	}
	for i := 1; len(kinds) > 0 && len(some) < fewMoments; i++ {
		for _, pairs := range kinds {
			pair := pairs[int(spread(i)*float64(len(pairs)))]
			some = append(some, pair[0], pair[1])
		}
	}
	return some
}

// spread returns 1/2, 1/4, 3/4, 1/8, 5/8 and so on (van der Corput).
func spread(i int) (x float64) {
	for step := 0.5; i > 0; i, step = i/2, step/2 {
		x += step * float64(i%2)
	}
	return x
}
