package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/plog"
	"trial/internal/kafka/record"
)

// recompression is the work on one batch of a produce request before it can be appended. A
// compressed batch is decompressed and checked. A batch whose codec is not the
// topic's compression.type is compressed again (LogValidator). Kafka does this on
// its request handler threads; here it runs outside the event loop.
type recompression struct {
	slot  *produceSlot
	topic *image.Topic
	batch record.Batch // in the request's frame

	recompress bool // compress the batch with codec
	codec      record.Codec
	level      int

	rules     plog.Rules // of the topic
	large     bool       // runLarge must follow
	inspected bool
	look      plog.Look
	out       record.Batch // the recompressed batch, nil if the original one is appended
}

// recompressionOf returns the work for the batch of a slot, nil if there is none.
func recompressionOf(s *produceSlot, topic *image.Topic, c *topicConf, data []byte) *recompression {
	b := record.Batch(data)
	again := !c.keepCodec && b.Codec() != c.codec
	if b.Codec() == record.None && !again {
		return nil
	}
	// The log rejects these batches without reading their records.
	if !b.Codec().Known() || b.Magic() != 2 || len(data) > int(c.log.MaxMessageBytes) {
		return nil
	}
	return &recompression{slot: s, topic: topic, batch: b, recompress: again, codec: c.codec, level: c.level}
}

// run decompresses and checks the batch, and compresses it again.
func (w *recompression) run(t *recompressor) {
	if w.batch.Check() != nil {
		return // the log repeats this check and returns the error
	}
	w.inspected = true
	records := w.look.Inspect(w.batch, &w.rules, partitionDir(w.topic.Name, w.slot.out.Partition), t.records)
	if w.batch.Codec() != record.None {
		t.records = records
	}
	if w.large = records == nil && w.recompress; w.large {
		return
	}
	if w.look.Code == 0 && w.recompress {
		w.out = w.batch.Recompress(nil, records, w.codec, w.level)
	}
}

// runLarge compresses a batch whose records need much memory.
func (w *recompression) runLarge() {
	records := w.look.Whole(w.batch, &w.rules, partitionDir(w.topic.Name, w.slot.out.Partition))
	if w.look.Code == 0 {
		w.out = w.batch.Recompress(nil, records, w.codec, w.level)
	}
}

// recompressor has the memory for one job.
type recompressor struct {
	records []byte // decompressed
}

// Limits for the recompressors of a broker: their number, and the size of the buffer
// that each one keeps.
const (
	maxRecompressors      = 8
	maxRecompressorBuffer = 4 << 20
)

// recompressors has the unused recompressors of the broker, and the requests that wait for one.
type recompressors struct {
	free    []*recompressor
	made    int
	waiting []*delayedProduce
	large   []*delayedProduce // requests with large records run one at a time; the first one is in progress
}

// recompress starts the work of a request, and submits its batches afterwards. All
// batches of the request are submitted together, so that they are appended in their
// order.
func (b *Broker) recompress(op *delayedProduce) {
	op.r.pin()
	r := &b.recompressors
	switch n := len(r.free); {
	case n > 0:
		t := r.free[n-1]
		r.free = r.free[:n-1]
		b.offload(t, op)
	case r.made < maxRecompressors:
		r.made++
		b.offload(&recompressor{}, op)
	default:
		r.waiting = append(r.waiting, op)
	}
}

func (b *Broker) offload(t *recompressor, op *delayedProduce) {
	job := &engine.Job{Run: func() {
		for _, w := range op.work {
			w.run(t)
		}
	}}
	for _, w := range op.work {
		job.Bytes += int64(len(w.batch))
	}
	job.Done = func() {
		if cap(t.records) > maxRecompressorBuffer {
			t.records = nil
		}
		if r := &b.recompressors; len(r.waiting) > 0 {
			next := r.waiting[0]
			r.waiting = append(r.waiting[:0], r.waiting[1:]...)
			b.offload(t, next)
		} else {
			r.free = append(r.free, t)
		}
		if !slices.ContainsFunc(op.work, func(w *recompression) bool { return w.large }) {
			op.submitRecompressed()
			return
		}
		b.recompressors.large = append(b.recompressors.large, op)
		if len(b.recompressors.large) == 1 {
			b.recompressLarge()
		}
	}
	b.h.Offload(job)
}

// recompressLarge completes the work of the first request with large records.
func (b *Broker) recompressLarge() {
	op := b.recompressors.large[0]
	job := &engine.Job{Run: func() {
		for _, w := range op.work {
			if w.large {
				w.runLarge()
			}
		}
	}}
	for _, w := range op.work {
		job.Bytes += int64(len(w.batch))
	}
	job.Done = func() {
		b.recompressors.large = slices.Delete(b.recompressors.large, 0, 1)
		op.submitRecompressed()
		if len(b.recompressors.large) > 0 {
			b.recompressLarge()
		}
	}
	b.h.Offload(job)
}

// submitRecompressed submits the processed batches. The topic or the partition may have been
// deleted meanwhile.
func (op *delayedProduce) submitRecompressed() {
	work, b := op.work, op.r.b
	op.work = nil
	byID := op.r.body.(*kmsg.ProduceRequest).Version >= 13
	op.left++ // no response before all batches are submitted
	for _, w := range work {
		s := w.slot
		topic, code := b.topicOf(w.topic.Name, w.topic.ID, byID)
		var p *hosted
		if code == 0 {
			p, code = b.partitionOf(topic, s.out.Partition)
		}
		if code != 0 {
			op.refuse(s, topic, code)
			continue
		}
		data := w.batch
		if w.out != nil {
			b.h.Probe("broker.recompressed")
			data = w.out
		}
		op.r.pin()
		s.part, s.w.Tag, s.w.Done, s.w.Written = p.part, s, onProduced, op.written
		if w.inspected {
			s.w.Look = &w.look
		}
		p.part.Produce(&s.w, data, op.acks)
	}
	op.r.submitted()
	op.startTimer()
	op.r.unpin(1)
	op.slotDone()
}
