package workload

import (
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// sharerOutputs is the part of a sharer that writes one output for each input.
type sharerOutputs struct {
	p       *RecordedProducer
	counter uint64
	busy    bool // with the records of a poll; the program does not stop meanwhile
}

func (w *sharer) bootOutputs() (err error) {
	if w.cfg.Output == 0 {
		return nil
	}
	w.outputs.p, err = NewRecordedProducer(w.h, w.run.History, w.run.Instance(), w.producerConfig(&SendSettings{}))
	return err
}

// copy writes the outputs for the records of a poll, and accepts them in the order of the promise.
func (w *sharer) copy(records []*client.ShareRecord) {
	c, name := w.outputs.p.Cluster(), w.topicName(w.cfg.Output)
	c.Want(name)
	if _, known := c.Topic(name); !known {
		w.after(50*clock.Millisecond, func() { w.copy(records) })
		return
	}
	if w.outputs.busy = true; w.cfg.Promise != AtMostOnce {
		w.writeAll(records, func() { w.acknowledge(records) })
		return
	}
	for _, r := range records {
		if w.cfg.Explicit {
			_ = w.k.Acknowledge(r, client.Accept) // it is from the last poll
		}
	}
	w.k.Commit(func(results []client.ShareResult) {
		for _, x := range results { // another member may get the records whose acknowledgement has failed
			records = slices.DeleteFunc(records, func(r *client.ShareRecord) bool { return x.Err != nil && slices.Contains(x.Records, r) })
		}
		w.writeAll(records, w.poll)
	})
}

// writeAll calls then when each output has its result, unless the consumer has ended or the program stops.
func (w *sharer) writeAll(records []*client.ShareRecord, then func()) {
	k, left := w.k, len(records)+1
	done := func() {
		if left--; left > 0 || w.k != k {
			return
		}
		if w.endCopy(); w.stop == nil {
			then()
		}
	}
	for _, r := range records {
		w.write(r, done)
	}
	done()
}

// endCopy lets a program stop that has waited for its outputs.
func (w *sharer) endCopy() {
	waited := w.outputs.busy && w.stop != nil
	if w.outputs.busy = false; waited {
		w.close(w.stop)
	}
}

// write writes the output of one input. With AtLeastOnce it repeats that until it succeeds.
func (w *sharer) write(in *client.ShareRecord, done func()) {
	o := &w.outputs
	t, _ := o.p.Cluster().Topic(w.topicName(w.cfg.Output))
	o.counter++
	m := &client.Message{Topic: t.Name, Partition: int32((int64(in.Partition) + in.Offset) % int64(t.Partitions)), TimestampMs: w.h.WallMs()}
	plain := w.choose(&DataSettings{}, true)
	id := history.MakeID(o.p.Instance, o.counter)
	m.Key = w.run.keyFor(t.Name, uint64(id), plain.Key)
	plain.Fill(m, w.run.InValue(id), t.ID, w.cfg.RecordBytes)
	m.Done = func(_ *client.Message, r client.Result) {
		if r.Outcome == history.OK || w.cfg.Promise == AtMostOnce {
			done()
			return
		}
		w.h.SetTimer(&engine.Timer{Class: timers.Application, Fire: func() { w.write(in, done) }}, w.h.Now().Add(100*clock.Millisecond))
	}
	o.p.Send(m, history.Event{From: Observed(history.Delivered, &in.Record).Record, Offset: in.Offset})
}
