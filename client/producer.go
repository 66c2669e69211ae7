package client

import (
	"cmp"
	"slices"
	"sort"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client/internal/sequence"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// Producer sends records. It collects messages in a batch per partition until the batch is full or
// linger.ms has passed. The batches of one partition are sent in order.
type Producer struct {
	h   engine.Host
	cfg ProducerConfig
	c   *Cluster
	rng *engine.Stream

	topics []*sendTopic // by name
	queues []*sendQueue // in the order of their first message
	free   []*batch

	freeCalls []*produceCall // for the next requests

	txn      *txn  // nil without a transactional id
	pid      int64 // -1: none yet
	epoch    int16
	pidAsked bool
	pidFails int
	pidAt    clock.Instant
	bump     bool // a new producer epoch is needed

	buffered    int  // bytes of buffer.memory in use
	exhausted   bool // the latest message found no room
	wanted      int  // bytes that a message without room needed; 0 after OnSpace
	outstanding int  // messages without a result
	flushing    bool
	flushed     []func()
	closed      bool
	timer       engine.Timer
	wakeAt      clock.Instant
}

// NewProducer makes a producer. It connects at the first message.
func NewProducer(h engine.Host, cfg ProducerConfig) (*Producer, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c, err := NewCluster(h, cfg.Config)
	if err != nil {
		return nil, err
	}
	p := &Producer{h: h, cfg: cfg, c: c, rng: h.Stream(cfg.Stream + ".producer"), pid: -1, epoch: -1, wakeAt: clock.Never}
	if cfg.TransactionalID != "" {
		p.txn = newTxn(p)
	}
	p.timer.Class, p.timer.Fire = timers.Sender, p.onTimer
	c.onChange = p.run
	return p, nil
}

// Cluster is the producer's own view of the cluster.
func (p *Producer) Cluster() *Cluster { return p.c }

// Outstanding returns the number of messages that have no result yet.
func (p *Producer) Outstanding() int { return p.outstanding }

// Buffered returns the buffer memory in use, in bytes.
func (p *Producer) Buffered() int { return p.buffered }

// ProducerID returns the producer id and epoch in use, -1 if there are none yet.
func (p *Producer) ProducerID() (id int64, epoch int16) { return p.pid, p.epoch }

// Send accepts a message; its Done is called in a later event. If Send returns an error, the
// message was not accepted and Done is not called.
func (p *Producer) Send(m *Message) error {
	if p.closed {
		return ErrClosed
	}
	if p.tooLarge(m) {
		return ErrRecordTooLarge
	}
	if p.txn != nil && p.txn.state != txnOpen {
		return p.txn.refusal()
	}
	if !p.HasRoom(m) {
		return ErrBufferFull
	}
	p.outstanding++
	t := p.topic(m.Topic)
	if len(t.pending) > 0 || !p.enqueue(t, m) {
		deadline := p.h.Now().Add(p.cfg.MaxBlock)
		t.pending = append(t.pending, pendingMessage{m, deadline, p.c.answers})
		p.buffered += m.sizeBound()
		p.wake(deadline)
		p.c.meta.request()
	}
	return nil
}

// Flush sends all messages without waiting for linger.ms. done is called when every message has its
// result.
func (p *Producer) Flush(done func()) {
	p.flushing = true
	p.flushed = append(p.flushed, done)
	p.wake(p.h.Now())
}

// Close ends the producer at once. Messages without a result get no callback. Call Flush before to
// get all results.
func (p *Producer) Close() {
	p.closed = true
	p.h.StopTimer(&p.timer)
	if p.txn != nil {
		p.txn.close()
	}
	p.c.Close()
}

func (p *Producer) topic(name string) *sendTopic {
	i := sort.Search(len(p.topics), func(i int) bool { return p.topics[i].name >= name })
	if i == len(p.topics) || p.topics[i].name != name {
		p.topics = append(p.topics, nil)
		copy(p.topics[i+1:], p.topics[i:])
		p.topics[i] = &sendTopic{name: name, sticky: stickyPartition{at: -1}}
		p.c.Want(name)
	}
	return p.topics[i]
}

// wake makes sure that run is called at the given time or earlier.
func (p *Producer) wake(at clock.Instant) {
	if at < p.wakeAt {
		p.wakeAt = at
		p.h.SetTimer(&p.timer, at)
	}
}

func (p *Producer) onTimer() {
	p.wakeAt = clock.Never
	p.run()
}

// run does everything that can be done now. It is called after every event of the cluster and of
// the timer. Send never calls it, so a callback that sends does not recurse.
func (p *Producer) run() {
	if p.closed {
		return
	}
	p.placePending()
	p.expire()
	p.initProducerID()
	p.resolveSequences()
	if p.txn != nil {
		p.txn.abandon()
	}
	if p.ready() {
		p.sendAll()
	}
	if p.txn != nil && !p.closed {
		p.txn.run()
	}
	p.finish()
	if !p.closed {
		p.arm()
	}
}

// ready reports whether batches may be sent: an idempotent producer needs its producer id.
func (p *Producer) ready() bool { return !p.closed && (!p.cfg.EnableIdempotence || p.pid >= 0) }

// placePending moves messages into batches once the metadata has their topic. Messages that waited
// too long fail.
func (p *Producer) placePending() {
	now := p.h.Now()
	for _, t := range p.topics {
		if len(t.pending) == 0 {
			continue
		}
		placed := 0
		for placed < len(t.pending) && p.enqueue(t, t.pending[placed].m) {
			p.buffered -= t.pending[placed].m.sizeBound()
			placed++
		}
		t.pending = append(t.pending[:0], t.pending[placed:]...)
		late := 0
		for late < len(t.pending) && (!now.Before(t.pending[late].deadline) || p.c.Denied(t.name, t.pending[late].since) != nil) {
			late++
		}
		given := append([]pendingMessage(nil), t.pending[:late]...)
		t.pending = append(t.pending[:0], t.pending[late:]...)
		for _, w := range given {
			p.buffered -= w.m.sizeBound()
			err := cmp.Or(p.c.Denied(t.name, w.since), ErrUnknownTopic)
			p.complete(w.m, Result{Outcome: history.Fail, Offset: -1, LeaderEpoch: -1, Partition: w.m.Partition, Err: err, Code: codeOf(err)})
			if p.txn != nil {
				p.txn.onMessagesFailed(codeOf(err))
			}
		}
		if len(t.pending) > 0 {
			p.c.meta.request()
		}
	}
}

func (p *Producer) complete(m *Message, r Result) {
	p.outstanding--
	if m.Done != nil && !p.closed {
		m.Done(m, r)
	}
}

// completeBatch calls Done for every message of b.
func (p *Producer) completeBatch(q *sendQueue, b *batch, outcome history.Outcome, base int64, err error) {
	msgs := b.msgs
	b.msgs, b.done = nil, true
	p.release(b)
	r := Result{
		Outcome: outcome, Offset: -1, TopicID: b.topicID, Partition: q.partition,
		Err: err, Code: codeOf(err), Attempts: b.Attempts, Renumbered: b.Renumbered || b.Disputed,
		LeaderEpoch: -1,
	}
	if b.Attempts > 0 {
		r.LeaderEpoch = b.EpochAt
	}
	for i, m := range msgs {
		if base >= 0 {
			r.Offset = base + int64(i)
		}
		p.complete(m, r)
	}
	b.completed = msgs
}

// failBatch completes b without an acknowledgement. For adjust see failed.
func (p *Producer) failBatch(q *sendQueue, b *batch, err error, adjust bool) {
	outcome := outcomeOf(b)
	switch {
	case !b.Sequenced || err == ErrAborted:
	case p.cfg.Careful:
		q.seq.OnFailed(&b.Batch, outcome == history.Fail)
	default:
		b.done = true // no longer in flight
		p.failed(q, b, codeOf(err), adjust)
		if err == ErrDeliveryTimeout && b.retried {
			q.seq.Expired(&b.Batch) // only after a retry: in Kafka the gap of a batch that was sent once is not noticed (Sender.failExpiredBatches)
		}
	}
	p.completeBatch(q, b, outcome, -1, err)
	if p.txn != nil && err != ErrAborted {
		p.txn.onMessagesFailed(codeOf(err))
	}
}

// expire fails batches whose delivery.timeout.ms has passed, and those whose topic was deleted and
// created again.
func (p *Producer) expire() {
	now := p.h.Now()
	for i := 0; i < len(p.queues); i++ {
		q := p.queues[i]
		gone := p.recreated(q)
		for n := 0; n < len(q.waiting); {
			b := q.waiting[n]
			late := !now.Before(b.created.Add(p.cfg.DeliveryTimeout))
			if !late && !gone {
				n++
				continue
			}
			q.take(n)
			err := ErrDeliveryTimeout
			if !late {
				err = ErrTopicRecreated
			}
			p.failBatch(q, b, err, false)
			p.recycle(b)
		}
		expired := func(b *batch) bool { return !b.done && !now.Before(b.created.Add(p.cfg.DeliveryTimeout)) }
		if slices.ContainsFunc(q.sent, expired) {
			for _, b := range slices.Clone(q.sent) {
				if expired(b) {
					p.h.Probe("client.produce.expired")
					b.Unknown = true
					p.failBatch(q, b, ErrDeliveryTimeout, false)
				}
			}
		}
		if gone && len(q.sent) == 0 {
			p.adoptTopic(q)
		}
	}
}

// recreated reports whether a careful producer must not send the batches of q, because the topic
// was deleted and created again. Java's client sends them to the new topic of the same name, with
// the same sequence numbers (Sender.topicIdsForBatches).
func (p *Producer) recreated(q *sendQueue) bool {
	t := p.topicMeta(q.topic)
	if t == nil || t.id == q.id || t.id == (TopicID{}) {
		return false
	}
	if !p.cfg.Careful {
		q.id = t.id
		return false
	}
	return q.id != (TopicID{})
}

// topicMeta returns the metadata of a topic. The producer needs them for all its queues after every event.
func (p *Producer) topicMeta(t *sendTopic) *topicMeta {
	if t.version != p.c.version {
		t.meta, t.version = p.c.topic(t.name), p.c.version
	}
	return t.meta
}

// adoptTopic assigns an empty queue to the new topic with the same name.
func (p *Producer) adoptTopic(q *sendQueue) {
	q.id = p.topicMeta(q.topic).id
	q.seq = sequence.New()
}

// initProducerID requests a producer id if there is none (KIP-98).
func (p *Producer) initProducerID() {
	if !p.cfg.EnableIdempotence || p.txn != nil || p.pid >= 0 || p.pidAsked || p.outstanding == 0 {
		return
	}
	if now := p.h.Now(); now.Before(p.pidAt) {
		return
	}
	p.pidAsked = true
	req := kmsg.NewPtrInitProducerIDRequest()
	req.ProducerID, req.ProducerEpoch = -1, -1
	p.c.DoAny(req, p.onProducerID)
}

func (p *Producer) onProducerID(r *Reply) {
	p.pidAsked = false
	resp, ok := r.Resp.(*kmsg.InitProducerIDResponse)
	if r.Err != nil || !ok || resp.ErrorCode != codeNone || resp.ProducerID < 0 {
		p.pidAt = p.h.Now().Add(backoff(p.cfg.RetryBackoff, p.cfg.RetryBackoffMax, p.pidFails, p.rng))
		p.h.Probe("client.producer-id.failed")
		p.pidFails++
		if ok && resp.ErrorCode == codeClusterAuthorization {
			p.failWaiting(kafkaError(resp.ErrorCode))
		}
		return // run is called after this
	}
	p.pid, p.epoch, p.pidFails = resp.ProducerID, resp.ProducerEpoch, 0
}

// failWaiting fails the batches of a producer that may not have a producer id (Sender.shouldHandleAuthorizationError).
func (p *Producer) failWaiting(err error) {
	for i := 0; i < len(p.queues); i++ {
		q := p.queues[i]
		for n := len(q.waiting); n > 0 && len(q.waiting) > 0; n-- { // callbacks may add batches
			b := q.waiting[0]
			q.take(0)
			p.failBatch(q, b, err, false)
			p.recycle(b)
		}
	}
}

// finish runs the callbacks that wait for an empty producer or for buffer memory.
func (p *Producer) finish() {
	p.announceSpace()
	if p.outstanding == 0 && p.flushing {
		done := p.flushed
		p.flushing, p.flushed = false, nil
		for _, f := range done {
			if f != nil && !p.closed {
				f()
			}
		}
	}
}

// arm sets the timer to the next deadline or the end of the next back-off.
func (p *Producer) arm() {
	now, at := p.h.Now(), clock.Never
	sooner := func(t clock.Instant) {
		if t > now && t < at {
			at = t
		}
	}
	for _, t := range p.topics {
		if len(t.pending) > 0 {
			sooner(t.pending[0].deadline)
		}
	}
	if p.cfg.EnableIdempotence && p.txn == nil && p.pid < 0 && p.outstanding > 0 {
		sooner(p.pidAt)
	}
	for _, q := range p.queues {
		for i, b := range q.waiting {
			if i > rememberedBatches { // the batches before are older
				break
			}
			sooner(b.created.Add(p.cfg.DeliveryTimeout))
			sooner(b.retryAt)
			sooner(b.created.Add(p.cfg.Linger))
		}
		for _, b := range q.sent {
			if !b.done {
				sooner(b.created.Add(p.cfg.DeliveryTimeout))
			}
		}
	}
	p.wake(at)
}
