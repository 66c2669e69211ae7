package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/coord"
)

// groupKind is a kind of groups (Group.GroupType).
type groupKind struct {
	name string // as in ListGroups and in the names of configs
	// commits: the members commit offsets. Such a group expires with its last offset. While it is empty, it can become
	// a classic group, or take the place of one, and keep the offsets.
	commits bool

	// The types of the records of a managed group. Each key has the group id. Those of a member also have its id.
	epochRecord, targetEpochRecord            int16
	memberRecord, targetRecord, currentRecord int16
	otherRecord                               int16   // one more record of the whole group
	namedRecords                              []int16 // further records with a second name in their key
}

var classicKind = &groupKind{name: "classic", commits: true}

// managedKinds are the kinds of managed groups, with their constructors.
var managedKinds = []struct {
	*groupKind
	create func(id string) managedGroup
}{
	{consumerKind, func(id string) managedGroup { return newConsumerGroup(id) }},
	{shareKind, func(id string) managedGroup { return newShareGroup(id) }},
	{streamsKind, func(id string) managedGroup { return newStreamsGroup(id) }},
}

// managedGroup is a group whose assignment the coordinator computes, and whose members only send heartbeats. Only its
// records change it. Each kind embeds a roster.
type managedGroup interface {
	group
	header() *groupHeader
	// member returns a member, or nil.
	member(id string) *memberState
	memberIDs() []string
	// clone returns a copy of the group, for a draft or for reads.
	clone() managedGroup
	// applyValue decodes a record. It returns the change, which is made only if the record was valid.
	applyValue(record int16, name string, b *kbin.Reader) (change func())
	// applyTombstone deletes a key. Compaction may leave tombstones for keys that do not exist (KAFKA-19862).
	applyTombstone(record int16, name string)
	// expel removes a member. Its results are those of Coordinator.write.
	expel(c *Coordinator, id, why string, done func(code int16)) (refused int16)
}

// stateOwner is a group that has state outside of the coordinator's log.
type stateOwner interface {
	// deleteState deletes all of it, before the group is deleted.
	deleteState(c *Coordinator, done func(code int16))
	// forgetTopics returns the records with which the group forgets its state of deleted topics.
	forgetTopics(topics []DeletedTopic) []coord.Record
}

// keyNames is the number of names in the key of a record; 0 if the kind has no such record.
func (k *groupKind) keyNames(record int16) int {
	switch {
	case record == k.epochRecord || record == k.targetEpochRecord || record == k.otherRecord:
		return 1
	case record == k.memberRecord || record == k.targetRecord || record == k.currentRecord || slices.Contains(k.namedRecords, record):
		return 2
	}
	return 0
}

// applyManaged applies a record of a managed group to the state. It returns false if no kind has such records.
func (c *Coordinator) applyManaged(record int16, e *coord.Entry) bool {
	for _, k := range managedKinds {
		if k.keyNames(record) > 0 {
			c.applyOfKind(k.groupKind, k.create, record, e)
			return true
		}
	}
	return false
}

func (c *Coordinator) applyOfKind(k *groupKind, create func(string) managedGroup, record int16, e *coord.Entry) {
	b := kbin.Reader{Src: e.Key[2:]}
	id, name := b.String(), ""
	if k.keyNames(record) == 2 {
		name = b.String()
	}
	if !b.Ok() {
		c.logUnreadable(e, errMalformed)
		return
	}
	if e.Value != nil || c.groups[id] != nil {
		c.savePreviousGroup(e, id)
	}
	g, there := c.groups[id].(managedGroup)
	if !there || g.kind() != k {
		if e.Value == nil {
			return
		}
		// After compaction, offsets may come first and create a simple group, which has no record of its own
		// (KAFKA-20254). For any other group, a tombstone came before this record.
		if c.groups[id] != nil {
			c.groups[id].stop(c, unknownMember)
		}
		g = create(id)
		c.groups[id] = g
	}
	switch {
	case !applyRecord(g, record, name, e.Value):
		c.logUnreadable(e, errMalformed)
	case e.Value != nil:
	case record == k.epochRecord:
		g.stop(c, unknownMember)
		delete(c.groups, id)
	case record == k.memberRecord:
		c.stopTimers(g.header(), name)
	}
}

// applyRecord applies a record to a group, unless it is malformed. All values have version 0.
func applyRecord(g managedGroup, record int16, name string, value []byte) (ok bool) {
	if value == nil {
		g.applyTombstone(record, name)
		return true
	}
	b := &kbin.Reader{Src: value}
	if b.Int16() != 0 {
		return false
	}
	var change func()
	if h := g.header(); record == g.kind().targetEpochRecord {
		epoch, ms := b.Int32(), readTaggedInt64(b)
		change = func() { h.targetEpoch, h.targetTimeMs = epoch, ms }
	} else {
		change = g.applyValue(record, name, b)
	}
	if ok = b.Ok(); ok {
		change()
	}
	return ok
}

// asKind returns a group that was looked up, if it exists and has the kind.
func asKind[G group](k *groupKind, id string, found group) (G, *requestError) {
	g, ok := found.(G)
	switch {
	case ok:
		return g, nil
	case found == nil:
		return g, newRequestError(kerr.GroupIDNotFound, "Group %s not found.", id)
	}
	return g, newRequestError(kerr.GroupIDNotFound, "Group %s is not a %s group.", id, k.name)
}
