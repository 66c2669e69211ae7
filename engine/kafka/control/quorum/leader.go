package quorum

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// leadership is the state of a leader, with the progress of the replicas that fetch from it.
type leadership struct {
	active         bool  // the epoch's first record was appended
	start          int64 // offset of the epoch's first record
	written        int64 // end of the metadata records that were appended, without changes of the voters
	voters         []*replicaState
	observers      []*replicaState
	waitingFetches []*waitingFetch
	uncommitted    []uncommitted // for the metrics

	reportedVoters   voterSet      // at kraft.version 0: listeners and supported levels that the voters have sent
	lastVotersOffset int64         // offset of the last voters record that was appended; -1: none
	voterRequest     *voterRequest // the AddRaftVoter or RemoveRaftVoter request in progress
	resignTimer      engine.Timer

	beginTimer       engine.Timer
	checkQuorumTimer engine.Timer
}

// replicaState is the state of one replica in the leader.
type replicaState struct {
	ReplicaKey
	end               int64 // durable end of the replica's log; -1: unknown
	leaderEnd         int64 // end of the leader's log at the replica's last fetch
	fetched           clock.Instant
	caughtUp          clock.Instant
	beginInFlight     bool // a BeginQuorumEpoch request is in flight
	hasFetched        bool
	fetchedSinceCheck bool // it has fetched since check quorum last succeeded
}

// updateFetchState records the log end of a replica. The replica was caught up at its last fetch
// if it now has all records that the leader had then
// (LeaderState.ReplicaState.updateFollowerState).
func (p *replicaState) updateFetchState(offset, end int64, now, before clock.Instant) {
	if offset >= end {
		p.caughtUp = now
	} else if p.leaderEnd > 0 && offset >= p.leaderEnd {
		p.caughtUp = max(p.caughtUp, before)
	}
	p.end, p.leaderEnd = offset, end
}

// ErrNotLeader is returned by Append on a node that is not the leader.
var ErrNotLeader = errors.New("quorum: not the leader")

// errTooLarge is returned by Append for records that do not fit into one batch.
var errTooLarge = errors.New("quorum: records do not fit into one batch")

// Leading reports whether this node is the leader and may append.
func (m *Member) Leading() bool { return m.role == Leader && m.leading.active }

// EpochStart is the offset of the first record of the current epoch. It is valid only on a
// leader.
func (m *Member) EpochStart() int64 { return m.leading.start }

// Next is the offset that the next appended record gets.
func (m *Member) Next() int64 { return m.log.Next() }

// Written is the end of all metadata records that this leader has appended, without changes of
// the voters after them.
func (m *Member) Written() int64 { return m.leading.written }

// becomeLeader starts a won epoch. Its first record is a LeaderChangeMessage; until that is
// committed, this leader must not count any record as committed. If the voters are in the log,
// lead also appends a voters record, provided that no leader has done so yet or that this node's
// own entry is out of date (LeaderState.appendStartOfEpochControlRecords).
func (m *Member) becomeLeader() {
	set := m.voters()
	msg := kmsg.LeaderChangeMessage{LeaderID: m.cfg.NodeID}
	for _, id := range set.ids() {
		msg.Voters = append(msg.Voters, kmsg.LeaderChangeMessageVoter{VoterID: id})
	}
	for i := range m.ballot.voters {
		if m.ballot.granted[i] {
			msg.GrantingVoters = append(msg.GrantingVoters, kmsg.LeaderChangeMessageVoter{VoterID: m.ballot.voters[i].ID})
		}
	}
	m.leading.voters, m.leading.observers, m.leading.waitingFetches, m.leading.uncommitted = nil, nil, nil, nil
	m.leading.reportedVoters, m.leading.lastVotersOffset = m.staticVoters.with(m.me), -1
	m.leading.active, m.leading.start = true, m.log.Next()
	var w record.Builder
	w.Reset(nil)
	w.SetControl()
	now := m.h.WallMs()
	w.AddControl(now, record.ControlLeaderChange, msg.AppendTo(nil))
	if level := m.level(); level > 0 && (m.history.sets[len(m.history.sets)-1].at == atFormat || m.ownEntryOutdated()) {
		if m.ownEntryOutdated() {
			set = set.with(m.me)
		}
		addControlRecords(&w, now, level, set)
		m.leading.lastVotersOffset = m.log.Next() + int64(w.Count()) - 1
	}
	if err := m.appendBatch(w.Batch()); err != nil {
		m.fatal(err)
		return
	}
	m.leading.written = m.log.Next()
	m.updateReplicaStates()
	m.onBeginTimer()
	m.OnChange()
}

