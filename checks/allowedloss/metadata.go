package allowedloss

import (
	"fmt"
	"slices"
	"strconv"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
)

// Metadata is the content of the metadata log, replayed from the bytes of a disk.
type Metadata struct {
	Node       int32 // node with the replayed log, the longest of all
	End        int64
	Partitions []Partition // in order of creation
	Topics     []Topic
	Problems   []string // records that could not be decoded

	index   map[checks.Part]int
	minISR  []minISR
	minNow  map[string]int // current min.insync.replicas by topic; "": the default of the cluster
	raises  []raise
	brokers []broker
	batch   int64      // base offset of the batch that is being replayed
	batchMs int64      // timestamp of that batch
	unclean []changeAt // its unclean elections
}

// changeAt is an index in Metadata.Partitions, and one in its Changes.
type changeAt struct{ partition, change int }

// Topic is a topic that ever existed.
type Topic struct {
	Name    string
	ID      history.TopicID
	Removed bool
}

// Partition is the history of one partition.
type Partition struct {
	Key       checks.Part
	TopicName string
	name      string
	Changes   []Change
	// Dropped are the replicas that were in the ELR when a new min.insync.replicas cleared it.
	Dropped []int32
}

// Change is the state of a partition from one metadata record on.
type Change struct {
	Offset                      int64
	ms                          int64 // timestamp of the batch
	Leader                      int32
	LeaderEpoch, PartitionEpoch int32
	Replicas, ISR, ELR          []int32
	Elected                     bool // this record set the leader
	// Recovering is the leader recovery state: the leader may lack committed records.
	Recovering bool
	// Unclean says that the record elected a leader from outside the previous ISR and ELR, which
	// are in Before. A leader that a reassignment put into the ISR in the same record is not
	// unclean. Alive is a member of Before that was alive then, -1 if none was.
	Unclean   bool
	Before    []int32
	Alive     int32
	electable []int32    // members of Before that could lead when the record was written
	dirs      [][16]byte // log directory of each replica, in the order of Replicas
	// lastKnown has the last leader of the partition, while there is none.
	lastKnown []int32
	// LastKnown says that ISR and ELR had no member left, and the last known leader was elected.
	LastKnown bool
}

// minISR is the lowest min.insync.replicas that was ever set for a topic.
type minISR struct {
	topic  string
	lowest int
}

type broker struct {
	id       int32
	epoch    int64
	fenced   bool
	stopping bool
	gone     bool
	// registered is the base offset of the batch with the broker's latest registration.
	registered int64
	dirs       [][16]byte // log directories that are online
}

// Name returns the name of the partition, which is also the name of its directory.
func (p *Partition) Name() string { return p.name }

// Last returns the partition's final state.
func (p *Partition) Last() *Change { return &p.Changes[len(p.Changes)-1] }

// lastLeader returns the latest leader; -1 if there was none.
func (p *Partition) lastLeader() int32 {
	for i := len(p.Changes) - 1; i >= 0; i-- {
		if n := p.Changes[i].Leader; n >= 0 {
			return n
		}
	}
	return -1
}

// LeaderChanges counts the leader epochs after the first.
func (p *Partition) LeaderChanges() int {
	return int(p.Last().LeaderEpoch - p.Changes[0].LeaderEpoch)
}

// restore loads a snapshot, as if its last record contained everything.
func (m *Metadata) restore(log bytes.Log, end int64) {
	for i := range log.Batches {
		m.apply(&log.Batches[i])
	}
	for i := range m.Partitions {
		m.Partitions[i].Changes[0].Offset = end - 1
	}
	for i := range m.brokers {
		m.brokers[i].registered = -1
	}
}

// apply replays one batch. Its records take effect together.
func (m *Metadata) apply(b *bytes.Batch) {
	if b.Control() {
		return
	}
	existing := len(m.Partitions)
	m.unclean = m.unclean[:0]
	m.batch, m.batchMs = b.Base, b.MaxTimestamp
	err := b.Each(func(r bytes.Record) {
		rec, err := bytes.DecodeMetadata(r.Value)
		if err != nil {
			m.Problems = append(m.Problems, fmt.Sprintf("metadata offset %d: %v", r.Offset, err))
			return
		}
		m.record(r.Offset, rec)
	})
	if err != nil {
		m.Problems = append(m.Problems, fmt.Sprintf("metadata batch at offset %d: %v", b.Base, err))
	}
	for _, at := range m.unclean {
		if at.partition < existing {
			m.findAlive(&m.Partitions[at.partition].Changes[at.change], b.Base)
		}
	}
}

