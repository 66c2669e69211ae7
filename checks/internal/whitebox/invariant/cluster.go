package invariant

import (
	"cmp"
	"slices"
	"strconv"

	"trial/checks"
	"trial/engine/kafka/view"
)

func itoa(n int64) string { return strconv.FormatInt(n, 10) }

// onPartition applies a committed partition record. It checks W8, W9 and W15, then W3.
func (c *Checker) onPartition(n int, f *view.PartitionRegistered) {
	p := c.part(&f.TP)
	c.noteRole(n, p, f)
	if f.Leader < 0 && !f.Removed && !slices.Contains(p.leaderless, f.LeaderEpoch) {
		p.leaderless = append(p.leaderless, f.LeaderEpoch)
	}
	for i := range p.reps {
		if !f.Removed && !has(f.Replicas, c.id(i)) {
			r := &p.reps[i] // it may delete its log
			r.dismissed, r.dismissedEpoch = max(r.dismissed, f.Offset+1), max(r.dismissedEpoch, f.PartitionEpoch)
		}
	}
	if f.Removed && f.Partition == 0 {
		c.nodes[n].deleted = append(c.nodes[n].deleted, deletedTopic{f.Topic, f.ID})
	}
	if !c.sameRecord(n, p, f) {
		return // another node has reported this record or a later one
	}
	if f.Offset != c.metaSeen+1 {
		c.runStart = f.Offset
	}
	c.metaSeen = max(c.metaSeen, f.Offset)
	was := p.reg
	p.reg = registration{
		known: !f.Removed, removed: f.Removed, offset: f.Offset, leader: f.Leader, leaderEpoch: f.LeaderEpoch, partitionEpoch: f.PartitionEpoch,
		replicas: slices.Clone(f.Replicas), isr: slices.Clone(f.ISR), elr: slices.Clone(f.ELR), adding: slices.Clone(f.Adding), removing: slices.Clone(f.Removing), dirs: f.Dirs,
		dirChanged: !slices.Equal(f.Dirs, was.dirs), unclean: f.Unclean && f.PartitionEpoch == was.partitionEpoch+1,
	}
	p.changedAt = c.now
	if !f.Removed && (p.fewestReplicas == 0 || len(f.Replicas) < p.fewestReplicas) {
		p.fewestReplicas = len(f.Replicas)
	}
	joins := p.joins(f.Leader, f.PartitionEpoch)
	p.accepted = slices.DeleteFunc(p.accepted, func(a acceptedISR) bool { return a.partitionEpoch <= f.PartitionEpoch })
	c.fencing = true
	if f.Removed {
		if f.Partition == 0 {
			c.onTopicRemoved(f.Topic, f.Offset)
		}
		return
	}
	c.noteMisplaced(p, &was, f)
	c.checkReassignment(p, &was, f)
	if was.known {
		c.epochsGrow(p, &was)
		c.reassigned(p, &was, f)
		c.checkEligible(p, &was, f)
		if f.Leader >= 0 && f.LeaderEpoch != was.leaderEpoch && (f.Unclean || !has(was.isr, f.Leader) && !has(was.elr, f.Leader) && !joins) {
			p.before, p.unresolved, p.alive = slices.Concat(was.isr, was.elr), true, -1
			p.uncleanEpochs = append(p.uncleanEpochs, f.LeaderEpoch)
			p.electable = slices.DeleteFunc(slices.Clone(p.before), func(m int32) bool { return !c.mayLead(p, m) })
			p.lastKnown = c.cfg.ELR && f.Leader == p.lastLeader
		}
	}
	if c.cfg.ELR {
		c.departures.OnPartition(c.now, f, c.lowestMinISR(p), p.topic.MinISRChanges)
	}
	if f.Leader >= 0 {
		p.lastLeader = f.Leader
	}
	c.noteEligible(p, &was, f.Offset)
	c.admission(p, &was)
	for _, m := range p.reg.isr {
		c.checkComplete(p, c.node(m), "a change of the ISR")
	}
}

// joins reports whether the leader had proposed a broker for the ISR, and the controller accepted that with the
// change that begins this partition epoch. If the change also completes a reassignment, the broker can become
// the leader at once, and this is a clean election.
func (p *partition) joins(broker, partitionEpoch int32) bool {
	return slices.ContainsFunc(p.accepted, func(a acceptedISR) bool {
		return a.partitionEpoch == partitionEpoch && slices.ContainsFunc(a.members, func(m view.ISRMember) bool { return m.Broker == broker })
	})
}

