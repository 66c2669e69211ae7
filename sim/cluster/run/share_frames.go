package run

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/sim"
	"trial/sim/cluster/world"
)

// shares is what a run knows of share groups.
type shares struct {
	tap  wiretap.Shares
	used bool // a broker has received a request about them

	settings []all.ShareSettings
	sampled  map[engine.NodeID]shareSample
	expired  bool                  // retention may have deleted stored states
	starts   map[checks.Part]int64 // the highest start of each log
	finished int                   // number of share partitions that awaitShares has seen finished
	overdue  []all.ShareKey        // those for which it has waited in vain
}

// delivered returns the number of records that brokers have sent to members.
func (s *shares) delivered() (n int64) {
	for _, e := range s.tap.Events() {
		n += int64(len(e.Records))
	}
	return n
}

// followShares lets the tap of share groups see the frames at the brokers. A request counts when it arrives, and a response
// when it leaves. Only the response to a read of the state counts when it arrives, because the leader then begins to use it.
func (r *run) followShares(h *world.Hooks) {
	s := &r.shares
	onFrame, onSend := h.OnFrame, h.OnSend
	h.OnFrame = func(f sim.Frame) {
		switch {
		case f.To >= world.FirstClientID:
		case !f.Response && s.tap.Reads(f.Data):
			s.used = true
			s.tap.Request(f.At, r.shareConn(f.From, f.To, &f), f.Data)
			r.noteShareSettings(f.To)
		case f.Response && s.used:
			c := r.shareConn(f.To, f.From, &f)
			if key, _ := s.tap.Awaits(c, f.Data); key == kmsg.ReadShareGroupState {
				r.noteShareSettings(f.To)
				s.tap.Response(f.At, c, f.Data)
			}
		}
		if onFrame != nil {
			onFrame(f)
		}
	}
	h.OnSend = func(f sim.Frame, arrives clock.Instant) {
		if s.used && f.Response && f.From < world.FirstClientID {
			c := r.shareConn(f.To, f.From, &f)
			if key, awaited := s.tap.Awaits(c, f.Data); awaited && key != kmsg.ReadShareGroupState {
				r.noteShareSettings(f.From)
				s.tap.Response(f.At, c, f.Data)
			}
		}
		if onSend != nil {
			onSend(f, arrives)
		}
	}
	h.OnClose = func(node, peer engine.NodeID, accepted engine.ConnID) {
		if s.used && node < world.FirstClientID && peer >= world.FirstClientID {
			s.tap.Closed(r.Now(), r.shareConn(peer, node, &sim.Frame{Accepted: accepted}))
		}
	}
}

// shareConn identifies the connection of a frame by its end at the leader of the partitions.
func (r *run) shareConn(client, broker engine.NodeID, f *sim.Frame) wiretap.ShareConn {
	leader, id := broker, f.Accepted
	if client < world.FirstClientID {
		leader, id = client, f.Conn
	}
	return wiretap.ShareConn{Client: int32(client), Broker: int32(broker), Incarnation: uint64(r.Incarnation(leader)), ID: uint64(id)}
}