// findAlive determines, after the whole batch, whether a member of the previous ISR or ELR was
// alive in an unclean election. A broker that registered in the same batch had ended uncleanly, and
// was removed from ISR and ELR.
func (m *Metadata) findAlive(c *Change, batch int64) {
	for _, id := range c.Before {
		k := m.broker(id)
		if slices.Contains(c.electable, id) && k.mayLead(c) {
			c.Alive = id
		}
		if k.registered != batch {
			c.LastKnown = false // it was not removed from ISR and ELR in this batch, so one member was left
		}
	}
}

// mayLead reports whether the controller can elect a broker as leader: it runs, it has a replica,
// and the log directory of the replica has not failed (KIP-858). It may have lost the replica, even
// the only one in sync, when a reassignment was cancelled.
func (b *broker) mayLead(c *Change) bool {
	i := slices.Index(c.Replicas, b.id)
	if b.gone || b.fenced || b.stopping || i < 0 {
		return false
	}
	if i >= len(c.dirs) || len(b.dirs) == 0 || c.dirs[i] == [16]byte{} {
		return true
	}
	return slices.Contains(b.dirs, c.dirs[i])
}

func (m *Metadata) broker(id int32) *broker {
	for i := range m.brokers {
		if m.brokers[i].id == id {
			return &m.brokers[i]
		}
	}
	m.brokers = append(m.brokers, broker{id: id, gone: true, registered: -1})
	return &m.brokers[len(m.brokers)-1]
}

func (m *Metadata) record(offset int64, rec any) {
	switch r := rec.(type) {
	case bytes.RegisterBroker:
		*m.broker(r.ID) = broker{r.ID, r.Epoch, r.Fenced, r.Stopping, false, m.batch, r.Dirs}
	case bytes.UnregisterBroker:
		m.broker(r.ID).gone = true
	case bytes.BrokerChange:
		b := m.broker(r.ID)
		if r.Fenced != 0 {
			b.fenced = r.Fenced > 0
		}
		b.stopping = b.stopping || r.Stopping
		if r.Dirs != nil {
			b.dirs = r.Dirs
		}
	case bytes.Topic:
		m.Topics = append(m.Topics, Topic{Name: r.Name, ID: r.ID})
	case bytes.RemoveTopic:
		for i := range m.Topics {
			if m.Topics[i].ID == r.ID {
				m.Topics[i].Removed = true
			}
		}
	case bytes.Setting:
		m.set(offset, &r)
	case bytes.Partition:
		m.created(offset, &r)
	case bytes.PartitionChange:
		m.changed(offset, &r)
	case bytes.ClearELR:
		m.cleared(offset, r.Topic)
	}
}

// ofTopic is the resource type of a topic (ConfigResource.Type.TOPIC).
const ofTopic = 2

// set handles a config record. Only min.insync.replicas matters.
func (m *Metadata) set(offset int64, r *bytes.Setting) {
	n, err := strconv.Atoi(r.Value)
	if r.Key == "min.insync.replicas" {
		m.noteRaise(offset, r, n) // 0 if it was removed
	}
	if r.Type != ofTopic || r.Key != "min.insync.replicas" || r.ValueIsNull || err != nil {
		return
	}
	if i := slices.IndexFunc(m.minISR, func(x minISR) bool { return x.topic == r.Name }); i >= 0 {
		m.minISR[i].lowest = min(m.minISR[i].lowest, n)
		return
	}
	m.minISR = append(m.minISR, minISR{r.Name, n})
}

// needed returns how many replicas at least had each committed record of a partition: the lowest
// min.insync.replicas that was set for its topic, and no less than the plan says.
func (m *Metadata) needed(p *Partition, topic checks.Topic) int {
	n := int(topic.Needed())
	if i := slices.IndexFunc(m.minISR, func(x minISR) bool { return x.topic == p.TopicName }); i >= 0 {
		n = max(n, m.minISR[i].lowest)
	}
	return min(n, len(p.Last().Replicas))
}

