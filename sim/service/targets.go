package service

import (
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// The rows of the table repeat for the steps, peers and requests of a service. This file derives these from its map.

// mostCalls limits the calls for one record that count as different steps. Later ones still meet the faults of their peer.
const mostCalls = 6

func (p Peer) steps() (list []faults.RequestFault) {
	for n := range min(max(p.Calls, 1), mostCalls) {
		list = append(list, faults.RequestFault{Kind: faults.CallRequest, Peer: p.Name, Skip: n})
	}
	return list
}

// steps returns the steps of the service, as the kinds of moments.
func (l *lister) steps() (list []faults.RequestFault) {
	for _, kind := range []faults.RequestKind{faults.CommitRequest, faults.SendRequest, faults.FetchRequest, faults.SyncRequest} {
		if l.of.has(kind) {
			list = append(list, faults.RequestFault{Kind: kind})
		}
	}
	if len(l.of.Writes) > 1 {
		list = append(list, faults.RequestFault{Kind: faults.SendRequest, Skip: 1})
	}
	if l.of.Transactions > 0 {
		list = append(list, Peer{Calls: l.of.Transactions}.steps()...)
	}
	for _, p := range l.of.Peers {
		list = append(list, p.steps()...)
	}
	return list
}

// peers returns those that faults may hit.
func (l *lister) peers() []Peer {
	return xslices.Filter(l.of.Peers, func(p Peer) bool { return !slices.Contains(l.Spared, p.Name) })
}

func (s *Setting) brokers() (names []string) {
	for k := range s.Brokers {
		names = append(names, plan.NodeName(int32(k+1)))
	}
	return names
}

// plainBrokers returns those that the service needs for no commit.
func (l *lister) plainBrokers() []string {
	return xslices.Filter(l.brokers(), func(name string) bool { return name != l.of.Coordinator })
}

// leaders returns the brokers that get records of the service. The coordinator is the last one: a replica that cannot reach it
// commits nothing, and loses its partitions.
func (s *Service) leaders() []string {
	list := xslices.Filter(s.Leaders, func(name string) bool { return name != s.Coordinator })
	if len(list) < len(s.Leaders) {
		list = append(list, s.Coordinator)
	}
	return list
}

// outage is a way in which an output of the replica {A} fails.
type outage struct {
	name, fault string // the fault lacks its duration
	main        bool   // no earlier one is like it
	withKill    place  // of the situation in which a kill follows it
}

func (l *lister) outages() (list []outage) {
	for i, name := range l.of.leaders() {
		if i == 0 || name != l.of.Coordinator {
			list = append(list, outage{name + " is away", "0s cut {A} | " + name, i == 0, 0})
		}
	}
	for _, p := range l.peers() {
		list = append(list, outage{p.Name + " is away", "0s cut {A} | " + p.Name, true, killWhilePeerIsAway})
		if p.Refuses {
			list = append(list, outage{p.Name + " refuses", "0s refuse call at " + p.Name + " with 503", true, killWhilePeerRefuses})
		}
	}
	return list
}

// Classes of requests to brokers.
var (
	// decisive requests store results or progress.
	decisive = []string{"produce", "offset-commit", "end-txn", "share-acknowledge"}
	// frequent are the others that a service sends during its work.
	frequent = []string{"fetch", "share-fetch", "txn-offsets", "add-offsets-to-txn", "group-heartbeat", "consumer-group-heartbeat", "share-group-heartbeat"}
	// starting are those that it sends when it starts.
	starting = []string{"join-group", "sync-group", "offset-fetch", "init-producer-id"}
)

// classes returns those of some classes that the service sends.
func (l *lister) classes(lists ...[]string) []string {
	return xslices.Filter(slices.Concat(lists...), func(class string) bool { return slices.Contains(l.of.Requests, class) })
}

// target returns the target for the name of a machine, or for "service K".
func target(name string) faults.Target {
	node, number, _ := strings.Cut(name, " ")
	return faults.Target{Node: node, Of: number}
}
