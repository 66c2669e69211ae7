// Package allowedloss (internal) decides which losses of committed records are allowed. It uses only
// what the simulator knows: the configuration, the fault log, the bytes that the simulated disks
// lost, and the metadata log, decoded from the bytes on the disks.
//
// # Invariants
//
//   - no fact and no response of an engine is used, otherwise a bug could allow its own
//     losses
//   - an entry allows the loss of exactly its offsets in its era, and of nothing else
//   - every entry names its cause and the configuration that permits it
//
// Not here: the checks themselves (the other packages below checks). Cases A, B, H and I of single
// records are counted by partlog, which sees every send.
package allowedloss

import (
	"cmp"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
)

// Tracker collects the losses during a run, and decides at its end which of them are allowed.
type Tracker struct {
	cfg          checks.Config
	faults       []checks.FaultEvent
	losses       []loss
	starts       []dirStarts
	quorumLosses []QuorumDataLoss // committed metadata that the quorum may have lost
	past         []Partition      // partitions in that metadata, as far as any disk ever had them
	damages      []damage         // corrupted parts of files
	latestVoters []int32          // voters by the latest disks, see voters

	pastOf map[checks.Part][]int // indexes in past
	replay replay                // for past
}

// loss is what one event removed from one replica.
type loss struct {
	node    int32
	dir     string
	at      clock.Instant
	seq     int64
	decided int64 // end of the committed metadata log at that time
	batches []lostBatch
	corrupt bool
	growing bool // the damage is still in the file, see growLosses
	wiped   bool // the volume was emptied: synced records are lost, too
	emptied bool // the volume was emptied, by this event or a later one
}

type lostBatch struct {
	bytes.Batch
	holders uint64 // replicas that had it, by index in Config.Brokers; the loser is one of them
}

// New returns a tracker for a run with this configuration.
func New(cfg checks.Config) *Tracker { return &Tracker{cfg: cfg} }

// Faults returns the fault log so far, without the bytes.
func (l *Tracker) Faults() []checks.FaultEvent { return l.faults }

// OnFault handles one event of the fault log, in order. After a power failure, a corruption or an
// emptied volume it reads the disks at once, to see which other replicas have the lost records.
func (l *Tracker) OnFault(e *checks.FaultEvent, d checks.Disk) {
	kept := *e
	kept.Lost = nil
	l.faults = append(l.faults, kept)
	l.readEpochStarts(d)
	l.growLosses(d)
	for i := range e.Lost {
		if dir, _, ok := bytes.SplitPath(e.Lost[i].Path); ok && l.mayElectUncleanly(dir) {
			l.note(dir, bytes.EpochStarts(e.Lost[i].Before))
		}
	}
	if e.Kind == checks.Corrupt {
		l.damaged(e)
	}
	l.checkQuorumLoss(e, d)
	if e.Kind != checks.PowerFail && e.Kind != checks.Corrupt && e.Kind != checks.Wipe {
		return
	}
	decided := int64(-1)
	for _, dir := range damaged(e) {
		for i := range l.losses {
			if x := &l.losses[i]; e.Kind == checks.Wipe && x.node == e.Node && x.dir == dir {
				x.emptied = true
			}
		}
		batches := l.lostBatches(e, d, dir)
		if len(batches) == 0 {
			batches = l.lostStart(e, dir)
		}
		if len(batches) == 0 {
			continue
		}
		if decided < 0 {
			decided = committedEnd(d, l.voters(d))
		}
		x := loss{node: e.Node, dir: dir, at: e.At, seq: e.Seq, decided: decided, batches: batches, corrupt: e.Kind == checks.Corrupt, growing: e.Kind == checks.Corrupt, wiped: e.Kind == checks.Wipe, emptied: e.Kind == checks.Wipe}
		l.holders(&x, d)
		l.losses = append(l.losses, x)
	}
}

