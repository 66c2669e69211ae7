package groups

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// commit is one commit of an offset. A transactional commit starts when the client requests the end of
// the transaction, but its record is in the coordinator's log since the client sent the offset. The order of the
// records decides which commit or deletion is the last (OffsetMetadataManager.replayEndTransactionMarker).
type commit struct {
	inv, comp int64         // comp is the event of the acknowledgement, open if there was none, -1 if the commit had no effect
	sent      int64         // event at which the client sent the offset; before inv in a transaction
	keptFrom  clock.Instant // see retentionStart
	offset    int64
	unsettled bool // see history.WhyUnsettled
	again     bool // a repeated attempt may take effect at any later time
}

// commitRequest is an offset commit in progress.
type commitRequest struct {
	partition int32
	at        int32 // index in commits; -1 in a transaction
	txn       int64
	seq       int64
	offset    int64
	newer     int64 // event that had assigned the partition in a newer generation before the request; -1 none
	fenced    int64 // event that had fenced the static member before the request; -1 none
	owned     bool
	unsettled bool // see history.WhyUnsettled
	member    bool // the request has a generation, so the client is a member
}

// pending is a transaction with offset commits.
type pending struct {
	offsets        []commitRequest
	refs           []ref // its commits, after its end was first requested
	endRequests    int32
	failedRequests int32
}

type ref struct{ partition, at int32 }

// read is a query for the committed offset of a group, with its result.
type read struct {
	from, to  int64         // events between which the query was sent and answered
	asked     clock.Instant // the query was not sent before this time
	offset    int64         // -1 none
	policy    bool          // auto.offset.reset gave the offset
	none      bool          // there was certainly no committed offset; otherwise offset may come from auto.offset.reset
	final     bool
	committed bool
}

func (c *checker) onCommit(e *history.Event) {
	i := c.partition(e)
	s := &c.partitions[i]
	g, m := c.group(e.Group), c.member(e.Group, e.Client)
	c.checkComplete(g)
	a := commitRequest{partition: i, at: -1, txn: e.Txn, seq: e.Seq, offset: e.Offset, newer: never, fenced: m.fenced, member: e.Generation > 0, unsettled: e.Why == history.WhyUnsettled}
	outdated := a.member && s.newest > e.Generation && !g.renews && !c.mayBeDeletedBetween(g, s.seq, m.seq)
	if c.a.Described {
		a.newer = c.laterOwner(s, e)
	} else if outdated && !c.ownedDeleted(s, cmp.Or(c.session(e.Session).generation, e.Generation)) {
		a.newer = s.seq
	}
	a.owned = slices.ContainsFunc(s.owners, func(o owner) bool { return o.client == e.Client })
	if e.Why == history.WhyApart && c.session(e.Session).partition == i+1 {
		// The process of the member may have ended. The coordinator accepts its offsets until it has removed
		// the member, so only a newer owner (G5) makes them wrong.
		a.owned = true
	}
	if e.Kind == history.CommitInvoked {
		a.at = int32(len(s.commits))
		s.commits = append(s.commits, commit{inv: e.Seq, comp: open, sent: e.Seq, keptFrom: c.retentionStart(s, e), offset: e.Offset, unsettled: e.Why == history.WhyUnsettled})
		s.otherCommits = s.otherCommits || !a.member
	} else {
		s.txnal = true
	}
	c.requests[e.Op] = a
}

