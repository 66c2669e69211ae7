package client

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/internal/kafka/record"
)

// produceTopicIDs is the first version of Produce with topic ids instead of names.
const produceTopicIDs = 13

// produceTxnV1 is the last version of Produce that does not add partitions to the transaction
// (KIP-890).
const produceTxnV1 = 11

// produceCall is one Produce request in flight. When it has ended, the next request uses its memory.
type produceCall struct {
	p       *Producer
	batches []*batch
	queues  []*sendQueue
	call    call
	req     kmsg.ProduceRequest
	resp    kmsg.ProduceResponse
}

// newCall returns a call without batches.
func (p *Producer) newCall() *produceCall {
	if n := len(p.freeCalls); n > 0 {
		pc := p.freeCalls[n-1]
		p.freeCalls = p.freeCalls[:n-1]
		return pc
	}
	pc := &produceCall{p: p}
	pc.call = call{req: &pc.req, resp: &pc.resp, done: pc.onReply}
	return pc
}

// recycle keeps the memory of a call that has ended. Nothing refers to its response any more.
func (pc *produceCall) recycle() {
	clear(pc.batches)
	pc.batches, pc.queues = pc.batches[:0], pc.queues[:0]
	pc.p.freeCalls = append(pc.p.freeCalls, pc)
}

// sendAll sends as many requests to each broker as its connection accepts.
func (p *Producer) sendAll() {
	for _, t := range p.topics {
		p.updateWeights(t)
	}
	stale := false
	for _, q := range p.queues {
		if len(q.waiting) == 0 {
			continue
		}
		if _, _, ok := p.leaderOf(q); !ok {
			stale = true
		}
	}
	if stale {
		p.c.meta.request()
	}
	for i := 0; i < len(p.c.brokers) && !p.closed; i++ {
		n := p.c.brokers[i]
		for !p.closed && p.sendTo(n) {
		}
	}
}

// sendTo sends one request with at most one batch for each partition that n leads. It reports
// whether there was something to send.
func (p *Producer) sendTo(n *node) bool {
	if n.removed || n.load() >= p.cfg.MaxInFlight && n.conn != nil || !p.hasSendable(n) {
		return false
	}
	if !p.c.Ready(n.id) {
		return false // the client runs again when the connection is ready
	}
	call := p.newCall()
	size, from := 0, n.drain
	for i := range p.queues {
		at := (from + i) % len(p.queues)
		q := p.queues[at]
		if !p.leads(n, q) {
			continue
		}
		n.drain = at
		b, stop := p.head(q)
		if stop {
			break
		}
		if b == nil || p.recreated(q) {
			continue
		}
		p.seal(q.topic, b)
		if size > 0 && size+b.Records.Len() > p.cfg.MaxRequestSize {
			break
		}
		size += b.Records.Len()
		q.take(0)
		q.sent = append(q.sent, b)
		call.batches, call.queues = append(call.batches, b), append(call.queues, q)
	}
	if len(call.batches) == 0 {
		call.recycle()
		return false
	}
	p.transmit(n, call)
	return true
}

// leads reports whether n is the leader of a partition in the producer's metadata.
func (p *Producer) leads(n *node, q *sendQueue) bool {
	leader, _, ok := p.leaderOf(q)
	return ok && leader == n.id
}

func (p *Producer) hasSendable(n *node) bool {
	return slices.ContainsFunc(p.queues, func(q *sendQueue) bool { return len(q.waiting) > 0 && p.leads(n, q) && p.sendable(q) })
}

