package observe

import (
	"encoding/binary"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
)

// With ZooKeeper the controller sends each change to the brokers after ZooKeeper has stored it. Before Kafka 2.7 a leader
// writes its ISR to ZooKeeper itself, and the controller learns of it seconds later.

// leaderDuringDelete is the leader of the partitions of a deleted topic (LeaderAndIsr.LeaderDuringDelete).
const leaderDuringDelete = -2

func (c *Conn) updateMetadata(req *kmsg.UpdateMetadataRequest) {
	var states []state
	add := func(topic string, id image.UUID, p *kmsg.UpdateMetadataRequestTopicPartition) {
		states = append(states, state{topic, image.PartitionRecord{
			PartitionID: p.Partition, TopicID: id, Replicas: p.Replicas, ISR: p.ISR, Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.ZKVersion,
		}})
	}
	for _, p := range req.PartitionStates {
		add(p.Topic, image.UUID{}, &p)
	}
	for _, t := range req.TopicStates {
		for _, p := range t.PartitionStates {
			add(t.Topic, t.TopicID, &p)
		}
	}
	live := xslices.Map(req.LiveBrokers, func(b kmsg.UpdateMetadataRequestLiveBroker) int32 { return b.ID })
	if !c.fromController(req.ControllerID, req.ControllerEpoch, states) {
		return
	}
	if !c.dialed && slices.Contains(live, c.n.id) {
		c.o.register(c.n)
	} else if c.dialed && c.peer == c.n.id { // the queues for other brokers can have old requests
		c.o.sawLive(c.n, live)
	}
}

func (c *Conn) leaderAndISR(req *kmsg.LeaderAndISRRequest) {
	var states []state
	add := func(topic string, id image.UUID, p *kmsg.LeaderAndISRRequestTopicPartition) {
		states = append(states, state{topic, image.PartitionRecord{
			PartitionID: p.Partition, TopicID: id, Replicas: p.Replicas, ISR: p.ISR, Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.ZKVersion,
		}})
	}
	for _, p := range req.PartitionStates {
		add(p.Topic, image.UUID{}, &p)
	}
	for _, t := range req.TopicStates {
		for _, p := range t.PartitionStates {
			add(t.Topic, t.TopicID, &p)
		}
	}
	c.fromController(req.ControllerID, req.ControllerEpoch, states)
}

// fromController handles the states in a request of the controller. It returns false if that controller is deposed.
func (c *Conn) fromController(id, epoch int32, states []state) bool {
	o := c.o
	if o.sawController(c.n, id, epoch); epoch < o.controllerEpoch {
		return false
	}
	if !c.dialed {
		o.learn(c.n)
		return true
	}
	o.sawStates(c.n, slices.DeleteFunc(states, func(s state) bool {
		t := o.image.Topic(s.topic)
		if s.Leader == leaderDuringDelete && t != nil && (s.TopicID == t.ID || s.TopicID == image.UUID{}) {
			o.removeTopic(c.n, s.topic)
		}
		p := t.Partition(s.PartitionID)
		repeated := c.peer != c.n.id && p != nil && s.PartitionEpoch == p.PartitionEpoch && s.TopicID == t.ID // perhaps with older replicas
		return s.Leader == leaderDuringDelete || repeated
	}))
	return true
}

// zooKeeperConn is a broker's connection to ZooKeeper.
type zooKeeperConn struct {
	writes map[uint32]state // by the id of the request
}

// setData is the operation that replaces the content of a ZooKeeper node.
const setData = 5

// ZooKeeperRequest handles a request of a broker to ZooKeeper: id, operation, and for setData path, data and version.
func (c *Conn) ZooKeeperRequest(frame []byte) {
	if len(frame) < 8 || binary.BigEndian.Uint32(frame[4:]) != setData {
		return
	}
	path, rest := cutSized(frame[8:])
	data, rest := cutSized(rest)
	parts := strings.Split(string(path), "/") // as in /brokers/topics/t/partitions/0/state
	var stored struct {
		Leader int32
		Epoch  int32 `json:"leader_epoch"`
		ISR    []int32
	}
	if len(parts) != 7 || parts[6] != "state" || len(rest) != 4 || json.Unmarshal(data, &stored) != nil {
		return
	}
	partition, _ := strconv.ParseInt(parts[5], 10, 32)
	if c.zk.writes == nil {
		c.zk.writes = map[uint32]state{}
	}
	c.zk.writes[binary.BigEndian.Uint32(frame)] = state{parts[3], image.PartitionRecord{
		PartitionID: int32(partition), ISR: stored.ISR, Leader: stored.Leader, LeaderEpoch: stored.Epoch, PartitionEpoch: int32(binary.BigEndian.Uint32(rest)) + 1,
	}}
}

// ZooKeeperResponse handles a response of ZooKeeper: the id of the request, that of the transaction, and an error code.
func (c *Conn) ZooKeeperResponse(frame []byte) {
	if len(frame) < 16 {
		return
	}
	id := binary.BigEndian.Uint32(frame)
	s, known := c.zk.writes[id]
	delete(c.zk.writes, id)
	if p := c.o.image.Partition(s.topic, s.PartitionID); known && p != nil && binary.BigEndian.Uint32(frame[12:]) == 0 {
		s.Replicas = p.Replicas
		c.o.sawStates(c.n, []state{s})
	}
}

// cutSized splits off a field that begins with its length. Both results are nil if it is incomplete.
func cutSized(b []byte) (field, rest []byte) {
	if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) {
		return nil, nil
	}
	end := 4 + int(binary.BigEndian.Uint32(b))
	return b[4:end], b[end:]
}