// onCommitted checks G5, and for G6 that the client owned the partition, for an acknowledged commit.
func (c *checker) onCommitted(e *history.Event) {
	a, known := c.requests[e.Op]
	if !known {
		return
	}
	delete(c.requests, e.Op)
	s := &c.partitions[a.partition]
	if e.Outcome != history.OK {
		s.noRepeats = false
		if a.at >= 0 && e.Outcome == history.Fail {
			s.commits[a.at].comp = never
		}
		return
	}
	if a.at >= 0 {
		s.commits[a.at].comp, s.commits[a.at].again = e.Seq, e.Again
		s.highestCommitted = max(s.highestCommitted, a.offset)
		c.store(s, a.seq)
	} else {
		p := c.txns[a.txn]
		if p == nil {
			p = &pending{}
			c.txns[a.txn] = p
		}
		p.offsets = append(p.offsets, a)
	}
	if !a.member || e.Seq >= c.lossAt {
		return
	}
	c.r.g5.Evaluated++
	c.r.g6.Evaluated++
	rule := "G5"
	if a.newer < 0 && a.fenced < 0 {
		rule = "G6"
	}
	if rule == "G6" && a.owned || c.marks.ExcuseDuring(rule, s.group, s.part, c.h.At(a.seq).At, e.At) {
		return
	}
	switch events := []checks.Evidence{c.event(a.newer), c.event(a.seq), c.event(e.Seq)}; {
	case a.newer >= 0 && c.a.Described && c.h.At(a.seq).Generation == c.h.At(a.newer).Generation:
		c.r.g5.As("same-generation").FailWith(e.Seq, e.At, c.objects(s, a.offset), events,
			"%v accepted offset %d of %s from %v, but it had also given the partition to %v, with the same generation %d",
			checks.Group(s.group), a.offset, c.part(s.part).name, checks.Client(e.Client), checks.Client(c.h.At(a.newer).Client), c.h.At(a.newer).Generation)
	case a.newer >= 0 && a.at < 0 && c.a.Described: // another request has another handler, so this is another kind of failure
		c.r.g5.As("stale-in-transaction").FailWith(e.Seq, e.At, c.objects(s, a.offset), events,
			"%v accepted offset %d of %s in a transaction of %v with the stale generation %d, but the partition already had an owner in generation %d",
			checks.Group(s.group), a.offset, c.part(s.part).name, checks.Client(e.Client), c.h.At(a.seq).Generation, c.h.At(a.newer).Generation)
	case a.newer >= 0:
		c.r.g5.As("stale").FailWith(e.Seq, e.At, c.objects(s, a.offset), events,
			"%v accepted offset %d of %s from %v in generation %d, but the partition already had an owner in generation %d",
			checks.Group(s.group), a.offset, c.part(s.part).name, checks.Client(e.Client), c.h.At(a.seq).Generation, c.h.At(a.newer).Generation)
	case a.fenced >= 0:
		events[0] = c.event(a.fenced)
		c.r.g5.As("replaced-instance").FailWith(e.Seq, e.At, c.objects(s, a.offset), events,
			"%v accepted offset %d of %s from %v, but another process had already joined with its group.instance.id",
			checks.Group(s.group), a.offset, c.part(s.part).name, checks.Client(e.Client))
	default:
		c.r.g6.As("not-owner").FailWith(e.Seq, e.At, c.objects(s, a.offset), events[1:],
			"%v committed offset %d of %s for %v, but it did not own the partition", checks.Client(e.Client), a.offset, c.part(s.part).name, checks.Group(s.group))
	}
}

// store notes that the group has committed offsets. seq is the event of the commit request. A marked offset may be gone,
// so the coordinator may delete the group, and start its generations again.
func (c *checker) store(s *groupPartition, seq int64) {
	if request := c.h.At(seq); !c.excused("G4", s, request.Offset) {
		g := c.group(s.group)
		if !c.mustKeep(g) {
			g.keptSince = c.at
		}
		g.stored, g.latest = true, max(g.latest, c.retentionStart(s, request))
		if request.Generation > 0 {
			g.activeAt = max(g.activeAt, request.At)
		}
	}
}

// retentionStart returns the earliest time from which the retention of a commit counts. In a classic group that has had members
// it counts from when the last one left, also for the later commit of an administrator (KIP-211).
func (c *checker) retentionStart(s *groupPartition, request *history.Event) clock.Instant {
	if g := c.group(s.group); request.Generation <= 0 && (g.activeAt > 0 || s.newest > 0) {
		return min(g.activeAt, request.At)
	}
	return request.At
}

// mustKeep reports whether the coordinator must keep the group even without members, because the
// group has offsets.
func (c *checker) mustKeep(g *group) bool { return g.stored && c.at < g.latest.Add(c.kept(g.id)) }

func (c *checker) onTxnEnd(e *history.Event) {
	p := c.txns[e.Txn]
	if p == nil || !e.Commit {
		return
	}
	if e.Kind == history.TxnEndInvoked {
		if p.endRequests++; p.endRequests == 1 {
			for _, a := range p.offsets {
				s := &c.partitions[a.partition]
				p.refs = append(p.refs, ref{a.partition, int32(len(s.commits))})
				s.commits = append(s.commits, commit{inv: e.Seq, comp: open, sent: a.seq, keptFrom: c.retentionStart(s, c.h.At(a.seq)), offset: a.offset, unsettled: a.unsettled})
			}
		}
		return
	}
	if e.Outcome == history.Fail {
		p.failedRequests++
	}
	for _, r := range p.refs {
		s := &c.partitions[r.partition]
		if e.Outcome == history.OK && s.commits[r.at].comp == open {
			s.commits[r.at].comp = e.Seq
			c.store(s, s.commits[r.at].sent)
		} else if p.failedRequests == p.endRequests {
			s.commits[r.at].comp = never
		}
	}
}