func (m *Metadata) created(offset int64, r *bytes.Partition) {
	key := checks.Part{Topic: r.Topic, Partition: r.ID}
	p := m.Partition(key)
	if p == nil {
		m.index[key] = len(m.Partitions)
		topic := m.Name(r.Topic)
		m.Partitions = append(m.Partitions, Partition{Key: key, TopicName: topic, name: fmt.Sprintf("%s-%d", topic, r.ID)})
		p = m.Partition(key)
	}
	p.Changes = append(p.Changes, Change{
		Offset: offset, ms: m.batchMs, Leader: r.Leader, LeaderEpoch: r.LeaderEpoch, PartitionEpoch: r.PartitionEpoch,
		Replicas: r.Replicas, ISR: r.ISR, ELR: r.ELR, lastKnown: r.LastKnownELR, Recovering: r.Recovering, Elected: true, Alive: -1, dirs: r.Dirs,
	})
}

// changed merges a PartitionChangeRecord as PartitionRegistration.merge does: the leader epoch
// increases if the record names a leader, the partition epoch always.
func (m *Metadata) changed(offset int64, r *bytes.PartitionChange) {
	p := m.Partition(checks.Part{Topic: r.Topic, Partition: r.ID})
	if p == nil {
		m.Problems = append(m.Problems, fmt.Sprintf("metadata offset %d changes a partition that does not exist", offset))
		return
	}
	was := p.Last()
	c := *was
	c.Offset, c.Elected, c.Unclean, c.Before, c.Alive, c.LastKnown, c.electable = offset, false, false, nil, -1, false, nil
	c.PartitionEpoch++
	c.ms = m.batchMs
	if r.ISR != nil {
		c.ISR = r.ISR
	}
	if r.Replicas != nil {
		c.Replicas = r.Replicas
	}
	if r.ELR != nil {
		c.ELR = r.ELR
	}
	if r.LastKnownELR != nil {
		c.lastKnown = r.LastKnownELR
	}
	if r.Dirs != nil {
		c.dirs = r.Dirs
	}
	if r.Recovery >= 0 {
		c.Recovering = r.Recovery == 1
	}
	if r.ELR != nil && len(r.ELR) == 0 && r.ISR == nil && r.Leader == -2 {
		p.Dropped = append(p.Dropped, was.ELR...)
	}
	if r.Leader != -2 {
		c.Leader, c.Elected = r.Leader, true
		c.LeaderEpoch++
		if r.Leader >= 0 && c.Recovering && !slices.Contains(was.ISR, r.Leader) && !slices.Contains(was.ELR, r.Leader) {
			c.Unclean, c.Before = true, slices.Concat(was.ISR, was.ELR)
			c.electable = slices.DeleteFunc(slices.Clone(c.Before), func(id int32) bool { return !m.broker(id).mayLead(&c) })
			c.LastKnown = p.lastLeader() == r.Leader // findAlive determines the rest
			m.unclean = append(m.unclean, changeAt{m.index[p.Key], len(p.Changes)})
		}
	}
	p.Changes = append(p.Changes, c)
}

// cleared clears the ELR and the last known leader in all partitions of a topic; "" stands for all
// topics (TopicDelta.maybeClearElr).
func (m *Metadata) cleared(offset int64, topic string) {
	for i := range m.Partitions {
		p := &m.Partitions[i]
		if c := p.Last(); (topic == "" || topic == p.TopicName) && len(c.ELR)+len(c.lastKnown) > 0 && !m.Removed(p.Key.Topic) {
			none := []int32{}
			m.changed(offset, &bytes.PartitionChange{Topic: p.Key.Topic, ID: p.Key.Partition, ELR: none, LastKnownELR: none, Leader: -2, Recovery: -1})
		}
	}
}

// Partition returns a partition; nil if the log never had it.
func (m *Metadata) Partition(key checks.Part) *Partition {
	if i, found := m.index[key]; found {
		return &m.Partitions[i]
	}
	return nil
}

// Name returns the name of a topic, or the first bytes of its id if it is unknown.
func (m *Metadata) Name(id history.TopicID) string {
	for i := range m.Topics {
		if m.Topics[i].ID == id {
			return m.Topics[i].Name
		}
	}
	return fmt.Sprintf("%x", id[:4])
}

// Removed reports whether the topic was deleted (case R).
func (m *Metadata) Removed(id history.TopicID) bool {
	for i := range m.Topics {
		if m.Topics[i].ID == id {
			return m.Topics[i].Removed
		}
	}
	return false
}

// LeaderChanges counts the leader epochs of a partition after its first.
func (m *Metadata) LeaderChanges(key checks.Part) int {
	if p := m.Partition(key); p != nil {
		return p.LeaderChanges()
	}
	return 0
}
