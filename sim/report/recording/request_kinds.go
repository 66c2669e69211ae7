package recording

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/bytes"
	"trial/checks/history"
	"trial/internal/record"
	"trial/internal/wire"
)

// described collects the parts of one request.
type described struct {
	r    *Recording
	base Request
	out  []Request
}

// about adds a part of the request, for a partition if the topic has a name or an id.
func (d *described) about(topic string, id [16]byte, partition int32, offset int64, format string, args ...any) {
	x := d.base
	if topic == "" && id != [16]byte{} {
		topic = d.r.Topic(id)
	}
	if topic != "" {
		x.Partition = fmt.Sprintf("%s-%d", topic, partition)
	}
	x.Offset, x.Fields = offset, fmt.Sprintf(format, args...)
	d.out = append(d.out, x)
}

// answer sets the result of the part for a partition, or of all parts if the topic is "" and has no id.
func (d *described) answer(topic string, id [16]byte, partition int32, code int16, format string, args ...any) {
	if topic == "" && id != [16]byte{} {
		topic = d.r.Topic(id)
	}
	name := ""
	if topic != "" {
		name = fmt.Sprintf("%s-%d", topic, partition)
	}
	found := false
	for i := range d.out {
		if x := &d.out[i]; name == "" || x.Partition == name {
			found, x.Code, x.Result = true, code, result(code, format, args...)
		}
	}
	if !found { // a fetch session: the request does not repeat its partitions
		x := d.base
		x.Partition, x.Code, x.Result = name, code, result(code, format, args...)
		d.out = append(d.out, x)
	}
}

func result(code int16, format string, args ...any) string {
	if code != 0 {
		return wire.ErrorName(code)
	}
	return fmt.Sprintf(format, args...)
}

// plain describes a request without partitions.
func (d *described) plain(code func() (int16, string), format string, args ...any) {
	d.about("", [16]byte{}, 0, -1, format, args...)
	if code != nil {
		c, text := code()
		d.answer("", [16]byte{}, 0, c, "%s", text)
	}
}

// requestKinds describe the requests that explanations can use.
var requestKinds = map[kmsg.Key]func(d *described, req kmsg.Request, resp kmsg.Response){
	kmsg.Produce:                (*described).produce,
	kmsg.Fetch:                  (*described).fetch,
	kmsg.ListOffsets:            (*described).listOffsets,
	kmsg.OffsetForLeaderEpoch:   (*described).epochEnds,
	kmsg.DeleteRecords:          (*described).deleteRecords,
	kmsg.AlterPartition:         (*described).alterPartition,
	kmsg.OffsetCommit:           (*described).offsetCommit,
	kmsg.TxnOffsetCommit:        (*described).txnOffsetCommit,
	kmsg.OffsetFetch:            (*described).offsetFetch,
	kmsg.JoinGroup:              (*described).joinGroup,
	kmsg.SyncGroup:              (*described).syncGroup,
	kmsg.Heartbeat:              (*described).heartbeat,
	kmsg.LeaveGroup:             (*described).leaveGroup,
	kmsg.DeleteGroups:           (*described).deleteGroups,
	kmsg.ConsumerGroupHeartbeat: (*described).groupHeartbeat,
	kmsg.InitProducerID:         (*described).initProducer,
	kmsg.AddPartitionsToTxn:     (*described).addPartitions,
	kmsg.EndTxn:                 (*described).endTxn,
	kmsg.WriteTxnMarkers:        (*described).markers,
	kmsg.Vote:                   (*described).vote,
}

func (d *described) produce(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.ProduceRequest)
	acks := map[int16]string{0: "acks=0", 1: "acks=1", -1: "acks=all"}[q.Acks]
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			b, _, err := record.Next(p.Records)
			if err != nil || b.CheckHeader() != nil {
				d.about(t.Topic, t.TopicID, p.Partition, -1, "a corrupt batch, %s", acks)
				continue
			}
			what := many(int64(b.NumRecords()), "record") + ", " + acks
			if b.ProducerID() >= 0 {
				what += fmt.Sprintf(", sequence %s, producer epoch %d", between(int64(b.BaseSequence()), int64(b.LastSequence())), b.ProducerEpoch())
			}
			d.about(t.Topic, t.TopicID, p.Partition, -1, "%s", what)
			x := &d.out[len(d.out)-1]
			x.Producer, x.Epoch, x.First = b.ProducerID(), b.ProducerEpoch(), b.BaseSequence()
			x.Records = recordsOf(p.Records)
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.ProduceResponse).Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "offset %d", p.BaseOffset)
			d.out[d.last(t.Topic, t.TopicID, p.Partition)].Offset = p.BaseOffset
		}
	}
}

// recordsOf returns the ids of the records in a produce request.
func recordsOf(b []byte) (ids []history.RecordID) {
	for _, batch := range bytes.DecodeLog([]bytes.Segment{{Data: b}}).Batches {
		_ = batch.Each(func(x bytes.Record) { // the broker refuses a batch that cannot be decoded
			if id, _, _, err := history.ParsePayload(x.Payload()); err == nil {
				ids = append(ids, id)
			}
		})
	}
	return ids
}

