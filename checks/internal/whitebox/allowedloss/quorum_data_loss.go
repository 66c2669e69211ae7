package allowedloss

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
)

// QuorumDataLoss describes committed metadata that the quorum may have lost (case M). A majority of the
// voters lacks a committed record, because their volumes were emptied or their logs damaged. Raft's
// guarantees hold only if voters keep what they have stored (Ongaro, Raft, 5.2 and 5.4).
type QuorumDataLoss struct {
	Node  int32 // if Empty, the voter whose disk was lost last
	At    clock.Instant
	Seq   int64
	End   int64 // end of the committed metadata
	Lacks int   // number of voters that lack it
	Of    int   // number of all voters
	Empty bool  // the node restarted with an empty volume; else logs were damaged

	last    bytes.Batch   // last committed batch
	before  []bytes.Batch // batches before last
	without []int32       // voters whose disks lack it at the end of the run

	logs     [][]bytes.Batch // log of each voter, without the damage and before volumes were emptied
	replaced bool            // a majority has written other records below End since

	noMajority bool   // see lostMajority
	split      string // see Tracker.OnSplit
}

// String returns the reason in one sentence.
func (f *QuorumDataLoss) String() string {
	if f.split != "" {
		return f.split
	}
	if f.noMajority {
		what := "had lost their log directories"
		if !f.Empty {
			what = "cannot start with their corrupt metadata logs, or had lost them"
		}
		return fmt.Sprintf("%d of %d voters %s, so the others can elect no controller", f.Lacks, f.Of, what)
	}
	when := fmt.Sprintf("at %v, because their logs were corrupt", f.At)
	if f.Empty {
		when = fmt.Sprintf("when n%d restarted with an empty volume at %v", f.Node, f.At)
	}
	return fmt.Sprintf("%d of %d controllers, a majority, had lost committed metadata (up to offset %d) %s", f.Lacks, f.Of, f.End, when)
}

// checkQuorumLoss checks whether a majority of the voters now lacks committed metadata, because volumes were
// emptied, or because of damage that they find at their next start.
func (l *Tracker) checkQuorumLoss(e *checks.FaultEvent, d checks.Disk) {
	// Store the partitions in time. When a volume is emptied, it is too late. And voters with the
	// metadata may continue for a long time before a majority without it elects a leader.
	if d != nil && (len(l.quorumLosses) > 0 || e.Kind.Crash() && slices.Contains(l.voters(d), e.Node)) {
		l.storePartitions(l.replay.read(bytes.Intact(d), l.cfg.Brokers))
	}
	var was []bytes.Segment
	for i := range e.Lost {
		if dir, base, ok := bytes.SplitPath(e.Lost[i].Path); ok && dir == bytes.MetadataDir && e.Kind == checks.Wipe {
			was = append(was, bytes.Segment{Base: base, Path: e.Lost[i].Path, Data: e.Lost[i].Before})
		}
	}
	damaged := l.everDamaged(bytes.MetadataDir)
	if d == nil || !damaged && len(was) == 0 {
		return
	}
	slices.SortStableFunc(was, func(a, b bytes.Segment) int { return cmp.Compare(a.Base, b.Base) })
	if len(was) > 0 {
		l.lostEnds[e.Node] = end(bytes.DecodeLog(was).Batches)
	}
	voters := l.voters(d)
	if damaged || slices.Contains(voters, e.Node) {
		l.checkMajority(voters, was, e, d)
	}
	if former := l.formerVoters(bytes.Intact(d), voters); former != nil {
		l.checkMajority(former, was, e, d)
	}
	// A node without a log uses controller.quorum.voters again, also if the voters have changed since.
	if static := l.cfg.Voters; l.cfg.StaticVoters && len(was) > 0 && slices.Contains(static, e.Node) && !slices.Equal(static, voters) {
		l.checkMajority(static, was, e, d)
	}
}

