package state

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/timers"
)

// The topic has neither compaction nor retention, because an update needs all records since its snapshot.
// The coordinator deletes the start of its log itself.

func (c *Coordinator) every(t *engine.Timer, interval clock.Duration, do func()) {
	arm := func() { c.env.SetTimer(t, c.env.Now().Add(interval)) }
	t.Class, t.Fire = timers.ShareStatePruning, func() { arm(); do() }
	arm()
}

// pruneLog deletes the records before the oldest snapshot that is in use.
func (c *Coordinator) pruneLog() {
	needed := c.lastOffset
	if oldest := c.byAge.Front(); oldest != nil {
		needed = oldest.Value.(*entry).snapshotAt
	}
	c.log.WhenCommitted(func(code int16) {
		if code == 0 {
			c.env.DeleteBelow(needed)
		}
	})
}

// snapshotCold repeats old snapshots, so that an idle key does not prevent pruning. It stops when all
// snapshots are repetitions.
func (c *Coordinator) snapshotCold() {
	all := c.all()
	if !slices.ContainsFunc(all, func(e *entry) bool { return e.createdMs == e.writtenMs }) {
		return
	}
	for _, e := range all {
		if c.env.WallMs()-e.writtenMs >= c.settings.ColdInterval.Ms() {
			c.tryWrite(c.snapshot(e.key, e.State, e.createdMs))
		}
	}
}

// OnTopicDeleted removes the state of a topic from all groups.
func (c *Coordinator) OnTopicDeleted(id [16]byte) {
	for _, e := range c.all() {
		if e.key.Topic == id {
			c.tryWrite(tombstone(e.key))
		}
	}
}

// tryWrite writes records that only save space, so a failure does no harm.
func (c *Coordinator) tryWrite(records []coord.Record) {
	c.log.Write(coord.Batch{Records: records}, func(int16) {})
}

// all returns the entries in a list that writes do not change.
func (c *Coordinator) all() (all []*entry) {
	for at := c.byAge.Front(); at != nil; at = at.Next() {
		all = append(all, at.Value.(*entry))
	}
	return all
}
