package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/bytes"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/internal/text/phrase"
)

// described collects the parts of one request.
type described struct {
	r        *Recording
	base     Request
	out      []Request
	answered bool
}

// partition returns the name of a partition, or "" if its topic has neither a name nor a known id.
func (d *described) partition(topic string, id [16]byte, partition int32) string {
	if topic == "" && id != [16]byte{} {
		topic = d.r.Topic(id)
	}
	if topic == "" {
		return ""
	}
	return fmt.Sprintf("%s-%d", topic, partition)
}

// about adds a part of the request, for a partition if the topic has a name or an id.
func (d *described) about(topic string, id [16]byte, partition int32, offset int64, format string, args ...any) {
	x := d.base
	x.Partition, x.Offset, x.Fields = d.partition(topic, id, partition), offset, fmt.Sprintf(format, args...)
	d.out = append(d.out, x)
}

// answer sets the result of the part for a partition, or of all parts if the topic is "" and has no id.
func (d *described) answer(topic string, id [16]byte, partition int32, code int16, format string, args ...any) {
	name, found := d.partition(topic, id, partition), false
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
func (d *described) plain(code int16, result, format string, args ...any) {
	d.about("", [16]byte{}, 0, -1, format, args...)
	if d.answered {
		d.answer("", [16]byte{}, 0, code, "%s", result)
	}
}

// typed makes an entry of requestKinds. Without a response, describe gets an empty one.
func typed[Q kmsg.Request, R kmsg.Response](describe func(*described, Q, R)) func(*described, kmsg.Request, kmsg.Response) {
	return func(d *described, req kmsg.Request, resp kmsg.Response) {
		if d.answered = resp != nil; !d.answered {
			resp = req.ResponseKind()
		}
		describe(d, req.(Q), resp.(R))
	}
}

// requestKinds describe the requests that explanations can use.
var requestKinds = map[kmsg.Key]func(d *described, req kmsg.Request, resp kmsg.Response){
	kmsg.Produce:                typed((*described).produce),
	kmsg.Fetch:                  typed((*described).fetch),
	kmsg.ListOffsets:            typed((*described).listOffsets),
	kmsg.OffsetForLeaderEpoch:   typed((*described).epochEnds),
	kmsg.DeleteRecords:          typed((*described).deleteRecords),
	kmsg.AlterPartition:         typed((*described).alterPartition),
	kmsg.OffsetCommit:           typed((*described).offsetCommit),
	kmsg.TxnOffsetCommit:        typed((*described).txnOffsetCommit),
	kmsg.OffsetFetch:            typed((*described).offsetFetch),
	kmsg.JoinGroup:              typed((*described).joinGroup),
	kmsg.SyncGroup:              typed((*described).syncGroup),
	kmsg.Heartbeat:              typed((*described).heartbeat),
	kmsg.LeaveGroup:             typed((*described).leaveGroup),
	kmsg.DeleteGroups:           typed((*described).deleteGroups),
	kmsg.ConsumerGroupHeartbeat: typed((*described).groupHeartbeat),
	kmsg.ShareGroupHeartbeat:    typed((*described).shareHeartbeat),
	kmsg.ShareFetch:             typed((*described).shareFetch),
	kmsg.ShareAcknowledge:       typed((*described).shareAcknowledge),
	kmsg.ReadShareGroupState:    typed((*described).readShareState),
	kmsg.WriteShareGroupState:   typed((*described).writeShareState),
	kmsg.InitProducerID:         typed((*described).initProducer),
	kmsg.AddPartitionsToTxn:     typed((*described).addPartitions),
	kmsg.EndTxn:                 typed((*described).endTxn),
	kmsg.WriteTxnMarkers:        typed((*described).markers),
	kmsg.Vote:                   typed((*described).vote),
}

func (d *described) produce(q *kmsg.ProduceRequest, resp *kmsg.ProduceResponse) {
	acks := map[int16]string{0: "acks=0", 1: "acks=1", -1: "acks=all"}[q.Acks]
	d.base.NoAcks = q.Acks == 0
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			b, _, err := record.Next(p.Records)
			if err != nil || b.CheckHeader() != nil {
				d.about(t.Topic, t.TopicID, p.Partition, -1, "a corrupt batch, %s", acks)
				continue
			}
			what := phrase.Count(b.NumRecords(), "record") + ", " + acks
			if b.ProducerID() >= 0 {
				what += fmt.Sprintf(", sequence %s, producer epoch %d", phrase.Range(int64(b.BaseSequence()), int64(b.LastSequence())), b.ProducerEpoch())
			}
			d.about(t.Topic, t.TopicID, p.Partition, -1, "%s", what)
			x := &d.out[len(d.out)-1]
			x.Producer, x.Epoch, x.First = b.ProducerID(), b.ProducerEpoch(), b.BaseSequence()
			x.Records = bytes.RecordIDs(p.Records)
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "offset %d", p.BaseOffset)
			d.out[d.last(t.Topic, t.TopicID, p.Partition)].Offset = p.BaseOffset
		}
	}
}

