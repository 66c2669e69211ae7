package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
	"trial/engine/timers"
	"trial/internal/kafka/record"
	"trial/internal/kafka/xkerr"
)

// delayedProduce is a produce request between its appends and its response.
type delayedProduce struct {
	r          *request
	resp       kmsg.ProduceResponse
	results    []kmsg.ProduceResponseTopicPartition // in resp, of all topics
	acks       int16
	slots      []produceSlot
	left       int // slots without a result
	timer      engine.Timer
	work       []*recompression // batches that must be decompressed first
	unverified []unverified

	written, expired func()
}

// produceSlot is one partition of a produce request.
type produceSlot struct {
	op   *delayedProduce
	w    replica.ProduceWaiter
	part *replica.Partition
	out  *kmsg.ProduceResponseTopicPartition
	size int

	records int
	traffic *Traffic
}

// adminClientID may write to internal topics (AdminUtils.ADMIN_CLIENT_ID).
const adminClientID = "__admin_client"

// handleProduce answers Produce 3-13 (KafkaApis.handleProduceRequest). With acks=0 there is
// no response, and an error ends the connection instead.
func handleProduce(r *request) {
	req := r.body.(*kmsg.ProduceRequest)
	op := r.conn.delayedProduce()
	op.begin(r, req)
	anonymous := lacksTransactionalID(req)
	for i := range req.Topics {
		t := &req.Topics[i]
		first := len(op.slots)
		op.resp.Topics[i] = kmsg.ProduceResponseTopic{Topic: t.Topic, TopicID: t.TopicID, Partitions: op.results[first : first+len(t.Partitions)]}
		topic, code := r.b.topicOf(t.Topic, t.TopicID, req.Version >= 13)
		if code == 0 && internalTopic(topic.Name) && (r.hdr.ClientID == nil || *r.hdr.ClientID != adminClientID) {
			code = kerr.InvalidTopicException.Code
		}
		if anonymous {
			code = kerr.TransactionalIDAuthorizationFailed.Code
		}
		for j := range t.Partitions {
			op.slots = append(op.slots, produceSlot{op: op, out: &op.results[first+j]})
			failure := code
			if r.disturbance.errors != nil && code == 0 {
				failure = r.produceError(topic.Name, t.Partitions[j].Partition)
			}
			op.produce(&op.slots[len(op.slots)-1], topic, &t.Partitions[j], failure)
		}
	}
	if len(op.unverified) > 0 {
		op.verify()
	} else if len(op.work) > 0 {
		r.b.recompress(op)
	} else {
		r.submitted()
	}
	op.startTimer()
	op.slotDone()
}

// delayedProduce returns memory for a produce request: that of the last one, unless a log still has one of
// its batches.
func (c *conn) delayedProduce() *delayedProduce {
	if op := c.produce; op != nil && op.reusable() {
		return op
	}
	if c.produce != nil && c.pipeline != nil {
		if c.produce = exchange(&c.pipeline.produces, c.produce, (*delayedProduce).reusable); c.produce != nil {
			return c.produce
		}
	}
	op := &delayedProduce{}
	op.written, op.expired = func() { op.r.unpin(1) }, op.expire
	c.produce = op
	return op
}

func (op *delayedProduce) reusable() bool { return op.left == 0 && op.r.pins == 0 }

// begin initializes the slots and the response.
func (op *delayedProduce) begin(r *request, req *kmsg.ProduceRequest) {
	n := 0
	for i := range req.Topics {
		n += len(req.Topics[i].Partitions)
	}
	op.r, op.acks, op.timer = r, req.Acks, engine.Timer{}
	op.left = n + 1 // 1 for handleProduce: no response before all batches are submitted
	op.slots = slices.Grow(op.slots[:0], n)
	op.results = slices.Grow(op.results[:0], n)[:n]
	op.resp = kmsg.ProduceResponse{Version: req.Version, Topics: slices.Grow(op.resp.Topics[:0], len(req.Topics))[:len(req.Topics)]}
}

// lacksTransactionalID reports whether a request has a transactional batch but no
// transactional id. Kafka rejects it as not authorized, even without an authorizer
// (KafkaApis.handleProduceRequest).
func lacksTransactionalID(req *kmsg.ProduceRequest) bool {
	return req.TransactionID == nil && hasTransactionalRecords(req)
}

func hasTransactionalRecords(req *kmsg.ProduceRequest) bool {
	for i := range req.Topics {
		for j := range req.Topics[i].Partitions {
			if b, _, err := record.Next(req.Topics[i].Partitions[j].Records); err == nil && b.Transactional() {
				return true
			}
		}
	}
	return false
}

// startTimer starts the timer for the wait for replicas.
func (op *delayedProduce) startTimer() {
	if req := op.r.body.(*kmsg.ProduceRequest); op.left > 1 && req.Acks == -1 {
		op.timer.Class, op.timer.Fire = timers.ProducePurgatory, op.expired
		op.r.b.h.SetTimer(&op.timer, op.r.arrived.Add(clock.Ms(int64(max(req.TimeoutMillis, 0)))))
	}
}

