package kafka

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// onImage applies a new committed image. Until the broker has caught up with its own
// registration, it only uses the logs that it has. With an outdated image it could otherwise delete the
// directory of a topic that was deleted and created again with the same name.
//
// A broker that closes its logs ignores new images. The log of a new partition would be
// neither synced nor closed when the clean-shutdown marker is written.
func (b *Broker) onImage(old, new *image.Image, delta image.Delta) {
	if b.stopped || b.lifecycle.state == ShuttingDown {
		return
	}
	if delta.Features {
		if err := b.features.check(new.Features()); err != nil {
			b.halt(err)
			return
		}
		if b.shareManager != nil && new.Feature(shareFeature) == 0 {
			b.shareManager.Clear()
		}
	}
	if len(delta.Resources) > 0 {
		clear(b.effectiveValues)
	}
	if b.image = new; delta.ACLs || old.Offset() == 0 {
		b.updateAuthorizer(new)
	}
	if b.cfg.ControllerOnly && b.node.IsRegisteredIn(new) && !b.node.IsRegisteredIn(old) && b.haltUnlessAdmitted() {
		return
	}
	if delta.ClientQuotas || old.Offset() == 0 {
		b.quotas.set(new.ClientQuotas())
	}
	if len(delta.Resources) > 0 || old.Offset() == 0 {
		b.updateStores()
	}
	b.topicsDeleted(delta.TopicsRemoved)
	b.lifecycle.onImage()
	for _, t := range delta.TopicsRemoved {
		delete(b.topicConfs, t.Name)
		b.traffic.remove(t.ID)
		b.deleteShareState(t)
	}
	b.countElections(delta.Partitions)
	if len(delta.Resources) > 0 {
		b.onConfigs(delta.Resources)
	}
	b.emitAllConfigsUsed(delta.Resources)
	if !b.caughtUp {
		b.openEarly()
		b.takeRolesEarly()
		return
	}
	b.applyingDelta = true
	for i := range delta.Partitions {
		d := &delta.Partitions[i]
		b.onPartition(d.TP, d.New)
		b.logISR(d)
	}
	b.applyingDelta = false
	b.closeIdleFetchers()
	b.logRoles()
}

// metadataOffset is the offset of the last metadata record in the image.
func (b *Broker) metadataOffset() int64 { return b.image.Offset() - 1 }

// onCaughtUp is called when the image contains the registration of this broker. From now on
// the image decides which partitions are hosted here.
func (b *Broker) onCaughtUp() {
	b.caughtUp = true
	b.removeCleanMarkers()
	b.closeUnassigned()
	for _, t := range b.image.Topics() {
		for i, p := range t.Partitions {
			b.onPartition(view.TP{Topic: t.Name, ID: t.ID, Partition: int32(i)}, p)
		}
	}
	b.renameStrays()
	b.maybeReady()
	b.logRoles()
}

// renameStrays renames directories as stray that existed at boot and belong to no partition.
func (b *Broker) renameStrays() {
	for i := range b.volumes {
		v := &b.volumes[i]
		for j := range v.found {
			if f := &v.found[j]; !f.claimed && !v.offline {
				f.claimed = true
				b.renameAsStray(v.id, f)
			}
		}
		v.found = nil
	}
	b.foundDirs = nil
}

// maybeReady requests to unfence the broker when the logs of all its partitions are open.
func (b *Broker) maybeReady() {
	if b.caughtUp && b.opening == 0 && !b.hasUnreportedLoss() {
		b.lifecycle.ready()
		b.removeRewriteFiles()
	}
}

// onPartition applies the newest registration of a partition, nil if the partition was
// deleted.
func (b *Broker) onPartition(tp view.TP, reg *image.Partition) {
	p := b.parts.get(tp.ID, tp.Partition)
	// Earlier releases let users create a topic with the name of the metadata log. It can be
	// deleted; its directory is never touched.
	ours := b.hostedBy(reg) && tp.Topic != metadataTopic
	switch {
	case p == nil && ours:
		b.host(tp, reg)
	case p != nil && !ours:
		b.unhost(p)
	case p != nil:
		p.reg = reg
		switch p.phase {
		case recovered:
			b.startServing(p)
		case online:
			b.applyRegistration(p)
		case failed:
			b.assignments.check(p)
		}
	}
}

// applyRegistration gives an open partition the role and the state in its registration.
func (b *Broker) applyRegistration(p *hosted) {
	reg, was := p.reg, p.part.LeaderEpoch()
	b.assignments.check(p)
	if !b.caughtUp && reg.Leader == b.cfg.NodeID {
		b.imitates(view.Weakness{Kind: weakness.UnregisteredLeader, TP: p.tp, LeaderEpoch: reg.LeaderEpoch, Replica: reg.Leader})
	}
	b.removeFromOtherFetcher(p, reg.Leader)
	p.part.Apply(replica.Registration{
		Leader: reg.Leader, LeaderEpoch: reg.LeaderEpoch, PartitionEpoch: reg.PartitionEpoch,
		Replicas: reg.Replicas, ISR: reg.ISR, ELR: reg.ELR,
	})
	b.updateCoordinator(p)
	if reg.LeaderEpoch != was {
		b.countRole(p, reg)
	}
	b.repair(p)
	if reg.Leader >= 0 && reg.Leader != b.cfg.NodeID && !p.corruption.found {
		b.addToFetcher(p, reg)
	}
	if p.future != nil {
		p.future.next()
	}
}

// countRole counts a new role for the log line of logRoles.
func (b *Broker) countRole(p *hosted, reg *image.Partition) {
	switch {
	case reg.Leader == b.cfg.NodeID:
		b.newRoles.leading++
	case reg.Leader >= 0:
		b.newRoles.following++
	default:
		b.newRoles.leaderless++
	}
	b.h.Logf(engine.Debug, "%s: leader %d in leader epoch %d, log end offset %d", p.dir, reg.Leader, reg.LeaderEpoch, p.log.End())
}

// roleCounts are the numbers of partitions whose role has changed since the last log line.
type roleCounts struct{ leading, following, leaderless int }

func (b *Broker) logRoles() {
	if n := b.newRoles; n != (roleCounts{}) {
		b.newRoles = roleCounts{}
		b.h.Logf(engine.Info, "now leading %d partitions, following %d, without a leader %d", n.leading, n.following, n.leaderless)
	}
}

// logISR counts and logs an ISR change of a partition that this broker leads.
func (b *Broker) logISR(d *image.PartitionDelta) {
	if d.Old != nil && d.New != nil && d.New.Leader == b.cfg.NodeID && !slices.Equal(d.Old.ISR, d.New.ISR) {
		if len(d.New.ISR) > len(d.Old.ISR) {
			b.metrics.ISRExpands++
		} else {
			b.metrics.ISRShrinks++
		}
		b.h.Logf(engine.Info, "ISR of %s-%d changed from %v to %v", d.Topic, d.Partition, d.Old.ISR, d.New.ISR)
	}
}
