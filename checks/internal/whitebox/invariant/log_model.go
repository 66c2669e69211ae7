package invariant

import (
	"math"
	"math/bits"
	"slices"
	"sort"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/prefetch"
	"trial/internal/data/table"
)

// never is an offset above every real one.
const never = math.MaxInt64

// knownBatch is a batch with its origin. A leader epoch and an offset identify it.
type knownBatch struct {
	view.Batch
	copies    uint64 // replicas that ever appended it, a bit for each node index
	producer  view.ProducerBatch
	known     bool          // producer is known
	records   []keyedRecord // its records, if the topic is compacted
	writtenMs int64         // wallMs at its append, if the topic is compacted
	aborted   bool          // its transaction was aborted
	marker    int64         // offset of the marker that ended its transaction, in a compacted log; 0: none yet
	content   *content      // nil: it has no content for coordinators, or could not be decoded
}

// knownBatches is a list of batches by base offset.
type knownBatches = table.Table[int, knownBatch]

// epochLog contains all batches that were ever appended in one leader epoch, by base offset.
type epochLog struct {
	epoch    int32
	appender int32 // 1 + node index of the leader that appended; 0 unknown
	batches  knownBatches
	next     int // index after the batch that was found last
}

// replica is the reference log of one replica.
type replica struct {
	seen       bool // it exists
	open       bool // its process runs and has recovered the log
	log        []view.Batch
	start, end int64
	hw         int64
	match      int64 // below this offset the log equals the committed log
	// differed is the log start offset, its own or its leader's, below which it has had records that are not the
	// committed ones. It may keep them, or a crash may restore them (case S), and no leader can detect that.
	differed    int64
	differsFrom int64 // the first of these records

	// pending is the lowest offset that power failures may have removed since the last recovery.
	// lost and lostEnd are the range of the records that the replica has lost since it last had all
	// committed records.
	pending       int64
	lost, lostEnd int64
	lossy         bool   // lost and lostEnd are set
	revertedBy    fault  // a power failure that may have replaced its emptied log by older files
	lostBy        fault  // the fault that removed the record at lost
	onNewDisk     bool   // its disk was replaced, and the broker hasn't opened the log since
	wiped         bool   // it lost synced records, too: the disk was emptied or damaged
	damage        damage // noDamage if there is none
	corruptedBy   fault  // the latest fault that damaged its files
	checkPoint    bool   // the next append compares its offset with the stored recovery point

	// begun is the end offset of the metadata that the node had applied when it created the log.
	// dismissed is the offset after the last partition record without this node among the replicas.
	begun, dismissed int64
	dismissedEpoch   int32 // partition epoch of that record
	readded          bool  // it has deleted records after its removal, and is a replica again

	leading    bool
	epoch      int32
	epochStart int64
	ledHW      int64 // its latest high watermark as a leader
	hwGiven    bool  // it has followed the leader's high watermark since the last role change, truncation or restart
	admitted   int64 // broker epoch in which it last proved that it has all committed records; -1 none
	// admittedEarly is the latest process that caught up before it had registered, and so without a broker epoch.
	admittedEarly  engine.Incarnation
	synced         int64          // durable end of the log, as the broker reports it
	copiedAt       clock.Instant  // when it switched to a copy on another volume
	volume         int32          // 1 + the volume of the log; 0 unknown
	cleanedBatches []cleanedBatch // batches that compaction has changed
	// eligibleEarly: the replica is in the ELR because of a new min.insync.replicas that its leader may
	// not have applied yet. So it can lack committed records (case N).
	eligibleEarly bool
	// misplaced is the weakness by which the replica is eligible without the committed records. announced is the one that a
	// controller has reported for a decision which no node has applied yet.
	misplaced, announced weakness.Kind
	unregistered         int32        // 1 + the leader epoch in which this process has led before its registration; else 0
	forgot               bool         // such a leader lacks records or an ISR expansion of its previous process
	fork                 checks.Range // offsets at which its log may differ from the committed one because of such a leader
	wrongEpochs          bool         // such a leader has begun its epoch below the end of an earlier one
	matchedBeforeLoss    int64        // match before a loss ended the era; its election restores these records
	withdrawn            bool         // the leader has withdrawn its proposal to add the replica to the ISR, and hasn't counted it since

	producers   *producerState // state of the producers after all batches of log; nil until it is needed
	snapshotted *replayed      // see stateBelow
	indexed     checks.Range   // the offsets of the segment whose index it has written last
	storedHW    storedHW
	groups      *groupReplay // cache; reset by truncation, compaction and recovery
	txns        *txnReplay   // likewise
	// partial: the files may be of another log, with other batches below the start offset. That is a copy on another volume,
	// or a log that the broker had begun to delete. A full truncation clears the flag.
	partial bool
}

