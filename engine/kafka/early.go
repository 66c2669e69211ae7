package kafka

import (
	"fmt"
	"slices"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

// openEarly opens the logs of known partitions before the broker has registered. After a
// crash the registration waits until the old session has expired, and recovery can take as
// long. Kafka loads its logs as soon as it has the metadata, too (LogManager.startup).
//
// The image may be outdated until the broker has registered, so no directory is created or removed yet.
func (b *Broker) openEarly() {
	if b.caughtUp || b.cfg.ControllerOnly || b.image.Offset() < b.node.HW() {
		return
	}
	if b.removeCleanMarkers(); b.anyOffline() {
		return
	}
	for i := range b.volumes {
		v := &b.volumes[i]
		for j := range v.found {
			f := &v.found[j]
			if f.claimed || f.future || !f.hasID || len(b.foundDirs[f.at()]) > 1 {
				continue
			}
			if t := b.image.TopicByID(f.id); t != nil && t.Name == f.topic && b.hostedBy(t.Partition(f.partition)) {
				f.claimed = true
				p := &hosted{tp: view.TP{Topic: t.Name, ID: t.ID, Partition: f.partition}, dir: f.name, vol: v.id, reg: t.Partition(f.partition), cleaned: -1, early: f}
				b.parts.add(p)
				b.opening++
				b.openHosted(p)
			}
		}
	}
}

// takeRolesEarly gives the open logs their roles before the broker has registered, as soon as it has the committed metadata
// (BrokerServer.startup installs the metadata publishers first). After a restart within its session it is still in the ISR, so as
// a follower it fetches again, and as a leader it runs coordinators in its old leader epoch. No client can connect yet.
func (b *Broker) takeRolesEarly() {
	if b.caughtUp || !b.rolesEarly && (b.repaired() || !b.node.KnowsHW() || b.image.Offset() < b.node.HW()) {
		return
	}
	if !b.rolesEarly {
		b.rolesEarly = true
		b.maybeShrinkISRs()
	}
	b.closeUnassigned()
	for _, p := range b.parts.list {
		if reg := b.image.TopicByID(p.tp.ID).Partition(p.tp.Partition); p.phase == recovered && !p.log.Doubted() || p.phase == online && reg != p.reg {
			b.onPartition(p.tp, reg)
		}
	}
}

// hostedBy reports whether a partition has a replica on this broker.
func (b *Broker) hostedBy(reg *image.Partition) bool {
	return reg != nil && slices.Contains(reg.Replicas, b.cfg.NodeID)
}

// closeUnassigned closes the partitions that openEarly has opened and that the current metadata
// do not assign to this broker. Their directories are renamed as stray, as if they had not
// been opened.
func (b *Broker) closeUnassigned() {
	for _, p := range slices.Clone(b.parts.list) {
		if !b.hostedBy(b.image.TopicByID(p.tp.ID).Partition(p.tp.Partition)) {
			p.stray = true
			b.unhost(p)
		}
	}
}

// closeAsStray closes a log that belongs to no replica here, and renames its directory as
// stray.
func (b *Broker) closeAsStray(p *hosted) {
	b.blockDir(p.at())
	p.log.Close(func(err error) {
		if err != nil {
			b.volumeOffline(p.vol, fmt.Errorf("closing %s: %w", p.dir, err))
			b.freeDir(p.at())
			return
		}
		b.renameAsStray(p.vol, p.early)
	})
}
