package quorum

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/kafka/xkerr"
)

// ballot is the election that a prospective or a candidate has in progress. Its voters are
// those at the start of the election; the slices have one entry for each of them.
type ballot struct {
	voters                   voterSet
	granted, rejected, asked []bool
	lost, won                bool
	retry                    engine.Timer
}

func (b *ballot) reset(voters voterSet) {
	n := len(voters)
	b.voters, b.granted, b.rejected, b.asked, b.lost, b.won = voters, make([]bool, n), make([]bool, n), make([]bool, n), false, false
}

func count(v []bool) (n int) {
	for _, x := range v {
		if x {
			n++
		}
	}
	return n
}

// becomeProspective asks for pre-votes in the current epoch (KIP-996). An election starts only if a
// majority would grant it, so a voter that returns does not depose a working leader.
func (m *Member) becomeProspective() {
	if m.voters().only(m.me.ReplicaKey) {
		m.becomeCandidate()
		return
	}
	if m.lacksCommittedRecords() {
		m.h.Probe("quorum.log.owes")
		m.becomeUnattached(m.epoch, m.leader, m.vote)
		return
	}
	m.transition(Prospective, m.epoch, m.leader, m.vote)
	m.resetBallot()
	m.askVotes()
}

// becomeCandidate starts an election in the next epoch.
func (m *Member) becomeCandidate() {
	m.transition(Candidate, m.epoch+1, -1, m.me.ReplicaKey)
	m.startElection()
}

func (m *Member) startElection() {
	m.resetBallot()
	m.whenDurable(func() {
		m.askVotes()
		m.countVotes()
	})
}

func (m *Member) resetBallot() {
	m.armElection()
	m.ballot.reset(m.voters())
	for i := range m.ballot.voters {
		m.ballot.granted[i] = m.ballot.voters[i].matches(m.me.ReplicaKey)
	}
}

// askVotes sends a Vote request to each voter that has not answered and has no request in
// flight.
func (m *Member) askVotes() {
	if !m.running || m.role != Prospective && m.role != Candidate {
		return
	}
	for i := range m.ballot.voters {
		if m.ballot.granted[i] || m.ballot.rejected[i] || m.ballot.asked[i] {
			continue
		}
		m.ballot.asked[i] = true
		term, v := m.term, &m.ballot.voters[i]
		m.connTo(m.addrOf(v.ID)).Send(m.voteRequest(v.ReplicaKey), m.cfg.RequestTimeout, func(resp kmsg.Response, err error) {
			if term == m.term && m.running {
				m.ballot.asked[i] = false
				m.onVote(i, resp, err)
			}
		})
	}
}

func (m *Member) voteRequest(to ReplicaKey) *kmsg.VoteRequest {
	req := kmsg.NewPtrVoteRequest()
	req.Version = 2
	req.ClusterID, req.VoterID = &m.cfg.ClusterID, to.ID
	p := kmsg.NewVoteRequestTopicPartition()
	p.CandidateEpoch, p.CandidateID, p.PreVote = m.epoch, m.cfg.NodeID, m.role == Prospective
	p.CandidateDirectoryID, p.VoterDirectoryID = m.me.Dir, to.Dir
	p.LastOffsetEpoch, p.LastOffset = m.durableEnd()
	t := kmsg.NewVoteRequestTopic()
	t.Topic, t.Partitions = TopicName, append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// durableEnd is the durable end of the log, and the epoch of the last record below it. A voter
// grants its vote to the same candidate again without another comparison of the logs. So the
// log end that the candidate sent must survive a power failure. (A voter in Kafka syncs the log
// with every append.)
func (m *Member) durableEnd() (epoch int32, end int64) {
	end = m.log.Synced()
	if end == m.log.Next() {
		return m.lastEpoch(), end
	}
	if b, ok := m.log.BatchAt(end - 1); ok {
		return b.LeaderEpoch, end
	}
	return 0, 0
}

// lastEpoch is the epoch of the last record, 0 for an empty log as in Kafka. After a truncation
// the log may have no records after the snapshot with which it begins: then it is the epoch of
// that snapshot (KafkaRaftLog.lastFetchedEpoch).
func (m *Member) lastEpoch() int32 {
	if e, ok := m.log.LastEpoch(); ok {
		return e
	}
	for _, s := range m.snaps {
		if s.End == m.log.Next() {
			m.h.Probe("quorum.snapshot.is-all")
			return s.Epoch
		}
	}
	return 0
}

func (m *Member) onVote(i int, resp kmsg.Response, err error) {
	r, ok := resp.(*kmsg.VoteResponse)
	if err != nil || !ok || r.ErrorCode != 0 || len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		if !m.ballot.retry.Armed() {
			m.h.SetTimer(&m.ballot.retry, m.h.Now().Add(m.cfg.RetryBackoff))
		}
		return
	}
	p := &r.Topics[0].Partitions[0]
	// A voter may still follow the leader with which this node lost contact. Then its response
	// only counts as a rejection, and does not make this node follow that leader again.
	if (p.LeaderEpoch > m.epoch || m.leader < 0) && m.maybeTransition(p.LeaderEpoch, p.LeaderID, voteEndpoint(r)) {
		return
	}
	if p.VoteGranted {
		m.ballot.granted[i] = true
	} else {
		m.ballot.rejected[i] = true
	}
	m.countVotes()
}