func (c *checker) onPositioned(e *history.Event) {
	x := c.session(e.Session)
	if x.partition == 0 {
		return
	}
	s := &c.partitions[x.partition-1]
	s.committed = e.Committed
	if !x.ready && e.Why != history.WhySeek && e.Why != history.WhyTruncation && e.Why != history.WhyRecreated {
		s.reads = append(s.reads, read{from: x.since, asked: x.joined, to: e.Seq, offset: e.Offset, policy: e.Why == history.WhyPolicy, none: e.Why == history.WhyReset || e.Why == history.WhyLatest, committed: e.Committed})
	}
	if s.start < 0 {
		s.start = e.Offset
	}
	// A position or a committed offset of a deleted topic may skip records of the new one.
	kept := e.Why == history.WhyRecreated || !x.ready && len(c.sameName(s)) > 1
	// The checkers subtract Config.FirstOffset from the offsets of the deleted topic, but the new topic begins at 0. So
	// a position that is truncated from the old topic to the new one can look like a move forward.
	kept = kept || x.ready && e.Why == history.WhyTruncation && e.Offset > x.next && len(c.sameName(s)) > 1
	// Retention deleted the records at the position; checks/internal/blackbox/partlog checks that. They may be back in the final log (case S).
	expired := x.ready && e.Why == history.WhyReset && c.a.Topic(s.part.Topic).Retention.Any()
	if kept && c.findings.Excuse(weakness.DeletedTopic, "G7") || expired || x.ready && e.Why == history.WhyLatest || !x.ready && e.Why == history.WhyPolicy { // auto.offset.reset=latest skips the records below
		s.skips = append(s.skips, skip{e.Seq, e.Offset})
	}
	if e.Why == history.WhySeek && (!x.ready || e.Offset > x.next) {
		s.otherCommits = true // the application skips records, or chooses where to resume
	} else if x.ready && e.Offset < x.done {
		s.noRepeats = false // the application repeats records
	}
	if x.ready && (e.Why == history.WhyTruncation || e.Why == history.WhyReset || e.Why == history.WhyLatest) {
		x.resetFrom = max(x.resetFrom, x.next)
	}
	x.ready, x.next, x.done = true, e.Offset, e.Offset
}

func (c *checker) onFinal(e *history.Event) {
	s := &c.partitions[c.partition(e)]
	from, known := c.started[e.Client]
	if !known {
		from = e.Seq
	}
	s.reads = append(s.reads, read{from: from, asked: c.h.At(from).At, to: e.Seq, offset: e.Offset, none: e.Offset < 0, final: true, committed: true})
}

// finishReads checks G6 and G10: the offset of a group is the last committed one. Any of several
// concurrent commits may be the last. A commit with unknown outcome may take effect at any time. So may
// a commit that was sent again: its first attempt may arrive late, like any request on a connection
// that the client has closed.
func (c *checker) finishReads(s *groupPartition) {
	if len(s.reads) == 0 || c.excused("G6", s, marks.All) {
		return
	}
	// latest[i] is the last acknowledgement event of the first i+1 commits.
	latest := make([]int64, len(s.commits))
	for i, done := range s.commits {
		if i > 0 {
			latest[i] = latest[i-1]
		}
		if done.comp == open || done.again {
			s.unknownCommits = append(s.unknownCommits, int32(i))
		}
		if done.comp != open {
			latest[i] = max(latest[i], done.comp)
		}
	}
	for _, r := range s.reads {
		if r.to >= c.lossAt || s.txnal && !r.committed {
			continue // without read_committed the query does not wait for open transactions
		}
		if s.txnal && r.to >= c.txnLossAt {
			continue
		}
		c.checkRead(s, &r, latest)
	}
}

