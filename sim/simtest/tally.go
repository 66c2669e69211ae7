package simtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/service"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// faultKind is what a pass tells of a fault.
type faultKind struct {
	Of     side
	Action string // with the class of a hold for heartbeats
	Family service.Family
}

// side is the kind of the first node that a fault has hit.
type side string

const (
	ofClients side = "clients"
	ofBrokers side = "brokers"
	ofLoad    side = "workload"
)

func (c *Cluster) kindOf(f faults.Fault, nodes []string) faultKind {
	k := faultKind{Of: ofClients, Action: string(f.Action)}
	if f.Action == faults.Hold && f.Class == plan.HeartbeatClass {
		k.Action += " " + f.Class
	}
	if len(nodes) == 0 {
		k.Of = ofLoad
	} else if slices.Contains(c.brokers, nodes[0]) {
		k.Of = ofBrokers
	}
	var s service.Setting
	if len(f.Left) == 0 && len(nodes) > 0 { // as from Cluster.Kill
		f.Left = []faults.Target{{Node: nodes[0]}}
	}
	if k.Of == ofClients && f.Action != faults.Cut {
		s.Machines = []string{f.Left[0].Node}
	}
	k.Family = s.FamilyOf(f)
	return k
}

// tally has the faults that have occurred.
type tally []faultKind

func (t tally) of(s side) tally {
	return xslices.Filter(t, func(k faultKind) bool { return k.Of == s })
}

// String returns a text such as "3 faults (clients: 2 kill; brokers: 1 cut)".
func (t tally) String() string {
	var sides []string
	for _, s := range []side{ofClients, ofBrokers, ofLoad} {
		times := map[string]int{}
		for _, k := range t.of(s) {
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
	return fmt.Sprintf("%s (%s)", count(len(t), "fault"), strings.Join(sides, "; "))
}

func (t tally) families() []service.Family {
	return xslices.Union(xslices.Map(t, func(k faultKind) service.Family { return k.Family }))
}