// produce submits the batch of one partition, or sets its error. If the batch needs a check
// of its transaction, it is submitted later.
func (op *delayedProduce) produce(s *produceSlot, topic *image.Topic, in *kmsg.ProduceRequestTopicPartition, code int16) {
	b := op.r.b
	*s.out = kmsg.NewProduceResponseTopicPartition()
	s.out.Partition, s.out.BaseOffset, s.out.LogAppendTime, s.out.LogStartOffset = in.Partition, -1, -1, -1
	var p *hosted
	if code == 0 {
		p, code = b.partitionOf(topic, in.Partition)
	}
	if code == 0 {
		s.records, code = checkRecords(in.Records, op.r.hdr.Version)
	}
	if code != 0 {
		op.refuse(s, topic, code)
		return
	}
	s.size, s.traffic = len(in.Records), p.traffic
	if !op.awaitsVerification(s, topic, in, p) {
		op.submit(s, topic, in, p)
	}
}

// submit appends a batch to its partition. If the batch must be decompressed first, it is
// appended later.
func (op *delayedProduce) submit(s *produceSlot, topic *image.Topic, in *kmsg.ProduceRequestTopicPartition, p *hosted) {
	b := op.r.b
	if w := recompressionOf(s, topic, b.topicConfig(topic.Name), in.Records); w != nil {
		w.rules = p.log.Config().Rules(b.h.WallMs())
		op.work = append(op.work, w)
		return
	}
	s.part = p.part
	s.w.Tag, s.w.Done, s.w.Written = s, onProduced, op.written
	op.r.pin()
	p.part.Produce(&s.w, in.Records, op.acks)
}

func (op *delayedProduce) refuse(s *produceSlot, topic *image.Topic, code int16) {
	s.out.ErrorCode = code
	op.addCurrentLeader(s.out, topic)
	op.slotDone()
}

// checkRecords does Kafka's checks of the records of one partition
// (ProduceRequest.validateRecords): exactly one batch of the current format, and no codec
// that the client's version does not support.
func checkRecords(data []byte, version int16) (records int, code int16) {
	b, rest, err := record.Next(data)
	if err != nil || len(rest) > 0 || b.Magic() != 2 {
		return 0, kerr.InvalidRecord.Code
	}
	if b.Codec() == record.Zstd && version < 7 {
		return 0, kerr.UnsupportedCompressionType.Code
	}
	return int(b.NumRecords()), 0
}

// onProduced stores the result of one partition.
func onProduced(w *replica.ProduceWaiter) {
	s := w.Tag.(*produceSlot)
	s.out.ErrorCode, s.out.BaseOffset = w.Code, w.Base
	s.out.LogStartOffset, s.out.LogAppendTime = w.LogStart, w.AppendTimeMs
	b := s.op.r.b
	s.traffic.countProduce(w.Code, s.size, s.records)
	if w.Code != 0 {
		if omitsLogStart(w.Code) {
			s.out.LogStartOffset = -1
		}
		if w.Refusal != nil {
			s.out.ErrorMessage = &w.Refusal.Message
			for i := range w.Refusal.Records {
				e := kmsg.NewProduceResponseTopicPartitionErrorRecord()
				e.RelativeOffset, e.ErrorMessage = w.Refusal.Records[i].Index, &w.Refusal.Records[i].Message
				s.out.ErrorRecords = append(s.out.ErrorRecords, e)
			}
		}
		s.op.addCurrentLeader(s.out, b.image.TopicByID(s.part.TP().ID))
	}
	s.op.slotDone()
}

// omitsLogStart reports whether Kafka leaves out the log start offset for this error
// (ReplicaManager.appendToLocalLog).
func omitsLogStart(code int16) bool {
	switch code {
	case kerr.NotLeaderForPartition.Code, kerr.KafkaStorageError.Code, kerr.CorruptMessage.Code, kerr.MessageTooLarge.Code,
		kerr.RecordListTooLarge.Code, kerr.InvalidRequiredAcks.Code:
		return true
	}
	return false
}

// addCurrentLeader adds the current leader to the response, so that the client needs no metadata
// request (KIP-951).
func (op *delayedProduce) addCurrentLeader(out *kmsg.ProduceResponseTopicPartition, topic *image.Topic) {
	if op.resp.Version < 10 || out.ErrorCode != kerr.NotLeaderForPartition.Code {
		return
	}
	p := topic.Partition(out.Partition)
	if p == nil {
		return
	}
	out.CurrentLeader.LeaderID, out.CurrentLeader.LeaderEpoch = p.Leader, p.LeaderEpoch
	for i := range op.resp.Brokers {
		if op.resp.Brokers[i].NodeID == p.Leader {
			return
		}
	}
	br := op.r.b.image.Broker(p.Leader)
	if host, port, ok := op.r.endpoint(br); ok {
		op.resp.Brokers = append(op.resp.Brokers, kmsg.ProduceResponseBroker{NodeID: br.ID, Host: host, Port: port, Rack: br.Rack})
	}
}

// expire ends the wait for replicas, because timeout.ms has passed.
func (op *delayedProduce) expire() {
	for i := range op.slots {
		if s := &op.slots[i]; s.part != nil {
			s.part.Expire(&s.w)
		}
	}
}

// slotDone counts one result. After the last one it sends the response.
func (op *delayedProduce) slotDone() {
	if op.left--; op.left > 0 {
		return
	}
	op.r.b.h.StopTimer(&op.timer)
	if op.r.dropped() {
		return
	}
	if op.r.b.quotas.on {
		op.r.throttleProducer()
	}
	if op.acks != 0 {
		op.r.reply(&op.resp)
		return
	}
	for i := range op.slots {
		if code := op.slots[i].out.ErrorCode; code != 0 {
			op.r.closeConnection("produce with acks=0 failed: " + xkerr.ErrorForCode(code).Error())
			return
		}
	}
	op.r.finishWithoutResponse()
}