// updateReplicaStates rebuilds the leader's list of voters from the current voter set, and keeps
// the progress of known replicas (LeaderState.updateVoterAndObserverStates).
func (m *Member) updateReplicaStates() {
	all := append(m.leading.voters, m.leading.observers...)
	m.leading.voters = nil
	for _, v := range m.voters() {
		p := &replicaState{end: -1}
		if i := slices.IndexFunc(all, func(o *replicaState) bool { return o.matches(v.ReplicaKey) }); i >= 0 {
			p = all[i]
			all = slices.Delete(all, i, i+1)
		}
		p.ReplicaKey = v.ReplicaKey
		m.leading.voters = append(m.leading.voters, p)
	}
	m.leading.observers = all
	switch {
	case !m.needsOtherVoters():
		m.h.StopTimer(&m.leading.checkQuorumTimer)
	case !m.leading.checkQuorumTimer.Armed():
		m.armCheckQuorum()
	}
	if m.needsOtherVoters() && !m.leading.beginTimer.Armed() {
		m.h.SetTimer(&m.leading.beginTimer, m.h.Now())
	}
}

// needsOtherVoters reports whether the leader needs other voters.
func (m *Member) needsOtherVoters() bool { return !m.voters().only(m.me.ReplicaKey) }

// Append appends records atomically, in one batch, and returns the offset of the first. They
// are committed once HW is above the last.
func (m *Member) Append(values [][]byte) (base int64, err error) {
	if !m.Leading() {
		return -1, ErrNotLeader
	}
	base = m.log.Next()
	var w record.Builder
	w.Reset(nil)
	now := m.h.WallMs()
	for _, v := range values {
		w.Add(now, nil, v)
	}
	if err = m.appendBatch(w.Batch()); err == nil {
		m.leading.written = m.log.Next()
	}
	return base, err
}

func (m *Member) appendBatch(b record.Batch) error {
	a := &plog.Append{Data: b, Origin: plog.OriginRaft, Done: m.appended, Tag: true}
	_, code := m.log.AppendLeader(a, m.epoch)
	switch {
	case code == kerr.MessageTooLarge.Code || code == kerr.RecordListTooLarge.Code:
		return errTooLarge
	case code != 0:
		return xkerr.ErrorForCode(code)
	}
	m.appending++
	m.measureAppend(int64(b.NumRecords()))
	return nil
}

// updateHW raises the high watermark to the offset that a majority has durably, if that
// includes a record of this epoch (LeaderState.maybeUpdateHighWatermark).
func (m *Member) updateHW() {
	if !m.Leading() {
		return
	}
	ends := make([]int64, 0, len(m.leading.voters))
	for _, v := range m.leading.voters {
		if v.matches(m.me.ReplicaKey) { // with a new disk, a leader is not the voter that has its id
			v.end = m.log.Synced()
		}
		ends = append(ends, v.end)
	}
	slices.Sort(ends)
	slices.Reverse(ends)
	if hw := ends[len(ends)/2]; hw > m.leading.start && hw > m.hw {
		m.raiseHW(hw, m.leading.start)
		m.measureCommits()
		m.completeFetches()
		m.onVotersCommitted()
	}
}

// armCheckQuorum starts the timeout within which a majority must fetch.
func (m *Member) armCheckQuorum() {
	if m.needsOtherVoters() {
		m.h.SetTimer(&m.leading.checkQuorumTimer, m.h.Now().Add(m.cfg.FetchTimeout*3/2))
	}
}

