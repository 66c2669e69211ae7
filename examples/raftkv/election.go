package raftkv

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"trial/clock"
	"trial/engine"
)

const (
	tick          = 50 * clock.Millisecond // a leader sends a heartbeat at every tick
	electionTicks = 10                     // number of ticks without a message after which followers no longer accept the leader
)

// patience starts elections, in place of the library. RawNode.Tick would start them
// after a random time from crypto/rand, which only trialtest can replay. So only a
// leader calls Tick, where it uses no random numbers. All other servers count ticks
// here. After electionTicks without a message from the leader, a server calls
// ForgetLeader; before that, it refuses to vote for others. After some more ticks it
// calls Campaign.
type patience struct {
	clock engine.Timer
	quiet int // ticks since a message from the leader, or since this server voted
	most  int // at this number of ticks the server campaigns; chosen again for each election
	draw  *engine.Stream
}

func (s *Server) startTicking() {
	s.draw = s.h.Stream("election")
	s.most = s.patient()
	s.clock.Fire = s.onTick
	s.h.SetTimer(&s.clock, s.h.Now().Add(tick))
}

func (s *Server) patient() int { return electionTicks + 1 + s.draw.Pick(electionTicks) }

func (s *Server) onTick() {
	s.h.SetTimer(&s.clock, s.h.Now().Add(tick))
	if s.Leads() != 0 {
		s.quiet = 0
		s.node.Tick()
		s.pump()
		return
	}
	s.quiet++
	if s.quiet == electionTicks {
		must(s.node.ForgetLeader())
	}
	if s.quiet >= s.most {
		s.quiet, s.most = 0, s.patient()
		must(s.node.Campaign())
	}
	s.pump()
}

// heard is called for every message from another server, after raft has processed it.
func (s *Server) heard(m *pb.Message) {
	st := s.node.BasicStatus()
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		if st.Lead == m.GetFrom() && st.GetTerm() == m.GetTerm() {
			s.quiet = 0
		}
	case pb.MsgVote:
		if st.GetVote() == m.GetFrom() && st.GetTerm() == m.GetTerm() && st.RaftState == raft.StateFollower {
			s.quiet = 0
		}
	}
}
