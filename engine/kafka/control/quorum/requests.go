package quorum

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/ondemand"
	"trial/engine/timers"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// Responder takes the response to a request, once, in this event or a later one.
type Responder interface{ Respond(resp kmsg.Response) }

// Handle processes a request of the quorum's protocol. It returns false for any other request.
func (m *Member) Handle(c Responder, req kmsg.Request) bool {
	switch r := req.(type) {
	case *kmsg.VoteRequest:
		serve(m, c, r, m.onVoteRequest)
	case *kmsg.BeginQuorumEpochRequest:
		serve(m, c, r, m.onBegin)
	case *kmsg.EndQuorumEpochRequest:
		serve(m, c, r, m.onEnd)
	case *kmsg.FetchRequest:
		if !fetchesMetadata(r) {
			return false
		}
		serve(m, c, r, m.onFetchRequest)
	case *kmsg.FetchSnapshotRequest:
		serve(m, c, r, m.onFetchSnapshot)
	case *kmsg.AddRaftVoterRequest:
		serve(m, c, r, m.onAddVoter)
	case *kmsg.RemoveRaftVoterRequest:
		serve(m, c, r, m.onRemoveVoter)
	case *kmsg.UpdateRaftVoterRequest:
		serve(m, c, r, m.onUpdateVoter)
	case *kmsg.DescribeQuorumRequest:
		m.onDescribe(c, r)
	default:
		return false
	}
	return true
}

// serve calls the handler of a request. It responds with an error while the log and the vote are being read, and after
// Stop.
func serve[R kmsg.Request](m *Member, c Responder, req R, handler func(Responder, R)) {
	if !m.running {
		c.Respond(ondemand.Errors(req, kerr.BrokerNotAvailable.Code, false))
		return
	}
	handler(c, req)
}

// toldEpoch is the epoch for responses. An epoch that this node has begun must be durable first, as in Kafka. Otherwise a
// crash could leave observers in an epoch that no voter has, and they would never follow the leader.
func (m *Member) toldEpoch() int32 {
	if m.vote.ID == m.cfg.NodeID && m.Leader() < 0 {
		return m.store.durable.Epoch
	}
	return m.epoch
}

func (m *Member) sameCluster(id *string) bool { return id == nil || *id == m.cfg.ClusterID }

// onBegin handles BeginQuorumEpoch: a leader announces its epoch.
func (m *Member) onBegin(c Responder, req *kmsg.BeginQuorumEpochRequest) {
	resp := req.ResponseKind().(*kmsg.BeginQuorumEpochResponse)
	switch {
	case !m.sameCluster(req.ClusterID):
		resp.ErrorCode = kerr.InconsistentClusterID.Code
	case len(req.Topics) != 1 || len(req.Topics[0].Partitions) != 1:
		resp.ErrorCode = kerr.InvalidRequest.Code
	default:
		p := &req.Topics[0].Partitions[0]
		out := kmsg.NewBeginQuorumEpochResponseTopicPartition()
		var at []listener
		for _, e := range req.LeaderEndpoints {
			at = append(at, listener{e.Name, e.Host, e.Port})
		}
		addr := controllerAddr(at)
		switch {
		case p.LeaderEpoch < m.epoch:
			out.ErrorCode = kerr.FencedLeaderEpoch.Code
		case p.LeaderID < 0 || p.LeaderID == m.cfg.NodeID || addr == "" && m.addrOf(p.LeaderID) == "":
			out.ErrorCode = kerr.InvalidRequest.Code // the leader's address is unknown, so this node could not follow it
		default:
			m.maybeTransition(p.LeaderEpoch, p.LeaderID, addr)
			if req.Version >= 1 && req.VoterID >= 0 && !(ReplicaKey{req.VoterID, p.VoterDirectoryID}).matches(m.me.ReplicaKey) {
				out.ErrorCode = xkerr.InvalidVoterKey.Code
			}
		}
		out.LeaderID, out.LeaderEpoch = m.Leader(), m.toldEpoch()
		t := kmsg.NewBeginQuorumEpochResponseTopic()
		t.Topic, t.Partitions = TopicName, append(t.Partitions, out)
		resp.Topics = append(resp.Topics, t)
		if host, port, known := m.endpoint(); known {
			resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.BeginQuorumEpochResponseNodeEndpoint{NodeID: m.Leader(), Host: host, Port: port})
		}
	}
	c.Respond(resp)
}

// onEnd handles EndQuorumEpoch: a leader has resigned or was restarted. The first of its preferred
// successors becomes a candidate at once, the others a little later. From now on all voters grant
// pre-votes.
func (m *Member) onEnd(c Responder, req *kmsg.EndQuorumEpochRequest) {
	resp := req.ResponseKind().(*kmsg.EndQuorumEpochResponse)
	switch {
	case !m.sameCluster(req.ClusterID):
		resp.ErrorCode = kerr.InconsistentClusterID.Code
	case len(req.Topics) != 1 || len(req.Topics[0].Partitions) != 1:
		resp.ErrorCode = kerr.InvalidRequest.Code
	default:
		p := &req.Topics[0].Partitions[0]
		out := kmsg.NewEndQuorumEpochResponseTopicPartition()
		if p.LeaderEpoch < m.epoch {
			out.ErrorCode = kerr.FencedLeaderEpoch.Code
		} else {
			var at []listener
			for _, e := range req.LeaderEndpoints {
				at = append(at, listener{e.Name, e.Host, e.Port})
			}
			m.leaderEnded(p, controllerAddr(at))
		}
		out.LeaderID, out.LeaderEpoch = m.Leader(), m.toldEpoch()
		t := kmsg.NewEndQuorumEpochResponseTopic()
		t.Topic, t.Partitions = TopicName, append(t.Partitions, out)
		resp.Topics = append(resp.Topics, t)
		if host, port, known := m.endpoint(); known {
			resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.EndQuorumEpochResponseNodeEndpoint{NodeID: m.Leader(), Host: host, Port: port})
		}
	}
	c.Respond(resp)
}

