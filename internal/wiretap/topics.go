package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Partition is a partition of a topic. A tap has one value for each partition.
type Partition struct {
	topic  *topic
	Number int
}

// Topic returns the name of the topic. It is empty if frames had only the topic's id, and no client has
// received the name.
func (p *Partition) Topic() string { return p.topic.name }

// topic is a topic with its partitions. A topic that was deleted and created again is one topic.
type topic struct {
	name       string
	partitions map[int32]*Partition
}

type topics struct {
	byName map[string]*topic
	byID   map[[16]byte]*topic
}

func newTopics() topics { return topics{map[string]*topic{}, map[[16]byte]*topic{}} }

// get returns the topic with this name, or with this id if the name is empty.
func (ts *topics) get(name string, id [16]byte) *topic {
	t := ts.byName[name]
	if name == "" {
		t = ts.byID[id]
	}
	if t != nil {
		return t
	}
	t = &topic{name: name, partitions: map[int32]*Partition{}}
	if name == "" {
		ts.byID[id] = t // metadata adds the name later
	} else {
		ts.byName[name] = t
	}
	return t
}

func (t *topic) partition(n int32) *Partition {
	p := t.partitions[n]
	if p == nil {
		p = &Partition{topic: t, Number: int(n)}
		t.partitions[n] = p
	}
	return p
}

func (t *topic) appendPartitions(list []*Partition, numbers []int32) []*Partition {
	for _, n := range numbers {
		list = append(list, t.partition(n))
	}
	return list
}

// metadata learns the ids of topics.
func (t *Tap) metadata(*conn, time.Duration, kmsg.Request) answer {
	return func(_ time.Duration, resp kmsg.Response) {
		for _, m := range resp.(*kmsg.MetadataResponse).Topics {
			if m.Topic == nil || *m.Topic == "" || m.TopicID == ([16]byte{}) {
				continue
			}
			named := t.topics.get(*m.Topic, m.TopicID)
			if x := t.topics.byID[m.TopicID]; x != nil && x != named {
				t.merge(x, named)
			}
			t.topics.byID[m.TopicID] = named
		}
	}
}

// merge moves the partitions of a topic that was known only by its id to the topic with its name.
func (t *Tap) merge(x, named *topic) {
	for n, p := range x.partitions { // unordered: partitions are independent
		p.topic = named
		known := named.partitions[n]
		if known == nil {
			named.partitions[n] = p
			continue
		}
		for k, m := range t.owners { // unordered: groups are independent
			if k.p == p {
				delete(t.owners, k)
				t.owners[offsetKey{k.group, known}], m.owned[slices.Index(m.owned, p)] = m, known
			}
		}
	}
}
