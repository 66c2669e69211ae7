package explore

import (
	"math/bits"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/sim"
	"trial/sim/cluster/run"
	"trial/sim/cluster/situation"
	"trial/sim/cluster/world"
)

const (
	// together is the longest time between two events that form a pair.
	together = clock.Second
	// aftermath is the time after the end of a fault for which it still counts as active. Nodes that
	// were stopped are loading their logs then.
	aftermath = clock.Second
	// common is the number of occurrences after which an event is no longer rare in this run.
	common = 256
	// recentEvents is the number of events of a node, and of a partition, that can begin a pair.
	recentEvents = 3
)

// Observer collects the features of one run.
type Observer struct {
	events     []event
	numbers    map[string]uint16 // of the events, by name
	reached    map[key]struct{}
	features   []Feature
	keys       []key // of the features
	nodes      []node
	partitions map[partition]*history
	joined     map[[2]string]string
	survey     *situation.Survey // of a derived plan
}

// event is a named event: a probe, a change of state, or a fault.
type event struct {
	name string
	hash uint64
	hits uint32
}

// node is what the observer remembers about a node.
type node struct {
	history
	fault      uint16 // the latest fault that affects it
	faultUntil clock.Instant
	role       string // in the metadata quorum
}

// history has the latest events, the newest first.
type history struct {
	recent [recentEvents]struct {
		event uint16 // 0 for none
		at    clock.Instant
		node  engine.NodeID
	}
}

// NewObserver returns an observer for one run.
func NewObserver() *Observer {
	return &Observer{
		events: make([]event, 1, 256), numbers: map[string]uint16{}, reached: make(map[key]struct{}, 1024), nodes: make([]node, world.DumpID+1),
		partitions: map[partition]*history{}, joined: map[[2]string]string{},
	}
}

// Options returns run options that report to the observer.
func (o *Observer) Options() run.RunOptions {
	return run.RunOptions{OnFact: o.onFact, OnMetadata: o.onMetadata, OnProbe: o.onProbe, OnFault: o.onFault, OnFrame: o.onFrame}
}

// Features returns what the run reached, in the order of time.
func (o *Observer) Features() []Feature { return o.features }

// Name returns the readable name of the i-th feature.
func (o *Observer) Name(i int) string { return o.describe(o.keys[i]) }

func (o *Observer) number(name string) uint16 {
	n, ok := o.numbers[name]
	if !ok {
		n = uint16(len(o.events))
		o.numbers[name] = n
		o.events = append(o.events, event{name: name, hash: fnv(name)})
	}
	return n
}

func (o *Observer) reach(k key, at clock.Instant, on engine.NodeID) {
	if _, ok := o.reached[k]; ok {
		return
	}
	o.reached[k] = struct{}{}
	o.features = append(o.features, Feature{o.hash(k), at, on})
	o.keys = append(o.keys, k)
}

// add adds an event on a node, and on a partition unless it is nil.
func (o *Observer) add(at clock.Instant, on engine.NodeID, name string, p *history) {
	i := o.number(name)
	e := &o.events[i]
	if e.hits++; e.hits > common {
		return
	}
	if e.hits&(e.hits-1) == 0 {
		o.reach(keyOf(count, i, 0, uint16(bits.Len32(e.hits)-1)), at, on)
	}
	n := &o.nodes[on]
	if at <= n.faultUntil {
		o.reach(keyOf(during, i, n.fault, 0), at, on)
	}
	for _, r := range n.recent {
		if r.event != 0 && r.event != i && at <= r.at.Add(together) {
			o.reach(keyOf(pair, r.event, i, 0), at, on)
		}
	}
	n.push(i, at, on)
	if p == nil {
		return
	}
	for _, r := range p.recent {
		if r.event != 0 && r.node != on && at <= r.at.Add(together) {
			o.reach(keyOf(onPartition, r.event, i, 0), at, on)
		}
	}
	p.push(i, at, on)
}

// push adds an event to the latest ones. An event that repeats only gets a new time.
func (h *history) push(e uint16, at clock.Instant, on engine.NodeID) {
	if h.recent[0].event != e || h.recent[0].node != on {
		copy(h.recent[1:], h.recent[:])
	}
	h.recent[0].event, h.recent[0].at, h.recent[0].node = e, at, on
}

func (o *Observer) onProbe(at clock.Instant, on engine.NodeID, name string) {
	if !Counts(name) {
		return
	}
	o.add(at, on, name, nil)
}

// Counts reports whether a probe is part of the coverage. Those of mutants are not: they would tell the
// search where the bug is.
func Counts(probe string) bool { return !strings.HasPrefix(probe, "mutant.") }

func (o *Observer) onFault(s run.Struck) {
	if s.Skipped != "" || s.Ended {
		return
	}
	name := string(s.Fault.Action)
	if s.Fault.Class != "" {
		name += " " + s.Fault.Class
	}
	i := o.number(name)
	for _, n := range s.Nodes {
		if id := o.nodeID(n); id != 0 {
			o.nodes[id].fault, o.nodes[id].faultUntil = i, s.At.Add(s.Fault.For+aftermath)
		}
	}
}

// nodeID returns the id of a broker by its name in faults, and 0 for other nodes.
func (o *Observer) nodeID(name string) engine.NodeID {
	digits, ok := strings.CutPrefix(name, "n")
	id := 0
	for _, d := range digits {
		if d < '0' || d > '9' || id >= int(world.FirstClientID) {
			return 0
		}
		id = id*10 + int(d-'0')
	}
	if !ok || id >= int(world.FirstClientID) {
		return 0
	}
	return engine.NodeID(id)
}

func (o *Observer) onFrame(f sim.Frame) {
	if f.Response || len(f.Data) < 2 {
		return
	}
	to, from := &o.nodes[f.To], &o.nodes[f.From]
	flags, fault := uint16(0), to.fault
	if f.At > to.faultUntil {
		if f.At > from.faultUntil {
			return
		}
		flags, fault = atSender, from.fault
	}
	if f.From >= world.FirstClientID {
		flags |= fromClient
	}
	if to.role == "leader" {
		flags |= toController
	}
	o.reach(keyOf(request, uint16(f.Data[0])<<8|uint16(f.Data[1]), fault, flags), f.At, f.To)
}
