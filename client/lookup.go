package client

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
)

// consumerReplicaID is the replica id in requests of consumers.
const consumerReplicaID = -1

// positionQuery is one partition of a ListOffsets or OffsetForLeaderEpoch request.
type positionQuery struct {
	a             *assignment
	gen           int64
	state         fetchState // needsOffset or validating
	leader, epoch int32
}

// query adds a partition to the next offset request for its leader.
func (k *Consumer) query(a *assignment, leader, epoch int32) {
	a.offsetInFlight = true
	k.queries = append(k.queries, positionQuery{a, a.gen, a.state, leader, epoch})
}

// sendQueries sends one request of each kind to each leader (OffsetFetcher.groupListOffsetRequests,
// OffsetFetcherUtils.regroupFetchPositionsByLeader).
func (k *Consumer) sendQueries() {
	rest := slices.DeleteFunc(k.queries, k.obsolete)
	for k.queries = nil; len(rest) > 0; {
		var same []positionQuery
		first := rest[0]
		rest = slices.DeleteFunc(rest, func(q positionQuery) bool {
			together := q.leader == first.leader && q.state == first.state
			if together {
				same = append(same, q)
			}
			return together
		})
		if first.state == needsOffset {
			k.lookUp(same)
		} else {
			k.validate(same)
		}
	}
}

// obsolete reports whether the position has changed since the query (KAFKA-8429).
func (k *Consumer) obsolete(q positionQuery) bool { return k.closed || q.a.gen != q.gen }

// lookUp queries a leader for the first or last offsets of partitions (ListOffsets).
func (k *Consumer) lookUp(queries []positionQuery) {
	req := newListOffsetsRequest(k.cfg.ReadCommitted)
	for _, q := range queries {
		addListOffsetsPartition(req, q.a.topic, q.a.partition, q.a.query, q.epoch)
	}
	k.c.Do(queries[0].leader, req, func(r *Reply) {
		for _, q := range queries {
			if !k.obsolete(q) {
				k.onOffset(q.a, q.epoch, r)
			}
		}
	})
}

func (k *Consumer) onOffset(a *assignment, epoch int32, r *Reply) {
	a.offsetInFlight = false
	p, code := listOffsetsResult(r, a.topic, a.partition, a.query)
	if code != codeNone {
		k.failed(a, code)
		return
	}
	a.offset, a.offsetEpoch, a.leaderEpoch = p.Offset, p.LeaderEpoch, epoch
	a.moved(fetchable)
	k.reportPosition(a)
}

func listOffsetsRequest(topic string, partition int32, query int64, epoch int32, committed bool) *kmsg.ListOffsetsRequest {
	req := newListOffsetsRequest(committed)
	addListOffsetsPartition(req, topic, partition, query, epoch)
	return req
}

func newListOffsetsRequest(committed bool) *kmsg.ListOffsetsRequest {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = consumerReplicaID
	if committed {
		req.IsolationLevel = 1
	}
	return req
}

func addListOffsetsPartition(req *kmsg.ListOffsetsRequest, topic string, partition int32, query int64, epoch int32) {
	if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != topic {
		req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: topic})
	}
	rp := kmsg.NewListOffsetsRequestTopicPartition()
	rp.Partition, rp.Timestamp, rp.CurrentLeaderEpoch, rp.MaxNumOffsets = partition, query, epoch, 1
	rt := &req.Topics[len(req.Topics)-1]
	rt.Partitions = append(rt.Partitions, rp)
}

// listOffsetsResult returns the result of one partition, or an error code if the response does not
// have it.
func listOffsetsResult(r *Reply, topic string, partition int32, query int64) (kmsg.ListOffsetsResponseTopicPartition, int16) {
	resp, ok := r.Resp.(*kmsg.ListOffsetsResponse)
	if r.Err != nil || !ok {
		return kmsg.ListOffsetsResponseTopicPartition{}, codeOf(r.Err)
	}
	for i := range resp.Topics {
		for j := range resp.Topics[i].Partitions {
			if resp.Topics[i].Partitions[j].Partition != partition || resp.Topics[i].Topic != topic {
				continue
			}
			p := resp.Topics[i].Partitions[j]
			// For other queries -1 means that there is no such record.
			if p.ErrorCode == codeNone && p.Offset < 0 && (query == OffsetLatest || query == OffsetEarliest) {
				return p, codeOffsetNotAvailable
			}
			return p, p.ErrorCode
		}
	}
	return kmsg.ListOffsetsResponseTopicPartition{}, codeNetworkException
}

