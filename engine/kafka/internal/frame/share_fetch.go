package frame

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/internal/kafka/wire"
)

// EncodeShareFetch is FetchEncoder.Encode for ShareFetch, versions 1 and 2. Each partition has a region.
func EncodeShareFetch(bufs Bufs, correlationID int32, resp *kmsg.ShareFetchResponse, regions []Region) []engine.Part {
	e := FetchEncoder{bufs: bufs, cur: bufs.Buf(256), flex: true}
	e.cur.B = wire.AppendResponseHeader(e.cur.B, correlationID, resp.Key(), resp.Version)
	e.int32(resp.ThrottleMillis)
	e.codeAndMessage(resp.ErrorCode, resp.ErrorMessage)
	e.int32(resp.AcquisitionLockTimeoutMillis)
	e.arrayLen(len(resp.Topics))
	for _, t := range resp.Topics {
		e.cur.B = append(e.cur.B, t.TopicID[:]...)
		e.arrayLen(len(t.Partitions))
		for i := range t.Partitions {
			e.sharePartition(&t.Partitions[i], regions[i])
		}
		regions = regions[len(t.Partitions):]
		e.noTags()
	}
	e.arrayLen(len(resp.NodeEndpoints))
	for _, n := range resp.NodeEndpoints {
		e.int32(n.NodeID)
		e.string(n.Host)
		e.int32(n.Port)
		e.cur.B = kbin.AppendCompactNullableString(e.cur.B, n.Rack)
		e.noTags()
	}
	e.noTags()
	e.flush()
	return e.parts
}

func (e *FetchEncoder) sharePartition(p *kmsg.ShareFetchResponseTopicPartition, r Region) {
	e.int32(p.Partition)
	e.codeAndMessage(p.ErrorCode, p.ErrorMessage)
	e.codeAndMessage(p.AcknowledgeErrorCode, p.AcknowledgeErrorMessage)
	e.int32(p.CurrentLeader.LeaderID)
	e.int32(p.CurrentLeader.LeaderEpoch)
	e.noTags()
	if e.arrayLen(r.Len); r.Len > 0 {
		e.region(r)
	}
	e.arrayLen(len(p.AcquiredRecords))
	for _, a := range p.AcquiredRecords {
		e.int64(a.FirstOffset)
		e.int64(a.LastOffset)
		e.int16(a.DeliveryCount)
		e.noTags()
	}
	e.noTags()
}

func (e *FetchEncoder) codeAndMessage(code int16, message *string) {
	e.cur.B = kbin.AppendCompactNullableString(kbin.AppendInt16(e.cur.B, code), message)
}