func (p *Producer) transmit(n *node, pc *produceCall) {
	req := &pc.req
	*req = kmsg.ProduceRequest{Topics: req.Topics[:0]}
	req.Acks = int16(p.cfg.Acks)
	req.TimeoutMillis = int32(p.cfg.RequestTimeout.Ms())
	max := int16(-1)
	if p.txn != nil {
		req.TransactionID, max = &p.txn.id, p.txn.maxVersion(produceTxnV1)
	}
	for i, b := range pc.batches {
		q := pc.queues[i]
		p.prepare(q, b)
		if q.id == (TopicID{}) {
			if max < 0 || max >= produceTopicIDs {
				max = produceTopicIDs - 1
			}
		}
		rt := produceTopic(req, q)
		rp := kmsg.NewProduceRequestTopicPartition()
		rp.Partition, rp.Records = q.partition, b.Records.Batch()
		rt.Partitions = append(rt.Partitions, rp)
	}
	oneWay := p.cfg.Acks == AcksNone
	pc.call.timeout, pc.call.max, pc.call.deadline, pc.call.oneWay = p.cfg.RequestTimeout, max, 0, oneWay
	p.c.submit(n.id, &pc.call)
	p.observe(pc)
	if oneWay {
		if n.conn != nil && slices.Contains(n.conn.waiting, &pc.call) { // the connection authenticates again first (KIP-368)
			pc.outliveBatches()
		}
		for i, b := range pc.batches {
			pc.queues[i].removeSent(b)
			p.completeBatch(pc.queues[i], b, history.OK, -1, nil)
			p.recycle(b)
		}
	}
}

// outliveBatches makes a request with acks=0 independent of its batches, which are complete and will be reused.
func (pc *produceCall) outliveBatches() {
	pc.call.done = func(*Reply) {}
	for _, t := range pc.req.Topics {
		for i := range t.Partitions {
			t.Partitions[i].Records = slices.Clone(t.Partitions[i].Records)
		}
	}
}

// prepare prepares b for an attempt.
func (p *Producer) prepare(q *sendQueue, b *batch) {
	b.closed = true
	b.Attempt()
	_, b.EpochAt, _ = p.leaderOf(q)
	b.topicID = q.id
	if p.cfg.EnableIdempotence && !b.Sequenced {
		b.SetSequence(q.seq.ProducerID, q.seq.Epoch, q.seq.Next)
		if p.txn != nil {
			b.Records.SetTransactional()
		}
		q.seq.Next = b.NextSeq()
		b.ordinal = q.numbered
		q.numbered++
	}
}

func (p *Producer) observe(pc *produceCall) {
	if p.cfg.OnAttempt == nil {
		return
	}
	for _, b := range pc.batches {
		a := Attempt{Renumbered: b.Renumbered, Disputed: b.Disputed, Again: b.Attempts > 1, Careful: p.cfg.Careful, ProducerEpoch: -1, Sequence: -1, Batch: -1}
		if b.Disputed {
			a.disputedIn = b.RefusedAt
		}
		for i, m := range b.msgs {
			if b.Sequenced {
				a.ProducerEpoch, a.Sequence, a.Batch = b.Epoch, record.AddSequence(b.Seq, int32(i)), b.Seq
			}
			p.cfg.OnAttempt(m, a)
		}
	}
}

func produceTopic(req *kmsg.ProduceRequest, q *sendQueue) *kmsg.ProduceRequestTopic {
	for i := range req.Topics {
		if req.Topics[i].Topic == q.topic.name {
			return &req.Topics[i]
		}
	}
	rt := kmsg.ProduceRequestTopic{Topic: q.topic.name, TopicID: q.id}
	n := len(req.Topics)
	if n < cap(req.Topics) { // use the memory of the partitions of an earlier request
		rt.Partitions = req.Topics[:n+1][n].Partitions[:0]
	}
	req.Topics = append(req.Topics, rt)
	return &req.Topics[n]
}

