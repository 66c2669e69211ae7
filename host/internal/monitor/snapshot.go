package monitor

import (
	"cmp"
	"net"
	"slices"
	"strconv"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/group"
)

// snapshot has the newest values that the brokers of this process have.
type snapshot struct {
	Description
	states     map[int32]string // of the nodes of this process
	controller int32
	image      *image.Image
	replicas   map[partitionKey]replica
	groups     []coordinated // by id
}

type partitionKey struct {
	topic     image.UUID
	partition int32
}

// replica is a replica on a broker.
type replica struct {
	kafka.InspectedReplica
	broker int32
	stale  bool
}

// coordinated is a group with its coordinator.
type coordinated struct {
	group.Summary
	broker int32
	stale  bool
}

// The values of Broker.State.
const (
	up       = "up"
	starting = "starting"
	stopping = "stopping"
	fenced   = "fenced"
	paused   = "paused"
	down     = "down"
)

// halted returns paused or down for a node that does not process events, and else "".
func (d *Description) halted(n Node) string {
	if !n.Running {
		return down
	}
	if slices.ContainsFunc(d.Faults, func(f Fault) bool { return f.Action == "pause" && slices.Contains(f.Brokers, n.ID) }) {
		return paused
	}
	return ""
}

// snapshot reads all brokers. Their event loops only copy values; the comparisons are made outside of them.
func (m *Monitor) snapshot() *snapshot {
	s := &snapshot{Description: m.cluster.Describe(), states: map[int32]string{}, controller: -1, image: image.Empty(), replicas: map[partitionKey]replica{}}
	type coordinator struct {
		kafka.InspectedCoordinator
		broker int32
		stale  bool
	}
	coordinators, quorumEpoch := map[int32]coordinator{}, int32(-1)
	for _, n := range s.Nodes {
		halted := s.halted(n)
		im, state, stale, controller, epoch := image.Empty(), starting, halted != "", int32(-1), int32(-1)
		var replicas []kafka.InspectedReplica
		var own []kafka.InspectedCoordinator
		m.look(n.ID, func(b *kafka.Broker) {
			in := kafka.Inspect(b)
			im, state = b.Image(), stateOf(b)
			controller, epoch = in.Controller()
			replicas, own = in.Replicas(), in.Coordinators()
		})
		s.states[n.ID] = cmp.Or(halted, state)
		if im.Offset() > s.image.Offset() {
			s.image = im
		}
		if !stale && controller >= 0 && epoch > quorumEpoch {
			s.controller, quorumEpoch = controller, epoch
		}
		for _, x := range replicas {
			key, r := partitionKey{x.Topic, x.Partition}, replica{x, n.ID, stale}
			if old, found := s.replicas[key]; !found || r.compare(old) > 0 {
				s.replicas[key] = r
			}
		}
		for _, c := range own {
			if old, found := coordinators[c.Partition]; !found || c.LeaderEpoch > old.LeaderEpoch {
				coordinators[c.Partition] = coordinator{c, n.ID, stale}
			}
		}
	}
	for _, c := range coordinators {
		for _, g := range c.Groups {
			s.groups = append(s.groups, coordinated{g, c.broker, c.stale})
		}
	}
	slices.SortFunc(s.groups, func(a, b coordinated) int { return cmp.Compare(a.ID, b.ID) })
	return s
}

func stateOf(b *kafka.Broker) string {
	switch state := b.State(); {
	case state == kafka.Running || kafka.Inspect(b).ControllerOnly():
		return up
	case state > kafka.Running:
		return stopping
	}
	return starting
}

// compare returns a positive number if r is the better source for the offsets of a partition.
func (r replica) compare(o replica) int {
	return cmp.Or(compareBools(!r.stale, !o.stale), cmp.Compare(r.LeaderEpoch, o.LeaderEpoch), compareBools(r.Leads, o.Leads), cmp.Compare(r.HW, o.HW))
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

func (r replica) offsets() Offsets {
	return Offsets{Start: r.Start, LSO: r.LSO, HW: r.HW, End: r.End, Bytes: r.Bytes, Broker: r.broker, Stale: r.stale}
}

// protocols are the names of Kafka's SecurityProtocol, by id.
var protocols = map[int16]string{0: "PLAINTEXT", 1: "SSL", 2: "SASL_PLAINTEXT", 3: "SASL_SSL"}

// brokers returns the nodes of this process and all registered brokers.
func (s *snapshot) brokers() []Broker {
	byID := map[int32]*Broker{}
	for _, n := range s.Nodes {
		byID[n.ID] = &Broker{ID: n.ID, Address: n.Address, Local: true, State: s.states[n.ID], Listeners: []Listener{}}
	}
	for _, reg := range s.image.Brokers() {
		b := byID[reg.ID]
		if b == nil {
			b = &Broker{ID: reg.ID, State: up, Listeners: []Listener{}}
			byID[reg.ID] = b
		}
		switch {
		case b.State == up && reg.Fenced:
			b.State = fenced
		case b.State == up && reg.InControlledShutdown:
			b.State = stopping
		}
		if reg.Rack != nil {
			b.Rack = *reg.Rack
		}
		for _, e := range reg.Endpoints {
			l := Listener{Name: e.Name, Protocol: protocols[e.Protocol], Address: net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port)))}
			b.Listeners, b.Address = append(b.Listeners, l), cmp.Or(b.Address, l.Address)
		}
	}
	for _, t := range s.image.Topics() {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				if b := byID[id]; b != nil {
					if b.Replicas++; id == p.Leader {
						b.Leads++
					}
				}
			}
		}
	}
	list := make([]Broker, 0, len(byID))
	for id, b := range byID {
		b.Controller = id == s.controller && b.State != down
		list = append(list, *b)
	}
	slices.SortFunc(list, func(a, b Broker) int { return cmp.Compare(a.ID, b.ID) })
	return list
}
