package testrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
)

// FaultKind is what a pass tells of a fault.
type FaultKind struct {
	Of     side
	Action string // with the class of a hold for heartbeats
	Family service.Family
}

// side is the kind of the first node that a fault has hit.
type side string

const (
	OfClients side = "clients"
	OfBrokers side = "brokers"
	OfLoad    side = "workload"
)

// Tally has the faults that have occurred.
type Tally []FaultKind

// Of returns the faults that have hit one side.
func (t Tally) Of(s side) Tally {
	return xslices.Filter(t, func(k FaultKind) bool { return k.Of == s })
}

// String returns a text such as "3 faults (clients: 2 kill; brokers: 1 cut)".
func (t Tally) String() string {
	var sides []string
	for _, s := range []side{OfClients, OfBrokers, OfLoad} {
		times := map[string]int{}
		for _, k := range t.Of(s) {
			times[k.Action]++
		}
		actions := slices.SortedFunc(maps.Keys(times), func(a, b string) int { return cmp.Or(times[b]-times[a], cmp.Compare(a, b)) })
		if len(actions) > 0 {
			sides = append(sides, string(s)+": "+strings.Join(xslices.Map(actions, func(a string) string { return fmt.Sprint(times[a], " ", a) }), ", "))
		}
	}
	if len(t) == 0 {
		return "0 faults"
	}
	return fmt.Sprintf("%s (%s)", phrase.Count(len(t), "fault"), strings.Join(sides, "; "))
}

// Families returns the distinct families of the faults.
func (t Tally) Families() []service.Family {
	return xslices.Union(xslices.Map(t, func(k FaultKind) service.Family { return k.Family }))
}
