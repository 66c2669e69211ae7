package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// offsetTopics has the accessors for the topics and partitions of an offset response.
type offsetTopics[T, P any] struct {
	key   func(*T) string // returns the name of a topic
	known func(*T) bool   // reports whether a topic exists
	parts func(*T) *[]P
	code  func(*P) int16
}

// sort sorts the topics of an offset response as Kafka does: topics with partitions that
// do not exist come first. In this case a topic that is named twice appears only once. A
// topic without partitions in the request is left out if it exists
// (OffsetCommitResponse.Builder).
func (a offsetTopics[T, P]) sort(topics []T) []T {
	out, at := []T{}, map[string]int{}
	into := func(t *T) *[]P {
		i, there := at[a.key(t)]
		if !there {
			i = len(out)
			at[a.key(t)], out = i, append(out, *t)
			*a.parts(&out[i]) = nil
		}
		return a.parts(&out[i])
	}
	var rest []T
	for i := range topics {
		t := &topics[i]
		var good []P
		for _, p := range *a.parts(t) {
			if code := a.code(&p); code == kerr.UnknownTopicOrPartition.Code || code == kerr.UnknownTopicID.Code {
				to := into(t)
				*to = append(*to, p)
			} else {
				good = append(good, p)
			}
		}
		switch {
		case len(good) > 0:
			one := *t
			*a.parts(&one) = good
			rest = append(rest, one)
		case !a.known(t):
			into(t)
		}
	}
	if len(out) == 0 {
		return append(out, rest...)
	}
	for i := range rest {
		to := into(&rest[i])
		*to = append(*to, *a.parts(&rest[i])...)
	}
	return out
}

// respondToCommit sends the response to an OffsetCommit.
func (r *request) respondToCommit(resp *kmsg.OffsetCommitResponse) {
	byID := resp.Version >= 10
	resp.Topics = offsetTopics[kmsg.OffsetCommitResponseTopic, kmsg.OffsetCommitResponseTopicPartition]{
		key: func(t *kmsg.OffsetCommitResponseTopic) string {
			if byID {
				return string(t.TopicID[:])
			}
			return t.Topic
		},
		known: func(t *kmsg.OffsetCommitResponseTopic) bool {
			return byID && r.b.image.TopicByID(t.TopicID) != nil || !byID && r.b.image.Topic(t.Topic) != nil
		},
		parts: func(t *kmsg.OffsetCommitResponseTopic) *[]kmsg.OffsetCommitResponseTopicPartition {
			return &t.Partitions
		},
		code: func(p *kmsg.OffsetCommitResponseTopicPartition) int16 { return p.ErrorCode },
	}.sort(resp.Topics)
	r.Respond(resp)
}

// respondToTxnCommit sends the response to a TxnOffsetCommit.
func (r *request) respondToTxnCommit(resp *kmsg.TxnOffsetCommitResponse) {
	resp.Topics = offsetTopics[kmsg.TxnOffsetCommitResponseTopic, kmsg.TxnOffsetCommitResponseTopicPartition]{
		key: func(t *kmsg.TxnOffsetCommitResponseTopic) string { return t.Topic + string(t.TopicID[:]) }, // a version has one of them
		known: func(t *kmsg.TxnOffsetCommitResponseTopic) bool {
			topic, _ := r.b.offsetTopic(t.Topic, t.TopicID, r.hdr.Version >= 6)
			return topic != nil
		},
		parts: func(t *kmsg.TxnOffsetCommitResponseTopic) *[]kmsg.TxnOffsetCommitResponseTopicPartition {
			return &t.Partitions
		},
		code: func(p *kmsg.TxnOffsetCommitResponseTopicPartition) int16 { return p.ErrorCode },
	}.sort(resp.Topics)
	for _, t := range resp.Topics {
		for i, p := range t.Partitions {
			t.Partitions[i].ErrorCode = wire.CodeFor(kmsg.TxnOffsetCommit, r.hdr.Version, p.ErrorCode)
		}
	}
	r.Respond(resp)
}
