package run

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/internal/wire"
	"trial/sim/cluster/world"
)

// onLate is called when a paused broker receives a request whose connection the client has closed.
// It reports Produce and ConsumerGroupHeartbeat requests to the checkers, because they can take effect after their
// retry.
func (r *run) onLate(_ clock.Instant, node, from engine.NodeID, frame []byte) {
	if node >= world.FirstClientID || from < world.FirstClientID {
		return
	}
	h, body, err := wire.ParseRequest(frame)
	if err != nil || h.Key != int16(kmsg.Produce) && h.Key != int16(kmsg.ConsumerGroupHeartbeat) {
		return
	}
	req, err := wire.DecodeRequest(h, body)
	if err != nil {
		return // corrupted on the network: the broker rejects it, too
	}
	switch req := req.(type) {
	case *kmsg.ProduceRequest:
		r.onLateProduce(req)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if i := int(from - world.FirstClientID); i < len(r.Plan.Clients) {
			r.panel.OnLateHeartbeat(all.LateHeartbeat{Node: node, Client: from, Group: int32(r.Plan.Clients[i].Group), GroupID: req.Group, MemberID: req.MemberID})
		}
	}
}

// onLateProduce stores the records of a late request: the broker may append them although it has rejected a retry
// in the meantime.
func (r *run) onLateProduce(req *kmsg.ProduceRequest) {
	late := checks.LateRequest{Seq: r.History.Len()}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			late.Records = append(late.Records, bytes.RecordIDs(p.Records)...)
		}
	}
	if late.Records != nil {
		r.lateRequests = append(r.lateRequests, late)
	}
}