// updateCheckQuorum records the fetch of a voter for check quorum. A leader that no majority can
// reach must resign (KAFKA-15489).
func (m *Member) updateCheckQuorum(v *replicaState) {
	v.fetchedSinceCheck = true
	n := 0
	for _, v := range m.leading.voters {
		if v.fetchedSinceCheck || v.matches(m.me.ReplicaKey) {
			n++
		}
	}
	if n >= m.voters().majority() {
		for _, v := range m.leading.voters {
			v.fetchedSinceCheck = false
		}
		m.armCheckQuorum()
	}
}

func (m *Member) onCheckQuorum() {
	if m.role == Leader {
		m.h.Probe("quorum.leader.isolated")
		m.h.Logf(engine.Warn, "metadata quorum: no majority of voters has fetched for %v", m.cfg.FetchTimeout*3/2)
		m.resign(func() {})
	}
}

// onBeginTimer sends BeginQuorumEpoch to the voters that do not fetch.
func (m *Member) onBeginTimer() {
	if !m.Leading() || !m.running {
		return
	}
	now, idle := m.h.Now(), m.cfg.FetchTimeout/2
	for _, v := range m.leading.voters {
		if v.ID == m.cfg.NodeID || v.beginInFlight || v.hasFetched && now.Sub(v.fetched) < idle {
			continue
		}
		v.beginInFlight = true
		term := m.term
		m.connTo(m.addrOf(v.ID)).Send(m.beginRequest(v.ReplicaKey), m.cfg.RequestTimeout, func(resp kmsg.Response, err error) {
			if term != m.term || !m.running {
				return
			}
			v.beginInFlight = false
			r, ok := resp.(*kmsg.BeginQuorumEpochResponse)
			switch {
			case err != nil || !ok:
			case r.ErrorCode == kerr.BrokerNotAvailable.Code: // the node is starting and will accept requests soon
				m.h.SetTimer(&m.leading.beginTimer, m.h.Now().Add(m.cfg.RetryBackoff))
			case len(r.Topics) == 1 && len(r.Topics[0].Partitions) == 1:
				m.maybeTransition(r.Topics[0].Partitions[0].LeaderEpoch, r.Topics[0].Partitions[0].LeaderID, beginEndpoint(r))
			}
		})
	}
	if m.needsOtherVoters() {
		m.h.SetTimer(&m.leading.beginTimer, now.Add(idle))
	}
}

func (m *Member) beginRequest(to ReplicaKey) *kmsg.BeginQuorumEpochRequest {
	req := kmsg.NewPtrBeginQuorumEpochRequest()
	req.Version = 1
	req.ClusterID, req.VoterID = &m.cfg.ClusterID, to.ID
	for _, l := range m.me.Listeners {
		req.LeaderEndpoints = append(req.LeaderEndpoints, kmsg.BeginQuorumEpochRequestLeaderEndpoint{Name: l.Name, Host: l.Host, Port: l.Port})
	}
	p := kmsg.NewBeginQuorumEpochRequestTopicPartition()
	p.LeaderID, p.LeaderEpoch, p.VoterDirectoryID = m.cfg.NodeID, m.epoch, to.Dir
	t := kmsg.NewBeginQuorumEpochRequestTopic()
	t.Topic, t.Partitions = TopicName, append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// endLeadership drops the state of the leader and responds to waiting fetches with an error.
func (m *Member) endLeadership() {
	m.leading.active = false
	m.h.StopTimer(&m.leading.beginTimer)
	m.h.StopTimer(&m.leading.checkQuorumTimer)
	m.h.StopTimer(&m.leading.resignTimer)
	m.endVoterRequest(kerr.NotLeaderForPartition.Code, wire.ErrorText(kerr.NotLeaderForPartition.Code))
	parked := m.leading.waitingFetches
	m.leading.waitingFetches = nil
	for _, p := range parked {
		m.h.StopTimer(&p.timer)
		m.rejectFetch(p.c, p.req, kerr.NotLeaderForPartition.Code)
	}
}
