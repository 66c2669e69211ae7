package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

// Queries about tiered storage, which does not exist here: the last offset in it (KIP-1005)
// and the first offset that is not uploaded (KIP-1023).
const (
	latestTiered          = -5
	earliestPendingUpload = -6
)

// listing is a ListOffsets request whose searches are in progress.
type listing struct {
	r    *request
	resp *kmsg.ListOffsetsResponse
	all  *pending
}

// handleListOffsets answers ListOffsets 1-11.
func handleListOffsets(r *request) {
	req := r.body.(*kmsg.ListOffsetsRequest)
	l := &listing{r: r, resp: kmsg.NewPtrListOffsetsResponse()}
	l.all = r.replying(l.resp)
	l.resp.Version = req.Version
	l.resp.Topics = make([]kmsg.ListOffsetsResponseTopic, len(req.Topics))
	seen := map[topicPartition]bool{}
	for i := range req.Topics {
		t, out := &req.Topics[i], &l.resp.Topics[i]
		out.Topic = t.Topic
		out.Partitions = make([]kmsg.ListOffsetsResponseTopicPartition, len(t.Partitions))
		topic, topicCode := r.b.topicOf(t.Topic, [16]byte{}, false)
		for j := range t.Partitions {
			key, code := topicPartition{t.Topic, t.Partitions[j].Partition}, topicCode
			switch {
			case seen[key]:
				code = kerr.InvalidRequest.Code
			case !offsetQueryKnown(t.Partitions[j].Timestamp, req.Version):
				code = kerr.UnsupportedVersion.Code
			}
			seen[key] = true
			l.list(&out.Partitions[j], req, &t.Partitions[j], topic, code)
		}
	}
	l.all.done()
}

func (l *listing) list(out *kmsg.ListOffsetsResponseTopicPartition, req *kmsg.ListOffsetsRequest,
	in *kmsg.ListOffsetsRequestTopicPartition, topic *image.Topic, code int16) {
	*out = kmsg.NewListOffsetsResponseTopicPartition()
	out.Partition, out.Offset, out.Timestamp, out.LeaderEpoch = in.Partition, -1, -1, -1
	var p *hosted
	if code == 0 {
		p, code = l.r.b.partitionOf(topic, in.Partition)
	}
	if code != 0 {
		out.ErrorCode = code
		return
	}
	epoch := in.CurrentLeaderEpoch
	if req.Version < 4 {
		epoch = -1
	}
	if in.Timestamp == latestTiered || in.Timestamp == earliestPendingUpload { // the leader and its epoch are checked as for any query
		out.ErrorCode, _, _ = p.part.OffsetForLeaderEpoch(epoch, -1, false)
		return
	}
	l.all.add()
	p.part.ListOffsets(in.Timestamp, epoch, req.IsolationLevel == 1, req.ReplicaID >= 0,
		func(code int16, offset, timestamp int64, epoch int32) {
			if code == kerr.OffsetNotAvailable.Code && l.resp.Version < 5 { // older clients don't retry it (KIP-207)
				l.r.b.h.Probe("offsets.unavailable.old-version")
				code = kerr.LeaderNotAvailable.Code
			}
			out.ErrorCode, out.Offset, out.Timestamp, out.LeaderEpoch = code, offset, timestamp, epoch
			l.all.done()
		})
}

// offsetQueryKnown reports whether a request version supports a special timestamp.
func offsetQueryKnown(timestamp int64, version int16) bool {
	switch {
	case timestamp >= -2:
		return true
	case timestamp == -3:
		return version >= 7
	case timestamp == -4:
		return version >= 8
	case timestamp == latestTiered:
		return version >= 9
	case timestamp == earliestPendingUpload:
		return version >= 11
	}
	return false
}