// sameRecord checks W15 for one partition record: it is the same on every node. It reports whether
// the record is new to the checker.
func (c *Checker) sameRecord(n int, p *partition, f *view.PartitionRegistered) bool {
	h := hashRegistration(f)
	i, found := slices.BinarySearchFunc(p.regs, f.Offset, func(a applied, o int64) int { return cmp.Compare(a.offset, o) })
	c.r.w15.Evaluated++
	if found {
		if a := p.regs[i]; a.hash != h {
			c.r.w15.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "n%d and n%d applied different changes of %s at metadata offset %d (n%d: leader %d, leader epoch %d, partition epoch %d, ISR %v)",
				c.id(int(a.node)), c.id(n), p.name, f.Offset, c.id(n), f.Leader, f.LeaderEpoch, f.PartitionEpoch, f.ISR)
		}
		return false
	}
	newest := i == len(p.regs) // else this node reports single records that another node had applied together
	p.regs = slices.Insert(p.regs, i, applied{f.Offset, h, int32(n)})
	return newest
}

func hashRegistration(f *view.PartitionRegistered) uint64 {
	h := uint64(14695981039346656037)
	mix := func(v int64) { h = (h ^ uint64(v)) * 1099511628211 }
	mix(int64(f.Leader))
	mix(int64(f.LeaderEpoch))
	mix(int64(f.PartitionEpoch))
	for _, list := range [3][]int32{f.Replicas, f.ISR, f.ELR} {
		mix(int64(len(list)))
		for _, b := range list {
			mix(int64(b))
		}
	}
	if f.Recovering {
		mix(1)
	}
	if f.Removed {
		mix(2)
	}
	return h
}

// epochsGrow checks W8 for a partition: its partition epoch increases, its leader epoch does not
// decrease, and a leader epoch has one leader.
func (c *Checker) epochsGrow(p *partition, was *registration) {
	c.r.w8.Evaluated++
	now := &p.reg
	switch {
	case now.partitionEpoch <= was.partitionEpoch:
		c.r.w8.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "the partition epoch of %s did not increase at metadata offset %d: it is %d after %d",
			p.name, now.offset, now.partitionEpoch, was.partitionEpoch)
	case now.leaderEpoch < was.leaderEpoch:
		c.r.w8.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "the leader epoch of %s decreased at metadata offset %d from %d to %d",
			p.name, now.offset, was.leaderEpoch, now.leaderEpoch)
	case now.leader != was.leader && now.leaderEpoch == was.leaderEpoch:
		c.r.w8.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "the leader of %s changed at metadata offset %d from n%d to n%d, but the leader epoch is still %d",
			p.name, now.offset, was.leader, now.leader, now.leaderEpoch)
	}
}

// reassigned checks W8 at the end of a reassignment: the replicas that it adds must be in the ISR,
// otherwise the partition has fewer copies than before (KIP-455, KAFKA-15665). A reassignment that is
// cancelled or replaced may remove them again. It does so at once or, while only they are in sync,
// when it ends. The check is skipped if the checker did not see the record before this one.
func (c *Checker) reassigned(p *partition, was *registration, f *view.PartitionRegistered) {
	if len(was.adding) == 0 || len(f.Adding) > 0 || f.PartitionEpoch != was.partitionEpoch+1 || f.Unclean || f.Recovering {
		return
	}
	c.r.w8.Evaluated++
	for _, m := range was.adding {
		if has(f.Replicas, m) && !has(f.ISR, m) && !has(f.Removing, m) {
			c.r.w8.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "the reassignment of %s to the replicas %v ended at metadata offset %d, but the added replica n%d is not in the ISR %v",
				p.name, f.Replicas, f.Offset, m, f.ISR)
			return
		}
	}
}

// admission checks W9 for the members of a new ISR. After an unclean end, a broker joins the ISR or
// becomes leader only when it has fetched up to the high watermark and the start of the leader
// epoch again. Exceptions: the leader of an unclean election, which W2 checks, and without ELR the
// only member of the ISR.
func (c *Checker) admission(p *partition, was *registration) {
	for _, m := range p.reg.isr {
		n := c.node(m)
		r := p.rep(n)
		b := &c.nodes[n]
		elected := p.lastUncleanEpoch() == p.reg.leaderEpoch && p.reg.leader == m // W2 checks that
		if !was.known || !b.unclean || elected || !c.cfg.ELR && len(p.reg.isr) == 1 {
			r.admitted = b.epoch
			continue
		}
		if has(was.isr, m) && !(p.reg.leader == m && was.leader != m) {
			continue
		}
		c.r.w9.Evaluated++
		if r.admitted != b.epoch && !c.f.Excuse(r.misplaced, "W9") {
			c.r.w9.Fail(-1, c.now, &checks.Subject{Partition: p.name, Node: m}, "n%d %s (partition epoch %d), but since its unclean shutdown it has not fetched up to the high watermark and the start of the leader epoch (broker epoch %d)",
				m, p.admittedAs(was, m), p.reg.partitionEpoch, b.epoch)
			r.admitted = b.epoch
		}
	}
}

