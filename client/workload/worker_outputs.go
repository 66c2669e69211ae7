package workload

import (
	"trial/checks/history"
	"trial/client"
	"trial/client/internal/pending"
	"trial/clock"
)

// write writes the output of one input.
func (w *worker) write(in pending.Input) {
	t, _ := w.p.Cluster().Topic(w.topicName(w.cfg.Output))
	w.counter++
	id := history.MakeID(w.p.Instance, w.counter)
	m := &client.Message{Topic: t.Name, Partition: int32((int64(in.Partition) + in.Offset%int64(t.Partitions)) % int64(t.Partitions)), TimestampMs: w.h.WallMs()}
	special := w.choose(&w.cfg.DataSettings, true)
	m.Key = w.run.keyFor(t.Name, uint64(id), special.Key)
	special.Fill(m, w.run.InValue(id), t.ID, w.cfg.RecordBytes)
	w.unacknowledged++
	p := w.p
	m.Done = func(_ *client.Message, r client.Result) {
		if p != w.p {
			return
		}
		w.unacknowledged--
		if !w.awaitsOutputs() {
			return
		}
		if r.Outcome == history.OK {
			if w.revoke != nil {
				w.draining = w.h.Now()
			}
			w.processed(in)
		} else {
			w.retry(in)
		}
	}
	w.p.Send(m, history.Event{Txn: w.txn, From: in.Record, Offset: in.Offset})
}

// processLater passes a record to another thread. For the consumer it counts as processed, so its
// offset may be committed.
func (w *worker) processLater(in pending.Input) {
	w.processed(in)
	w.pool.add(in, w.jittered(max(w.cfg.Think, clock.Millisecond)))
}

// writeLater writes the output of a record that another thread has processed. If the application
// has made new clients, they first need the metadata of the output topic.
func (w *worker) writeLater(in pending.Input) {
	if !w.hasTopics(w.p.Cluster(), w.topicName(w.cfg.Output)) {
		w.pool.add(in, 50*clock.Millisecond)
		return
	}
	w.write(in)
}

// retry writes an output again after the usual back-off.
func (w *worker) retry(in pending.Input) {
	w.unacknowledged++
	if w.failedOutputs = append(w.failedOutputs, in); len(w.failedOutputs) == 1 {
		w.h.SetTimer(&w.retryTimer, w.h.Now().Add(w.backoff()))
	}
}

// writeAgain writes the outputs that failed, unless another member owns their inputs by now.
func (w *worker) writeAgain() {
	redo := w.failedOutputs
	w.failedOutputs = nil
	for _, in := range redo {
		w.unacknowledged--
		switch o := w.find(in.TopicPartition); {
		case o == nil || o.Session != in.Session:
		case w.stopped:
			w.outputLost = true
		default:
			w.write(in)
		}
	}
}

// processed notes that an input is completely processed, unless another member owns its partition.
// The history gets the event when all earlier inputs of the partition are processed, too.
func (w *worker) processed(in pending.Input) {
	for _, o := range w.inputs.Finish(in) {
		w.Add(history.Event{
			Kind: history.Processed, Group: int32(w.cfg.Group), Session: o.Session, Topic: history.TopicID(o.TopicID), Partition: o.Partition,
			Offset: o.Offset, Record: o.Record,
		})
	}
}

// backoff returns the time before an output is written again.
func (w *worker) backoff() clock.Duration {
	d := 100 * clock.Millisecond // Kafka's retry.backoff.ms
	override(&d, w.common.Retry)
	return d
}