// last returns the index of the part for a partition.
func (d *described) last(topic string, id [16]byte, partition int32) int {
	name := d.partition(topic, id, partition)
	if i := slices.IndexFunc(d.out, func(x Request) bool { return x.Partition == name }); i >= 0 && name != "" {
		return i
	}
	return len(d.out) - 1
}

func (d *described) fetch(q *kmsg.FetchRequest, resp *kmsg.FetchResponse) {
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
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			got := "no records"
			if first, last, ok := span(p.RecordBatches); ok {
				got = "records " + phrase.Range(first, last)
				if first == last {
					got = fmt.Sprintf("record %d", first)
				}
			}
			if p.DivergingEpoch.EndOffset >= 0 && p.DivergingEpoch.Epoch >= 0 { // without records; the follower truncates its log
				d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "the logs differ: leader epoch %d ends at offset %d", p.DivergingEpoch.Epoch, p.DivergingEpoch.EndOffset)
				d.out[d.last(t.Topic, t.TopicID, p.Partition)].Diverged = p.ErrorCode == 0
				continue
			}
			d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "%s, high watermark %d%s", got, p.HighWatermark, d.isolation(q, &p))
			x := &d.out[d.last(t.Topic, t.TopicID, p.Partition)]
			first, last, ok := span(p.RecordBatches)
			if x.Empty = !ok; ok {
				x.Returned = checks.Range{From: first, To: last + 1}
			}
		}
	}
	if resp.ErrorCode != 0 && d.r.Result.Described() {
		d.answer("", [16]byte{}, 0, resp.ErrorCode, "")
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

// offsetQueries are the timestamps with a special meaning in ListOffsets.
var offsetQueries = map[int64]string{-1: "latest offset", -2: "earliest offset", -3: "offset with the largest timestamp"}

func (d *described) listOffsets(q *kmsg.ListOffsetsRequest, resp *kmsg.ListOffsetsResponse) {
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, -1, "%s", cmp.Or(offsetQueries[p.Timestamp], fmt.Sprintf("timestamp %d", p.Timestamp)))
			d.out[len(d.out)-1].Query = p.Timestamp
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "offset %d, leader epoch %d", p.Offset, p.LeaderEpoch)
		}
	}
}

func (d *described) epochEnds(q *kmsg.OffsetForLeaderEpochRequest, resp *kmsg.OffsetForLeaderEpochResponse) {
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, -1, "end of leader epoch %d", p.LeaderEpoch)
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "leader epoch %d ends at offset %d", p.LeaderEpoch, p.EndOffset)
		}
	}
}

func (d *described) deleteRecords(q *kmsg.DeleteRecordsRequest, resp *kmsg.DeleteRecordsResponse) {
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, p.Offset, "below offset %d", p.Offset)
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "low watermark %d", p.LowWatermark)
		}
	}
}

func (d *described) alterPartition(q *kmsg.AlterPartitionRequest, resp *kmsg.AlterPartitionResponse) {
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			isr := p.NewISR
			for _, m := range p.NewEpochISR {
				isr = append(isr, m.BrokerID)
			}
			d.about("", t.TopicID, p.Partition, -1, "ISR %s, leader epoch %d, partition epoch %d", brokers(isr), p.LeaderEpoch, p.PartitionEpoch)
		}
	}
	if resp.ErrorCode != 0 {
		d.answer("", [16]byte{}, 0, resp.ErrorCode, "")
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer("", t.TopidID, p.Partition, p.ErrorCode, "ISR %s, partition epoch %d", brokers(p.ISR), p.PartitionEpoch)
		}
	}
}

func brokers(ids []int32) string {
	return strings.Join(xslices.Map(ids, func(id int32) string { return fmt.Sprintf("n%d", id) }), " ")
}