// last returns the index of the part for a partition.
func (d *described) last(topic string, id [16]byte, partition int32) int {
	if topic == "" {
		topic = d.r.Topic(id)
	}
	name := fmt.Sprintf("%s-%d", topic, partition)
	for i := range d.out {
		if d.out[i].Partition == name {
			return i
		}
	}
	return len(d.out) - 1
}

func (d *described) fetch(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.FetchRequest)
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			what := ""
			if q.ReplicaID >= 0 || q.ReplicaState.ID >= 0 {
				what = fmt.Sprintf(", epoch of its last record %d", p.LastFetchedEpoch)
				if p.LastFetchedEpoch < 0 {
					what = ", without the epoch of its last record"
				}
			}
			d.about(t.Topic, t.TopicID, p.Partition, p.FetchOffset, "from offset %d, leader epoch %d%s", p.FetchOffset, p.CurrentLeaderEpoch, what)
			d.out[len(d.out)-1].LastEpoch = p.LastFetchedEpoch
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.FetchResponse).Topics {
		for _, p := range t.Partitions {
			got := "no records"
			if first, last, ok := span(p.RecordBatches); ok {
				got = "records " + between(first, last)
				if first == last {
					got = fmt.Sprintf("record %d", first)
				}
			}
			if p.DivergingEpoch.EndOffset >= 0 && p.DivergingEpoch.Epoch >= 0 { // without records; the follower truncates its log
				d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "the logs differ: leader epoch %d ends at offset %d", p.DivergingEpoch.Epoch, p.DivergingEpoch.EndOffset)
				continue
			}
			d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "%s, high watermark %d", got, p.HighWatermark)
		}
	}
}

// span returns the first and the last offset of record batches. The last batch may be incomplete.
func span(b []byte) (first, last int64, ok bool) {
	for len(b) > 0 {
		x, rest, err := record.Next(b)
		if err != nil {
			break
		}
		if !ok {
			first = x.BaseOffset()
		}
		last, ok, b = x.LastOffset(), true, rest
	}
	return first, last, ok
}

func (d *described) listOffsets(req kmsg.Request, resp kmsg.Response) {
	for _, t := range req.(*kmsg.ListOffsetsRequest).Topics {
		for _, p := range t.Partitions {
			what := fmt.Sprintf("timestamp %d", p.Timestamp)
			switch p.Timestamp {
			case -1:
				what = "latest offset"
			case -2:
				what = "earliest offset"
			case -3:
				what = "offset with the largest timestamp"
			}
			d.about(t.Topic, [16]byte{}, p.Partition, -1, "%s", what)
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.ListOffsetsResponse).Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "offset %d, leader epoch %d", p.Offset, p.LeaderEpoch)
		}
	}
}

func (d *described) epochEnds(req kmsg.Request, resp kmsg.Response) {
	for _, t := range req.(*kmsg.OffsetForLeaderEpochRequest).Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, -1, "end of leader epoch %d", p.LeaderEpoch)
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.OffsetForLeaderEpochResponse).Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "leader epoch %d ends at offset %d", p.LeaderEpoch, p.EndOffset)
		}
	}
}

func (d *described) deleteRecords(req kmsg.Request, resp kmsg.Response) {
	for _, t := range req.(*kmsg.DeleteRecordsRequest).Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, p.Offset, "below offset %d", p.Offset)
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.DeleteRecordsResponse).Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "low watermark %d", p.LowWatermark)
		}
	}
}

func (d *described) alterPartition(req kmsg.Request, resp kmsg.Response) {
	for _, t := range req.(*kmsg.AlterPartitionRequest).Topics {
		for _, p := range t.Partitions {
			isr := p.NewISR
			for _, m := range p.NewEpochISR {
				isr = append(isr, m.BrokerID)
			}
			d.about("", t.TopicID, p.Partition, -1, "ISR %s, leader epoch %d, partition epoch %d", brokers(isr), p.LeaderEpoch, p.PartitionEpoch)
		}
	}
	if resp == nil {
		return
	}
	x := resp.(*kmsg.AlterPartitionResponse)
	if x.ErrorCode != 0 {
		d.answer("", [16]byte{}, 0, x.ErrorCode, "")
	}
	for _, t := range x.Topics {
		for _, p := range t.Partitions {
			d.answer("", t.TopidID, p.Partition, p.ErrorCode, "ISR %s, partition epoch %d", brokers(p.ISR), p.PartitionEpoch)
		}
	}
}

func brokers(ids []int32) string {
	var names []string
	for _, id := range ids {
		names = append(names, fmt.Sprintf("n%d", id))
	}
	return strings.Join(names, " ")
}

func many(n int64, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

func between(a, b int64) string {
	if a == b {
		return fmt.Sprint(a)
	}
	return fmt.Sprintf("%d to %d", a, b)
}