// countVotes ends the election once a majority has granted or rejected it.
func (m *Member) countVotes() {
	won := count(m.ballot.granted) >= m.ballot.voters.majority()
	lost := count(m.ballot.rejected) > len(m.ballot.voters)-m.ballot.voters.majority()
	switch {
	case won && m.role == Prospective:
		m.becomeCandidate()
	case won && m.role == Candidate:
		m.onElectionWon()
	case lost && m.role == Prospective && m.leader >= 0 && m.leaderAddr != "":
		m.becomeFollower(m.epoch, m.leader, m.leaderAddr) // a majority has a leader: it may still be the one of this node
	case lost && m.role == Prospective:
		m.becomeUnattached(m.epoch, m.leader, m.vote)
	case lost && m.role == Candidate && !m.ballot.lost && !m.ballot.won:
		m.ballot.lost = true
		back := int64(m.cfg.RetryBackoff) + m.rng.N(int64(m.cfg.ElectionBackoffMax))
		m.h.SetTimer(&m.timer, m.h.Now().Add(clock.Duration(back)))
	}
}

// onElectionWon makes this node the leader once the quorum-state file names it as the leader of the
// epoch. From then on, a restart ends the leadership. If the node crashes earlier, all others
// have seen only a candidate, and after its restart the node may win the same epoch.
func (m *Member) onElectionWon() {
	if m.ballot.won {
		return
	}
	m.ballot.won = true
	m.h.StopTimer(&m.timer)
	m.h.StopTimer(&m.ballot.retry)
	m.store.save(election{Epoch: m.epoch, Leader: m.cfg.NodeID, Vote: m.vote})
	m.whenDurable(func() {
		m.transition(Leader, m.epoch, m.cfg.NodeID, m.vote)
		m.becomeLeader()
	})
}

// pendingVote is a granted vote whose response waits until the vote is durable.
type pendingVote struct {
	c     Responder
	req   *kmsg.VoteRequest
	epoch int32
	to    ReplicaKey
}

