package quorum

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// following is the state of the fetch loop: fetch from the synced end of the log, append, sync,
// fetch again. Only one request is in flight at a time.
type following struct {
	inFlight       bool
	fetched        bool          // the leader has answered a fetch in this epoch: pre-votes are rejected
	leaderResigned bool          // the leader has ended its epoch
	failures       int           // failed fetches in a row
	answered       clock.Instant // the latest fetch
	leaderHW       int64
	retry          engine.Timer
	updateTimer    engine.Timer // delay before voterUpdateRequest is sent to the leader
	updateDue      bool         // voterUpdateRequest is sent in place of the next fetch
	voterUpdated   bool         // the leader has accepted UpdateRaftVoter in this epoch
	download       *download    // the snapshot that must be fetched before the log continues; else nil
}

// maxFetchBytes limits one fetch: an event may carry at most 1 MiB.
const maxFetchBytes = 1 << 20

// becomeFollower makes this node a follower of the leader of an epoch. A vote in the same epoch is
// kept.
func (m *Member) becomeFollower(epoch, leader int32, addr string) {
	vote := m.vote
	if epoch != m.epoch {
		vote = noReplica
	}
	m.leaderAddr = addr
	m.transition(Follower, epoch, leader, vote)
	m.following.leaderHW, m.following.voterUpdated, m.following.updateDue = -1, false, false
	m.armVoterUpdate()
	m.armFetchTimeout()
	m.whenDurable(m.continueFetching)
}

// continueFetching continues the fetch loop once no append is in progress and the log is durable.
func (m *Member) continueFetching() {
	if !m.running || m.appending > 0 || m.syncing {
		return
	}
	if m.log.Synced() < m.log.End() {
		m.sync()
		return
	}
	if m.role == Follower {
		m.raiseHW(m.following.leaderHW, 0)
	}
	m.fetch()
}

// fetch requests the records after the end of the log from the leader. An observer that does
// not know the leader sends the request to any voter.
func (m *Member) fetch() {
	if m.following.inFlight || m.following.leaderResigned || !m.store.isDurable() || m.following.retry.Armed() {
		return
	}
	target := ""
	switch {
	case m.role == Follower && (m.isVoter() || m.following.failures%2 == 0):
		target = m.leaderAddr
	case m.mustFindLeader() && (m.role == Follower || m.role == Unattached):
		if others := m.otherAddrs(); len(others) > 0 {
			target = others[m.rng.Pick(len(others))]
		}
	}
	if target == "" {
		return
	}
	m.following.inFlight = true
	term, d := m.term, m.following.download
	req := kmsg.Request(m.fetchRequest())
	if d != nil {
		req = m.fetchSnapshotRequest(d)
	} else if m.following.updateDue && m.role == Follower && target == m.leaderAddr {
		m.following.updateDue = false
		if intro := m.voterUpdateRequest(); intro != nil {
			req = intro
		}
	}
	m.connTo(target).Send(req, m.cfg.RequestTimeout, func(resp kmsg.Response, err error) {
		if term != m.term || !m.running {
			return
		}
		m.following.inFlight = false
		went := false
		switch r := resp.(type) {
		case *kmsg.FetchResponse:
			went = err == nil && m.onFetched(target, r)
		case *kmsg.FetchSnapshotResponse:
			went = err == nil && m.onFetchedSnapshot(d, r)
		default:
			went = err == nil && m.onVoterUpdateResponse(resp)
		}
		if !went {
			m.following.failures++
			m.h.SetTimer(&m.following.retry, m.h.Now().Add(m.cfg.RetryBackoff))
		}
	})
}

// InTouch reports whether the member leads, or its leader has answered a fetch after an instant and none has failed since.
func (m *Member) InTouch(since clock.Instant) bool {
	return m.Leading() || m.role == Follower && m.following.failures == 0 && m.following.answered > since
}

// fetchRequest returns the next fetch request. It is valid until the next call.
func (m *Member) fetchRequest() *kmsg.FetchRequest {
	req := &m.fetches.request
	topics := req.Topics
	if topics == nil {
		topics = []kmsg.FetchRequestTopic{{Topic: TopicName, TopicID: TopicID, Partitions: make([]kmsg.FetchRequestTopicPartition, 1)}}
	}
	*req = kmsg.FetchRequest{Version: 18, Topics: topics}
	req.Default()
	req.ClusterID = &m.cfg.ClusterID
	req.ReplicaState.ID = m.cfg.NodeID
	req.MaxWaitMillis, req.MinBytes, req.MaxBytes = int32(m.cfg.FetchMaxWait.Ms()), 0, maxFetchBytes
	req.SessionEpoch = -1
	p := kmsg.NewFetchRequestTopicPartition()
	p.CurrentLeaderEpoch, p.PartitionMaxBytes, p.ReplicaDirectoryID = m.epoch, maxFetchBytes, m.me.Dir
	p.FetchOffset, p.LastFetchedEpoch, p.HighWatermark = m.log.Synced(), m.lastEpoch(), m.hw
	topics[0].Partitions[0] = p
	return req
}