// admittedAs says what a broker became with the last change of the partition.
func (p *partition) admittedAs(was *registration, id int32) *checks.Sentence {
	if p.reg.leader == id && was.leader != id {
		return checks.Say("became the leader of %s", p.name)
	}
	return checks.Say("joined the ISR %v of %s", p.reg.isr, p.name)
}

// onBroker applies a committed broker record. It checks W8 and W9.
func (c *Checker) onBroker(n int, f *view.BrokerRegistered) {
	b := &c.nodes[c.node(f.ID)]
	if f.Offset <= b.regOffset {
		return
	}
	b.regOffset = f.Offset
	c.departures.OnBroker(f)
	if f.Offset == c.metaSeen+1 && (f.Removed || f.Fenced || f.Stopping) {
		c.excludeFromElection(f.ID)
	}
	c.metaSeen = max(c.metaSeen, f.Offset)
	c.runStart = f.Offset + 1
	if f.Removed {
		b.registered, b.fenced = false, true
		c.fencing = true
		return
	}
	c.r.w8.Evaluated++
	fresh := !b.registered || f.Epoch != b.epoch
	if fresh {
		who, taken := c.brokers[f.Epoch]
		switch {
		case taken && who != (brokerName{f.ID, f.Incarnation}):
			c.r.w8.Fail(-1, c.now, nil, "broker epoch %d was assigned to n%d and again to n%d (metadata offset %d)", f.Epoch, who.id, f.ID, f.Offset)
		case f.Epoch < b.epoch:
			c.r.w8.Fail(-1, c.now, nil, "the broker epoch of n%d decreased from %d to %d (metadata offset %d)", f.ID, b.epoch, f.Epoch, f.Offset)
		}
		c.brokers[f.Epoch] = brokerName{f.ID, f.Incarnation}
		// Only the active controller has f.Clean; it is false on other nodes. A process that was
		// asked to stop may have ended cleanly before it was killed.
		b.unclean = b.registered && b.crashed && !b.stopped && !f.Clean
		b.doubtful = b.registered && !f.Clean
		b.crashed, b.stopped, b.unopened = false, false, false
		for _, p := range c.parts { // an earlier catch-up of this process counts even if the process crashes before it joins the ISR
			if has(p.reg.replicas, f.ID) && b.incarnation != 0 && p.rep(c.node(f.ID)).admittedEarly == b.incarnation {
				p.rep(c.node(f.ID)).admitted = f.Epoch
			}
		}
	} else if f.Incarnation != b.incarnID {
		c.r.w8.Fail(-1, c.now, nil, "two incarnations of n%d have the same broker epoch %d (metadata offset %d)", f.ID, f.Epoch, f.Offset)
	}
	if !fresh {
		c.checkFencing(b, f)
	}
	if !fresh && len(f.Dirs) > len(b.dirs) { // a delayed BrokerRegistration lists a failed directory again
		for _, p := range c.parts {
			p.reg.dirChanged = p.reg.dirChanged || b.lacks(&p.reg)
		}
	}
	unfenced := b.fenced && !f.Fenced && b.registered
	b.registered, b.epoch, b.incarnID, b.fenced, b.stopping, b.dirs = true, f.Epoch, f.Incarnation, f.Fenced, f.Stopping, f.Dirs
	c.fencing = true
	if unfenced || fresh {
		c.admissionOf(f.ID, unfenced)
	}
}

// excludeFromElection handles a record that fences, stops or removes a broker and directly follows
// partition changes. The controller wrote these records as one batch, so an unclean election in the
// batch could not choose this broker. That holds even if the broker is back when the new leader applies
// the batch.
func (c *Checker) excludeFromElection(id int32) {
	for _, p := range c.parts {
		if p.unresolved && p.reg.offset >= c.runStart {
			p.electable = slices.DeleteFunc(p.electable, func(m int32) bool { return m == id })
		}
	}
}

// admissionOf checks W9 for a broker that is unfenced or registers again. After an unclean shutdown it
// must not be in an ISR before it has caught up. Exception: without ELR, the last member stays in the
// ISR.
func (c *Checker) admissionOf(id int32, unfenced bool) {
	n := c.node(id)
	b := &c.nodes[n]
	for _, p := range c.parts {
		if !has(p.reg.isr, id) {
			continue
		}
		r := p.rep(n)
		if !b.unclean || !c.cfg.ELR && len(p.reg.isr) == 1 {
			r.admitted = b.epoch
			continue
		}
		if !unfenced {
			continue // the record that removes it from the ISR is in the same batch
		}
		c.r.w9.Evaluated++
		if r.admitted != b.epoch && !c.f.Excuse(r.misplaced, "W9") {
			c.r.w9.Fail(-1, c.now, &checks.Subject{Partition: p.name, Node: id}, "n%d was unfenced with broker epoch %d and is in the ISR %v of %s, but it has not caught up since its unclean shutdown",
				id, b.epoch, p.reg.isr, p.name)
			r.admitted = b.epoch
		}
	}
}