type epochEnd struct {
	epoch int32
	end   int64
}

// logModel is the reference log of one partition: what is committed, and the logs of all replicas.
type logModel struct {
	name            string
	epochs          []epochLog      // sorted
	committed       knownBatches    // committed batches, by base offset
	trueHW          int64           // end of committed: the highest high watermark that a leader had
	era             int32           // leader epoch in which the current era began
	twins           []*knownBatch   // batches of unregistered leaders with the leader epoch and offset of another one
	reached         []epochEnd      // how far the leaders of each epoch committed, in the order of their first commit
	reps            []replica       // by node index
	cleaned         *cleaned        // nil: the log is not compacted, so no batch is missing in its middle
	expired         map[int64]bool  // producer ids that some replica has removed after producer.id.expiration.ms
	expiredReturned bool            // a leader has appended a batch of such a producer since
	partialLed      bool            // a partial replica has appended as the leader
	state           checks.LogState // see Checker.lower
}

func (l *logModel) rep(node int) *replica {
	for len(l.reps) <= node {
		l.reps = append(l.reps, noReplica())
	}
	return &l.reps[node]
}

// noReplica is the state of a node that has no replica.
func noReplica() replica {
	return replica{pending: never, damage: noDamage, lost: never, epoch: -1, admitted: -1}
}

func (l *logModel) epochLog(epoch int32) *epochLog {
	if n := len(l.epochs); n > 0 && l.epochs[n-1].epoch == epoch {
		return &l.epochs[n-1]
	}
	i := sort.Search(len(l.epochs), func(i int) bool { return l.epochs[i].epoch >= epoch })
	if i == len(l.epochs) || l.epochs[i].epoch != epoch {
		l.epochs = slices.Insert(l.epochs, i, epochLog{epoch: epoch})
	}
	return &l.epochs[i]
}

// register notes that a node has the batch. If another batch already has this leader epoch and offset,
// register returns that batch as conflict and notes nothing.
func (l *logModel) register(node int, b view.Batch) (o *knownBatch, conflict *knownBatch) {
	if o = l.twin(b); o != nil {
		o.copies |= 1 << node
		return o, nil
	}
	e := l.epochLog(b.LeaderEpoch)
	n := e.batches.Len()
	i := n
	if n > 0 && e.batches.At(n-1).Last >= b.Base {
		i = e.search(b.Base)
	}
	if i < n && e.batches.At(i).Base <= b.Last {
		if o = e.batches.At(i); o.Batch != b {
			return nil, o
		}
	} else if i == n {
		e.batches.Append(knownBatch{Batch: b})
		o = e.batches.At(i)
	} else {
		table.Insert(&e.batches, i, knownBatch{Batch: b})
		o = e.batches.At(i)
	}
	o.copies |= 1 << node
	return o, nil
}

// search returns the index of the first batch of the epoch that ends at or above an offset. It first tries the batch
// after the previous result, because the checker looks up batches in offset order after a restart.
func (e *epochLog) search(offset int64) int {
	i := e.next
	if i >= e.batches.Len() || e.batches.At(i).Base != offset {
		i = search(&e.batches, offset)
	}
	e.next = i + 1
	return i
}