// onReply handles the response to one Produce request.
func (pc *produceCall) onReply(r *Reply) {
	p := pc.p
	if p.cfg.Acks == AcksNone {
		return // the batches were completed when the request was handed to the network
	}
	resp, _ := r.Resp.(*kmsg.ProduceResponse)
	if resp != nil {
		for i := range resp.Brokers {
			b := &resp.Brokers[i]
			p.c.addBroker(b.NodeID, address(b.Host, b.Port))
		}
	}
	for i, b := range pc.batches {
		if p.closed {
			return
		}
		q := pc.queues[i]
		q.removeSent(b)
		a := produceResult{code: codeNetworkException, base: -1, logStart: -1, leader: -1, epochOf: -1}
		switch {
		case r.Err == ErrNoVersion:
			a.code = codeUnsupportedVersion
		case r.Err == ErrRequestTimeout:
			a.code = codeRequestTimedOut // KAFKA-14317
		case r.Err == nil && resp != nil:
			a = findResult(resp, q, b.topicID)
		}
		p.onResult(q, b, a)
	}
	pc.recycle()
}

// produceResult is the response for one batch.
type produceResult struct {
	code            int16
	base, logStart  int64
	leader, epochOf int32
}

func findResult(resp *kmsg.ProduceResponse, q *sendQueue, id TopicID) produceResult {
	for i := range resp.Topics {
		rt := &resp.Topics[i]
		if resp.Version >= produceTopicIDs && rt.TopicID != id || resp.Version < produceTopicIDs && rt.Topic != q.topic.name {
			continue
		}
		for j := range rt.Partitions {
			if rp := &rt.Partitions[j]; rp.Partition == q.partition {
				return produceResult{
					code: rp.ErrorCode, base: rp.BaseOffset, logStart: rp.LogStartOffset,
					leader: rp.CurrentLeader.LeaderID, epochOf: rp.CurrentLeader.LeaderEpoch,
				}
			}
		}
	}
	return produceResult{code: codeNetworkException, base: -1, logStart: -1, leader: -1, epochOf: -1}
}

// onResult completes a batch or queues it for another attempt.
func (p *Producer) onResult(q *sendQueue, b *batch, a produceResult) {
	outcome := produceOutcome(a.code, b.Attempts == 1)
	b.Answered(a.code, outcome)
	if p.cfg.Careful && a.code == codeMessageTooLarge {
		b.Unknown = false // no attempt was appended, unless max.message.bytes has been lowered since
	}
	if staleMetadata(a.code) && !p.c.hint(p.c.topic(q.topic.name), q.partition, a.leader, a.epochOf) {
		p.c.meta.request()
	}
	if outcome == history.OK {
		if b.Sequenced && q.seq.ProducerID >= 0 && !(p.cfg.Careful && (b.ProducerID != q.seq.ProducerID || b.Epoch != q.seq.Epoch)) {
			q.seq.Acked(&b.Batch, a.base)
		}
		if a.code == codeDuplicateSequence {
			p.h.Probe("client.produce.duplicate")
			a.base = -1
		}
		if !b.done {
			p.completeBatch(q, b, history.OK, a.base, nil)
		} else if t, known := p.c.Topic(q.topic.name); known && p.h.Observed() {
			p.h.Emit(history.AckedLate{Topic: history.TopicID(t.ID), Partition: q.partition})
		}
		p.recycle(b)
		return
	}
	if b.done { // completed while in flight
		p.h.Probe("client.produce.late")
		p.recycle(b)
		return
	}
	if a.code == codeMessageTooLarge && len(b.msgs) > 1 {
		p.splitBatch(q, b)
		return
	}
	late := !p.h.Now().Before(b.created.Add(p.cfg.DeliveryTimeout))
	adjust := b.Attempts <= p.cfg.Retries
	if !late && adjust && p.mayRetry(q, b, a) {
		p.h.Probe("client.produce.retried")
		b.retried = true
		b.retryAt = p.h.Now().Add(backoff(p.cfg.RetryBackoff, p.cfg.RetryBackoffMax, int(b.Attempts-1), p.rng))
		q.requeue(b)
		return
	}
	p.failBatch(q, b, kafkaError(a.code), adjust)
	p.recycle(b)
}
