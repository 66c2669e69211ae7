package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// misplacedGroups are the groups in a wrong partition. The first release of this engine chose
// another partition than Kafka for groups with a negative hash code. Their offsets are sent to
// the coordinator of the right partition (Adopt). After they are committed there, the group is
// deleted here.
type misplacedGroups struct {
	ids   []string
	retry engine.Timer
}

// findMisplaced starts to move these groups after the partition was loaded.
func (c *Coordinator) findMisplaced() {
	c.misplaced.ids = slices.DeleteFunc(c.groupIDs(), c.env.Belongs)
	c.misplaced.retry.Class, c.misplaced.retry.Fire = timers.CoordinatorRetry, c.moveMisplaced
	c.moveMisplaced()
}

// Misplaced returns how many groups must still be moved, and whether a group may be one of them.
func (c *Coordinator) Misplaced(id string) (left int, here bool) {
	return len(c.misplaced.ids), !c.loaded || slices.Contains(c.misplaced.ids, id)
}

// moveMisplaced moves the first group. If that is impossible now, the group goes to the end of
// the list.
func (c *Coordinator) moveMisplaced() {
	if !c.loaded || len(c.misplaced.ids) == 0 {
		return
	}
	id := c.misplaced.ids[0]
	if c.groups[id] == nil {
		c.misplaced.ids = c.misplaced.ids[1:]
		c.moveMisplaced()
		return
	}
	later := func() {
		c.misplaced.ids = append(c.misplaced.ids[1:], id)
		c.env.SetTimer(&c.misplaced.retry, c.env.Now().Add(100*clock.Millisecond))
	}
	if c.hasPendingOffsets(id) {
		later()
		return
	}
	c.env.HandOver(c.misplacedOffsets(id), func(done bool) {
		switch {
		case !c.loaded:
		case done && c.removeMisplaced(id):
			c.env.Logf(engine.Info, "group %s: moved its offsets from partition %d to the correct partition", id, c.log.Partition())
			c.misplaced.ids = c.misplaced.ids[1:]
			c.moveMisplaced()
		default:
			later()
		}
	})
}

// hasPendingOffsets reports whether a group has offsets of an open transaction. They can be
// moved only after the transaction has ended.
func (c *Coordinator) hasPendingOffsets(id string) bool {
	for _, po := range c.offsets.byGroup[id] { // unordered: the result is the same in any order
		if len(po.pending) > 0 {
			return true
		}
	}
	return false
}

// misplacedOffsets returns the committed offsets of a group as a request.
func (c *Coordinator) misplacedOffsets(id string) *kmsg.OffsetCommitRequest {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Generation, req.RetentionTimeMillis = 9, id, -1, -1
	offsets := c.offsets.byGroup[id]
	for _, p := range offsets.partitions() {
		o := offsets[p].committed
		if o == nil {
			continue
		}
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != p.topic {
			req.Topics = append(req.Topics, kmsg.OffsetCommitRequestTopic{Topic: p.topic})
		}
		t := &req.Topics[len(req.Topics)-1]
		x := kmsg.NewOffsetCommitRequestTopicPartition()
		x.Partition, x.Offset, x.LeaderEpoch, x.Metadata = p.partition, o.position, o.leaderEpoch, new(o.metadata)
		t.Partitions = append(t.Partitions, x)
	}
	return req
}

func (c *Coordinator) removeMisplaced(id string) bool {
	g := c.groups[id]
	if g == nil {
		return true
	}
	r := removal{why: removedByRequest}
	r.addOffsets(id, c.offsets.byGroup[id].partitions())
	r.records = append(r.records, g.tombstones()...)
	return c.writeRemoval(r, ignoreResult) == 0
}

// Adopt commits offsets that another coordinator has found in a wrong partition, even if the
// group has members here. An offset that the group has already committed here is newer and is
// kept.
func (c *Coordinator) Adopt(req *kmsg.OffsetCommitRequest, done func(*kmsg.OffsetCommitResponse)) {
	for i := range req.Topics {
		t := &req.Topics[i]
		t.Partitions = slices.DeleteFunc(t.Partitions, func(p kmsg.OffsetCommitRequestTopicPartition) bool {
			po := c.offsets.get(req.Group, topicPartition{t.Topic, p.Partition})
			return po != nil && po.committed != nil
		})
	}
	c.commit(req, committer{generation: -1, misplaced: true}, done)
}