// search returns the index of the first batch that ends at or above an offset. Checkers search for nearly every
// fact, mostly for one of the last batches, so it begins at the end.
func search(batches *knownBatches, offset int64) int {
	low, high := 0, batches.Len()
	for step := 1; step <= high; step *= 2 {
		if batches.At(high-step).Last < offset {
			low = high - step + 1
			break
		}
		high -= step
	}
	for low < high {
		if mid := (low + high) / 2; batches.At(mid).Last < offset {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// origin returns the origin of a batch; nil if it is unknown.
func (l *logModel) origin(b view.Batch) *knownBatch {
	if o := l.twin(b); o != nil {
		return o
	}
	e := l.epochLog(b.LeaderEpoch)
	if i := e.search(b.Base); i < e.batches.Len() {
		if o := e.batches.At(i); o.Base == b.Base {
			return o
		}
	}
	return nil
}

// at returns the index of the first batch that ends at or above an offset. It is search for another type.
func at(log []view.Batch, offset int64) int {
	low, high := 0, len(log)
	for step := 1; step <= high; step *= 2 {
		if log[high-step].Last < offset {
			low = high - step + 1
			break
		}
		high -= step
	}
	for low < high {
		if mid := (low + high) / 2; log[mid].Last < offset {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// batchAt returns the batch of a log that covers the offset.
func batchAt(log []view.Batch, offset int64) (view.Batch, bool) {
	if i := at(log, offset); i < len(log) && log[i].Base <= offset {
		return log[i], true
	}
	return view.Batch{}, false
}

func (l *logModel) committedAt(offset int64) int { return search(&l.committed, offset) }

// push appends a batch to a replica's log and updates match.
func (l *logModel) push(r *replica, b view.Batch) {
	r.log = append(r.log, b)
	prefetch.After(r.log)
	r.end = b.Last + 1
	if l.cleaned != nil || len(l.twins) > 0 {
		l.follow(r)
	} else if r.match == b.Base && b.Base < l.trueHW {
		if i := l.committedAt(b.Base); i < l.committed.Len() && l.committed.At(i).Batch == b {
			l.matched(r, r.end)
		}
	}
}

// matched sets match. When the replica has all committed records again, and everything that it had
// lost, its losses are deleted.
func (l *logModel) matched(r *replica, to int64) {
	r.match = to
	if r.match >= l.trueHW && r.match >= r.lostEnd { // what it lost may still be committed later
		r.lossy, r.wiped, r.lost, r.lostEnd = false, false, never, 0
	}
	if r.match >= r.fork.To && len(l.twins) == 0 {
		r.fork = checks.Range{}
	}
}

// follow increases match as far as the logs are equal. Batches that compaction removed do not count
// as a difference: W17 checks whether they may be missing. No consumer can read the records below the
// log start offset, so they count as equal. This also holds for records that become committed again,
// when an unclean election restores what an earlier one had removed.
func (l *logModel) follow(r *replica) {
	if r.match >= l.trueHW {
		return
	}
	r.match = max(r.match, min(max(r.start, r.differed), l.trueHW))
	i, k := at(r.log, r.match), l.committedAt(r.match)
	for i < len(r.log) && k < l.committed.Len() {
		if l.cleaned != nil && l.committed.At(k).Last < r.log[i].Base {
			k++
			continue
		}
		if l.cleaned != nil && r.log[i].Last < l.committed.At(k).Base {
			i++ // the leader that committed this range no longer had the batch
			continue
		}
		own, committed := r.log[i], l.committed.At(k).Batch
		if own != committed && !l.passesTwins(r, own, committed) {
			break
		}
		r.match = min(own.Last, committed.Last) + 1
		if own.Last <= committed.Last {
			i++
		}
		if committed.Last <= own.Last {
			k++
		}
	}
	if n := l.committed.Len(); l.cleaned != nil && i < len(r.log) && k == n && (n == 0 || r.log[i].LeaderEpoch >= l.committed.At(n-1).LeaderEpoch) {
		r.match = l.trueHW // its next batch comes after everything that is committed
	}
	l.matched(r, r.match)
}

// rematch computes match again, from the start of the log.
func (l *logModel) rematch(r *replica) {
	r.match = 0
	l.follow(r)
}

// truncateLog removes everything at or above an offset from a replica's log.
func (l *logModel) truncateLog(r *replica, to int64) {
	r.producers, r.groups, r.txns = nil, nil, nil
	if i := at(r.log, to); i < len(r.log) { // a batch that contains the offset is removed as a whole, as in UnifiedLog.truncateTo
		r.cleanedBatches = slices.DeleteFunc(r.cleanedBatches, func(x cleanedBatch) bool { return x.base >= r.log[i].Base })
		r.log = r.log[:i]
	}
	r.end = min(r.end, to)
	r.match, r.differed, r.matchedBeforeLoss = min(r.match, to), min(r.differed, to), min(r.matchedBeforeLoss, to)
}

// committedBefore returns how far leaders of earlier epochs have committed. A new leader must have
// that much. It need not have more, because it may apply its election late, after leaders of later
// epochs.
func (l *logModel) committedBefore(epoch int32) int64 {
	end := int64(0)
	for _, e := range l.reached {
		if e.epoch < epoch {
			end = max(end, e.end)
		}
	}
	return end
}

// commit adds the log of a leader of this epoch to the committed log, up to an offset.
func (l *logModel) commit(r *replica, epoch int32, to int64) {
	if n := len(l.reached); n == 0 || l.reached[n-1].epoch != epoch {
		l.reached = append(l.reached, epochEnd{epoch: epoch})
	}
	l.reached[len(l.reached)-1].end = to

	for i := at(r.log, l.trueHW); i < len(r.log) && r.log[i].Last < to; i++ {
		o := knownBatch{Batch: r.log[i]}
		if note := l.origin(r.log[i]); note != nil {
			o = *note
		}
		l.committed.Append(o)
		if l.cleaned != nil {
			l.cleaned.committed(&o)
		}
	}
	l.trueHW = to
	for i := range l.reps {
		l.follow(&l.reps[i])
	}
}

// current reports whether a leader of this epoch belongs to the current era. The log of a leader from
// an ended era may differ from the committed log.
func (l *logModel) current(epoch int32) bool { return epoch >= l.era }

// endEra begins a new era: the committed log loses everything at and above an offset.
func (l *logModel) endEra(to int64, epoch int32) {
	l.committed.Truncate(l.committedAt(to))
	l.trueHW = min(l.trueHW, to)
	l.era = epoch
	for i := range l.reached {
		l.reached[i].end = min(l.reached[i].end, to)
	}
	for i := range l.reps {
		r := &l.reps[i]
		r.match, r.matchedBeforeLoss = min(r.match, l.trueHW), max(r.match, r.matchedBeforeLoss)
		l.matched(r, r.match)
	}
}

// anyBatch returns a batch that was appended in any leader epoch.
func (l *logModel) anyBatch(base, last int64) (view.Batch, bool) {
	for i := len(l.epochs) - 1; i >= 0; i-- {
		if o := l.origin(view.Batch{LeaderEpoch: l.epochs[i].epoch, Base: base}); o != nil && o.Last == last {
			return o.Batch, true
		}
	}
	return view.Batch{}, false
}

// batchOrCleaned returns the batch of a replica's log that begins at an offset, even if compaction has
// removed it.
func (l *logModel) batchOrCleaned(r *replica, base, last int64) (view.Batch, bool) {
	b, there := batchAt(r.log, base)
	if !there && l.cleaned != nil && base < r.end {
		return l.anyBatch(base, last)
	}
	return b, there
}

// fewestCopies returns the smallest number of copies among the committed batches from an offset on.
func (l *logModel) fewestCopies(from int64) int {
	few := 64
	for i := l.committedAt(from); i < l.committed.Len(); i++ {
		few = min(few, bits.OnesCount64(l.committed.At(i).copies))
	}
	return few
}

// mayHaveOldFiles reports whether the files may still be those from before a deletion of the whole log. The broker
// reports the deletion when it begins, and appends and syncs only after it has ended.
func (r *replica) mayHaveOldFiles() bool { return r.seen && len(r.log) == 0 && r.synced == 0 }

// fits reports whether a batch can follow the end of a replica's log.
func (r *replica) fits(b view.Batch) bool { return b.Base >= r.end && b.Last >= b.Base }