// onAccepted checks W8 and W9 for an ISR change that the active controller has accepted. The request
// must contain the current leader epoch and partition epoch, and no outdated broker epoch.
func (c *Checker) onAccepted(n int, f *view.AlterPartitionAccepted) {
	p := c.part(&f.TP)
	c.r.w8.Evaluated++
	if f.AskedLeaderEpoch != f.LeaderEpoch || f.AskedPartitionEpoch != f.PartEpochNow {
		c.r.w8.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "controller n%d accepted an ISR change from n%d for %s with leader epoch %d and partition epoch %d, but the current epochs are %d and %d",
			c.id(n), f.Broker, p.name, f.AskedLeaderEpoch, f.AskedPartitionEpoch, f.LeaderEpoch, f.PartEpochNow)
	}
	if f.PartEpochNow >= p.reg.partitionEpoch {
		p.accepted = append(p.accepted, acceptedISR{f.PartEpochNow + 1, f.ISR})
	}
	if c.meta.voter(n).epoch < c.meta.latest {
		return // another controller was elected: this one does not know the latest registrations, and cannot commit the change
	}
	for _, m := range f.ISR {
		// Without a broker epoch, the controller can't tell which process has caught up (ReplicationControlManager.ineligibleReplicasForIsr).
		if k := c.node(m.Broker); m.Epoch < 0 && !has(p.reg.isr, m.Broker) && p.rep(k).admittedEarly != 0 {
			p.rep(k).admitted = c.nodes[k].epoch
		}
		c.r.w9.Evaluated++
		if b := c.broker(m.Broker); b != nil && b.registered && m.Epoch >= 0 && m.Epoch < b.epoch {
			c.r.w9.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "controller n%d accepted n%d with broker epoch %d into the ISR of %s, but the current broker epoch is %d",
				c.id(n), m.Broker, m.Epoch, p.name, b.epoch)
		}
	}
}

// onMetadata checks W15: a node applies committed metadata only, and all nodes have the same image
// at the same offset. After a complete batch it checks W10.
func (c *Checker) onMetadata(n int, f *view.MetadataApplied) {
	c.r.w15.Evaluated++
	c.nodes[n].applied = f.Offset
	c.onTopicsDeleted(n)
	if f.Offset > c.meta.trueHW {
		c.r.w15.Fail(-1, c.now, nil, "n%d applied metadata records up to offset %d, but only the records below offset %d are committed", c.id(n), f.Offset, c.meta.trueHW)
	}
	if im, found := c.images[f.Offset]; !found {
		c.images[f.Offset] = image{f.Hash, int32(n)}
		c.checkDecided(f)
	} else if im.hash != f.Hash {
		c.r.w15.Fail(-1, c.now, nil, "n%d and n%d have different metadata at offset %d (image hashes %016x and %016x)",
			c.id(int(im.node)), c.id(n), f.Offset, im.hash, f.Hash)
	}
	c.checkOverdue(f.Offset)
	if !c.fencing || f.Offset <= c.metaSeen {
		return
	}
	c.fencing = false
	for _, p := range c.parts {
		if !p.reg.known {
			continue
		}
		c.checkLeadership(p)
		for _, m := range p.reg.isr {
			c.eligible(p, m)
		}
	}
}

// eligible checks W10: a member of the ISR is registered, not fenced and not stopping. Exception:
// without ELR, the last member stays in the ISR while the partition has no leader.
func (c *Checker) eligible(p *partition, m int32) {
	b := cmp.Or(c.broker(m), &node{})
	c.r.w10.Evaluated++
	if b.registered && !b.fenced && !b.stopping {
		return
	}
	if !c.cfg.ELR && len(p.reg.isr) == 1 && p.reg.leader == -1 || c.f.Excuse(p.rep(c.node(m)).misplaced, "W10") {
		return
	}
	state := "fenced"
	if !b.registered {
		state = "not registered"
	} else if b.stopping && !b.fenced {
		state = "in a controlled shutdown"
	}
	c.r.w10.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "n%d is %s, but it is in the ISR %v of %s (leader %d, partition epoch %d)",
		m, checks.Words(state), p.reg.isr, p.name, p.reg.leader, p.reg.partitionEpoch)
}