// onFetched processes a Fetch response. It returns false if the next fetch must wait for the
// retry backoff.
func (m *Member) onFetched(from string, r *kmsg.FetchResponse) bool {
	if r.ErrorCode != 0 || len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		m.h.Logf(engine.Debug, "metadata fetch from %s: error %d", from, r.ErrorCode)
		return false
	}
	p := &r.Topics[0].Partitions[0]
	if p.ErrorCode != 0 {
		return m.maybeTransition(p.CurrentLeader.LeaderEpoch, p.CurrentLeader.LeaderID, fetchEndpoint(r))
	}
	if m.role != Follower || from != m.leaderAddr {
		return m.maybeTransition(m.epoch, p.CurrentLeader.LeaderID, from) // an observer has found the leader of its epoch
	}
	m.following.fetched, m.following.failures, m.following.answered = true, 0, m.h.Now()
	m.armFetchTimeout()
	if p.SnapshotID.EndOffset >= 0 {
		m.needSnapshot(SnapshotID{p.SnapshotID.EndOffset, p.SnapshotID.Epoch})
		return true
	}
	if p.DivergingEpoch.EndOffset >= 0 {
		m.truncate(p.DivergingEpoch.Epoch, p.DivergingEpoch.EndOffset)
		return true
	}
	m.following.leaderHW = p.HighWatermark
	if len(p.RecordBatches) > 0 {
		return m.appendFetched(p.RecordBatches)
	}
	m.continueFetching()
	return true
}

// appendFetched appends the complete batches of a response. It drops batches of a higher epoch
// than that of the fetch (KAFKA-18723).
func (m *Member) appendFetched(b []byte) bool {
	end, records := 0, int64(0)
	for rest := b; len(rest) > 0; {
		batch, next, err := record.Next(rest)
		if err != nil || batch.Check() != nil || batch.LeaderEpoch() > m.epoch {
			break
		}
		end += len(batch)
		records += int64(batch.NumRecords())
		rest = next
	}
	if end == 0 {
		return false
	}
	// The buffer of the response is reused after this call, but the log needs the bytes longer.
	a := &plog.Append{Data: slices.Clone(b[:end]), Origin: plog.OriginRaft, Done: m.appended, Tag: false}
	if err := m.log.AppendFollower(a); err != nil {
		m.h.Probe("quorum.fetch.corrupt")
		m.h.Logf(engine.Warn, "metadata log: rejected the records of the leader: %v", err)
		if m.h.Observed() && errors.Is(err, record.ErrCRC) {
			m.h.Emit(view.DamageFound{Of: "the fetched metadata"})
		}
		return false
	}
	m.appending++
	m.meters.fetched.add(m.h.Now(), records)
	return true
}

// appended is called when the append of a leader or a follower has completed.
func (m *Member) appended(a *plog.Append) {
	m.appending--
	if m.failed || a.Err != nil { // offline: OnOffline reports it; truncated: the records are already gone
		if !m.failed {
			m.onLogIdle()
		}
		return
	}
	if m.h.Observed() {
		m.emitAppended(a)
	}
	m.applyControlRecords(a.Data)
	if m.role == Leader {
		m.sync()
		m.completeFetches()
		return
	}
	m.continueFetching()
}

func (m *Member) emitAppended(a *plog.Append) {
	for rest := a.Data; len(rest) > 0; {
		b, next, err := record.Next(rest)
		if err != nil {
			return
		}
		var voters []view.Voter
		eachControlRecord(b, func(_ int64, w controlRecord) {
			for i, v := range w.set {
				voters = append(voters[:i], view.Voter(v.ReplicaKey))
			}
		})
		m.h.Emit(view.QuorumAppended{AsLeader: a.Tag == true, Voters: voters, Batch: view.Batch{Base: b.BaseOffset(), Last: b.LastOffset(),
			LeaderEpoch: b.LeaderEpoch(), CRC: b.CRC(), Control: b.Control()}})
		rest = next
	}
}

// truncate removes the records that diverge from the leader's log, in which epoch e ends at end
// (ReplicatedLog.truncateToEndOffset).
func (m *Member) truncate(e int32, end int64) {
	own, ownEnd := m.log.EndOffsetFor(e)
	to := end
	switch {
	case own < 0:
	case own == e:
		to = min(ownEnd, end)
	default:
		to = ownEnd
	}
	to = min(to, m.log.Next())
	if m.h.Observed() {
		m.h.Emit(view.QuorumTruncated{To: to, HW: m.hw})
	}
	if to < m.hw {
		// The quorum has lost committed records: a majority of its voters restarted with empty
		// disks. Kafka's node stops here, too (KafkaRaftLog.truncateTo).
		m.fatal(fmt.Errorf("the leader's metadata log ends at offset %d, below the committed offset %d", to, m.hw))
		return
	}
	m.h.Probe("quorum.log.truncated")
	m.h.Logf(engine.Info, "metadata log: truncating to offset %d, because epoch %d ends at %d in the leader's log", to, e, end)
	m.syncing = true
	m.log.TruncateTo(to, func(err error) {
		m.syncing = false
		if err != nil {
			m.fatal(err)
			return
		}
		m.onLogIdle()
	})
	before := len(m.history.sets) + len(m.history.levels)
	if m.history.truncate(m.log.Next()); len(m.history.sets)+len(m.history.levels) < before {
		m.h.Probe("quorum.voters.rolled-back")
		m.onVotersChanged()
	}
}

// notLeading is the error code for a request with another epoch than the current one, or to a
// node that is not the leader; 0 if the request is valid.
func (m *Member) notLeading(epoch int32) int16 {
	switch {
	case epoch < m.epoch:
		return kerr.FencedLeaderEpoch.Code
	case epoch > m.epoch:
		return kerr.UnknownLeaderEpoch.Code
	case !m.Leading():
		return kerr.NotLeaderForPartition.Code
	}
	return 0
}
