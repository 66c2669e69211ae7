package raftkv

import (
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim"
	"trial/sim/linear"
	"trial/sim/trialrun"
)

// group is the name of the group of servers in faults: "leader of kv".
const group = "kv"

// System describes the store to Trial. With blackBox, only the results of clients are
// checked.
func System(blackBox bool) *trialrun.System {
	sys := &trialrun.System{
		Name: "raftkv", Servers: 3, Clients: 4, For: 10 * clock.Second, Liveness: 10 * clock.Second,
		Knobs: []trialrun.Knob{
			{Name: "snapshot.every", Default: 50, Min: 5, Max: 100},
			{Name: "keep", Default: 5, Min: 0, Max: 20},
			{Name: "sessions", Default: 20, Min: 5, Max: 50},
			{Name: "keys", Default: 2, Min: 1, Max: 4},
			{Name: "write.percent", Default: 50, Min: 10, Max: 90},
			{Name: "think.ms", Default: 20, Min: 1, Max: 100},
			{Name: "padding", Default: 0, Min: 0, Max: 1000},
		},
		Groups: []string{group}, Resolve: resolve,
		Classes: []string{"append", "heartbeat", "vote", "snapshot"}, Class: class,
		New: func(p *trialrun.Plan) *trialrun.Cast { return cast(p, blackBox) },
	}
	for _, b := range Bugs() {
		sys.Mutants = append(sys.Mutants, string(b))
	}
	return sys
}

// resolve returns the server that leads in the newest term, or one that does not lead.
func resolve(w *sim.World, p *trialrun.Plan, role, _ string) (engine.NodeID, bool) {
	var leader, other engine.NodeID
	newest := uint64(0)
	for i := range p.Servers {
		id := trialrun.ServerID(i)
		s, runs := w.Program(id).(*Server)
		if !runs {
			continue
		}
		if term := s.Leads(); term > newest {
			leader, newest = id, term
		}
	}
	for i := range p.Servers {
		if id := trialrun.ServerID(i); id != leader && other == 0 && w.Running(id) {
			other = id
		}
	}
	if role == faults.Leader {
		return leader, leader != 0
	}
	return other, other != 0
}

// class returns the class of a message between servers, which hold faults name.
func class(from, to engine.NodeID, frame []byte) string {
	if from >= trialrun.ClientID(0) || to >= trialrun.ClientID(0) {
		return ""
	}
	m := &pb.Message{}
	if proto.Unmarshal(frame, m) != nil {
		return ""
	}
	switch m.GetType() {
	case pb.MsgApp, pb.MsgAppResp:
		return "append"
	case pb.MsgHeartbeat, pb.MsgHeartbeatResp:
		return "heartbeat"
	case pb.MsgPreVote, pb.MsgPreVoteResp, pb.MsgVote, pb.MsgVoteResp:
		return "vote"
	case pb.MsgSnap:
		return "snapshot"
	}
	return ""
}

func addr(id engine.NodeID, l engine.ListenerID) string {
	return fmt.Sprintf("%s:%d", trialrun.Name(id), 7000+l)
}

// cast creates the programs and checkers of one run.
func cast(p *trialrun.Plan, blackBox bool) *trialrun.Cast {
	h := linear.NewKV()
	c := &trialrun.Cast{History: h, Rest: equal(p)}
	var servers, peers []string
	for i := range p.Servers {
		servers = append(servers, addr(trialrun.ServerID(i), ForClients))
		peers = append(peers, addr(trialrun.ServerID(i), ForPeers))
	}
	for i := range p.Servers {
		cfg := ServerConfig{
			Peers: peers, Self: i, SnapshotEvery: uint64(p.Knob("snapshot.every")), Keep: uint64(p.Knob("keep")),
			Sessions: int(p.Knob("sessions")), Bug: Bug(p.Mutant),
		}
		c.Servers = append(c.Servers, trialrun.Node{
			New: func() engine.Program { return NewServer(cfg) }, Listeners: []string{servers[i], peers[i]}, Volumes: 1,
		})
	}
	for range p.Clients {
		cfg := ClientConfig{
			Servers: servers, Keys: int(p.Knob("keys")), WritePercent: p.Knob("write.percent"),
			Think: clock.Ms(p.Knob("think.ms")), Padding: int(p.Knob("padding")), History: h,
		}
		c.Clients = append(c.Clients, trialrun.Node{New: func() engine.Program { return NewClient(cfg) }})
	}
	if !blackBox {
		c.Judges = append(c.Judges, &Replicas{})
	}
	return c
}

// equal checks that all servers have applied the same log.
func equal(p *trialrun.Plan) func(w *sim.World) string {
	return func(w *sim.World) string {
		var first Applied
		for i := range p.Servers {
			s, runs := w.Program(trialrun.ServerID(i)).(*Server)
			switch {
			case !runs:
				return trialrun.Name(trialrun.ServerID(i)) + " does not run"
			case i == 0:
				first = s.State()
			case s.State() != first:
				return fmt.Sprintf("n1 has applied the log up to %d, digest %#x, and %s up to %d, digest %#x",
					first.Index, first.Digest, trialrun.Name(trialrun.ServerID(i)), s.State().Index, s.State().Digest)
			}
		}
		return ""
	}
}