// checkMajority is checkQuorumLoss for one set of voters. was is the metadata log that the fault has removed.
func (l *Tracker) checkMajority(voters []int32, was []bytes.Segment, e *checks.FaultEvent, d checks.Disk) {
	whole := make([][]bytes.Batch, len(voters)) // without damage, and before volumes were emptied
	ends, hadEnds := make([]int64, len(voters)), make([]int64, len(voters))
	for i, n := range voters {
		log := bytes.DecodeLog(was)
		if n != e.Node || len(was) == 0 {
			log = bytes.DecodeLog(bytes.Segments(bytes.Intact(d), n, bytes.MetadataDir))
		}
		whole[i], ends[i], hadEnds[i] = log.Batches, log.End(0), max(log.End(0), l.lostEnds[n])
	}
	// Voters that were emptied earlier have helped to commit, too. If no log reaches that end, it belongs to an earlier loss.
	f := QuorumDataLoss{Node: e.Node, At: e.At, Seq: e.Seq, End: majorityEnd(hadEnds), Of: len(ends), Empty: len(was) > 0}
	if f.End > slices.Max(ends) {
		f.End = majorityEnd(ends)
	}
	if !f.findLast(whole) {
		return
	}
	f.Lacks = xslices.Count(voters, func(n int32) bool { return !find(batches(d, n, bytes.MetadataDir), &f.last) })
	if f.Lacks <= len(voters)/2 {
		return
	}
	l.storePartitions(l.replay.read(bytes.Intact(d), l.cfg.Brokers))
	if k := len(l.quorumLosses); k == 0 || !l.quorumLosses[k-1].last.Same(&f.last) {
		l.quorumLosses = append(l.quorumLosses, f)
	}
}

// majorityEnd returns the highest offset that a majority of the logs reach.
func majorityEnd(ends []int64) int64 { return slices.Sorted(slices.Values(ends))[(len(ends)-1)/2] }

// storePartitions stores the partitions that may be lost with the metadata. A partition may have several
// histories, because voters without the metadata may have continued it in another way.
func (l *Tracker) storePartitions(m *Metadata) {
	if l.pastOf == nil {
		l.pastOf = map[checks.Part][]int{}
	}
	for _, p := range m.Partitions {
		same := l.pastOf[p.Key]
		i := slices.IndexFunc(same, func(i int) bool { return l.past[i].begins(&p) || p.begins(&l.past[i]) })
		switch {
		case i < 0:
			l.pastOf[p.Key] = append(same, len(l.past))
			l.past = append(l.past, p)
		case len(p.Changes) > len(l.past[same[i]].Changes):
			l.past[same[i]] = p
		}
	}
}

// begins reports whether another history of the same partition starts with all changes of this one.
func (p *Partition) begins(o *Partition) bool {
	n := len(p.Changes)
	if p.Key == o.Key && n > 0 && n <= len(o.Changes) && &p.Changes[0] == &o.Changes[0] {
		return true // the replay has only appended to the list
	}
	return p.Key == o.Key && n <= len(o.Changes) && slices.EqualFunc(p.Changes, o.Changes[:n], func(a, b Change) bool {
		return a.Offset == b.Offset && a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR)
	})
}

// findLast finds the last committed batch, in the newest of the logs that reach End.
func (f *QuorumDataLoss) findLast(logs [][]bytes.Batch) bool {
	newest := int32(-1)
	for k, log := range logs {
		logs[k] = slices.Clone(log)
		for i := range log {
			logs[k][i].RecordsEncoded = nil // the buffer belongs to the simulator
		}
	}
	f.logs = logs
	for _, log := range logs {
		k := slices.IndexFunc(log, func(b bytes.Batch) bool { return b.Base < f.End && b.Last >= f.End-1 })
		if k >= 0 && log[len(log)-1].LeaderEpoch > newest {
			newest, f.last, f.before = log[len(log)-1].LeaderEpoch, log[k], log[:k]
		}
	}
	return newest >= 0
}

// majorityReplaced reports whether a majority of the logs has a record below End that no log had when the
// metadata was lost. Then voters without the metadata have elected a leader and committed new
// records. If a voter with the metadata becomes leader later, these new records are lost.
func (f *QuorumDataLoss) majorityReplaced(logs [][]bytes.Batch) bool {
	for i, log := range logs[:len(logs)/2+1] {
		for k := range log {
			b := &log[k]
			if b.Base >= f.End {
				break
			}
			has := func(o []bytes.Batch) bool { return find(o, b) }
			copies := 1 + xslices.Count(logs[i+1:], has)
			if copies > len(logs)/2 && !slices.ContainsFunc(f.logs, has) {
				return true
			}
		}
	}
	return false
}

// checkNewRecords checks whether voters without the metadata have committed new records. It runs before a
// voter truncates its log.
func (l *Tracker) checkNewRecords(d checks.Disk) {
	if len(l.quorumLosses) == 0 || l.quorumLosses[len(l.quorumLosses)-1].replaced {
		return
	}
	logs := xslices.Map(l.voters(d), func(n int32) []bytes.Batch { return batches(d, n, bytes.MetadataDir) })
	for i := range l.quorumLosses {
		f := &l.quorumLosses[i]
		f.replaced = f.replaced || f.majorityReplaced(logs)
	}
}

