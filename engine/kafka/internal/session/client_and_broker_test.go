package session

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/engine"
	"trial/internal/kafka/wire"
)

// world is one client and one broker with fetch sessions, which the broker sometimes loses. hw
// contains the high watermarks that a full response would have.
type world struct {
	t      *rapid.T
	cache  *Cache
	client wire.FetchSession
	parts  map[int32]*wire.FetchPart
	ids    map[int32][16]byte // of the topics; each has one partition
	hw     map[int32]int64
}

const topics = 4

func name(topic int32) string { return "t" + string(rune('a'+topic)) }

// Partitions are added and removed, topics are created again, and sessions are lost. The broker
// must serve exactly the partitions that the client requests. The client must get the same
// state as from full responses.
func TestClientAndBrokerAgree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := &world{
			t: t, cache: NewCache(2, engine.NewStream(1, "ids")), parts: map[int32]*wire.FetchPart{},
			ids: map[int32][16]byte{}, hw: map[int32]int64{},
		}
		version := int16(rapid.SampledFrom([]int{12, 13}).Draw(t, "version"))
		for topic := range int32(topics) {
			w.ids[topic] = [16]byte{byte(topic) + 1}
		}
		for range rapid.IntRange(1, 30).Draw(t, "rounds") {
			w.round(version)
		}
	})
}

func (w *world) round(version int16) {
	t := w.t
	wanted := map[int32]int64{}
	for topic := range int32(topics) {
		if rapid.IntRange(0, 9).Draw(t, "anew") == 0 {
			w.ids[topic] = [16]byte{byte(topic) + 1, w.ids[topic][1] + 1}
			w.hw[topic] = 0
		}
		w.hw[topic] += int64(rapid.IntRange(0, 1).Draw(t, "hw"))
		if rapid.IntRange(0, 3).Draw(t, "wanted") > 0 {
			p := kmsg.NewFetchRequestTopicPartition()
			p.FetchOffset = int64(rapid.IntRange(0, 2).Draw(t, "offset"))
			wanted[topic] = p.FetchOffset
			w.parts[topic] = w.client.Ask(w.parts[topic], name(topic), w.ids[topic], &p)
		}
	}
	if rapid.IntRange(0, 9).Draw(t, "dropped") == 0 {
		w.parts = map[int32]*wire.FetchPart{}
	}
	req := kmsg.NewPtrFetchRequest()
	req.Version = version
	w.client.Fill(req)
	resp := w.serve(req, wanted)
	switch rapid.IntRange(0, 9).Draw(t, "fate") {
	case 0:
		w.client.Failed()
		return
	case 1:
		w.cache.Remove(resp.SessionID)
	}
	if !w.client.Answered(resp) {
		if resp.ErrorCode == 0 {
			t.Fatalf("the client rejected %+v", resp)
		}
		return
	}
	for topic := range int32(topics) {
		p := w.parts[topic]
		if _, asked := wanted[topic]; !asked || p == nil {
			continue
		}
		var rest kmsg.FetchResponseTopicPartition
		if got := p.Take(&rest); got.HighWatermark != w.hw[topic] || got.ErrorCode != 0 {
			t.Fatalf("%s: the client has high watermark %d, the broker has %d", name(topic), got.HighWatermark, w.hw[topic])
		}
	}
}

// serve responds like engine/kafka.
func (w *world) serve(req *kmsg.FetchRequest, wanted map[int32]int64) *kmsg.FetchResponse {
	resp := kmsg.NewPtrFetchResponse()
	resp.Version = req.Version
	var s *Session
	if req.SessionEpoch == Initial {
		w.cache.Remove(req.SessionID)
		if s = w.cache.Open(0, true, req.Version >= 13, len(req.Topics)); s == nil {
			s = &Session{parts: map[Key]*Part{}} // no free slot: a full response without a session id
			s.update(req)
		} else {
			s.update(req)
			w.cache.CheckSize(s)
		}
	} else if s, resp.ErrorCode = w.cache.Resume(0, req); s == nil {
		if resp.ErrorCode == 0 && len(wanted) > 0 {
			w.t.Fatalf("the session was closed, but the client wants %v", wanted)
		}
		return resp
	}
	resp.SessionID = s.ID
	if s.Len() != len(wanted) {
		w.t.Fatalf("%d partitions in the session, %d wanted", s.Len(), len(wanted))
	}
	for topic := range int32(topics) {
		offset, asked := wanted[topic]
		if !asked {
			continue
		}
		p := s.parts[KeyOf(req.Version, name(topic), w.ids[topic], 0)]
		if p == nil || p.Offset != offset {
			w.t.Fatalf("%s: the session has %+v, wanted is %d", name(topic), p, offset)
		}
		if !p.UpdateResponse(w.hw[topic], 0, false) && req.SessionEpoch != Initial {
			continue
		}
		out := kmsg.NewFetchResponseTopicPartition()
		out.HighWatermark, out.LogStartOffset = w.hw[topic], 0
		resp.Topics = append(resp.Topics, kmsg.FetchResponseTopic{Topic: name(topic), TopicID: w.ids[topic], Partitions: []kmsg.FetchResponseTopicPartition{out}})
	}
	return resp
}