// damaged returns the directories of partitions in which an event changed files.
func damaged(e *checks.FaultEvent) []string {
	var dirs []string
	for i := range e.Lost {
		if dir, _, ok := bytes.SplitPath(e.Lost[i].Path); ok && dir != bytes.MetadataDir {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// lostBatches returns the batches of a log that could be read before an event and are not in its
// longest valid prefix after it. Intact segments after the first damage are lost, too.
func (l *Tracker) lostBatches(e *checks.FaultEvent, d checks.Disk, dir string) []lostBatch {
	undamagedDisk := undamaged{d, l.damages} // what earlier damage had hidden is lost now, too
	if e.Kind == checks.Corrupt {
		undamagedDisk.damages = nil
	}
	left := bytes.Segments(undamagedDisk, e.Node, dir)
	was := slices.Clone(left)
	for i := range e.Lost {
		f := &e.Lost[i]
		at, base, ok := bytes.SplitPath(f.Path)
		if !ok || at != dir {
			continue
		}
		k, found := slices.BinarySearchFunc(was, base, func(s bytes.Segment, base int64) int { return cmp.Compare(s.Base, base) })
		if !found {
			was = slices.Insert(was, k, bytes.Segment{Base: base, Path: f.Path})
		}
		was[k].Data = undamagedDisk.repair(e.Node, checks.FileRef{Volume: f.Volume, Path: f.Path}, f.Before)
	}
	before, after := bytes.DecodeLog(was).Batches, bytes.DecodeLog(left).Batches
	for len(before) > 0 && len(after) > 0 && after[0].Last < before[0].Base {
		after = after[1:] // a segment is back, because its deletion by retention was not durable yet
	}
	same := 0
	for same < len(before) && same < len(after) && before[same].Same(&after[same]) {
		same++
	}
	gone := before[same:]
	if l.compacted(dir) {
		gone = lostSuffix(before, left)
	}
	var lost []lostBatch
	for _, b := range gone {
		b.RecordsEncoded = nil // the buffer belongs to the simulator
		lost = append(lost, lostBatch{Batch: b})
	}
	return lost
}

// committedEnd returns the end of the metadata log that a majority of the voters has. If the controller
// holds an election because of a loss, the record of the election is at or above this offset.
func committedEnd(d checks.Disk, voters []int32) int64 {
	if d == nil || len(voters) == 0 {
		return 0
	}
	ends := make([]int64, 0, len(voters))
	for _, n := range voters {
		end := int64(0)
		bytes.EachBatch(bytes.Segments(d, n, bytes.MetadataDir), func(b *bytes.Batch) { end = b.Last + 1 })
		ends = append(ends, end)
	}
	slices.Sort(ends)
	return ends[(len(ends)-1)/2]
}

// holders determines which replicas had each lost batch: the loser, every broker whose disk has it
// now, and every broker that lost it earlier.
func (l *Tracker) holders(x *loss, d checks.Disk) {
	has, same := find, (*bytes.Batch).Same
	if l.compacted(x.dir) {
		has, same = covers, sameOrigin
	}
	for i, b := range l.cfg.Brokers {
		if b == x.node {
			for k := range x.batches {
				x.batches[k].holders |= 1 << (i & 63)
			}
			continue
		}
		if d == nil {
			continue
		}
		list := bytes.Segments(d, b, x.dir)
		theirs := bytes.DecodeLog(list).Batches
		for k := range x.batches {
			// Batches below the log start offset were committed, so this replica had them.
			if len(list) > 0 && list[0].Base > x.batches[k].Last || has(theirs, &x.batches[k].Batch) {
				x.batches[k].holders |= 1 << (i & 63)
			}
		}
	}
	for i := range l.losses {
		if o := &l.losses[i]; o.dir == x.dir {
			for k := range x.batches {
				if o.wiped && o.batches[0].Base > x.batches[k].Last { // it was below the start of the lost log
					x.batches[k].holders |= 1 << (slices.Index(l.cfg.Brokers, o.node) & 63)
				}
				for m := range o.batches {
					if same(&o.batches[m].Batch, &x.batches[k].Batch) {
						x.batches[k].holders |= o.batches[m].holders
					}
				}
			}
		}
	}
}

func find(list []bytes.Batch, b *bytes.Batch) bool {
	i, found := slices.BinarySearchFunc(list, b.Base, func(x bytes.Batch, base int64) int { return cmp.Compare(x.Base, base) })
	return found && list[i].Same(b)
}

// Entry is one allowed loss in one partition.
type Entry struct {
	checks.EraEnd
	Name     string // of the partition
	Cause    string
	Settings string
	Copies   int // the smallest number of replicas that had one of the lost batches; 0 if it is not known
}

// String returns the entry in one line.
func (e Entry) String() string {
	what := fmt.Sprintf("all offsets from %d", e.Offset)
	if e.Ranges != nil {
		what = "offsets"
		for _, r := range e.Ranges {
			what += fmt.Sprintf(" [%d,%d)", r.From, r.To)
		}
	}
	return fmt.Sprintf("case %s: %s can miss %s since leader epoch %d: %s (%s)", e.Case, e.Name, what, e.Epoch, e.Cause, e.Settings)
}

// Losses contains all allowed losses of a run.
type Losses struct {
	Entries        []Entry
	Metadata       *Metadata
	QuorumDataLoss *QuorumDataLoss // set if committed metadata was lost
	// Names are the topic names that brokers used, also of topics that are missing in the metadata.
	Names map[history.TopicID]string

	past []Partition // partitions that were lost with the metadata
}

// Partition returns the name of a partition, also of one that was lost with the metadata; "" if it
// never existed.
func (b *Losses) Partition(key checks.Part) string {
	if p := b.Metadata.Partition(key); p != nil {
		return p.Name()
	}
	for i := range b.past {
		if b.past[i].Key == key {
			return b.past[i].Name()
		}
	}
	return ""
}

// Ends returns the ends of eras, for the checkers of histories.
func (b *Losses) Ends() []checks.EraEnd {
	ends := make([]checks.EraEnd, 0, len(b.Entries))
	for i := range b.Entries {
		ends = append(ends, b.Entries[i].EraEnd)
	}
	return ends
}

// Losses computes the allowed losses from the disks at the end of the run.
func (l *Tracker) Losses(d checks.Disk) *Losses {
	d = l.Undamaged(d)
	nodes := l.cfg.Brokers
	f := l.QuorumDataLoss(d)
	if f != nil {
		nodes = f.without // the longest metadata log may be one that no voter follows any more
	}
	m := ReadMetadata(d, nodes)
	b := &Losses{Metadata: m}
	l.readEpochStarts(d)
	for i := range m.Partitions {
		l.addPartition(b, &m.Partitions[i], d)
	}
	if f != nil {
		b.addQuorumLoss(f, l.past)
		b.past = l.past
		for i := range l.past {
			if p := &l.past[i]; m.Partition(p.Key) == nil || !p.begins(m.Partition(p.Key)) {
				l.addPartition(b, p, d) // losses from before the metadata was lost
			}
		}
	}
	slices.SortStableFunc(b.Entries, func(x, y Entry) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Epoch, y.Epoch))
	})
	return b
}

