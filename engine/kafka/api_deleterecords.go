package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
	"trial/engine/timers"
)

// delayedDeleteRecords is a DeleteRecords request that waits for replicas (DelayedDeleteRecords).
type delayedDeleteRecords struct {
	r     *request
	resp  *kmsg.DeleteRecordsResponse
	slots []deleteSlot
	left  int // slots without a result
	timer engine.Timer
}

// deleteSlot is one partition of a DeleteRecords request.
type deleteSlot struct {
	w    replica.DeleteWaiter
	part *replica.Partition // nil: the result is known
	out  *kmsg.DeleteRecordsResponseTopicPartition
}

// handleDeleteRecords answers DeleteRecords 0-2 (KafkaApis.handleDeleteRecordsRequest,
// ReplicaManager.deleteRecords): the leader of each partition raises its log start
// offset and responds when the log start offset of every live replica has reached it.
func handleDeleteRecords(r *request) {
	req := r.body.(*kmsg.DeleteRecordsRequest)
	op := &delayedDeleteRecords{r: r, resp: kmsg.NewPtrDeleteRecordsResponse(), left: 1} // one for this function
	op.resp.Version = req.Version
	op.resp.Topics = make([]kmsg.DeleteRecordsResponseTopic, len(req.Topics))
	n := 0
	for i := range req.Topics {
		n += len(req.Topics[i].Partitions)
	}
	op.slots = make([]deleteSlot, 0, n)
	for i := range req.Topics {
		t, out := &req.Topics[i], &op.resp.Topics[i]
		out.Topic = t.Topic
		out.Partitions = make([]kmsg.DeleteRecordsResponseTopicPartition, len(t.Partitions))
		topic, code := r.b.topicOf(t.Topic, [16]byte{}, false)
		for j := range t.Partitions {
			op.slots = append(op.slots, deleteSlot{out: &out.Partitions[j]})
			op.delete(&op.slots[len(op.slots)-1], topic, &t.Partitions[j], code)
		}
	}
	if op.left > 1 {
		op.timer.Class, op.timer.Fire = timers.DeleteRecordsPurgatory, op.expire
		r.b.h.SetTimer(&op.timer, r.arrived.Add(clock.Ms(int64(max(req.TimeoutMillis, 0)))))
	}
	op.slotDone()
}

// delete starts the deletion in one partition, or sets its error.
func (op *delayedDeleteRecords) delete(s *deleteSlot, topic *image.Topic, in *kmsg.DeleteRecordsRequestTopicPartition, code int16) {
	*s.out = kmsg.NewDeleteRecordsResponseTopicPartition()
	s.out.Partition, s.out.LowWatermark = in.Partition, -1
	var p *hosted
	if code == 0 {
		p, code = op.r.b.partitionOf(topic, in.Partition)
	}
	if code != kerr.UnknownTopicOrPartition.Code && internalTopic(topic.Name) {
		code = kerr.InvalidTopicException.Code
	}
	if code != 0 {
		s.out.ErrorCode = code
		return
	}
	op.left++
	s.part = p.part
	s.w.Done = func(w *replica.DeleteWaiter) {
		s.part = nil
		s.out.ErrorCode, s.out.LowWatermark = w.Code, w.Low
		op.slotDone()
	}
	p.part.DeleteRecords(&s.w, in.Offset)
}

// expire ends the wait for replicas, because timeout.ms has passed.
func (op *delayedDeleteRecords) expire() {
	for i := range op.slots {
		if s := &op.slots[i]; s.part != nil {
			s.part.ExpireDelete(&s.w)
		}
	}
}

// slotDone counts one result. After the last one it sends the response.
func (op *delayedDeleteRecords) slotDone() {
	if op.left--; op.left > 0 {
		return
	}
	op.r.b.h.StopTimer(&op.timer)
	if !op.r.dropped() {
		op.r.reply(op.resp)
	}
}
