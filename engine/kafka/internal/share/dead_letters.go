package share

import (
	"cmp"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/plog"
	"trial/internal/kafka/xkerr"
)

// deadLetters writes a record to the dead-letter topic for each Archiving record of a partition, and then
// archives it (KIP-1191). A retry or a new leader may write a letter twice. As in Kafka, a record is also
// archived if its letter cannot be written.
type deadLetters struct {
	p       *partition
	queue   []change
	sending bool
	backoff state.Backoff
}

const (
	letterReadBytes = 1 << 20
	letterTimeoutMs = 30_000
)

// add queues the changes that need letters.
func (d *deadLetters) add(changes []change) {
	for _, c := range changes {
		if c.Status == state.Archiving {
			d.queue = append(d.queue, c)
		}
	}
	if !d.sending {
		d.next()
	}
}

// next begins an attempt to send the first letters of the queue.
func (d *deadLetters) next() {
	if d.sending = len(d.queue) > 0 && d.p.code == 0; !d.sending {
		return
	}
	todo := d.queue
	d.queue = nil
	slices.SortStableFunc(todo, func(a, b change) int { return cmp.Compare(a.First, b.First) })
	if d.p.group.settings().CopyRecords {
		d.read(todo)
	} else {
		d.send(todo, nil, todo[len(todo)-1].Last+1)
	}
}

// read reads the first of the original records. A record that cannot be read gets a letter with only headers.
func (d *deadLetters) read(todo []change) {
	log, first, end := d.p.replica.Log(), todo[0].First, todo[len(todo)-1].Last+1
	after := func(err error) {
		if err == nil || errors.Is(err, plog.ErrTruncated) {
			d.read(todo)
		} else {
			d.send(todo, nil, end)
		}
	}
	first = max(first, log.Start())
	slice, err := log.Locate(first, letterReadBytes, d.p.replica.HW(), true)
	switch {
	case errors.Is(err, plog.ErrCold):
		log.Load(first, after)
	case slice.Len == 0:
		d.send(todo, nil, end)
	default:
		places := log.Places(slice, end-1)
		last := places[len(places)-1]
		slice.Len, slice.Next = int(last.End-slice.Pos), last.Last+1
		originals := make([]byte, slice.Len)
		log.Read(slice, originals, func(_ int, err error) {
			if err != nil {
				after(err)
				return
			}
			d.send(todo, originals, slice.Next)
		})
	}
}

// send produces one batch of letters for offsets below end.
func (d *deadLetters) send(todo []change, originals []byte, end int64) {
	p := d.p
	if p.code != 0 {
		return
	}
	t, maxBytes, err := p.env.DeadLetterTopic(p.group.settings().DeadLetterTopic)
	if t == nil {
		d.finish(todo, cmp.Or[error](err, kerr.LeaderNotAvailable), err == nil)
		return
	}
	b := letterBatch{key: p.key(), topic: p.replica.TP().Topic, nowMs: p.env.WallMs(), maxBytes: maxBytes, todo: todo}
	records := b.build(originals, end)
	d.queue = append(d.queue, b.todo...)
	index := p.tp.Partition % int32(len(t.Partitions))
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis = 13, -1, letterTimeoutMs
	req.Topics = []kmsg.ProduceRequestTopic{{TopicID: t.ID, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: index, Records: records}}}}
	p.env.Produce(t.Partitions[index].Leader, req, func(resp kmsg.Response, err error) {
		r, ok := resp.(*kmsg.ProduceResponse)
		if !ok || len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
			d.finish(b.done, cmp.Or(err, engine.ErrIO), true)
			return
		}
		code := r.Topics[0].Partitions[0].ErrorCode
		d.finish(b.done, xkerr.ErrorForCode(code), code == kerr.NotLeaderForPartition.Code)
	})
}

// finish ends an attempt.
func (d *deadLetters) finish(sent []change, err error, retry bool) {
	p := d.p
	if p.code != 0 {
		return
	}
	if retry && d.backoff.Retry(p.env, d.next) {
		d.queue = append(d.queue, sent...)
		return
	}
	if d.backoff = 0; err != nil {
		p.env.Logf(engine.Error, "share partition %q: records between the offsets %d and %d are archived without dead letters: %v",
			p.key(), sent[0].First, sent[len(sent)-1].Last, err)
	}
	for i, c := range sent {
		p.window.archive(c.First, c.Last, state.Archiving)
		sent[i].Status = state.Archived
	}
	p.store(sent, func(state.Result) {})
	d.next()
}
