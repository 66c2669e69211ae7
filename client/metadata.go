package client

import (
	"crypto/md5"
	"slices"
	"sort"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicID is Kafka's 128-bit topic id; zero if the broker sent none.
type TopicID = [16]byte

// IDFromName returns the id that a topic has with Config.IDsFromNames.
func IDFromName(topic string) TopicID { return md5.Sum([]byte(topic)) }

// topicMeta is the metadata of one topic name.
type topicMeta struct {
	name    string
	id      TopicID
	err     int16
	known   bool // the last response listed it without error
	parts   []partMeta
	last    TopicID   // the id before the metadata was deleted (rebootstrap), see lastID
	retired []TopicID // earlier ids of the name; a broker with old metadata may still send them
	ignored int       // consecutive responses with such an id
}

// partMeta is the metadata of one partition. leader is -1 if there is none. epoch is -1 if the
// broker sent none (Metadata before version 7).
type partMeta struct {
	leader int32
	epoch  int32
	err    int16
	hinted bool // leader and epoch are from the response to a produce or fetch request
}

// Topic is the metadata of a topic.
type Topic struct {
	Name       string
	ID         TopicID
	Partitions int32
}

// Want adds a topic to those whose metadata is kept up to date.
func (c *Cluster) Want(topic string) {
	if i, found := c.findTopic(topic); !found {
		c.topics = append(c.topics, nil)
		copy(c.topics[i+1:], c.topics[i:])
		c.topics[i] = &topicMeta{name: topic, err: codeUnknownTopic}
		c.version++
		c.meta.requestNew()
	}
}

func (c *Cluster) findTopic(name string) (int, bool) {
	i := sort.Search(len(c.topics), func(i int) bool { return c.topics[i].name >= name })
	return i, i < len(c.topics) && c.topics[i].name == name
}

func (c *Cluster) topic(name string) *topicMeta {
	if i, found := c.findTopic(name); found {
		return c.topics[i]
	}
	return nil
}

// lastID returns the id of the topic or, after the metadata was deleted, the one that it had before.
func (t *topicMeta) lastID() TopicID {
	if t.id == (TopicID{}) {
		return t.last
	}
	return t.id
}

// Topic returns the metadata of a topic that was added with Want. It returns false if the topic was
// missing in the last response. A broker that has just started may respond so for any topic. Id and
// number of partitions are then those of an earlier response.
func (c *Cluster) Topic(name string) (Topic, bool) {
	t := c.topic(name)
	if t == nil {
		return Topic{}, false
	}
	return Topic{Name: t.name, ID: t.lastID(), Partitions: int32(len(t.parts))}, t.known
}

// Leader returns the leader of a partition and its leader epoch.
func (c *Cluster) Leader(topic string, partition int32) (node, epoch int32, ok bool) {
	t := c.topic(topic)
	if t == nil || !t.known || partition < 0 || int(partition) >= len(t.parts) {
		return -1, -1, false
	}
	p := t.parts[partition]
	return p.leader, p.epoch, p.leader >= 0 && c.broker(p.leader) != nil
}

// Brokers returns the ids of the brokers in the newest metadata, ascending.
func (c *Cluster) Brokers() (ids []int32) {
	for _, n := range c.brokers {
		if !n.removed {
			ids = append(ids, n.id)
		}
	}
	return ids
}

// RequestUpdate requests new metadata as soon as the back-off allows.
func (c *Cluster) RequestUpdate() { c.meta.request() }

// apply applies a metadata response and reports whether anything changed.
func (c *Cluster) apply(resp *kmsg.MetadataResponse) (news bool) {
	c.bootstrapping, c.controller = false, resp.ControllerID
	c.answers++
	c.version++
	news = c.applyBrokers(resp.Brokers)
	for i := range resp.Topics {
		rt := &resp.Topics[i]
		if rt.Topic == nil {
			continue
		}
		if c.cfg.IDsFromNames {
			rt.TopicID = IDFromName(*rt.Topic)
		}
		if t := c.topic(*rt.Topic); t != nil && t.apply(rt) {
			news = true
		}
	}
	return news
}

func (c *Cluster) applyBrokers(list []kmsg.MetadataResponseBroker) (news bool) {
	for _, n := range c.brokers {
		n.removed = true
	}
	for i := range list {
		b := &list[i]
		if c.addBroker(b.NodeID, address(b.Host, b.Port)) {
			news = true
		}
	}
	return news
}

func (c *Cluster) addBroker(id int32, addr string) (news bool) {
	c.version++
	i := sort.Search(len(c.brokers), func(i int) bool { return c.brokers[i].id >= id })
	if i < len(c.brokers) && c.brokers[i].id == id {
		n := c.brokers[i]
		news = n.addr != addr
		if news { // back-offs for the old address do not apply to the new one
			n.failures, n.retryAt = 0, 0
		}
		n.addr, n.removed = addr, false
		return news
	}
	c.brokers = slices.Insert(c.brokers, i, c.newNode(id, addr))
	return true
}

// apply applies a metadata response to the topic. A topic that was deleted and created again has
// another id and its own leader epochs (KAFKA-12257). For the same id, a response with a lower
// leader epoch is out of date.
func (t *topicMeta) apply(rt *kmsg.MetadataResponseTopic) (news bool) {
	if rt.ErrorCode != codeNone && (rt.ErrorCode != codeLeaderNotAvailable || len(rt.Partitions) == 0) {
		news = t.known || t.err != rt.ErrorCode
		t.err, t.known = rt.ErrorCode, false
		return news
	}
	if i := slices.Index(t.retired, rt.TopicID); i >= 0 {
		if t.ignored++; t.ignored < maxIgnored {
			return false
		}
		t.retired = slices.Delete(t.retired, i, i+1)
	}
	t.ignored = 0
	if t.id != rt.TopicID && rt.TopicID != (TopicID{}) {
		if t.id != (TopicID{}) {
			t.retired = append(t.retired, t.id)
		}
		t.parts, news = t.parts[:0], true
	}
	if rt.TopicID != (TopicID{}) {
		t.id = rt.TopicID
	}
	news = news || !t.known || t.err != rt.ErrorCode
	t.known, t.err = true, rt.ErrorCode
	for i := range rt.Partitions {
		if t.applyPartition(&rt.Partitions[i]) {
			news = true
		}
	}
	return news
}

// maxIgnored is the number of consecutive responses with a retired topic id after which the client accepts that id
// again. Ids have no order: the response that replaced it may have come from a broker with old metadata.
const maxIgnored = 3

// maxPartitions limits the size of the partition table, whatever a response contains.
const maxPartitions = 1 << 20

func (t *topicMeta) applyPartition(rp *kmsg.MetadataResponseTopicPartition) (news bool) {
	if rp.Partition < 0 || rp.Partition >= maxPartitions {
		return false
	}
	for int(rp.Partition) >= len(t.parts) {
		t.parts = append(t.parts, partMeta{leader: -1, epoch: -1})
	}
	p := &t.parts[rp.Partition]
	// A hint may be about a deleted topic with the same name. Java's client keeps it, and never finds the leader.
	if rp.LeaderEpoch >= 0 && rp.LeaderEpoch < p.epoch && (!p.hinted || len(t.retired) == 0) {
		return false
	}
	next := partMeta{leader: rp.Leader, epoch: rp.LeaderEpoch, err: rp.ErrorCode}
	if next.epoch < 0 {
		next.epoch = p.epoch
	}
	p.hinted = false
	news = next != *p
	*p = next
	return news
}

// hint applies a CurrentLeader of a produce or fetch response (KIP-951).
func (c *Cluster) hint(t *topicMeta, partition, leader, epoch int32) bool {
	if t == nil || partition < 0 || int(partition) >= len(t.parts) || leader < 0 || epoch < 0 {
		return false
	}
	p := &t.parts[partition]
	if epoch <= p.epoch || c.broker(leader) == nil {
		return false
	}
	*p = partMeta{leader: leader, epoch: epoch, hinted: true}
	c.version++
	return true
}
