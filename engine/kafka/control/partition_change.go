package control

import (
	"slices"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
)

// election determines which replicas may become leader.
type election uint8

const (
	electOnline    election = iota // a member of the ISR, else of the ELR
	electUnclean                   // as electOnline, else any live replica
	electPreferred                 // as electOnline, but the first replica if it is in sync
)

// partitionChange computes one change of a partition (PartitionChangeBuilder). From the new ISR
// it makes the record that also elects a leader, updates the ELR and completes reassignments.
type partitionChange struct {
	topic image.UUID
	name  string
	id    int32
	p     *image.Partition

	acceptable             func(replica int32) bool
	elect                  election
	minISR                 int
	elr                    bool // KIP-966 is enabled
	uncleanShutdownReplica int32
	c                      *controller

	isr       []int32
	recovery  int8
	replicas  []int32
	removing  []int32
	adding    []int32
	targetELR []int32
}

// newChange starts a change of a partition, based on its state in the decision so far. The
// replica skip cannot become leader; with image.NoLeader all can.
func (c *controller) newChange(d *decision, t *image.Topic, id int32, p *image.Partition, skip int32) *partitionChange {
	im := d.image()
	x := &partitionChange{c: c, topic: t.ID, name: t.Name, id: id, p: p, uncleanShutdownReplica: image.NoLeader, isr: p.ISR, recovery: p.RecoveryState,
		replicas: p.Replicas, removing: p.Removing, adding: p.Adding, targetELR: p.ELR}
	x.acceptable = func(r int32) bool {
		b := im.Broker(r)
		return r != skip && b.Active() && b.DirOnline(p)
	}
	look := c.lookup(im)
	if look.Bool(t.Name, "unclean.leader.election.enable") {
		x.elect = electUnclean
	}
	x.minISR = int(min(look.Int(t.Name, "min.insync.replicas"), int64(len(p.Replicas))))
	x.elr = im.Feature(elrFeature) > 0
	return x
}

func (x *partitionChange) imitates(k weakness.Kind, replica int32) bool {
	return x.c.imitates(view.Weakness{Kind: k, TP: view.TP{Topic: x.name, ID: view.TopicID(x.topic), Partition: x.id}, Replica: replica})
}

// record returns the record of the change; nil if nothing changes.
func (x *partitionChange) record(c *controller) *image.PartitionChange {
	rec := image.NewPartitionChange(x.topic, x.id)
	x.completeReassignment()
	x.populateELR()
	x.tryElection(c, rec)
	if rec.Leader == image.NoLeaderChange && !containsAll(x.replicas, x.p.Replicas) {
		rec.Leader = x.p.Leader // a removed replica requires a new leader epoch
	}
	x.recordELR(rec)
	// Without ELR the last member stays in the ISR even if it is offline, because no other
	// replica may be elected cleanly.
	if rec.ISR == nil && (len(x.isr) > 0 || x.elr) && !slices.Equal(x.isr, x.p.ISR) {
		rec.ISR = nonNil(x.isr)
	}
	x.recordLastKnown(rec)
	if !slices.Equal(x.replicas, x.p.Replicas) {
		rec.Replicas = nonNil(x.replicas)
	}
	if !slices.Equal(x.removing, x.p.Removing) {
		rec.Removing = nonNil(x.removing)
	}
	if !slices.Equal(x.adding, x.p.Adding) {
		rec.Adding = nonNil(x.adding)
	}
	if x.recovery != x.p.RecoveryState {
		rec.RecoveryState = x.recovery
	}
	if rec.Empty() {
		return nil
	}
	return rec
}

// completeReassignment completes a reassignment whose new replicas are all in sync
// (PartitionReassignmentReplicas.maybeCompleteReassignment).
func (x *partitionChange) completeReassignment() {
	if len(x.removing)+len(x.adding) == 0 {
		return
	}
	isr, replicas := without(x.isr, x.removing...), without(x.replicas, x.removing...)
	if len(isr) == 0 || !containsAll(isr, x.adding) || len(replicas) == 0 {
		return
	}
	if len(x.replicas)-len(x.adding) > len(replicas) && !containsAll(isr, replicas) {
		return // the replication factor decreases: all remaining replicas must be in sync
	}
	x.isr, x.replicas, x.removing, x.adding = isr, replicas, nil, nil
}

// populateELR keeps the replicas that had all committed records when the ISR became smaller
// than min.insync.replicas. From then on the high watermark does not advance (KIP-966).
func (x *partitionChange) populateELR() {
	if !x.elr {
		return
	}
	if len(x.isr) >= x.minISR {
		x.targetELR = nil
		return
	}
	all := slices.Clone(x.targetELR)
	for _, r := range x.p.ISR {
		all = xslices.AppendNew(all, r)
	}
	x.targetELR = nil
	for _, r := range all {
		// Kafka keeps a broker that is no longer a replica, although it may become one again, with an empty log.
		if !slices.Contains(x.isr, r) && r != x.uncleanShutdownReplica && (slices.Contains(x.replicas, r) || x.imitates(weakness.RemovedELRMember, r)) {
			x.targetELR = append(x.targetELR, r)
		}
	}
}

