package kafka

import (
	"errors"
	"slices"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/group"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog"
	"trial/internal/kafka/record"
)

// Inspector reads the state of a broker for its host, without a connection. So neither permissions nor rules on demand
// apply. All methods except Read, Quorum and Owed do not call the host: they also work after the end of the broker.
type Inspector struct{ b *Broker }

// Inspect returns the inspector of a broker.
func Inspect(b *Broker) Inspector { return Inspector{b} }

// Controller returns the active controller as this node knows it, and its quorum epoch. Both are -1 if they are unknown.
func (in Inspector) Controller() (id, epoch int32) {
	if in.b.node == nil {
		return -1, -1
	}
	return in.b.node.Leader()
}

// Quorum returns the metrics of the metadata quorum, if the node has started its member. It reads the clock, so the
// broker must be running.
func (in Inspector) Quorum() (_ quorum.Metrics, started bool) {
	if in.b.node == nil {
		return quorum.Metrics{}, false
	}
	return in.b.node.QuorumMetrics(), true
}

// Connections returns the number of open connections by the name of their listener.
func (in Inspector) Connections() map[string]int64 {
	open := map[string]int64{}
	for l := range in.b.acceptors {
		open[in.b.listeners[l].Name] += in.b.acceptors[l].open
	}
	return open
}

// ControllerOnly reports whether the node is no broker.
func (in Inspector) ControllerOnly() bool { return in.b.cfg.ControllerOnly }

// InspectedReplica has the offsets of one replica.
type InspectedReplica struct {
	Topic                 image.UUID
	Partition             int32
	Leads                 bool
	LeaderEpoch           int32
	Start, LSO, HW, End   int64
	Bytes                 int64
	ISR, MinISR, Replicas int // sizes; 0 unless it leads
}

// Replicas returns the replicas whose logs are open.
func (in Inspector) Replicas() []InspectedReplica {
	list := make([]InspectedReplica, 0, len(in.b.parts.list))
	for _, p := range in.b.parts.list {
		if p.phase == online {
			list = append(list, p.inspect())
		}
	}
	return list
}

// Replica returns the replica of a partition, if its log is open.
func (in Inspector) Replica(topic image.UUID, partition int32) (_ InspectedReplica, found bool) {
	if p := in.b.parts.get(topic, partition); p != nil && p.phase == online {
		return p.inspect(), true
	}
	return InspectedReplica{}, false
}

func (p *hosted) inspect() InspectedReplica {
	r := InspectedReplica{
		Topic: p.tp.ID, Partition: p.tp.Partition, Leads: p.part.Role() == replica.RoleLeader, LeaderEpoch: p.part.LeaderEpoch(),
		Start: p.log.Start(), LSO: p.part.LSO(), HW: p.part.HW(), End: p.log.End(), Bytes: p.log.Size(),
	}
	if r.Leads {
		r.ISR, r.MinISR, r.Replicas = p.replication()
	}
	return r
}

// InspectedCoordinator has the groups of one partition of __consumer_offsets.
type InspectedCoordinator struct {
	Partition, LeaderEpoch int32
	Groups                 []group.Summary
}

// Coordinators returns the group coordinators that are loaded.
func (in Inspector) Coordinators() (list []InspectedCoordinator) {
	for _, p := range in.b.parts.list {
		if p.shard == nil || p.tp.Topic != groupTopic {
			continue
		}
		if m, code := p.shard.StateMachine(); code == 0 {
			list = append(list, InspectedCoordinator{p.tp.Partition, p.shard.LeaderEpoch(), m.(*group.Coordinator).Summaries()})
		}
	}
	return list
}

// Group returns a group with its members and offsets, if this broker is its coordinator.
func (in Inspector) Group(id string) (_ group.Summary, found bool) {
	c, code := in.b.groupOf(id)
	if code != 0 {
		return group.Summary{}, false
	}
	return c.Inspect(id)
}

// InspectedBatch is a record batch with the state of its transaction.
type InspectedBatch struct {
	Data          []byte
	Open, Aborted bool
}

// errNoReplica is the error of Read for a partition without an open log.
var errNoReplica = errors.New("the broker has no replica of the partition")

// Read reads the batch that contains offset and those after it, also above the high watermark. They have at most
// maxBytes, except if there is only one. The list is empty at the end of the log. done may be called during Read.
func (in Inspector) Read(topic image.UUID, partition int32, offset int64, maxBytes int, done func([]InspectedBatch, error)) {
	p := in.b.parts.get(topic, partition)
	if p == nil || p.phase != online {
		done(nil, errNoReplica)
		return
	}
	again := func(err error) {
		if err != nil && !errors.Is(err, plog.ErrTruncated) {
			done(nil, err)
			return
		}
		in.Read(topic, partition, offset, maxBytes, done)
	}
	log := p.log
	offset = min(max(offset, log.Start()), log.End())
	slice, err := log.Locate(offset, maxBytes, log.End(), true)
	if errors.Is(err, plog.ErrCold) {
		log.Load(offset, again)
		return
	}
	if err != nil || slice.Len == 0 {
		done(nil, err)
		return
	}
	aborted, err := log.Aborted(slice.Base, slice.Next)
	if err != nil {
		log.LoadAborted(slice.Base, slice.Next, again)
		return
	}
	open := map[int64]int64{} // first offsets by producer id, at the same time as aborted
	if p.part.LSO() < slice.Next {
		for _, producer := range log.Producers() {
			if producer.TxnFirst >= 0 {
				open[producer.ID] = producer.TxnFirst
			}
		}
	}
	buf := make([]byte, slice.Len)
	log.ReadChecked(slice, buf, func(_ int, err error) {
		if err != nil {
			again(err)
			return
		}
		done(inspectBatches(buf, open, aborted), nil)
	})
}

// inspectBatches splits batches that were checked.
func inspectBatches(data []byte, open map[int64]int64, aborted []plog.Aborted) (list []InspectedBatch) {
	for {
		b, rest, err := record.Next(data)
		if err != nil {
			return list
		}
		x := InspectedBatch{Data: b}
		if b.Transactional() && !b.Control() {
			first, isOpen := open[b.ProducerID()]
			x.Open = isOpen && first <= b.BaseOffset()
			x.Aborted = slices.ContainsFunc(aborted, func(a plog.Aborted) bool {
				return a.Producer == b.ProducerID() && a.First <= b.BaseOffset() && b.BaseOffset() <= a.Last
			})
		}
		list, data = append(list, x), rest
	}
}
