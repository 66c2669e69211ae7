package traffic

import (
	"math"
	"slices"
	"strconv"

	"trial/checks/bytes"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/kafka/javahash"
)

// Coordinator is one node as the leader of one partition of an internal topic, in one leader epoch.
type Coordinator[S any] struct {
	Node      int32
	Partition string // such as __consumer_offsets-0
	State     map[string]*S
	Loaded    clock.Instant // clock.Never while it loads
	Refused   clock.Instant // when its log last refused a write

	index, epoch int32
	end, hw      int64
}

// Committed reports whether all its records are known to be committed.
func (c *Coordinator[S]) Committed() bool { return c.hw >= c.end }

// Read calls visit for each record of a fact, except markers.
func (c *Coordinator[S]) Read(f *view.CoordinatorLog, visit func(*bytes.Record)) {
	for data := []byte(f.Data); len(data) > 0; {
		b, err := bytes.Decode(data)
		if err == nil && !b.Control() {
			err = b.Each(func(r bytes.Record) { visit(&r) })
		}
		if err != nil {
			c.index = -1 // its state is unknown, so no id belongs to it
			return
		}
		data, c.end = data[b.Len:], b.Last+1
	}
}

// Coordinators are the running coordinators of a topic, with a state S for each of their groups or transactional ids.
type Coordinators[S any] struct {
	Topic   string
	Brokers Brokers
	List    []*Coordinator[S]
}

// OnLog follows a step, and returns its coordinator; nil if that belongs to another topic or has ended.
func (all *Coordinators[S]) OnLog(now clock.Instant, node int32, f *view.CoordinatorLog) *Coordinator[S] {
	if f.Topic != all.Topic {
		return nil
	}
	c := all.at(node, f.Partition)
	if f.Step == view.CoordinatorBegins {
		all.remove(c)
		c = &Coordinator[S]{
			Node: node, Partition: f.Topic + "-" + strconv.Itoa(int(f.Partition)), State: map[string]*S{}, Loaded: clock.Never,
			index: f.Partition, epoch: f.LeaderEpoch,
		}
		all.List = append(all.List, c)
	}
	if c == nil || c.epoch != f.LeaderEpoch {
		return nil
	}
	switch f.Step {
	case view.CoordinatorLoaded:
		c.Loaded = now
	case view.CoordinatorRefused:
		c.Refused = now
	case view.CoordinatorEnds:
		all.remove(c)
		return nil
	}
	return c
}

// OnHW follows the high watermark of any partition.
func (all *Coordinators[S]) OnHW(node int32, f *view.HWMoved) {
	if c := all.at(node, f.Partition); c != nil && f.Topic == all.Topic {
		c.hw = f.To
	}
}

// OnEnd removes the coordinators of a process that has ended.
func (all *Coordinators[S]) OnEnd(node int32) {
	all.List = slices.DeleteFunc(all.List, func(c *Coordinator[S]) bool { return c.Node == node })
}

// Of returns the coordinator that serves a group or a transactional id on a node, or nil.
func (all *Coordinators[S]) Of(node int32, id string) *Coordinator[S] {
	if len(all.List) == 0 {
		return nil
	}
	_, partitions := all.Brokers.Topic(node, all.Topic)
	if partitions == 0 {
		return nil
	}
	if c := all.at(node, PartitionOf(id, partitions)); c != nil && c.Loaded != clock.Never {
		return c
	}
	return nil
}

// PartitionOf returns the partition of a coordinator's topic that has a group, a transactional id or a share partition.
func PartitionOf(key string, partitions int32) int32 {
	hash := javahash.String(key)
	if hash == math.MinInt32 { // Utils.abs
		return 0
	}
	return max(hash, -hash) % partitions
}

func (all *Coordinators[S]) at(node, index int32) *Coordinator[S] {
	for _, c := range all.List {
		if c.Node == node && c.index == index {
			return c
		}
	}
	return nil
}

func (all *Coordinators[S]) remove(c *Coordinator[S]) {
	all.List = slices.DeleteFunc(all.List, func(o *Coordinator[S]) bool { return o == c })
}
