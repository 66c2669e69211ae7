package invariant

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// deletedTopic is a topic that a broker has removed from its metadata.
type deletedTopic struct {
	name string
	id   view.TopicID
}

// forgetting is the deletion of a topic by the broker of a loaded group coordinator. The coordinator must
// delete the committed offsets of the topic: a new topic with its name would inherit them.
type forgetting struct {
	deletedTopic
	node  int
	log   *partition // of __consumer_offsets
	epoch int32
	end   int64 // end of the log at that time
	at    clock.Instant
	// A broker that restarts within its session can load the log again in the same epoch, without the tombstones.
	incarnation engine.Incarnation
}

// onTopicsDeleted notes the work of the coordinators on a node that has applied the deletion of topics.
// Coordinators that are still loading do not get to know about it, as in Kafka
// (GroupCoordinatorService.handleTopicsDeletion).
func (c *Checker) onTopicsDeleted(n int) {
	gone := c.nodes[n].deleted
	c.nodes[n].deleted = gone[:0]
	if len(gone) == 0 {
		return
	}
	for _, p := range c.parts {
		by := &p.coordinator
		if p.topic.Name != checks.GroupTopic || by.node != n || !c.coordinating(p) {
			continue
		}
		for _, t := range gone {
			c.forgetting = append(c.forgetting, forgetting{t, n, p, by.epoch, p.rep(n).end, c.now, c.nodes[n].incarnation})
		}
	}
}

// onRemovalRefused notes that a coordinator could not write to its log. It does not repeat the deletion.
func (c *Checker) onRemovalRefused(n int, f *view.GroupRemovalRefused) {
	for i := range c.forgetting {
		if t := &c.forgetting[i]; t.node == n && t.log.key.partition == f.Partition {
			t.epoch = -1
		}
	}
}

// checkForgotten checks G10 for the topics that were deleted before a fact with the state of a coordinator. log
// is the state that results from all records that the coordinator had written. It must have no offsets of these topics.
func (c *Checker) checkForgotten(n int, p *partition, epoch int32, log *groupsOf) {
	c.forgetting = slices.DeleteFunc(c.forgetting, func(t forgetting) bool {
		if t.log != p || t.at == c.now {
			return false
		}
		if t.node != n || t.epoch != epoch || t.incarnation != c.nodes[n].incarnation || c.nodes[n].Halted() {
			return true
		}
		c.r.g10.Evaluated++
		if k, r := log.offsetOf(&t); r != nil {
			c.failAs(subject{node: c.id(n), group: k.group, fact: view.MetadataApplied{}}, c.r.g10, "n%d, coordinator of %s in leader epoch %d, keeps the committed offset %d of %s-%d for group %q, although it applied the deletion of this topic at %v",
				c.id(n), p.name, epoch, r.Offset, k.at.Topic, k.at.Partition, k.group, t.at)
		}
		return true
	})
}

// offsetOf returns the first offset of a deleted topic that was in the log before the deletion.
func (g *groupsOf) offsetOf(t *forgetting) (first offsetKey, found *bytes.GroupRecord) {
	look := func(offsets map[offsetKey]*bytes.GroupRecord) {
		for k, r := range offsets { // unordered: the first one by group, partition and record
			if k.at.Topic != t.name || r.RecordAt >= t.end || differentTopics(r.TopicID, t.id) {
				continue
			}
			if found == nil || cmp.Or(k.compare(first), cmp.Compare(r.RecordAt, found.RecordAt)) < 0 {
				first, found = k, r
			}
		}
	}
	look(g.offsets)
	for _, open := range g.pending { // unordered: look finds the first one of all
		look(open)
	}
	return first, found
}

// differentTopics reports whether two ids belong to different topics. An id of zeros matches any topic.
func differentTopics(a, b [16]byte) bool { return a != [16]byte{} && b != [16]byte{} && a != b }

// ofAnotherTopic describes an offset that belongs to a deleted topic with the same name.
func ofAnotherTopic(r *bytes.GroupRecord) *checks.Sentence {
	return checks.Say("but it was committed for topic %x of the same name, in the record at offset %d", r.TopicID[:4], r.RecordAt)
}
