package observe

import (
	"strings"

	"trial/checks/bytes"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// Wrote is called when a disk operation of a node has ended. path is that of its file before the operation.
func (o *Observer) Wrote(id int32, path string, op *engine.DiskOp) {
	n := o.nodes[id]
	o.noteCleaned(n, path, op)
	dir, _, isSegment := bytes.SplitPath(path)
	if !isSegment || op.Err != nil || !o.plan.Engine.KafkaLogs {
		return
	}
	if dir == bytes.MetadataDir {
		if op.Kind == engine.OpSyncFile {
			o.syncedMetadata(n)
		}
		return
	}
	switch r := n.byDir[dir]; {
	case r == nil:
	case op.Kind == engine.OpAppend || op.Kind == engine.OpWriteAt:
		o.appended(n, r, op.Data[:op.N])
	case op.Kind == engine.OpTruncate || op.Kind == engine.OpRename || op.Kind == engine.OpRemove || op.Kind == engine.OpCreate:
		o.reread(n, r)
	}
}

// noteCleaned reports the last step of a compaction: the new segment gets its final name.
func (o *Observer) noteCleaned(n *node, path string, op *engine.DiskOp) {
	final, swapped := strings.CutSuffix(path, ".swap")
	if !swapped || op.Kind != engine.OpRename || op.Err != nil {
		return
	}
	if dir, base, isSegment := bytes.SplitPath(final); isSegment && n.byDir[dir] != nil {
		o.emit(n.id, view.LogCleaned{TP: n.byDir[dir].TP, To: base})
	}
}

func batchOf(b bytes.Batch) view.Batch {
	return view.Batch{Base: b.Base, Last: b.Last, LeaderEpoch: b.LeaderEpoch, CRC: b.CRC, Control: b.Control()}
}

// open reads the log with which a replica starts.
func (o *Observer) open(n *node, r *view.Replica) {
	if !o.plan.Engine.KafkaLogs {
		return
	}
	segments := bytes.Segments(o.disk, n.id, dirOf(r.TP))
	log := bytes.DecodeLog(segments)
	if len(segments) > 0 {
		r.LogStart, r.LEO = segments[0].Base, log.End(segments[0].Base)
		if log.Tail == nil {
			r.LEO = max(r.LEO, segments[len(segments)-1].Base)
		}
	}
	o.emit(n.id, view.LogOpened{TP: r.TP, Start: r.LogStart, End: r.LEO, Batches: xslices.Map(log.Batches, batchOf)})
}

func (o *Observer) appended(n *node, r *view.Replica, data []byte) {
	for len(data) > 0 {
		b, err := bytes.Decode(data)
		if err != nil { // a short write has split the batch
			o.reread(n, r)
			break
		}
		epoch := epochOf{r.TP, b.LeaderEpoch}
		if _, known := o.writers[epoch]; !known { // the leader writes first
			o.writers[epoch] = n.id
		}
		if b.LeaderEpoch > r.LeaderEpoch {
			o.learn(n)
		}
		leads := o.writers[epoch] == n.id && b.LeaderEpoch >= r.LeaderEpoch
		r.LEO = b.Last + 1
		o.emit(n.id, view.Appended{TP: r.TP, Batch: batchOf(b), AsLeader: leads, Data: data[:b.Len], Producer: view.ProducerBatch{
			ID: b.ProducerID, Epoch: b.ProducerEpoch, First: b.BaseSequence, Last: b.BaseSequence + int32(b.Last-b.Base), Transactional: b.Transactional(), TimestampMs: b.MaxTimestamp,
		}})
		if leads {
			o.followMarkers(n, r.TP, &b)
		}
		data = data[b.Len:]
	}
	o.commitAlone(n, r)
}

// reread finds the start and the end of a log whose segments have changed.
func (o *Observer) reread(n *node, r *view.Replica) {
	segments := bytes.Segments(o.disk, n.id, dirOf(r.TP))
	if len(segments) == 0 {
		return
	}
	last := segments[len(segments)-1:]
	log, was := bytes.DecodeLog(last), *r
	r.LogStart, r.LEO = segments[0].Base, log.End(last[0].Base)
	if r.HW = min(r.HW, r.LEO); r.LEO < was.LEO {
		o.emit(n.id, view.Truncated{TP: r.TP, To: r.LEO, End: was.LEO, Leader: r.Leading, LeaderEpoch: r.LeaderEpoch, LogStart: r.LogStart})
	}
	if r.LogStart > was.LogStart {
		o.emit(n.id, view.LogStartMoved{TP: r.TP, LeaderEpoch: r.LeaderEpoch, From: was.LogStart, To: r.LogStart})
	}
	r.LogStart = max(r.LogStart, min(was.LogStart, r.LEO)) // see sawLogStart
}