func (c *checker) checkRead(s *groupPartition, r *read, latest []int64) {
	c.r.g6.Evaluated++
	c.r.g10.Evaluated++
	end, _ := slices.BinarySearchFunc(s.commits, r.to, func(done commit, seq int64) int { return cmp.Compare(done.inv, seq) })
	last, sent := s.lastCompleted(end, r.from)
	for i := end - 1; i >= 0 && latest[i] >= sent; i-- {
		if done := &s.commits[i]; done.comp != open && done.comp >= sent && r.shows(done.offset) {
			return
		}
	}
	if last < 0 {
		asNone := c.a.Described && r.offset == 0 // some brokers say 0 for a missing offset, which skips no record
		if r.final && r.offset >= 0 && !asNone && !c.explainedByUnknown(s, r) && !c.excused("G6", s, r.offset) {
			e := c.h.At(r.to)
			c.r.g6.As("never-committed").FailWith(e.Seq, e.At, c.objects(s, r.offset), []checks.Evidence{c.event(e.Seq)},
				"%v has committed offset %d of %s at the end, but no client committed it", checks.Group(s.group), r.offset, c.part(s.part).name)
		}
		return // the group started according to auto.offset.reset
	}
	if c.explainedByUnknown(s, r) || c.lagged(s, r) {
		return
	}
	done := &s.commits[last]
	if done.unsettled && (r.none && c.findings.Excuse(weakness.DeletedTopic, "G10") || r.policy && c.findings.Excuse(weakness.DeletedTopic, "G6")) {
		return
	}
	if !r.none && (c.excused("G6", s, done.offset) || c.excused("G6", s, r.offset)) {
		return
	}
	e := c.h.At(r.to)
	events := []checks.Evidence{c.event(done.inv), c.event(done.comp), c.event(r.from), c.event(r.to)}
	age := e.At.Sub(done.keptFrom)
	if !r.none && !r.final && age >= c.kept(s.group) {
		return // the offset may have expired, so auto.offset.reset applies
	}
	if !r.none && c.marks.ExcuseDuring("G6", s.group, s.part, r.asked, e.At) {
		return
	}
	if !r.none {
		c.r.g6.As("wrong-offset").FailWith(e.Seq, e.At, c.objects(s, r.offset), events,
			"%v got offset %d of %s, but the last committed offset is %d", checks.Group(s.group), r.offset, c.part(s.part).name, done.offset)
		return
	}
	if age < c.kept(s.group) && (r.final || c.part(s.part).ended > r.to) && !c.excused("G10", s, done.offset) {
		c.r.g10.As("missing").FailWith(e.Seq, e.At, c.objects(s, done.offset), events,
			"%v has no committed offset of %s, but offset %d was committed only %v before", checks.Group(s.group), c.part(s.part).name, done.offset, age)
	}
}

// lastCompleted searches the first n commits for those that completed before the given history event. It returns the
// index and the send event of the one that was sent last, or -1 and 0. That commit overwrites all commits that
// completed before it was sent.
func (s *groupPartition) lastCompleted(n int, before int64) (last int, sent int64) {
	last = -1
	for i := n - 1; i >= 0 && s.commits[i].inv >= sent; i-- {
		if done := &s.commits[i]; done.comp >= 0 && done.comp < before && done.sent >= sent {
			last, sent = i, done.sent
		}
	}
	return last, sent
}

// explainedByUnknown reports whether a commit with unknown outcome, or a repeated one, explains the result of a
// query. So does any commit for a deleted topic with the same name: only coordinators that are loaded at that time
// remove its offsets (GroupCoordinatorService.onMetadataUpdate), and members may still commit their old positions.
func (c *checker) explainedByUnknown(s *groupPartition, r *read) bool {
	if slices.ContainsFunc(s.unknownCommits, func(i int32) bool { return s.commits[i].inv < r.to && r.shows(s.commits[i].offset) }) {
		return true
	}
	for _, i := range c.sameName(s) {
		if o := &c.partitions[i]; o != s && slices.ContainsFunc(o.commits, func(done commit) bool { return done.inv < r.to && r.shows(done.offset) }) {
			return c.findings.Excuse(weakness.DeletedTopic, "G6")
		}
	}
	return false
}

// lagged reports whether a new coordinator with a lagging high watermark has returned the result of a query.
func (c *checker) lagged(s *groupPartition, r *read) bool {
	return slices.ContainsFunc(c.a.Weaknesses, func(w checks.Weakness) bool {
		if w.Kind != weakness.StaleOffset || w.GroupNumber != s.group || w.Name != c.part(s.part).name {
			return false
		}
		offset := int64(-1) // no range means that it has returned no offset
		if len(w.Ranges) > 0 {
			offset = w.Ranges[0].From
		}
		return r.shows(offset) && r.asked <= w.At && w.At <= c.h.At(r.to).At && c.findings.Excuse(w.Kind, "G6")
	})
}

// sameName returns the partitions of all topics that had the name of this one.
func (c *checker) sameName(s *groupPartition) []int32 {
	return c.named[groupPartitionName{s.group, c.a.Topic(s.part.Topic).Name, s.part.Partition}]
}

// ownedDeleted reports whether a deleted topic with the same name was still assigned in this generation. The consumer
// protocol assigns by topic id, but clients fetch and commit by name (KIP-848). So the owner of the deleted partition
// may commit for the new one, until it has revoked it. Callers pass the generation in which the member got the partition.
func (c *checker) ownedDeleted(s *groupPartition, generation int32) bool {
	return slices.ContainsFunc(c.sameName(s), func(i int32) bool {
		o := &c.partitions[i]
		return o != s && o.newest >= generation && c.a.Topics[o.part.Topic].Removed && c.findings.Excuse(weakness.DeletedTopic, "G5")
	})
}

// shows reports whether a commit explains the result of the query. The offset -1 is a deletion.
func (r *read) shows(offset int64) bool {
	return offset == r.offset || offset < 0 && (r.none || r.policy)
}
