package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/internal/mutant"
)

// mutantState is the state that only mutants need.
type mutantState struct {
	tombstones     []tombstone    // OFF-02: tombstones that were read while loading
	ignoreRest     bool           // OFF-07: ignore the rest of the log
	delayedMarkers []coord.Marker // OFF-12: markers that are applied later
	markerTimer    engine.Timer   // OFF-12
	validated      []committer    // TXN-19: members whose commits may be written
}

type tombstone struct {
	groupPartition
	offset int64
}

// bug reports whether the mutant id is active, which omits a check or a wait. differs is
// whether the omission has an effect in this case.
func (c *Coordinator) bug(id string, differs bool) bool {
	if !mutant.Enabled || c.mutant != id {
		return false
	}
	mutant.Infects(c.env, differs)
	return true
}

// bugGRP01 is GRP-01 (KAFKA-2596) and, for transactions, TXN-12 (KAFKA-9365): a former member
// may commit offsets.
func (c *Coordinator) bugGRP01(by committer) bool {
	if by.transactional {
		return c.bugTXN19Admitted(by) && c.bug(mutant.TXN19, true) || c.bug(mutant.TXN12, true)
	}
	return c.bug(mutant.GRP01, true)
}

// BugTXN19 is called with a transactional offset commit before the transaction coordinator
// verifies it. It has an effect only with the mutant TXN-19 (KAFKA-15784): the member is then
// validated now, and not again after the verification, when it may have been removed.
func (c *Coordinator) BugTXN19(req *kmsg.TxnOffsetCommitRequest) {
	if !c.bug(mutant.TXN19, false) {
		return
	}
	by := committer{member: req.MemberID, instance: req.InstanceID, generation: req.Generation, transactional: true, version: req.Version}
	c.mutantState.validated = slices.DeleteFunc(c.mutantState.validated, func(o committer) bool { return o.member == by.member })
	if g := c.groups[req.Group]; g != nil {
		if _, code := g.validateOffsetCommit(c, by); code == 0 {
			c.mutantState.validated = append(c.mutantState.validated, by)
		}
	}
}

func (c *Coordinator) bugTXN19Admitted(by committer) bool {
	return slices.ContainsFunc(c.mutantState.validated, func(o committer) bool { return o.member == by.member && o.generation == by.generation })
}

// bugOFF07 is OFF-07 (KAFKA-17306): loading ends at a tombstone of an unknown group or offset.
// Compaction leaves such tombstones.
func (c *Coordinator) bugOFF07(known bool) {
	if !c.loaded && !known && c.bug(mutant.OFF07, true) {
		c.mutantState.ignoreRest = true
	}
}

// bugOFF05 has two mutants that affect only loading. OFF-05 (KAFKA-8069): an offset without an
// expiration time counts as expired. OFF-13 (KAFKA-20507): the leader epoch of an offset is
// lost.
func (c *Coordinator) bugOFF05(o *offset) {
	if c.loaded {
		return
	}
	if o.expireMs < 0 && c.bug(mutant.OFF05, true) {
		o.expireMs = 0
	}
	if o.leaderEpoch >= 0 && c.bug(mutant.OFF13, true) {
		o.leaderEpoch = -1
	}
}

// bugGRP14 is GRP-14 (KAFKA-7196): the session timer of a removed member keeps running, and
// causes a rebalance when it fires.
func (c *Coordinator) bugGRP14(m *classicMember) bool {
	return m.timer.Armed() && c.bug(mutant.GRP14, true)
}

// bugSynG9 is SYN-G9: after a failover the session timeout of a member starts at the time of
// the last assignment, because the last heartbeat is unknown.
func (c *Coordinator) bugSynG9(t *engine.Timer, session clock.Duration, sinceMs int64) {
	silent := clock.Ms(c.env.WallMs() - sinceMs)
	if silent > 0 && c.bug(mutant.SynG9, true) {
		c.env.SetTimer(t, c.env.Now().Add(max(session-silent, 0)))
	}
}

// bugOFF02 is OFF-02 (KAFKA-5600): loading applies all tombstones at the end, where they also
// delete offsets that were committed later.
func (c *Coordinator) bugOFF02(e *coord.Entry, group string, p topicPartition) bool {
	if c.loaded || !c.bug(mutant.OFF02, false) {
		return false
	}
	c.mutantState.tombstones = append(c.mutantState.tombstones, tombstone{groupPartition{group, p}, e.Offset})
	return true
}

func (c *Coordinator) bugOFF02Apply() {
	for _, t := range c.mutantState.tombstones {
		po := c.offsets.get(t.group, t.tp)
		if po == nil {
			continue
		}
		c.bug(mutant.OFF02, po.committed != nil && po.committed.recordOffset > t.offset)
		c.offsets.drop(t.group, t.tp)
	}
	c.mutantState.tombstones = nil
}

// bugOFF12 is OFF-12 (KAFKA-17507): the response to a transaction marker is sent before the
// offsets of the transaction count.
func (c *Coordinator) bugOFF12(m coord.Marker) bool {
	if !c.loaded || !c.bug(mutant.OFF12, c.offsets.txns[m.ProducerID] != nil) {
		return false
	}
	c.mutantState.delayedMarkers = append(c.mutantState.delayedMarkers, m)
	c.mutantState.markerTimer.Fire = func() {
		for _, m := range c.mutantState.delayedMarkers {
			c.endTransaction(m)
		}
		c.mutantState.delayedMarkers = nil
	}
	if !c.mutantState.markerTimer.Armed() {
		c.env.SetTimer(&c.mutantState.markerTimer, c.env.Now().Add(200*clock.Millisecond))
	}
	return true
}

// bugOFF10 is OFF-10 (KAFKA-16371): an offset that is rejected because of its metadata
// counts as part of a transaction that never ends.
func (c *Coordinator) bugOFF10(group string, p topicPartition) {
	if c.bug(mutant.OFF10, true) && c.groups[group] != nil {
		po := c.offsets.getOrCreate(group, p)
		po.pending = append(po.pending, &offset{producerID: -1, expireMs: -1})
	}
}