// addPartition adds the allowed losses of one partition.
func (l *Tracker) addPartition(b *Losses, p *Partition, d checks.Disk) {
	topic, log := l.cfg.Topic(p.TopicName), finalLog(d, p)
	l.addUnclean(b, p, topic, log)
	l.addLedAgain(b, p, topic, log)
	l.addEarlyELR(b, p, topic, log)
	l.restored(b, p)
}

// finalLog returns a partition's log at the end: that of its leader, or the longest if it has none.
func finalLog(d checks.Disk, p *Partition) []bytes.Batch {
	last := p.Last()
	if last.Leader >= 0 {
		return bytes.DecodeLog(bytes.Segments(d, last.Leader, p.Name())).Batches
	}
	var best []bytes.Batch
	for _, n := range last.Replicas {
		if log := bytes.DecodeLog(bytes.Segments(d, n, p.Name())).Batches; end(log) > end(best) {
			best = log
		}
	}
	return best
}

func end(log []bytes.Batch) int64 {
	if n := len(log); n > 0 {
		return log[n-1].Last + 1
	}
	return 0
}

// startOf returns the offset at which leader epoch e, or the first later one, begins in a log.
func startOf(log []bytes.Batch, e int32) int64 {
	for i := range log {
		if log[i].LeaderEpoch >= e {
			return log[i].Base
		}
	}
	return end(log)
}

// addUnclean adds case D: an allowed unclean election while no in-sync or eligible replica was alive.
func (l *Tracker) addUnclean(b *Losses, p *Partition, topic checks.Topic, log []bytes.Batch) {
	for i := range p.Changes {
		c := &p.Changes[i]
		if !c.Unclean || !topic.Unclean || c.Alive >= 0 {
			continue
		}
		seq, any := l.firstFault()
		if !any {
			continue // no fault stopped the in-sync replicas
		}
		b.Entries = append(b.Entries, Entry{
			EraEnd: checks.EraEnd{Part: p.Key, Epoch: c.LeaderEpoch, Offset: l.divergence(p, i, log), FromSeq: seq, Case: "D"},
			Name:   p.Name(),
			Cause: fmt.Sprintf("n%d was elected uncleanly in leader epoch %d (metadata offset %d) when no member of the ISR %v was alive",
				c.Leader, c.LeaderEpoch, c.Offset, c.Before),
			Settings: "unclean.leader.election.enable=true",
		})
	}
}

