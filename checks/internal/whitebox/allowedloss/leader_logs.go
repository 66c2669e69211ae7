package allowedloss

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// written tracks a partition's leader epochs, log start offset and transaction markers, to detect loss cases S and T.
type written struct {
	epochs       []view.EpochStart // where each leader took over
	deletedBelow int64             // the highest log start offset
	markers      []marker          // in order; only of a compacted topic
}

type marker struct{ offset, producer int64 }

// takeOver notes a new leader, which replaces whatever lies beyond its log end.
func (w *written) takeOver(epoch int32, end int64) {
	w.epochs = slices.DeleteFunc(w.epochs, func(e view.EpochStart) bool { return e.Start >= end })
	w.epochs = append(w.epochs, view.EpochStart{Epoch: epoch, Start: end})
	w.markers = slices.DeleteFunc(w.markers, func(m marker) bool { return m.offset >= end })
}

// divergent returns the deleted offsets at which a new leader has uncommitted records (case S).
//
// For example, n1 appends offsets 3 and 4 alone, and crashes. n2 commits other records there, and deletes everything
// below offset 5. It then no longer knows where n1's epoch ended (LeaderEpochFileCache.endOffsetFor), so n1 doesn't truncate.
func (w *written) divergent(log []bytes.Batch) (ranges []checks.Range) {
	for i := range log {
		b := &log[i]
		replaced := func(e view.EpochStart) bool { return e.Epoch > b.LeaderEpoch && e.Start <= b.Base }
		if b.Base < w.deletedBelow && slices.ContainsFunc(w.epochs, replaced) {
			ranges = append(ranges, checks.Range{From: b.Base, To: min(b.Last+1, w.deletedBelow)})
		}
	}
	return ranges
}

// unmarked returns the transactional records of a new leader whose marker was compacted before it could fetch it (case T).
// The cleaner keeps a marker as long as records of its transaction remain, so a replica's own compaction leaves none.
func (w *written) unmarked(log []bytes.Batch) (ranges []checks.Range) {
	for i := range log {
		b := &log[i]
		if !b.Transactional() || b.Control() || b.NumRecords == 0 {
			continue
		}
		k := slices.IndexFunc(w.markers, func(m marker) bool { return m.producer == b.ProducerID && m.offset > b.Last })
		if k >= 0 && !slices.ContainsFunc(log[i:], func(m bytes.Batch) bool { return m.Base == w.markers[k].offset && m.NumRecords > 0 }) {
			ranges = append(ranges, checks.Range{From: b.Base, To: b.Last + 1})
		}
	}
	return ranges
}

// inspect looks for cases S and T in the log of a new leader. lost means that another case explains its divergence.
func (e *Elections) inspect(node int32, m *Partition, w *written, epoch int32, end int64, lost bool) {
	if lost { // this log counts from now on, whatever earlier leaders have written
		w.epochs, w.markers = nil, nil
	}
	w.takeOver(epoch, end)
	if e.disk == nil || w.deletedBelow == 0 && len(w.markers) == 0 {
		return
	}
	log := bytes.DecodeLog(bytes.Segments(e.disk, node, m.Name())).Batches
	if ranges := w.divergent(log); ranges != nil {
		e.restored = append(e.restored, checks.EraEnd{Part: m.Key, Epoch: epoch, Offset: ranges[0].From, Ranges: ranges, Case: checks.CaseRestoredRecords})
	}
	if ranges := w.unmarked(log); ranges != nil {
		e.unmarked = append(e.unmarked, checks.Weakness{Kind: weakness.CompactedMarker, Until: clock.Never, Node: node, Part: m.Key, Name: m.Name(), Ranges: ranges})
	}
}

// AddTo adds the records of cases S and T that new leaders had.
func (e *Elections) AddTo(a *checks.Allowances) {
	a.Ends, a.Unmarked = append(a.Ends, e.restored...), append(a.Unmarked, e.unmarked...)
}

// DivergedBelow returns the offset below which the replicas of a partition may differ permanently, or 0. No follower
// has to truncate records that its leader has deleted.
func (e *Elections) DivergedBelow(k checks.Part) int64 {
	if i, known := e.metadata.index[k]; known {
		return e.parts[i].written.deletedBelow
	}
	return 0
}