// onVoteRequest decides on a vote or a pre-vote (KafkaRaftClient.handleVoteRequest). It does
// not check whether the candidate is a voter: the candidate may know a newer voter set than
// this node, and it counts only the votes of voters.
func (m *Member) onVoteRequest(c Responder, req *kmsg.VoteRequest) {
	if !m.sameCluster(req.ClusterID) {
		resp := req.ResponseKind().(*kmsg.VoteResponse)
		resp.ErrorCode = kerr.InconsistentClusterID.Code
		c.Respond(resp)
		return
	}
	if len(req.Topics) != 1 || len(req.Topics[0].Partitions) != 1 {
		resp := req.ResponseKind().(*kmsg.VoteResponse)
		resp.ErrorCode = kerr.InvalidRequest.Code
		c.Respond(resp)
		return
	}
	p := &req.Topics[0].Partitions[0]
	pre := req.Version >= 2 && p.PreVote
	switch {
	case p.CandidateEpoch < m.epoch:
		m.h.Probe("quorum.vote.old-epoch")
		m.sendVoteResponse(c, req, false, kerr.FencedLeaderEpoch.Code)
		return
	case p.CandidateID < 0 || p.CandidateID == m.cfg.NodeID || p.LastOffset < 0 || p.LastOffsetEpoch < 0 || !pre && p.LastOffsetEpoch >= p.CandidateEpoch:
		m.sendVoteResponse(c, req, false, kerr.InvalidRequest.Code)
		return
	case p.CandidateEpoch > m.epoch:
		m.becomeUnattached(p.CandidateEpoch, -1, noReplica)
	}
	if to := (ReplicaKey{req.VoterID, p.VoterDirectoryID}); req.Version >= 1 && to.ID >= 0 && !to.matches(m.me.ReplicaKey) {
		m.h.Probe("quorum.vote.replaced-disk")
		m.sendVoteResponse(c, req, false, xkerr.InvalidVoterKey.Code) // the request is for a replica on a disk that was replaced
		return
	}
	candidate := ReplicaKey{p.CandidateID, p.CandidateDirectoryID}
	last := m.lastEpoch()
	complete := p.LastOffsetEpoch > last || p.LastOffsetEpoch == last && p.LastOffset >= m.log.Next()
	complete = complete && p.LastOffset >= m.store.appliedInFile // otherwise the candidate lacks committed records that this log may have lost
	open := m.role == Unattached || m.role == Prospective
	switch {
	case pre:
		hasLeader := m.role == Leader || m.role == Candidate && m.ballot.won || m.role == Follower && m.following.fetched && !m.following.leaderResigned
		m.sendVoteResponse(c, req, complete && !hasLeader, 0)
	case open && m.vote.matches(candidate):
		m.respondWhenVoteIsDurable(c, req)
	case open && m.vote == noReplica && m.leader < 0 && complete:
		m.becomeUnattached(m.epoch, -1, candidate)
		m.respondWhenVoteIsDurable(c, req)
	default:
		m.sendVoteResponse(c, req, false, 0)
	}
}

// respondWhenVoteIsDurable sends the response to a granted vote once the vote is durable.
func (m *Member) respondWhenVoteIsDurable(c Responder, req *kmsg.VoteRequest) {
	m.pendingVotes = append(m.pendingVotes, pendingVote{c, req, m.epoch, m.vote})
	m.sendVoteResponses()
}

// sendVoteResponses responds to the waiting requests whose votes are durable. It rejects those
// whose epoch has been replaced by a higher one.
func (m *Member) sendVoteResponses() {
	if len(m.pendingVotes) == 0 {
		return
	}
	held := m.pendingVotes
	m.pendingVotes = nil
	for _, v := range held {
		switch {
		case v.epoch != m.epoch || v.to != m.vote:
			m.h.Probe("quorum.vote.overtaken")
			m.sendVoteResponse(v.c, v.req, false, kerr.FencedLeaderEpoch.Code)
		case m.store.isDurable():
			m.sendVoteResponse(v.c, v.req, true, 0)
		default:
			m.pendingVotes = append(m.pendingVotes, v)
		}
	}
}

func (m *Member) sendVoteResponse(c Responder, req *kmsg.VoteRequest, granted bool, code int16) {
	asked := &req.Topics[0].Partitions[0]
	if m.h.Observed() {
		m.h.Emit(view.VoteAnswered{Epoch: asked.CandidateEpoch, Candidate: asked.CandidateID,
			PreVote: req.Version >= 2 && asked.PreVote, Granted: granted})
	}
	resp := req.ResponseKind().(*kmsg.VoteResponse)
	p := kmsg.NewVoteResponseTopicPartition()
	p.ErrorCode, p.VoteGranted, p.LeaderID, p.LeaderEpoch = code, granted, m.Leader(), m.epoch
	t := kmsg.NewVoteResponseTopic()
	t.Topic, t.Partitions = TopicName, append(t.Partitions, p)
	resp.Topics = append(resp.Topics, t)
	if host, port, known := m.endpoint(); known {
		resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.VoteResponseNodeEndpoint{NodeID: m.Leader(), Host: host, Port: port})
	}
	c.Respond(resp)
}