// restored handles an unclean election after an earlier era end: it may have restored an older version
// of the log. The final log then shows only one version. So the divergence point is the lowest
// offset at which the logs of any two replicas ever differed.
func (l *Tracker) restored(b *Losses, p *Partition) {
	first, last := int32(math.MaxInt32), int32(0)
	for i := range b.Entries {
		if e := &b.Entries[i]; e.Part == p.Key {
			if first = min(first, e.Epoch); e.Case == "D" {
				last = max(last, e.Epoch)
			}
		}
	}
	for i := range b.Entries {
		if e := &b.Entries[i]; first < last && e.Part == p.Key && e.Case == "D" {
			e.Offset = min(e.Offset, l.startsOf(p.Name()).divergence)
		}
	}
}

func (l *Tracker) firstFault() (seq int64, any bool) {
	for i := range l.faults {
		if k := l.faults[i].Kind; k != checks.HealAll && k != checks.Restart {
			return l.faults[i].Seq, true
		}
	}
	return 0, false
}

// addLedAgain adds the losses of a replica that lost records and led again without them. Without
// ELR it was the last in-sync replica (cases C1, C3 and E). With ELR it was the last known leader
// while ISR and ELR were empty, and at least min.insync.replicas of the replicas with these records
// had left the ELR (case C2). Case F is the same after damage, case W after an emptied volume.
func (l *Tracker) addLedAgain(b *Losses, p *Partition, topic checks.Topic, log []bytes.Batch) {
	needed := b.Metadata.needed(p, topic)
	var dropped []int32
	if topic.MinISRChanges {
		dropped = p.Dropped
	}
	for i := range l.losses {
		x := &l.losses[i]
		if x.dir != p.Name() || topic.FlushEach && !x.wiped && !x.corrupt {
			continue
		}
		for _, c := range l.ledAgain(p, x) {
			from := x.first()
			if !topic.Unclean && p.Last().Leader >= 0 { // else `log` may still have the lost records: it is a restored log, or that of a follower
				from = max(from, l.began(p.Name(), log, c.LeaderEpoch))
			}
			ranges := l.ranges(x, from, c.LeaderEpoch, needed, dropped, l.laterHolders(p, x.decided, c.Offset))
			if len(ranges) == 0 {
				continue
			}
			b.Entries = append(b.Entries, Entry{
				EraEnd: checks.EraEnd{Part: p.Key, Epoch: c.LeaderEpoch, Offset: from, FromSeq: x.seq, Ranges: ranges, Case: l.caseOf(x, needed)},
				Name:   p.Name(), Copies: x.copies(ranges),
				Cause: fmt.Sprintf("n%d lost offsets [%d,%d) in a %s at %v and became leader again in leader epoch %d (metadata offset %d) as %s",
					x.node, x.batches[0].Base, x.batches[len(x.batches)-1].Last+1, x.kind(), x.at, c.LeaderEpoch, c.Offset, l.leaderKind()),
				Settings: fmt.Sprintf("min.insync.replicas=%d, %d replicas, no flush after each message", needed, len(p.Last().Replicas)),
			})
		}
	}
}

// copies returns the smallest number of replicas that had one of the batches in the ranges.
func (x *loss) copies(ranges []checks.Range) (least int) {
	for k := range x.batches {
		b := &x.batches[k]
		if n := bits.OnesCount64(b.holders); (least == 0 || n < least) && (&checks.EraEnd{Ranges: ranges}).Covers(b.Last) {
			least = n
		}
	}
	return least
}

// ledAgain returns the elections in which the replica became leader without the records that it had
// lost. After a power failure there is one. After damage there may be several, because the log can grow
// after the damage before the broker notices it and truncates the log. An election from before the fault may be listed,
// too: the fault may have removed a voter's copy of it, so that it did not count as committed.
func (l *Tracker) ledAgain(p *Partition, x *loss) (list []*Change) {
	newest := int32(-1)
	for k := range x.batches {
		if newest = max(newest, x.batches[k].LeaderEpoch); x.corrupt {
			newest = x.batches[0].LeaderEpoch
			break
		}
	}
	for i := range p.Changes {
		c := &p.Changes[i]
		if c.Leader != x.node || c.LeaderEpoch <= newest || !c.Elected || c.Offset < x.decided {
			continue
		}
		if l.cfg.ELR && c.LastKnown || !l.cfg.ELR && !c.Unclean && len(c.ISR) == 1 && c.ISR[0] == x.node {
			if list = append(list, c); !x.corrupt && c.ms >= l.cfg.EpochMs+x.at.Ms() {
				break
			}
		}
	}
	return list
}

