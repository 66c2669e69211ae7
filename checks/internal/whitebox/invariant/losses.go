package invariant

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"

	"trial/checks"
	"trial/clock"
)

// fault is an event of the fault log.
type fault struct {
	kind checks.FaultKind // 0: none
	at   clock.Instant
	seq  int64
	// offline means that the records are still there, but the broker has replaced their log because its directory had failed.
	offline bool
}

func faultOf(e *checks.FaultEvent) fault { return fault{kind: e.Kind, at: e.At, seq: e.Seq} }

// lose notes that a fault has cost the replica its records from an offset on.
func (r *replica) lose(from int64, by fault) {
	if !r.lossy {
		r.lossy, r.lost, r.lostEnd = true, never, 0
	}
	if from < r.lost {
		r.lost, r.lostBy = from, by
	}
	r.lostEnd = max(r.lostEnd, r.end)
}

// Losses returns the allowed losses so far, in the order of their elections. The caller must not change them.
func (c *Checker) Losses() []checks.Loss {
	if c.firstFault.kind == 0 {
		return nil // a run without faults must lose nothing, whatever the facts report
	}
	return c.losses
}

// allow records the loss of the committed records that a new leader lacks, and names its case. Call it before the
// era ends.
func (c *Checker) allow(n int, p *partition, epoch int32) {
	r := p.rep(n)
	l := c.newLoss(n, p, epoch)
	switch unclean := p.unclean(epoch); {
	case r.misplaced != "":
		l.ByMisplaced(r.misplaced)
	case unclean && p.topic.Unclean:
		l.ByUncleanElection()
		l.Unclean = !p.lastKnown
		l.Cause += fmt.Sprintf(" when no member of the ISR %v was alive", p.before)
	case !unclean && c.cfg.ELR && r.eligibleEarly:
		l.ByRaisedMinISR()
		l.Cause += ". When it joined the ELR, min.insync.replicas had been raised, and the leader did not have the new value yet"
	default:
		as := "the last in-sync replica"
		if c.cfg.ELR {
			as = "the last known leader, because ISR and ELR were empty"
		}
		survived := slices.ContainsFunc(p.reps, func(o replica) bool { return o.match > r.match })
		how := checks.LeaderLoss{By: r.lostBy.kind, ELR: c.cfg.ELR, MinISR: c.lowestMinISR(p), Replicas: len(p.reg.replicas), Survived: survived}
		l.Case, l.Settings = how.Case(), how.Settings()
		l.FromSeq, l.Ranges = r.lostBy.seq, []checks.Range{{From: r.match, To: p.trueHW}}
		for i := p.committedAt(r.match); i < p.committed.Len(); i++ {
			had := bits.OnesCount64(p.holders(i))
			l.Holders = min(cmp.Or(l.Holders, had), had)
		}
		l.Cause = fmt.Sprintf("n%d lost offsets [%d,%d) in a %s at %v and became leader again in leader epoch %d as %s",
			l.Leader, r.lost, r.lostEnd, lossWords[r.lostBy.kind], r.lostBy.at, epoch, as)
		if i := slices.IndexFunc(p.reps, func(o replica) bool { return o.lossy && o.lostBy.offline }); i >= 0 {
			l.Case, l.Settings = checks.CaseOfflineLog, ""
			l.Cause = fmt.Sprintf("n%d started an empty log at %v because the old one was in a failed directory, and n%d became leader in leader epoch %d as %s",
				c.id(i), p.reps[i].lostBy.at, l.Leader, epoch, as)
		} else if c.cfg.ELR && r.addedAgain() {
			l.Cause = fmt.Sprintf("n%d deleted its log when a reassignment removed it, was added again, and became leader in leader epoch %d as %s", l.Leader, epoch, as)
		}
	}
	c.losses = append(c.losses, l)
}

// allowAfterSplit records a loss of case M: a former voter lost its own removal and formed a second quorum, which doesn't
// know the ISR of the first.
func (c *Checker) allowAfterSplit(n int, p *partition, epoch int32) {
	l := c.newLoss(n, p, epoch)
	l.Case, l.Settings = checks.CaseMetadata, "disks of controllers were emptied or corrupted"
	l.Cause = fmt.Sprintf("n%d became leader in leader epoch %d after former voters had lost committed metadata and formed a second quorum", l.Leader, epoch)
	c.losses = append(c.losses, l)
}

var lossWords = map[checks.FaultKind]string{
	checks.PowerFail: "power failure", checks.Corrupt: "corruption", checks.Wipe: "replaced volume (a new pod or disk, empty)",
}

// newLoss returns a loss without a case.
func (c *Checker) newLoss(n int, p *partition, epoch int32) checks.Loss {
	l := checks.Loss{
		EraEnd: checks.EraEnd{Part: p.part(), Epoch: epoch, Offset: c.firstLacking(n, p), FromSeq: c.firstFault.seq},
		Name:   p.name, At: c.now, Leader: c.id(n), Committed: p.trueHW,
	}
	for i := range p.reps {
		r := &p.reps[i]
		own := checks.Copy{Node: c.id(i), End: r.match, Left: c.departures.Left(p.key.id, p.key.partition, c.id(i))}
		if r.lossy {
			own.Lost, own.By = checks.Range{From: r.lost, To: r.lostEnd}, r.lostBy.kind
		}
		if r.lossy || r.seen {
			l.Copies = append(l.Copies, own)
		}
	}
	slices.SortStableFunc(l.Copies, func(a, b checks.Copy) int { return cmp.Compare(a.Node, b.Node) })
	return l
}

// firstLacking returns the first committed offset that a new leader lacks. match is not enough after an earlier loss:
// it passes over deleted and compacted records, but those of an unclean leader may be from an ended era.
func (c *Checker) firstLacking(n int, p *partition) int64 {
	match := p.rep(n).match
	from := match
	for i := range c.losses {
		if l := &c.losses[i]; l.Part == p.part() && p.topic.Unclean {
			from = min(from, l.Offset)
		}
	}
	for i := p.committedAt(from); i < p.committedAt(match); i++ {
		if p.holders(i)&(1<<n) == 0 {
			return p.committed.At(i).Base
		}
	}
	return match
}

// allowLateLeader handles a broker that applies its unclean election after a later leader has ended the era. The broker
// may be the only member of its ISR, and commit records at the end of its own log. These are lost, too.
func (c *Checker) allowLateLeader(n int, p *partition, epoch int32) {
	var next *checks.Loss // the loss that has ended its era
	decided := int32(-1)  // the elections up to this epoch have their losses
	for i := range c.losses {
		switch l := &c.losses[i]; {
		case l.Part != p.part():
		case l.Epoch <= epoch:
			decided = max(decided, l.Epoch)
		case next == nil || l.Epoch < next.Epoch:
			next = l
		}
	}
	if next == nil || next.Case != checks.CaseUncleanElection || !slices.ContainsFunc(p.uncleanEpochs, func(e int32) bool { return decided < e && e <= epoch }) {
		return
	}
	l := c.newLoss(n, p, epoch)
	l.ByUncleanElection()
	next.Offset = min(next.Offset, l.Offset)
	c.losses = append(c.losses, l)
}