func (m *Member) leaderEnded(p *kmsg.EndQuorumEpochRequestTopicPartition, addr string) {
	m.maybeTransition(p.LeaderEpoch, p.LeaderID, addr)
	if m.role != Follower || m.leader != p.LeaderID {
		return
	}
	m.following.leaderResigned = true
	m.OnChange()
	if !m.canBecomeCandidate() {
		m.becomeUnattached(m.epoch, -1, m.vote)
		return
	}
	successors := p.PreferredCandidates
	for _, id := range p.PreferredSuccessors {
		successors = append(successors, kmsg.EndQuorumEpochRequestTopicPartitionPreferredCandidate{CandidateID: id})
	}
	at := slices.IndexFunc(successors, func(h kmsg.EndQuorumEpochRequestTopicPartitionPreferredCandidate) bool {
		return ReplicaKey{h.CandidateID, h.CandidateDirectoryID}.matches(m.me.ReplicaKey)
	})
	wait := clock.Duration(0)
	if at != 0 && len(successors) > 0 { // a leader that was restarted names no successors
		if at < 0 {
			at = len(successors)
		}
		step := int64(m.cfg.ElectionBackoffMax) / int64(len(m.voters())+1)
		wait = clock.Duration(step*int64(at) + m.rng.N(step+1))
	}
	m.timer.Class = timers.Election
	m.h.SetTimer(&m.timer, m.h.Now().Add(wait))
}

// onDescribe responds to DescribeQuorum with the leader's state.
func (m *Member) onDescribe(c Responder, req *kmsg.DescribeQuorumRequest) {
	resp := req.ResponseKind().(*kmsg.DescribeQuorumResponse)
	resp.ErrorMessage = kmsg.StringPtr("")
	valid := len(req.Topics) == 1 && req.Topics[0].Topic == TopicName && len(req.Topics[0].Partitions) == 1 && req.Topics[0].Partitions[0].Partition == 0
	for _, asked := range req.Topics {
		t := kmsg.NewDescribeQuorumResponseTopic()
		t.Topic = asked.Topic
		for _, ap := range asked.Partitions {
			p := kmsg.NewDescribeQuorumResponseTopicPartition()
			p.Partition, p.ErrorMessage = ap.Partition, kmsg.StringPtr("")
			p.CurrentVoters, p.Observers = []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{}, []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{}
			switch {
			case !valid:
				p.ErrorCode = kerr.UnknownTopicOrPartition.Code
				p.ErrorMessage = kmsg.StringPtr(wire.ErrorText(p.ErrorCode))
			case !m.Leading():
				p.ErrorCode = kerr.NotLeaderForPartition.Code
				p.ErrorMessage = kmsg.StringPtr(wire.ErrorText(p.ErrorCode))
			default:
				p.LeaderID, p.LeaderEpoch, p.HighWatermark = m.Leader(), m.epoch, m.hw
				p.CurrentVoters = m.replicaStates(m.leading.voters)
				p.Observers = m.replicaStates(m.leading.observers)
			}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	resp.Nodes = []kmsg.DescribeQuorumResponseNode{}
	for _, v := range m.voters() {
		if !valid || !m.Leading() {
			break
		}
		n := kmsg.NewDescribeQuorumResponseNode()
		n.NodeID = v.ID
		for _, l := range v.Listeners {
			n.Listeners = append(n.Listeners, kmsg.DescribeQuorumResponseNodeListener{Name: l.Name, Host: l.Host, Port: l.Port})
		}
		resp.Nodes = append(resp.Nodes, n)
	}
	c.Respond(resp)
}

func (m *Member) replicaStates(all []*replicaState) []kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
	out := []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{}
	wall, now := m.h.WallMs(), m.h.Now()
	for _, v := range all {
		s := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
		s.ReplicaID, s.LogEndOffset, s.LastFetchTimestamp, s.LastCaughtUpTimestamp = v.ID, v.end, -1, -1
		s.ReplicaDirectoryID = v.Dir
		if v.ID == m.cfg.NodeID && m.role == Leader {
			s.LogEndOffset, s.LastFetchTimestamp, s.LastCaughtUpTimestamp = m.log.End(), wall, wall
		} else if v.hasFetched {
			s.LastFetchTimestamp = wall - now.Sub(v.fetched).Ms()
			if v.caughtUp != 0 {
				s.LastCaughtUpTimestamp = wall - now.Sub(v.caughtUp).Ms()
			}
		}
		out = append(out, s)
	}
	return out
}

// Stop ends the member cleanly: a leader resigns and informs the voters. done is called when
// that has completed, in this event or a later one.
func (m *Member) Stop(done func()) {
	if m.role == Leader && m.running {
		m.resign(func() { m.end(done) })
		return
	}
	m.end(done)
}

// end stops the member permanently.
func (m *Member) end(done func()) {
	if m.ended {
		return
	}
	open := m.running
	m.ended, m.running = true, false
	m.term++
	for _, t := range []*engine.Timer{&m.timer, &m.following.retry, &m.ballot.retry, &m.resigning.retry, &m.following.updateTimer, &m.leading.beginTimer, &m.leading.checkQuorumTimer, &m.leading.resignTimer, &m.cleaning} {
		m.h.StopTimer(t)
	}
	for _, c := range m.conns {
		c.Close()
	}
	if !open {
		done()
		return
	}
	m.store.fatal = func(error) { done() } // the next start detects the failure
	m.store.saveApplied(done)
}
