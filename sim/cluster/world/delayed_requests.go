package world

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/plan"
)

// holdTracker finds the requests and responses that a hold fault delays. A request contains its API
// key. A response contains only the correlation id of its request, so the tracker stores the API
// keys of pending requests while a hold fault is active.
type holdTracker struct {
	w       *Cluster
	pending map[pendingKey]int16
}

type pendingKey struct {
	client, server engine.NodeID
	correlation    uint32
}

// hold delays each frame of a class by a duration, until release is called. release is nil if there is no such class.
func (t *holdTracker) hold(node engine.NodeID, class string, by clock.Duration) (release func()) {
	c, known := newMessageClass(t.w.Plan, class)
	if !known || c.foreign != "" && !plan.IsCallClass(class) {
		return nil
	}
	if t.pending == nil {
		t.pending = map[pendingKey]int16{}
	}
	fetches := map[pendingKey]bool{}
	match := func(from, to engine.NodeID, frame []byte) bool {
		if c.foreign != "" || ofService(from, to) {
			return from == node && c.hasCall(from, to, frame)
		}
		if to < FirstClientID && len(frame) >= 8 && t.isRequest(from, to, frame) {
			k := int16(binary.BigEndian.Uint16(frame))
			p := pendingKey{from, to, binary.BigEndian.Uint32(frame[4:])}
			t.pending[p] = k
			if c.fetch != nil && k == c.key {
				fetches[p] = from < FirstClientID && c.fetch(frame)
			}
			return !c.answer && from == node && c.hasKey(from, k) && (c.fetch == nil || fetches[p])
		}
		if !c.answer || from != node || len(frame) < 4 {
			return false
		}
		p := pendingKey{to, from, binary.BigEndian.Uint32(frame)}
		k, ok := t.pending[p]
		return ok && k == c.key && (c.fetch == nil || fetches[p])
	}
	return t.w.HoldFrames(func(from, to engine.NodeID, frame []byte) bool {
		matches := match(from, to, frame)
		if matches {
			t.w.Held = xslices.AppendNew(t.w.Held, class)
		}
		return matches
	}, by)
}

// isReplicaFetch reports whether a fetch request of a broker is for partitions. One for the
// metadata log always contains the topic id or the name of that log (KIP-595).
func isReplicaFetch(frame []byte) bool {
	h, body, err := wire.ParseRequest(frame)
	if err != nil || h.Key != int16(kmsg.Fetch) {
		return false
	}
	req, err := wire.DecodeRequest(h, body)
	if err != nil {
		return false
	}
	f := req.(*kmsg.FetchRequest)
	return len(f.Topics) != 1 || !wire.IsMetadataTopic(f.Topics[0].Topic, f.Topics[0].TopicID)
}

// isRequest distinguishes requests from responses between two brokers by their first bytes. A
// request has an API key and a version. A response has a correlation id, which starts at zero.
// Brokers do not send produce requests to each other, so key 0 is a response.
func (t *holdTracker) isRequest(from, to engine.NodeID, frame []byte) bool {
	if from >= FirstClientID {
		return true
	}
	key, version := binary.BigEndian.Uint16(frame), binary.BigEndian.Uint16(frame[2:])
	if _, asked := t.pending[pendingKey{to, from, binary.BigEndian.Uint32(frame)}]; asked {
		return false
	}
	return key > 0 && key < 100 && version < 20
}
