// Package allowedloss reads from the simulated disks what a run may lose without an election: committed
// metadata (case M), records that damage hides, and records of partitions that cannot be read at the end. It uses the
// fault log and the metadata log, decoded from the bytes on the disks.
//
// # Exact conditions of the loss cases
//
// docs/reference/losses.md summarizes the cases. This package and package invariant decide them as follows.
//
//   - C2: package eligible decides which replicas have left the ELR for a cause. If min.insync.replicas changed, its
//     lowest value counts. A reassignment may also have emptied the last known leader.
//   - F: a replica truncates its log where it finds the corruption. Until then, a consumer may read the corrupt batch;
//     a leader may not know the epoch of its first batch, so followers keep other records there; a batch with a corrupt
//     base offset looks intact at another offset; and a coordinator, which verifies no checksum, can load any state,
//     which makes its log untrusted.
//   - G: DeleteRecords was requested (after its response, only a leader from outside the ISR can bring the records
//     back); or the records are older than retention.ms, or later ones may reach retention.bytes; or in a compacted log
//     a later record with the same key existed for min.compaction.lag.ms, and for a tombstone delete.retention.ms
//     passed, too.
//   - H: besides the listed causes, a delayed request after producer expiry is enough. So is a replica that started
//     copying the log after the first copy was removed, and later leads; this includes the leader's own copy in another
//     log directory.
//   - I: a non-idempotent producer resent the first record, or sent it to an earlier leader that later leads again.
//     After new sequence numbers, the record is also in the log before the second one (KAFKA-14034), or the log held no
//     earlier batch of that producer (KAFKA-14359). In a transaction that can only abort, the Java producer can also
//     report another record's offset.
//   - M: the controllers' volumes were emptied or corrupted. In a dynamic quorum half the voters are enough. Leader
//     epochs are then reused, so responses are no longer compared by epoch. Former voters that lost their own removal
//     may also form a second quorum.
//   - Q: no run lists it, because it only limits the progress rules. It applies if only an unclean election can help
//     (U); if all ISR and ELR members came back with empty volumes (KIP-858); or if the leader's log is corrupt and no
//     other replica holds the later records (F). In a coordinator's partition, transactions may stay open and groups
//     may not rebalance. V13 is skipped while the leader can't commit its records.
//   - R: KIP-848 assigns partitions by topic id, but clients fetch and commit by name. The deleted partition's owner
//     can therefore briefly read the new one, and G5 accepts its commits until it revokes the partition.
//   - S: after an acknowledged DeleteRecords, a later leader either crashed before it stored its log start offset, or
//     missed the deletion. It can miss it only while it is fenced or unassigned, and must then have rejoined the ISR
//     after the request: its first fetch is enough for that, and only the response has the new log start offset.
//     trial.delete.records.stored prevents both. The records can also be an older leader's uncommitted ones, because a
//     follower doesn't truncate below its leader's log start offset, even if retention has moved it. Their tombstones
//     may be gone. A follower also keeps divergent records there if compaction removed the start of the next leader
//     epoch; on Apache Kafka, whenever a crash has restored the leader's records.
//   - T: the coordinator treats a leaderless partition as deleted
//     (TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue). A batch verified before the end may even open the
//     transaction later. A follower that missed a compacted marker may, as leader, accept the next transaction without
//     asking the coordinator; W17 then stops checking compaction in that partition.
//   - U: see ConfigurationControlManager.createClearElrRecordsAsNeeded in Kafka.
//   - W: it also applies if no replica may lead the partition and no replica's log contains the records.
//
// checks/internal/marks/forms_test.go lists the forms of R, S and T with the plans that show them on Apache Kafka, and
// those that no plan has shown there yet.
//
// In a compacted log, losing records that had replaced earlier ones can leave a state that never existed. For share
// groups, S9 ignores a partition whose state was deleted late, and a group fenced by a leftover epoch. After retention
// or an allowed loss in __share_group_state, S8 and S9 are skipped.
//
// On other engines, any producer may have expired if producer.id.expiration.ms is set. A leader with ZooKeeper can lose
// records and keep its epoch, so responses are then not compared by epoch. With "durability: memory", a process that
// exits violates EXIT.
//
// # Invariants
//
//   - no fact of an engine is used, because facts describe no single metadata log after case M; only OnSplit relies on them
//
// Not here: the loss of committed records at an election (invariant). Cases A, B, H and I of single
// records are counted by partlog, which sees every send.
package allowedloss

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
)