// failed handles the error of an offset request. The consumer retries after a back-off.
func (k *Consumer) failed(a *assignment, code int16) {
	k.backOff(a)
	k.c.meta.request()
	if !retriable(code) {
		k.report(a, kafkaError(code))
	}
}

// validate queries a new leader for the end offsets of the leader epochs of the last records read
// (KIP-320, OffsetForLeaderEpoch from version 3 on).
func (k *Consumer) validate(queries []positionQuery) {
	req := kmsg.NewPtrOffsetForLeaderEpochRequest()
	req.ReplicaID = consumerReplicaID
	for _, q := range queries {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != q.a.topic {
			req.Topics = append(req.Topics, kmsg.OffsetForLeaderEpochRequestTopic{Topic: q.a.topic})
		}
		rp := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
		rp.Partition, rp.CurrentLeaderEpoch, rp.LeaderEpoch = q.a.partition, q.epoch, q.a.offsetEpoch
		rt := &req.Topics[len(req.Topics)-1]
		rt.Partitions = append(rt.Partitions, rp)
	}
	k.c.Do(queries[0].leader, req, func(r *Reply) {
		unsupported := r.Err == nil && req.GetVersion() < 3 || r.Err == ErrNoVersion
		for _, q := range queries {
			if !k.obsolete(q) {
				k.onEpochEnd(q.a, q.epoch, r, unsupported)
			}
		}
	})
}

func (k *Consumer) onEpochEnd(a *assignment, epoch int32, r *Reply, unsupported bool) {
	a.offsetInFlight = false
	if unsupported { // this broker supports no such request from consumers
		a.leaderEpoch = epoch
		a.moved(fetchable)
		return
	}
	p, code := epochEndResult(r, a.topic, a.partition)
	if code != codeNone {
		k.failed(a, code)
		return
	}
	k.validated(a, epoch, p.LeaderEpoch, p.EndOffset)
}

func epochEndResult(r *Reply, topic string, partition int32) (kmsg.OffsetForLeaderEpochResponseTopicPartition, int16) {
	resp, ok := r.Resp.(*kmsg.OffsetForLeaderEpochResponse)
	if r.Err != nil || !ok {
		return kmsg.OffsetForLeaderEpochResponseTopicPartition{}, codeOf(r.Err)
	}
	for i := range resp.Topics {
		for _, p := range resp.Topics[i].Partitions {
			if p.Partition == partition && resp.Topics[i].Topic == topic {
				return p, p.ErrorCode
			}
		}
	}
	return kmsg.OffsetForLeaderEpochResponseTopicPartition{}, codeNetworkException
}

// validated compares the position with the end offset of its leader epoch on the new leader
// (SubscriptionState.maybeCompleteValidation).
func (k *Consumer) validated(a *assignment, current, epoch int32, end int64) {
	switch {
	case epoch >= 0 && end >= a.offset:
		a.leaderEpoch = current
		a.moved(fetchable)
	case k.cfg.AutoOffsetReset == ResetNone:
		k.lostPosition(a, history.WhyTruncation, ErrTruncated)
	case epoch < 0 || end < 0:
		k.h.Probe("client.truncation.unknown")
		k.lostPosition(a, history.WhyTruncation, ErrTruncated)
	default:
		k.h.Probe("client.truncation.detected")
		a.offset, a.offsetEpoch, a.leaderEpoch, a.why = end, epoch, current, history.WhyTruncation
		a.moved(fetchable)
		k.reportPosition(a)
	}
}
