package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/internal/data/xslices"
)

func (d *described) shareHeartbeat(q *kmsg.ShareGroupHeartbeatRequest, resp *kmsg.ShareGroupHeartbeatResponse) {
	d.member(q.GroupID, q.MemberID, nil)
	d.plain(resp.ErrorCode, fmt.Sprint("member epoch ", resp.MemberEpoch), "member epoch %d", q.MemberEpoch)
}

// few joins the first parts of a list.
func few(parts []string) string {
	const most = 3
	if len(parts) > most {
		parts = append(parts[:most:most], fmt.Sprint(len(parts)-most, " more"))
	}
	return strings.Join(parts, ", ")
}

func acknowledgement(first, last int64, types []int8) string {
	names := xslices.Map(slices.Compact(slices.Sorted(slices.Values(types))), func(t int8) string { return history.ShareAck(t).String() })
	return fmt.Sprintf("%s %d to %d", strings.Join(names, " or "), first, last)
}

func (d *described) shareFetch(q *kmsg.ShareFetchRequest, resp *kmsg.ShareFetchResponse) {
	d.member(value(q.GroupID), value(q.MemberID), nil)
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about("", t.TopicID, p.Partition, -1, "%s", few(xslices.Map(p.AcknowledgementBatches, func(a kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch) string {
				return acknowledgement(a.FirstOffset, a.LastOffset, a.AcknowledgeTypes)
			})))
		}
	}
	if resp.ErrorCode != 0 {
		d.answer("", [16]byte{}, 0, resp.ErrorCode, "")
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			ranges := xslices.Map(p.AcquiredRecords, func(a kmsg.ShareFetchResponseTopicPartitionAcquiredRecord) string {
				return fmt.Sprintf("%d to %d (delivery %d)", a.FirstOffset, a.LastOffset, a.DeliveryCount)
			})
			d.answer("", t.TopicID, p.Partition, cmp.Or(p.ErrorCode, p.AcknowledgeErrorCode), "%s", cmp.Or(few(ranges), "no records"))
			d.out[d.last("", t.TopicID, p.Partition)].Empty = len(ranges) == 0
		}
	}
}

func (d *described) shareAcknowledge(q *kmsg.ShareAcknowledgeRequest, resp *kmsg.ShareAcknowledgeResponse) {
	d.member(value(q.GroupID), value(q.MemberID), nil)
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about("", t.TopicID, p.Partition, -1, "%s", few(xslices.Map(p.AcknowledgementBatches, func(a kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch) string {
				return acknowledgement(a.FirstOffset, a.LastOffset, a.AcknowledgeTypes)
			})))
		}
	}
	if resp.ErrorCode != 0 {
		d.answer("", [16]byte{}, 0, resp.ErrorCode, "")
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer("", t.TopicID, p.Partition, p.ErrorCode, "confirmed")
		}
	}
}

func (d *described) readShareState(q *kmsg.ReadShareGroupStateRequest, resp *kmsg.ReadShareGroupStateResponse) {
	d.member(q.GroupID, "", nil)
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about("", t.TopicID, p.Partition, -1, "leader epoch %d", p.LeaderEpoch)
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer("", t.TopicID, p.Partition, p.ErrorCode, "start offset %d, %d ranges", p.StartOffset, len(p.StateBatches))
		}
	}
}

func (d *described) writeShareState(q *kmsg.WriteShareGroupStateRequest, resp *kmsg.WriteShareGroupStateResponse) {
	d.member(q.GroupID, "", nil)
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			states := xslices.Map(p.StateBatches, func(b kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch) string {
				return history.ShareState{First: b.FirstOffset, Last: b.LastOffset, Status: b.DeliveryState, Deliveries: b.DeliveryCount}.String()
			})
			d.about("", t.TopicID, p.Partition, p.StartOffset, "leader epoch %d, start offset %d, %s", p.LeaderEpoch, p.StartOffset, few(states))
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer("", t.TopicID, p.Partition, p.ErrorCode, "stored")
		}
	}
}
