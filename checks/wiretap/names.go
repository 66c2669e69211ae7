package wiretap

import (
	"slices"

	"trial/checks/history"
)

// The numbers in the history are above those of simulated clients, so that one timeline can show both.
const (
	FirstInstance = 1 << 20 // plus the client's node, it is the producer instance in the id of a record
	firstGroup    = 5001
	firstOp       = 1 << 40
)

// Partition is a partition of a topic. A topic that was deleted and created again is one topic.
type Partition struct {
	Topic  string
	Number int
}

// names translates between names and the ids in the history.
type names struct {
	ids      map[string]history.TopicID // of the newest topic with a name
	topics   map[history.TopicID]string
	machines map[int32]string
	groups   []string
}

func newNames() names {
	return names{ids: map[string]history.TopicID{}, topics: map[history.TopicID]string{}, machines: map[int32]string{}}
}

// AddTopic makes a new topic known. Frames cannot do that: some have only its name, and others only its id.
func (n *names) AddTopic(name string, id history.TopicID) { n.ids[name], n.topics[id] = id, name }

// partition returns a partition of the topic with this name, or with this id if the name is empty.
func (n *names) partition(name string, id [16]byte, number int32) Partition {
	if name == "" {
		name = n.topics[id]
	}
	return Partition{name, int(number)}
}

// appendPartitions is partition for several numbers.
func (n *names) appendPartitions(list []Partition, name string, id [16]byte, numbers []int32) []Partition {
	for _, number := range numbers {
		list = append(list, n.partition(name, id, number))
	}
	return list
}

// group returns the number of a group in the history.
func (n *names) group(id string) int32 {
	i := slices.Index(n.groups, id)
	if i < 0 {
		i, n.groups = len(n.groups), append(n.groups, id)
	}
	return firstGroup + int32(i)
}

// Partition returns the partition of an event.
func (n *names) Partition(e *history.Event) Partition { return n.partition("", e.Topic, e.Partition) }

// Machine returns the name of the client node of an event.
func (n *names) Machine(e *history.Event) string { return n.machines[e.Client] }

// Group returns the group.id of an event, or "".
func (n *names) Group(e *history.Event) string {
	if e.Group == 0 {
		return ""
	}
	return n.groups[e.Group-firstGroup]
}

// PartitionOf returns the partition of an event of a share group.
func (n *names) PartitionOf(e *history.ShareEvent) Partition {
	return n.partition("", e.Topic, e.Partition)
}

// MachineOf returns the name of the client node of an event of a share group.
func (n *names) MachineOf(e *history.ShareEvent) string { return n.machines[e.Client] }

// TopicName returns the name of a topic that a request names by its name or by its id.
func (t *Tap) TopicName(name string, id [16]byte) string { return t.partition(name, id, 0).Topic }
