package invariant

import (
	"cmp"
	"math/bits"
	"slices"
	"strconv"

	"trial/checks"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// checkElected checks W2: a new leader has everything that leaders of earlier epochs have committed. If it does not, a
// new era begins. This is the only place that allows the loss of committed records. A loss that violates W2 is not
// allowed, so the checkers of histories report it, too.
func (c *Checker) checkElected(n int, p *partition, r *replica, f *view.BecameLeader) {
	c.r.w2.Evaluated++
	need, epoch := p.committedBefore(f.LeaderEpoch), f.LeaderEpoch
	switch {
	case !p.current(epoch):
		c.allowLateLeader(n, p, epoch) // the era has ended, so no rule says which records the broker must have
	case need == 0 && epoch < p.led:
		// The broker applies the first election only now. Later leaders have committed records since.
	case need == 0 && r.match < p.trueHW:
		if p.committed.Len() == 0 && (r.lossy || p.topic.Unclean && p.unclean(epoch)) { // no record is lost, but the log begins at offset 0 again
			c.allow(n, p, epoch)
		}
		c.shorten(p, r.match, epoch)
	case r.match < need:
		if refusal := c.refuseLoss(n, p, r, f, need); refusal != nil && c.meta.split {
			c.allowAfterSplit(n, p, epoch)
		} else if refusal != nil {
			c.r.w2.Fail(-1, c.now, p.where(r.match),
				"n%d became leader of %s in leader epoch %d with log end offset %d, but its log equals the committed log only below offset %d, not up to %d, and this loss is not allowed: %s",
				c.id(n), p.name, epoch, f.Start, r.match, need, refusal)
		} else {
			c.allow(n, p, epoch)
		}
		c.shorten(p, r.match, epoch)
	case p.unclean(epoch): // what the previous leader commits from now on belongs to the ended era
		c.resolve(p)
		if p.topic.Unclean && p.alive < 0 {
			c.allow(n, p, epoch)
			c.lower(&p.logModel, checks.Shortened)
		}
		p.endEra(p.trueHW, epoch) // the last known leader with all records leaves the log complete
	}
}

// unclean reports whether there was an unclean election after the latest leader that took over, and up
// to this epoch. The broker that was elected uncleanly may never have applied its election.
func (p *partition) unclean(epoch int32) bool {
	return slices.ContainsFunc(p.uncleanEpochs, func(e int32) bool { return e > p.led && e <= epoch })
}

// lastUncleanEpoch returns the leader epoch of the latest unclean election; -1 if there was none.
func (p *partition) lastUncleanEpoch() int32 {
	if n := len(p.uncleanEpochs); n > 0 {
		return p.uncleanEpochs[n-1]
	}
	return -1
}

const flushed = "every record was flushed before it was acknowledged (flush.messages=1)"

// refuseLoss returns why a new leader must not lack committed records; "" if it may. After an unclean election the loss
// cases are D, and C2 for the last known leader. After a clean one it is case N with ELR, and C1, C3 or E without.
func (c *Checker) refuseLoss(n int, p *partition, r *replica, f *view.BecameLeader, need int64) (refusal *checks.Sentence) {
	if c.f.Excuse(r.misplaced, "W2") {
		return nil
	}
	if p.unclean(f.LeaderEpoch) {
		c.resolve(p)
		switch {
		case p.lastKnown && !p.topic.Unclean:
			return c.refuseLastKnown(p, r, need)
		case !p.topic.Unclean:
			return checks.Say("the election was unclean, but the topic does not permit unclean elections")
		case p.alive >= 0:
			return checks.Say("the election was unclean, but n%d was alive and in the ISR or ELR", p.alive)
		}
		return nil
	}
	switch {
	case c.cfg.ELR && r.eligibleEarly && c.f.Excuse(weakness.RaisedMinISR, "W2"):
	case c.cfg.ELR:
		return checks.Say("the election was clean")
	case !r.lossy:
		return checks.Say("the election was clean, and the broker has lost no records in a power failure")
	case r.lost > r.match || r.lostEnd < need:
		return checks.Say("the broker lacks more records than it has lost in power failures")
	case p.topic.FlushEach && !r.wiped:
		return checks.Say(flushed)
	case len(f.ISR) != 1 || f.ISR[0] != c.id(n):
		return checks.Say("the broker has lost records in a power failure, but it was not the last in-sync replica")
	case p.fewestCopies(r.match) < c.lowestMinISR(p):
		return checks.Say("fewer replicas than min.insync.replicas had the records when they were committed")
	}
	return nil
}

// lowestMinISR returns how many replicas at least had each committed record. The plan has only a lower bound for topics
// that clients create or change, so the topic's own min.insync.replicas counts if it has always had one. Kafka caps that at
// the number of replicas, which a reassignment may have lowered for a while.
func (c *Checker) lowestMinISR(p *partition) int {
	if len(p.regs) == 0 {
		return p.needed()
	}
	key, created := configKey{true, p.topic.Name, "min.insync.replicas"}, p.regs[0].offset
	first, _ := c.configs.at(key, created+1)
	lowest, _ := strconv.Atoi(first) // 0 without a value
	for _, v := range c.configs[key] {
		if n, _ := strconv.Atoi(v.value); v.offset > created {
			lowest = min(lowest, n)
		}
	}
	return min(max(p.needed(), lowest), p.fewestReplicas)
}

// noteEligible notes the replicas that are eligible too early (case N). They are in the ELR by a
// new min.insync.replicas, although the ISR is large enough for the lowest value. The leader has
// not applied all metadata before this change, so it may still commit by the old value, without
// them. They joined the ELR with this change, or stayed in it while the ISR grew
// (PartitionChangeBuilder.maybePopulateTargetElr). A replica in the ISR has all committed records.
func (c *Checker) noteEligible(p *partition, was *registration, offset int64) {
	if !p.topic.MinISRChanges || c.cfg.AwaitedMinISR {
		return
	}
	leader := c.broker(p.reg.leader)
	early := leader != nil && leader.applied < offset && len(p.reg.isr) >= p.needed()
	for _, m := range p.reg.elr {
		if early || !has(was.elr, m) {
			p.rep(c.node(m)).eligibleEarly = early
		}
	}
	for _, m := range p.reg.isr {
		if has(was.isr, m) || m != p.reg.leader { // else it was elected, and W2 checks it when it begins to lead
			p.rep(c.node(m)).eligibleEarly = false
		}
	}
}

// addedAgain reports whether the log is empty because one reassignment has removed the replica, and another has added it.
// The controller keeps the last known leader through both (PartitionChangeBuilder.canElectLastKnownLeader).
func (r *replica) addedAgain() bool {
	return r.readded && !r.lossy && r.end == 0
}

// refuseLastKnown is refuseLoss for case C2: ISR and ELR are empty, and the last known leader leads again.
// The loss is allowed if at least min.insync.replicas of the replicas with the records were dropped
// from the ELR for a cause (package eligible), and the leader itself has lost the records.
func (c *Checker) refuseLastKnown(p *partition, r *replica, need int64) (refusal *checks.Sentence) {
	if r.addedAgain() {
		return nil
	}
	if !r.lossy || r.lost > r.match || r.lostEnd < need {
		return checks.Say("the broker is the last known leader, but it has not lost the missing records in a power failure")
	}
	if p.topic.FlushEach && !r.wiped {
		return checks.Say(flushed)
	}
	dropped, departure := c.departures.Dropped(p.key.id, p.key.partition)
	if departure != "" {
		return checks.Say("the broker is the last known leader, but %s", departure)
	}
	// A new replica gets only the batches that retention and compaction have left. It counts for the earlier ones, too.
	holders := uint64(0)
	crashed, assigned, lowest := uint64(0), uint64(0), c.lowestMinISR(p)
	for i := range p.reps {
		if has(p.reg.replicas, c.id(i)) {
			assigned |= 1 << i
		}
		if &p.reps[i] == r {
			holders |= 1 << i
		}
		if o := &p.reps[i]; o == r || has(dropped, c.id(i)) || o.lossy && o.wiped {
			crashed |= 1 << i
		}
	}
	for first, i := p.committedAt(r.match), p.committed.Len()-1; i >= first; i-- {
		holders |= p.holders(i)
		// The cancellation of a reassignment removes the added replicas, even if too few others have the records.
		needed := min(lowest, max(bits.OnesCount64(holders&(assigned|crashed)), 1))
		if n := bits.OnesCount64(holders & crashed); n < needed {
			return checks.Say("the broker is the last known leader, but only %d of the replicas with the records have registered as unclean, and at least %d must", n, needed)
		}
	}
	return nil
}

// holders returns the replicas that have had a batch of the committed log, also those that got it after its commit.
func (p *partition) holders(i int) uint64 {
	return cmp.Or(p.origin(p.committed.At(i).Batch), p.committed.At(i)).copies
}

// resolve determines two things after the metadata batch of an unclean election was applied: whether a
// member of the previous ISR or ELR was alive, and whether any member was left. A broker that
// registered in this batch after an unclean shutdown was removed from both.
func (c *Checker) resolve(p *partition) {
	if !p.unresolved {
		return
	}
	p.unresolved, p.alive = false, -1
	for _, m := range p.before {
		if has(p.electable, m) && c.mayLead(p, m) {
			p.alive = m
		}
		n := c.node(m)
		// An unclean registration takes a broker out of the ELR, even if it has caught up before.
		if b, r := &c.nodes[n], p.rep(n); !b.doubtful || r.admitted == b.epoch && (r.admittedEarly == 0 || r.admittedEarly != b.incarnation) {
			p.lastKnown = false
		}
	}
}

// mayLead reports whether the controller can elect a broker as leader.
func (c *Checker) mayLead(p *partition, id int32) bool {
	b := c.broker(id)
	return b != nil && has(p.reg.replicas, id) && b.registered && !b.fenced && !b.stopping && !b.lacks(&p.reg)
}

// lacks reports whether the log directory with the broker's replica has failed. Then it cannot lead
// (KIP-858).
func (b *node) lacks(reg *registration) bool {
	i := slices.Index(reg.replicas, b.id)
	if i < 0 || i >= len(reg.dirs) || len(b.dirs) == 0 {
		return false
	}
	dir := reg.dirs[i]
	if unassigned := dir == [16]byte{}; unassigned {
		return false
	}
	return !slices.Contains(b.dirs, dir)
}
