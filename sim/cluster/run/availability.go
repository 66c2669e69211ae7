package run

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Availability is the state of a partition while it could not be written or read.
type Availability struct {
	Replicas []int32 // in the committed metadata
	Running  []int32 // replicas on running brokers
	InSync   []int32 // the ISR
	Leader   int32   // -1 if there is none
	// Voters is the number of controllers. A majority of them must run to elect leaders and to
	// change the ISR.
	Voters, VotersRunning int
}

// Quorum reports whether a majority of the controllers is running.
func (a *Availability) Quorum() bool { return 2*a.VotersRunning > a.Voters }

func (a *Availability) equal(b *Availability) bool {
	return a.Leader == b.Leader && a.Voters == b.Voters && a.VotersRunning == b.VotersRunning &&
		slices.Equal(a.Replicas, b.Replicas) && slices.Equal(a.Running, b.Running) && slices.Equal(a.InSync, b.InSync)
}

// availabilityAt is a state with its start.
type availabilityAt struct {
	since clock.Instant
	Availability
}

// availabilityLog contains the successive states of each partition.
type availabilityLog struct {
	parts []*partitionAvailability
	index map[partitionName]*partitionAvailability

	// The states follow from these two. Both are those of the last update.
	image   *image.Image
	running [plan.MaxBrokers + 1]bool // by node id
}

type partitionName struct {
	topic     string
	partition int32
}

type partitionAvailability struct {
	states []availabilityAt
}

func (l *availabilityLog) of(topic string, partition int32) *partitionAvailability {
	return l.index[partitionName{topic, partition}]
}

// update records changes. While no broker is running there are no metadata, so the last known
// replicas are used.
func (l *availabilityLog) update(w *world.Cluster) {
	if !l.changed(w) {
		return
	}
	running := func(ids []int32) []int32 {
		return xslices.Filter(ids, func(id int32) bool { return w.Running(engine.NodeID(id)) })
	}
	voters := w.Plan.Voters()
	up := len(running(voters))
	for _, t := range l.image.Topics() {
		for i, p := range t.Partitions {
			part := l.of(t.Name, int32(i))
			if part == nil {
				part = &partitionAvailability{}
				l.parts, l.index[partitionName{t.Name, int32(i)}] = append(l.parts, part), part
			}
			part.add(w.Now(), Availability{p.Replicas, running(p.Replicas), p.ISR, p.Leader, len(voters), up})
		}
	}
	for _, p := range l.parts {
		a := p.states[len(p.states)-1].Availability
		a.Running, a.VotersRunning = running(a.Replicas), up
		p.add(w.Now(), a)
	}
}

// changed stores the metadata and the running nodes, and reports whether they differ from the stored ones.
func (l *availabilityLog) changed(w *world.Cluster) bool {
	if l.index == nil {
		l.index = map[partitionName]*partitionAvailability{}
	}
	img, running := l.image, l.running
	l.image = w.NewestImage()
	for id := int32(1); id <= w.Plan.Brokers; id++ {
		l.running[id] = w.Running(engine.NodeID(id))
	}
	return l.image != img || l.running != running
}

func (p *partitionAvailability) add(now clock.Instant, a Availability) {
	if n := len(p.states); n == 0 || !p.states[n-1].equal(&a) {
		p.states = append(p.states, availabilityAt{now, a})
	}
}

// addStates sets the State of each outage.
func (l *availabilityLog) addStates(list []Outage) {
	for i := range list {
		o := &list[i]
		if p := l.of(o.Topic, o.Partition); p != nil {
			o.State = p.longest(o.longer())
		}
	}
}

// longest returns the state that lasted longest within a span.
func (p *partitionAvailability) longest(s Span) *Availability {
	var best *Availability
	most := clock.Duration(-1)
	for i := range p.states {
		to := s.To
		if i+1 < len(p.states) {
			to = min(to, p.states[i+1].since)
		}
		if d := to.Sub(max(s.From, p.states[i].since)); d > most {
			best, most = &p.states[i].Availability, d
		}
	}
	return best
}
