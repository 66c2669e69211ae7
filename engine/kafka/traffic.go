package kafka

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/control/image"
)

// Traffic counts the requests for one topic on a broker (BrokerTopicStats). A request counts once for each partition.
type Traffic struct {
	Topic                         string
	BytesIn, BytesOut, MessagesIn int64
	Produces, FailedProduces      int64
	Fetches, FailedFetches        int64
}

func (t *Traffic) add(o *Traffic) {
	t.BytesIn += o.BytesIn
	t.BytesOut += o.BytesOut
	t.MessagesIn += o.MessagesIn
	t.Produces += o.Produces
	t.FailedProduces += o.FailedProduces
	t.Fetches += o.Fetches
	t.FailedFetches += o.FailedFetches
}

// countProduce counts the result of a batch. As in Kafka, only invalid batches are failures, and not the errors that
// clients expect (ReplicaManager.appendToLocalLog).
func (t *Traffic) countProduce(code int16, bytes, records int) {
	t.Produces++
	switch {
	case code == 0:
		t.BytesIn += int64(bytes)
		t.MessagesIn += int64(records)
	case !omitsLogStart(code) && code != kerr.RequestTimedOut.Code && code != kerr.NotEnoughReplicasAfterAppend.Code:
		t.FailedProduces++
	}
}

// countFetch counts the read of a partition. Only a log that cannot be read is a failure (ReplicaManager.readFromLog).
func (t *Traffic) countFetch(code int16) {
	t.Fetches++
	if code != 0 && (code == kerr.CorruptMessage.Code || code == kerr.UnknownServerError.Code) {
		t.FailedFetches++
	}
}

// trafficByTopic has the counters of all topics. Replicas point to those of their topic, so a request needs no lookup.
type trafficByTopic struct {
	topics  map[image.UUID]*Traffic
	deleted Traffic // sum of the deleted topics
}

func (s *trafficByTopic) of(p *hosted) *Traffic {
	if s.topics == nil {
		s.topics = map[image.UUID]*Traffic{}
	}
	if s.topics[p.tp.ID] == nil {
		s.topics[p.tp.ID] = &Traffic{Topic: p.tp.Topic}
	}
	return s.topics[p.tp.ID]
}

func (s *trafficByTopic) remove(topic image.UUID) {
	if t := s.topics[topic]; t != nil {
		s.deleted.add(t)
		delete(s.topics, topic)
	}
}

// total returns the sum of all topics that the broker ever had.
func (s *trafficByTopic) total() Traffic {
	sum := s.deleted
	for _, t := range s.topics { // unordered: they are added up
		sum.add(t)
	}
	return sum
}

// Traffic returns the sum of all topics, without a name, and then each topic that had a replica on this broker.
func (in Inspector) Traffic() []Traffic {
	list := []Traffic{in.b.traffic.total()}
	for _, t := range slices.SortedFunc(maps.Values(in.b.traffic.topics), func(a, b *Traffic) int { return strings.Compare(a.Topic, b.Topic) }) {
		list = append(list, *t)
	}
	return list
}