// Tracker follows the faults of a run.
type Tracker struct {
	cfg          checks.Config
	faults       []checks.FaultEvent
	emptied      map[string]bool  // directories of logs that had records on a volume that was emptied
	quorumLosses []QuorumDataLoss // committed metadata that the quorum may have lost
	split        *QuorumDataLoss  // see OnSplit
	past         []Partition      // partitions in that metadata, as far as any disk ever had them
	damages      []checks.Damage  // all corruptions so far; only the disks show which ones are still there
	stuckAtRead  []string         // the partitions that were stuck when the final read met their damage
	latestVoters []bytes.Voter    // voters by the latest disks, see voters

	lostEnds map[int32]int64 // by node: the end of its metadata log when its volume was last emptied

	pastOf map[checks.Part][]int // indexes in past
	replay replay                // for past
}

// New returns a tracker for a run with this configuration.
func New(cfg checks.Config) *Tracker {
	return &Tracker{cfg: cfg, emptied: map[string]bool{}, lostEnds: map[int32]int64{}}
}

// OnFault handles one event of the fault log, in order. d shows the disks after it.
func (l *Tracker) OnFault(e *checks.FaultEvent, d checks.Disk) {
	kept := *e
	kept.Lost = nil
	l.faults = append(l.faults, kept)
	switch e.Kind {
	case checks.Corrupt:
		l.damaged(e, d)
	case checks.Wipe:
		for _, f := range e.Lost {
			if dir, base, ok := bytes.SplitPath(f.Path); ok && (base > 0 || len(f.Before) > 0) {
				l.emptied[dir] = true
			}
		}
	}
	l.checkQuorumLoss(e, d)
}

// BeforeFileChange must be called before a node truncates, removes or renames a file. Controllers that had lost
// committed metadata remove their new records when a controller with that metadata becomes leader.
func (l *Tracker) BeforeFileChange(path string, d checks.Disk) {
	if dir, _, ok := bytes.SplitPath(path); ok && dir == bytes.MetadataDir {
		l.checkNewRecords(d)
	}
}

func find(list []bytes.Batch, b *bytes.Batch) bool {
	i, found := slices.BinarySearchFunc(list, b.Base, func(x bytes.Batch, base int64) int { return cmp.Compare(x.Base, base) })
	return found && list[i].Same(b)
}

// Losses contains all allowed losses of a run.
type Losses struct {
	Entries        []checks.Loss // by partition name and leader epoch
	Metadata       *Metadata
	QuorumDataLoss *QuorumDataLoss // set if committed metadata was lost

	past []Partition // partitions that were lost with the metadata
}

// Losses returns the allowed losses of a run: those of its elections, and case M if the disks show it.
func (l *Tracker) Losses(elections []checks.Loss, d checks.Disk) *Losses {
	d = bytes.Intact(d)
	nodes := l.cfg.Brokers
	f := l.QuorumDataLoss(d)
	if f != nil {
		nodes = f.without // the longest metadata log may be one that no voter follows any more
	}
	b := &Losses{Entries: slices.Clone(elections), Metadata: readMetadata(d, nodes)}
	if f != nil {
		if len(l.quorumLosses) > 0 { // a later fault may have removed the evidence of the first loss
			f.Seq = min(f.Seq, l.quorumLosses[0].Seq)
		}
		b.addQuorumLoss(f, l.past)
		b.past = l.past
	}
	slices.SortStableFunc(b.Entries, func(x, y checks.Loss) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Epoch, y.Epoch))
	})
	return b
}

func end(log []bytes.Batch) int64 {
	if n := len(log); n > 0 {
		return log[n-1].Last + 1
	}
	return 0
}

// batches returns the batches of a log on the disks of a node.
func batches(d checks.Disk, node int32, dir string) []bytes.Batch {
	return bytes.DecodeLog(bytes.Segments(d, node, dir)).Batches
}