// ranges returns the lost offsets with a lower leader epoch whose loss is allowed: enough replicas had
// the records, and with ELR enough of these replicas had left the ELR. Replicas that got the records later count, too.
func (l *Tracker) ranges(x *loss, from int64, epoch int32, needed int, dropped []int32, later uint64) []checks.Range {
	var list []checks.Range
	for k := range x.batches {
		b := &x.batches[k]
		if b.Last < from || b.LeaderEpoch >= epoch || bits.OnesCount64(b.holders) < needed || l.cfg.ELR && l.ineligible(x.dir, b.holders|later, dropped) < needed {
			continue
		}
		if n := len(list); n > 0 && list[n-1].To == b.Base {
			list[n-1].To = b.Last + 1
		} else if k == 0 {
			list = append(list, checks.Range{From: max(x.first(), from), To: b.Last + 1})
		} else {
			list = append(list, checks.Range{From: max(b.Base, from), To: b.Last + 1})
		}
	}
	return list
}

// ineligible counts the replicas with a record that have left the ELR, for one of three reasons.
// Their process ended uncleanly, see endedUncleanly: the controller cannot distinguish a kill from a power
// failure. Or a new min.insync.replicas cleared the ELR. Or their log was damaged, and they
// reported to the controller that the replica was lost.
func (l *Tracker) ineligible(dir string, holders uint64, dropped []int32) int {
	n := 0
	for i, b := range l.cfg.Brokers {
		damaged := func(h damage) bool { return h.node == b && h.dir == dir && h.hit.To > 0 }
		if holders&(1<<(i&63)) != 0 && (slices.Contains(dropped, b) || l.endedUncleanly(b) || slices.ContainsFunc(l.damages, damaged)) {
			n++
		}
	}
	return n
}

// losers returns the number of replicas that ever lost the batch.
func (l *Tracker) losers(dir string, b *bytes.Batch) int {
	nodes := []int32{}
	for i := range l.losses {
		if o := &l.losses[i]; o.dir == dir && !slices.Contains(nodes, o.node) {
			for m := range o.batches {
				if o.batches[m].Same(b) {
					nodes = append(nodes, o.node)
					break
				}
			}
		}
	}
	return len(nodes)
}

// caseOf returns the loss case. It is E if every replica with the records has lost them, and C1 if
// one still had them.
func (l *Tracker) caseOf(x *loss, needed int) string {
	switch {
	case x.corrupt:
		return "F"
	case x.wiped:
		return "W"
	case l.cfg.ELR:
		return "C2"
	case needed == 1:
		return "C3"
	}
	for k := range x.batches {
		if bits.OnesCount64(x.batches[k].holders) != l.losers(x.dir, &x.batches[k].Batch) {
			return "C1"
		}
	}
	return "E"
}

func (l *Tracker) leaderKind() string {
	if l.cfg.ELR {
		return "the last known leader, because ISR and ELR were empty"
	}
	return "the last in-sync replica"
}

// first returns the lowest offset that may have been used again for another record. An empty disk has
// no log start offset, so even offsets that retention had deleted may be used again.
func (x *loss) first() int64 {
	if x.emptied {
		return 0
	}
	return x.batches[0].Base
}

func (x *loss) kind() string {
	if x.corrupt {
		return "corruption"
	}
	if x.wiped {
		return "replaced volume (a new pod or disk, empty)"
	}
	return "power failure"
}

// Offline reports whether a partition may be without a leader at the end (case Q): no member of its
// ISR or ELR is up.
func (b *Losses) Offline(key checks.Part, up func(node int32) bool) bool {
	p := b.Metadata.Partition(key)
	if p == nil {
		return false
	}
	c := p.Last()
	for _, n := range slices.Concat(c.ISR, c.ELR) {
		if up(n) {
			return false
		}
	}
	return true
}

// Name returns the name of a topic, also of one that was lost with the metadata: its configuration
// still applies to its records.
func (b *Losses) Name(id history.TopicID) string {
	if name, known := b.Names[id]; known {
		return name
	}
	for i := range b.past {
		if b.past[i].Key.Topic == id {
			return b.past[i].TopicName
		}
	}
	return b.Metadata.Name(id)
}