// in reports whether a log has the committed metadata. The last batch alone does not prove it:
// voters without the metadata may have led its epoch again and then fetched the end of it from a
// voter with the metadata. Then earlier batches differ.
func (f *QuorumDataLoss) in(log []bytes.Batch) bool {
	return find(log, &f.last) && !slices.ContainsFunc(f.before, func(b bytes.Batch) bool {
		i, found := slices.BinarySearchFunc(log, b.Base, func(x bytes.Batch, base int64) int { return cmp.Compare(x.Base, base) })
		return found && !log[i].Same(&b)
	})
}

// QuorumDataLoss returns the committed metadata that the quorum has lost: it is missing in the logs on a
// majority of the voters' disks. nil if nothing was lost.
func (l *Tracker) QuorumDataLoss(d checks.Disk) *QuorumDataLoss {
	// A single voter does not truncate its corrupt log, and cannot start. A voter that it has added in a corrupt batch does not count.
	alone := func(voters []int32) bool { return len(voters) == 1 && l.cannotStart(voters[0]) }
	down := len(l.quorumLosses) > 0 && alone(l.voters(d))
	stuck := xslices.Filter(l.cfg.Brokers, func(n int32) bool { return l.cannotStart(n) && len(l.damageOf(n, bytes.MetadataDir, d)) > 0 })
	d = bytes.Intact(d)
	voters := l.voters(d)
	for i := range l.quorumLosses {
		f := &l.quorumLosses[i]
		for _, set := range [][]int32{voters, l.formerVoters(d, voters)} {
			f.without = xslices.Filter(set, func(n int32) bool { return !f.in(batches(d, n, bytes.MetadataDir)) })
			if f.replaced || len(f.without) > len(set)/2 {
				return f
			}
		}
	}
	// Only observers may be left with the other log.
	if len(l.quorumLosses) > 0 && (down || alone(voters) || clash(d, l.cfg.Brokers)) {
		f := &l.quorumLosses[len(l.quorumLosses)-1]
		f.without = voters
		return f
	}
	return cmp.Or(l.lostMajority(d, stuck), l.split)
}

// OnSplit is told why the quorum has violated Raft after voters lost their disks. Two quorums then elect leaders without
// knowing of each other, with the same leader epochs. The disks need not show that later, because one log replaces the other.
func (l *Tracker) OnSplit(why string) {
	if why == "" || l.split != nil {
		return
	}
	if e := xslices.Find(l.faults, func(e *checks.FaultEvent) bool { return e.Kind == checks.Wipe || e.Kind == checks.Corrupt }); e != nil {
		l.split = &QuorumDataLoss{Node: e.Node, At: e.At, Seq: e.Seq, Empty: e.Kind == checks.Wipe, split: why, without: l.cfg.Brokers}
	}
}

// clash reports whether the logs of two nodes have different batches with the same offset and
// leader epoch, or begin an epoch with different leader changes. Then voters without the metadata have
// led an epoch again, and nothing shows where the logs diverge.
func clash(d checks.Disk, nodes []int32) bool {
	var logs [][]bytes.Batch
	for _, n := range nodes {
		log := batches(d, n, bytes.MetadataDir)
		for _, other := range logs {
			for i := range log {
				b := &log[i]
				k, found := slices.BinarySearchFunc(other, b.Base, func(x bytes.Batch, base int64) int { return cmp.Compare(x.Base, base) })
				if found && other[k].LeaderEpoch == b.LeaderEpoch && !other[k].Same(b) {
					return true
				}
				if !beginsEpoch(log, i) {
					continue
				}
				k = slices.IndexFunc(other, func(x bytes.Batch) bool { return x.LeaderEpoch == b.LeaderEpoch })
				if beginsEpoch(other, k) && !other[k].Same(b) {
					return true
				}
			}
		}
		logs = append(logs, log)
	}
	return false
}

// beginsEpoch reports whether batch i is the control batch with which a leader began its epoch. The first batch of a log
// does not count, because a snapshot may have replaced earlier ones of its epoch.
func beginsEpoch(log []bytes.Batch, i int) bool {
	return i > 0 && log[i].Control() && log[i-1].LeaderEpoch < log[i].LeaderEpoch
}

