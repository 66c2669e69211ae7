// Package allowedloss reads from the simulated disks what a run may lose without an election: committed
// metadata (case M), records that damage hides, and records of partitions that cannot be read at the end. It uses the
// fault log and the metadata log, decoded from the bytes on the disks.
//
// # Invariants
//
//   - no fact of an engine is used, because facts describe no single metadata log after case M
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
	past         []Partition      // partitions in that metadata, as far as any disk ever had them
	damages      []checks.Damage  // all corruptions so far; only the disks show which ones are still there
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
	b := &Losses{Entries: slices.Clone(elections), Metadata: ReadMetadata(d, nodes)}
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
