package invariant

import (
	"sort"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/internal/model/traffic"
	"trial/engine/kafka/view"
)

// OnResponse compares the offsets and votes in a response with the reference log of its node. A response that has waited may
// describe an earlier state of the log.
func (c *Checker) OnResponse(x *traffic.Exchange) {
	c.subject = subject{node: x.Node}
	defer func() { c.subject = subject{} }()
	if resp, ok := x.Response.(*kmsg.VoteResponse); ok {
		c.checkGranted(x, x.Request.(*kmsg.VoteRequest), resp)
	}
	if x.Now != x.Arrived {
		return
	}
	switch resp := x.Response.(type) {
	case *kmsg.ListOffsetsResponse:
		req := x.Request.(*kmsg.ListOffsetsRequest)
		for i := range min(len(req.Topics), len(resp.Topics)) {
			asked, got := &req.Topics[i], &resp.Topics[i]
			for j := range min(len(asked.Partitions), len(got.Partitions)) {
				if in, out := &asked.Partitions[j], &got.Partitions[j]; asked.Topic == got.Topic && in.Partition == out.Partition && req.ReplicaID == -1 {
					c.checkListed(x, c.hosted(x.Node, got.Topic, out.Partition), in.Timestamp, req.IsolationLevel == 1, out)
				}
			}
		}
	case *kmsg.OffsetForLeaderEpochResponse:
		req := x.Request.(*kmsg.OffsetForLeaderEpochRequest)
		for i := range min(len(req.Topics), len(resp.Topics)) {
			asked, got := &req.Topics[i], &resp.Topics[i]
			for j := range min(len(asked.Partitions), len(got.Partitions)) {
				if in, out := &asked.Partitions[j], &got.Partitions[j]; asked.Topic == got.Topic && in.Partition == out.Partition && out.ErrorCode == 0 {
					c.checkEpochEnd(x, c.hosted(x.Node, got.Topic, out.Partition), in.LeaderEpoch, epochEnd{out.LeaderEpoch, out.EndOffset})
				}
			}
		}
	case *kmsg.FetchResponse:
		for i := range resp.Topics {
			for j := range resp.Topics[i].Partitions {
				if out := &resp.Topics[i].Partitions[j]; out.ErrorCode == 0 && out.DivergingEpoch.EndOffset >= 0 {
					c.checkDiverging(x, resp.Topics[i].TopicID, out)
				}
			}
		}
	}
}

// hosted returns the partition that has a name on a node, or nil.
func (c *Checker) hosted(node int32, topic string, partition int32) *partition {
	return c.nodes[c.node(node)].dirOf[topic+"-"+strconv.Itoa(int(partition))]
}

// leaderOf returns the replica of a node if it leads and its reference log is exact, or nil. p may be nil.
func (c *Checker) leaderOf(node int32, p *partition) *replica {
	if p == nil {
		return nil
	}
	if r := p.rep(c.node(node)); r.open && r.leading && !r.leadsUnregistered() && r.corruptedBy.kind == 0 {
		return r
	}
	return nil
}

// The special timestamps of ListOffsets.
const latestOffset, earliestOffset = -1, -2

// checkListed checks W6 for a consumer's query of the latest or earliest offset (Partition.fetchOffsetForTimestamp).
func (c *Checker) checkListed(x *traffic.Exchange, p *partition, query int64, committed bool, got *kmsg.ListOffsetsResponseTopicPartition) {
	r := c.leaderOf(x.Node, p)
	if r == nil {
		return
	}
	low, high := r.hw, r.hw
	if m := p.transactions(r); committed && m != nil {
		low, high = max(m.stable(r.hw), r.start), m.maxStable(r, r.hw)
	} else if committed {
		low = r.start
	}
	c.r.w6.Evaluated++
	switch lags := r.hw < r.epochStart; {
	case got.ErrorCode == kerr.OffsetNotAvailable.Code && !lags && !x.Forced(got.ErrorCode):
		c.r.w6.Fail(-1, x.Now, p.where(r.hw), "n%d answered OFFSET_NOT_AVAILABLE for %s, but its high watermark %d has reached the start of its leader epoch at offset %d", x.Node, p.name, r.hw, r.epochStart)
	case got.ErrorCode != 0:
	case query == earliestOffset && got.Offset < r.start:
		c.r.w6.Fail(-1, x.Now, p.where(got.Offset), "n%d returned %d as the earliest offset of %s, but its log start offset is %d", x.Node, got.Offset, p.name, r.start)
	case query != latestOffset:
	case lags: // KIP-207
		c.r.w6.Fail(-1, x.Now, p.where(got.Offset), "n%d returned %d as the latest offset of %s, but its high watermark has not reached the start of its leader epoch at offset %d, so an earlier leader may have returned more",
			x.Node, got.Offset, p.name, r.epochStart)
	case got.Offset < low || got.Offset > high:
		c.r.w6.Fail(-1, x.Now, p.where(got.Offset), "n%d returned %d as the latest offset of %s, but this consumer may read up to offset %d", x.Node, got.Offset, p.name, min(max(got.Offset, low), high))
	}
}

func (c *Checker) checkDiverging(x *traffic.Exchange, topic view.TopicID, got *kmsg.FetchResponseTopicPartition) {
	var asked []int32 // none if the partition is only in the fetch session
	for _, t := range x.Request.(*kmsg.FetchRequest).Topics {
		for _, in := range t.Partitions {
			if t.TopicID == topic && in.Partition == got.Partition {
				asked = append(asked, in.LastFetchedEpoch)
			}
		}
	}
	if len(asked) == 1 {
		c.checkEpochEnd(x, c.index[partKey{topic, got.Partition}], asked[0], epochEnd{got.DivergingEpoch.Epoch, got.DivergingEpoch.EndOffset})
	}
}

// checkEpochEnd checks W19 for the end of a leader epoch, to which followers and consumers truncate. The answer is the highest
// epoch of the log that is not above the requested one, with the offset at which the next one starts (KIP-101, KIP-279).
func (c *Checker) checkEpochEnd(x *traffic.Exchange, p *partition, asked int32, got epochEnd) {
	r := c.leaderOf(x.Node, p)
	if r == nil || r.wrongEpochs || r.partial || p.cleaned != nil || asked < 0 || asked > r.epoch {
		return
	}
	log, want := r.log[at(r.log, r.start):], epochEnd{asked, r.end}
	i := sort.Search(len(log), func(i int) bool { return log[i].LeaderEpoch > asked })
	if i < len(log) {
		want.end = max(log[i].Base, r.start)
	}
	switch {
	case asked == r.epoch:
	case i > 0:
		want.epoch = log[i-1].LeaderEpoch
	default: // the records of that epoch are deleted, but the cache may still have it
		want.epoch = min(got.epoch, asked)
	}
	if c.r.w19.Evaluated++; got.end != want.end || got.epoch != want.epoch && x.Request.GetVersion() > 0 {
		c.r.w19.Fail(-1, x.Now, p.where(got.end), "n%d was asked for the end of leader epoch %d of %s, and returned leader epoch %d with end offset %d, but in its log leader epoch %d ends at offset %d",
			x.Node, asked, p.name, got.epoch, got.end, want.epoch, want.end)
	}
}