// electLeader selects the leader: the current one if it is valid, else the first valid one in
// replica order, else one by an unclean election if that is allowed.
func (x *partitionChange) electLeader() (leader int32, unclean bool) {
	valid := func(r int32) bool {
		in := slices.Contains(x.isr, r) || len(x.isr) == 0 && slices.Contains(x.targetELR, r)
		return in && x.acceptable(r)
	}
	if x.elect == electPreferred && valid(x.replicas[0]) {
		return x.replicas[0], false
	}
	if valid(x.p.Leader) {
		return x.p.Leader, false
	}
	for _, r := range x.replicas {
		if valid(r) {
			return r, false
		}
	}
	if known := x.p.LastKnownELR; x.elr && len(x.targetELR)+len(x.isr) == 0 && len(known) == 1 && x.acceptable(known[0]) && slices.Contains(x.replicas, known[0]) {
		return known[0], true // (Kafka 4.3 does not check whether it is still a replica)
	}
	if x.elect == electUnclean {
		for _, r := range x.replicas {
			if x.acceptable(r) {
				return r, true
			}
		}
	}
	return image.NoLeader, false
}

func (x *partitionChange) tryElection(c *controller, rec *image.PartitionChange) {
	leader, unclean := x.electLeader()
	if leader == x.p.Leader {
		return
	}
	if slices.Contains(x.targetELR, leader) {
		x.isr, x.targetELR = []int32{leader}, without(x.targetELR, leader)
	}
	rec.Leader = leader
	if unclean {
		// Committed records may be lost: the new leader is the only member of the ISR, and
		// recovers.
		c.h.Probe("control.unclean-election")
		rec.ISR = []int32{leader}
		if x.p.RecoveryState != image.Recovering {
			rec.RecoveryState = image.Recovering
		}
	}
}

func (x *partitionChange) recordELR(rec *image.PartitionChange) {
	if rec.ISR != nil || !x.elr { // an unclean election, or the feature is off
		x.targetELR = nil
	}
	if !slices.Equal(x.targetELR, x.p.ELR) {
		rec.ELR = nonNil(x.targetELR)
	}
}

// recordLastKnown stores the last leader of a partition whose ISR and ELR are both empty (the
// last known leader, useLastKnownLeaderInBalancedRecovery).
func (x *partitionChange) recordLastKnown(rec *image.PartitionChange) {
	if !x.elr {
		return
	}
	known := x.p.LastKnownELR
	switch {
	case rec.ISR != nil && len(rec.ISR) == 0 && x.p.Leader >= 0 && !slices.Equal(known, []int32{x.p.Leader}):
		rec.LastKnownELR = []int32{x.p.Leader}
	case (rec.Leader >= 0 || x.p.Leader >= 0 && rec.Leader != image.NoLeader) && len(known) > 0:
		rec.LastKnownELR = []int32{}
	}
}

func nonNil(v []int32) []int32 { return append([]int32{}, v...) }

func containsAll(set, of []int32) bool {
	return len(without(of, set...)) == 0
}

func without(v []int32, gone ...int32) []int32 {
	return xslices.Filter(v, func(r int32) bool { return !slices.Contains(gone, r) })
}

// removedReplica is a broker to remove from ISRs. unclean, unless it is NoLeader, is a broker to
// remove from ELRs too, because it may have lost records that it had not synced.
type removedReplica struct{ remove, unclean int32 }

// removeFromAllISRs removes a broker from the ISR and the leadership of every partition.
func (c *controller) removeFromAllISRs(d *decision, who removedReplica) {
	c.eachPartition(d, func(t *image.Topic, id int32, p *image.Partition) {
		if slices.Contains(p.ISR, who.remove) || who.unclean != image.NoLeader && slices.Contains(p.ELR, who.unclean) {
			c.removeFromISR(d, t, id, p, who)
		}
	})
}

func (c *controller) removeFromISR(d *decision, t *image.Topic, id int32, p *image.Partition, who removedReplica) {
	x := c.newChange(d, t, id, p, who.remove)
	x.isr, x.uncleanShutdownReplica = without(p.ISR, who.remove), who.unclean
	if rec := x.record(c); rec != nil {
		d.add(rec)
	}
}

// electLeaderless tries to elect a leader for every partition without one.
func (c *controller) electLeaderless(d *decision) {
	c.eachPartition(d, func(t *image.Topic, id int32, p *image.Partition) {
		if p.Leader == image.NoLeader {
			if rec := c.newChange(d, t, id, p, image.NoLeader).record(c); rec != nil {
				d.add(rec)
			}
		}
	})
}

// eachPartition calls f for all partitions, in the order of topic names. f may add records that
// change them.
func (c *controller) eachPartition(d *decision, f func(t *image.Topic, id int32, p *image.Partition)) {
	for _, t := range slices.Clone(d.image().Topics()) {
		for id, p := range slices.Clone(t.Partitions) {
			f(t, int32(id), p)
		}
	}
}
