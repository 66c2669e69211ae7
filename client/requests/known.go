package requests

import "github.com/twmb/franz-go/pkg/kmsg"

// NoProducer is the producer id of requests before a response has returned one. No broker allocates it or the next two.
const NoProducer int64 = 1_000_000_000_000_000

// Known holds the latest ids and epochs from the responses of one cluster.
type Known struct {
	Request    kmsg.Request // the one that was bound last
	TopicID    func(name string) [16]byte
	AnyTopicID func() [16]byte
	LogDir     string
	TimeMs     int64 // of records

	Member                  string
	Generation, MemberEpoch int32
	Producer                int64
	Epoch                   int16
	Sequence                int32
	Session, SessionNext    int32
}

// NewKnown returns the state before the first response.
func NewKnown(topicID func(name string) [16]byte, anyTopicID func() [16]byte) Known {
	return Known{TopicID: topicID, AnyTopicID: anyTopicID, TimeMs: SomeTime, Generation: -1, Producer: NoProducer}
}

// Learn stores the ids and epochs of a response.
func (k *Known) Learn(resp kmsg.Response) {
	switch r := resp.(type) {
	case *kmsg.JoinGroupResponse:
		if r.MemberID != "" {
			k.Member = r.MemberID
		}
		if r.ErrorCode == 0 {
			k.Generation = r.Generation
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		if r.MemberID != nil && *r.MemberID != "" {
			k.Member = *r.MemberID
		}
		if r.ErrorCode == 0 {
			k.MemberEpoch = r.MemberEpoch
		}
	case *kmsg.InitProducerIDResponse:
		if r.ErrorCode == 0 {
			k.Producer, k.Epoch, k.Sequence = r.ProducerID, r.ProducerEpoch, 0
		}
	case *kmsg.EndTxnResponse:
		if r.ErrorCode == 0 && r.Version >= 5 && r.ProducerID >= 0 {
			k.Producer, k.Epoch, k.Sequence = r.ProducerID, r.ProducerEpoch, 0
		}
	case *kmsg.FetchResponse:
		if r.SessionID != 0 {
			if r.SessionID != k.Session {
				k.SessionNext = 0
			}
			k.Session = r.SessionID
			k.SessionNext++
		}
	}
}