// addQuorumLoss adds case M: every partition may lack anything, because the quorum may have gone
// back to earlier leaders and replicas. This includes partitions that are no longer in the metadata
// log, because it now begins after a snapshot.
func (b *Losses) addQuorumLoss(f *QuorumDataLoss, past []Partition) {
	b.QuorumDataLoss = f
	lives := slices.Concat(b.Metadata.Partitions, past)
	for i := range lives {
		p := &lives[i]
		if slices.ContainsFunc(lives[:i], func(o Partition) bool { return o.Key == p.Key }) {
			continue
		}
		epoch := int32(0)
		for k := range lives {
			if lives[k].Key == p.Key { // its leader epochs may have been used again
				epoch = max(epoch, lives[k].Last().LeaderEpoch)
			}
		}
		b.Entries = append(b.Entries, checks.Loss{
			EraEnd: checks.EraEnd{Part: p.Key, Epoch: epoch + 1, FromSeq: f.Seq, Case: checks.CaseMetadata},
			Name:   p.Name(), Cause: f.String(), Settings: "disks of controllers were emptied or corrupted",
		})
	}
}

// readAtEnd returns the partitions with a complete final read.
func readAtEnd(h *history.History) map[checks.Part]bool {
	read := map[checks.Part]bool{}
	for e := range h.All() {
		if e.Kind == history.DumpEnd && e.Why == "" {
			read[checks.Part{Topic: e.Topic, Partition: e.Partition}] = true
		}
	}
	return read
}

// Unreadable counts records that were acknowledged with acks=all, in partitions that cannot be read at
// the end. Some are lost: those of topics that are missing in the metadata (case M), and those
// beyond the end of every replica's log after a volume was emptied (case W). Others still exist, in
// partitions that have no replica that may lead (case U).
func (l *Tracker) Unreadable(b *Losses, h *history.History, d checks.Disk) []checks.Allowed {
	unreadable := func(p Partition) bool { return p.Last().stranded() || l.emptied[p.Name()] }
	if b.QuorumDataLoss == nil && !slices.ContainsFunc(b.Metadata.Partitions, unreadable) {
		return nil
	}
	read, sent := readAtEnd(h), map[int64]checks.Part{}
	acks := map[checks.Part][]int64{} // offsets
	for e := range h.All() {
		switch key := (checks.Part{Topic: e.Topic, Partition: e.Partition}); {
		case e.Kind == history.SendInvoked && e.Acks == -1 && !read[key]:
			sent[e.Op] = key
		case e.Kind == history.SendDone && e.Outcome == history.OK:
			if key, ours := sent[e.Op]; ours {
				acks[key] = append(acks[key], e.Offset)
			}
		}
	}
	gone := checks.Allowed{What: "lost", Case: checks.CaseMetadata}
	empty := checks.Allowed{What: "lost", Case: checks.CaseEmptiedVolume, Sentence: "partitions without a leader lost their last copies when volumes were emptied"}
	stranded := checks.Allowed{What: "unavailable", Case: checks.CaseUnreadable}
	stranded.Sentence = "the partition gets a leader only by an unclean election: min.insync.replicas changed while it had no leader, and this removed its eligible leader replicas and its last known leader"
	for key, offsets := range acks { // unordered: it only counts
		switch p := b.Metadata.Partition(key); {
		case b.Metadata.Removed(key.Topic): // its records were deleted on request
		case p == nil && b.QuorumDataLoss != nil:
			gone.Count += int64(len(offsets))
			gone.Sentence = "the cluster has lost the metadata of its topics: " + b.QuorumDataLoss.String()
		case p != nil && p.Last().stranded():
			stranded.Count += int64(len(offsets))
		case p != nil && l.emptied[p.Name()]:
			longest := int64(0)
			for _, n := range p.Last().Replicas {
				longest = max(longest, end(batches(d, n, p.Name())))
				for _, s := range bytes.Segments(d, n, p.Name()) { // retention may have left only an empty segment
					longest = max(longest, s.Base)
				}
			}
			empty.Count += int64(len(xslices.Filter(offsets, func(o int64) bool { return o >= longest })))
		}
	}
	return xslices.Filter([]checks.Allowed{gone, empty, stranded}, func(a checks.Allowed) bool { return a.Count > 0 })
}

// stranded reports whether a partition has no leader, and can get one only by an unclean election.
func (c *Change) stranded() bool { return c.Leader < 0 && len(c.ISR)+len(c.ELR)+len(c.lastKnown) == 0 }
