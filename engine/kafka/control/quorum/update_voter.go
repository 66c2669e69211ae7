package quorum

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/internal/kafka/record"
	"trial/internal/kafka/xkerr"
)

// FeatureName is the feature that determines where the voters are stored: at level 0 in
// controller.quorum.voters, at level 1 in the log (KRaftVersion).
const FeatureName = "kraft.version"

// ownEntryOutdated reports whether the log has this voter with other addresses or supported
// levels. It is always false with static voters: the log may be a copy that is served at other
// addresses for a while, and must then still contain the original addresses.
func (m *Member) ownEntryOutdated() bool {
	v := m.voters().find(m.cfg.NodeID)
	return m.cfg.dynamic() && v != nil && v.ReplicaKey == m.me.ReplicaKey && !v.equal(&m.me)
}

// voterUpdateRequest is the request with which a follower adds, removes or updates its own entry
// among the voters; nil if there is nothing to change.
func (m *Member) voterUpdateRequest() kmsg.Request {
	set, level := m.voters(), m.level()
	old := set.find(m.cfg.NodeID)
	switch {
	case m.me.Dir == [16]byte{}:
		return nil
	case set.has(m.me.ReplicaKey):
		// At level 0 each new leader needs this request from all voters: the upgrade to level 1
		// writes their listeners and supported levels to the log.
		if level == 0 && m.following.voterUpdated || level > 0 && !m.ownEntryOutdated() {
			return nil
		}
		req := kmsg.NewPtrUpdateRaftVoterRequest()
		req.ClusterID, req.CurrentLeaderEpoch, req.VoterID, req.VoterDirectoryID = &m.cfg.ClusterID, m.epoch, m.me.ID, m.me.Dir
		for _, l := range m.me.Listeners {
			req.Listeners = append(req.Listeners, kmsg.UpdateRaftVoterRequestListener{Name: l.Name, Host: l.Host, Port: l.Port})
		}
		req.KRaftVersionFeature.MinSupportedVersion, req.KRaftVersionFeature.MaxSupportedVersion = m.me.Levels.Min, m.me.Levels.Max
		return req
	case level == 0 || !m.cfg.AutoJoin:
		return nil
	case old != nil: // remove this node's replica on its previous disk
		req := kmsg.NewPtrRemoveRaftVoterRequest()
		req.ClusterID, req.VoterID, req.VoterDirectoryID = &m.cfg.ClusterID, old.ID, old.Dir
		return req
	}
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.Version = 1 // with an early response: while it waits for one, this node does not fetch the record that it must help commit
	req.ClusterID, req.TimeoutMillis, req.VoterID, req.VoterDirectoryID = &m.cfg.ClusterID, int32(m.cfg.RequestTimeout.Ms()), m.me.ID, m.me.Dir
	req.AckWhenCommitted = false
	for _, l := range m.me.Listeners {
		req.Listeners = append(req.Listeners, kmsg.AddRaftVoterRequestListener{Name: l.Name, Host: l.Host, Port: l.Port})
	}
	return req
}

// armVoterUpdate starts the delay before a follower sends its voterUpdateRequest, if there is one
// (FollowerState.updateVoterPeriodMs).
func (m *Member) armVoterUpdate() {
	if m.role == Follower && !m.following.updateTimer.Armed() && m.voterUpdateRequest() != nil {
		m.h.SetTimer(&m.following.updateTimer, m.h.Now().Add(m.cfg.FetchTimeout))
	}
}

// onVoterUpdateTimer sends the voterUpdateRequest after the current fetch has completed. On the
// same connection the leader would process it only after that fetch, and would then count it as
// a recent fetch of this node.
func (m *Member) onVoterUpdateTimer() {
	m.following.updateDue = true
	m.continueFetching()
}

func (m *Member) onVoterUpdateResponse(resp kmsg.Response) bool {
	if r, ok := resp.(*kmsg.UpdateRaftVoterResponse); ok {
		if r.ErrorCode == 0 || r.ErrorCode == kerr.UnsupportedVersion.Code {
			m.following.voterUpdated = true
		} else if m.maybeTransition(r.CurrentLeader.LeaderEpoch, r.CurrentLeader.LeaderID, "") {
			return true
		}
	}
	m.armVoterUpdate()
	m.continueFetching()
	return true
}

// onUpdateVoter processes the listeners and supported levels that a voter has sent
// (UpdateVoterHandler).
func (m *Member) onUpdateVoter(c Responder, req *kmsg.UpdateRaftVoterRequest) {
	resp := req.ResponseKind().(*kmsg.UpdateRaftVoterResponse)
	resp.ErrorCode = m.updateVoter(req)
	resp.CurrentLeader.LeaderID, resp.CurrentLeader.LeaderEpoch = m.Leader(), m.toldEpoch()
	if host, port, known := m.endpoint(); known {
		resp.CurrentLeader.Host, resp.CurrentLeader.Port = host, int32(port)
	}
	c.Respond(resp)
}

func (m *Member) updateVoter(req *kmsg.UpdateRaftVoterRequest) int16 {
	v := voter{ReplicaKey: ReplicaKey{req.VoterID, req.VoterDirectoryID}}
	v.Levels = levels{req.KRaftVersionFeature.MinSupportedVersion, req.KRaftVersionFeature.MaxSupportedVersion}
	for _, l := range req.Listeners {
		v.Listeners = append(v.Listeners, listener{l.Name, l.Host, l.Port})
	}
	if !m.sameCluster(req.ClusterID) {
		return kerr.InconsistentClusterID.Code
	}
	if code := m.notLeading(req.CurrentLeaderEpoch); code != 0 {
		return code
	}
	if code, _ := m.checkVoter("Update", nil, v.ReplicaKey); code != 0 {
		return code
	}
	level, set := m.level(), m.voters()
	switch {
	case !reachable(v.Listeners) || v.Levels.Min < 0 || v.Levels.Max < v.Levels.Min:
		return kerr.InvalidRequest.Code
	case m.leading.voterRequest != nil || m.hw <= m.leading.start || !m.votersCommitted():
		return kerr.RequestTimedOut.Code
	case !v.Levels.has(level):
		return kerr.InvalidRequest.Code
	case set.find(v.ID) == nil || !set.has(v.ReplicaKey):
		return xkerr.VoterNotFound.Code
	case level == 0:
		m.leading.reportedVoters = m.leading.reportedVoters.with(v)
	default:
		m.appendVoters(set.with(v))
	}
	for _, p := range m.leading.voters {
		if p.ID == v.ID && v.ID != m.cfg.NodeID {
			m.updateCheckQuorum(p)
		}
	}
	return 0
}

// updateVersionError is the error text of an InvalidUpdateVersionException.
type updateVersionError string

func (r updateVersionError) Error() string { return string(r) }

func updateVersionErrorf(format string, args ...any) error {
	return updateVersionError(fmt.Sprintf(format, args...))
}

// Upgrade raises kraft.version. From level 1 on the log contains the voters, starting with the
// current ones (LeaderState.maybeAppendUpgradedKRaftVersion). The level cannot be lowered
// again.
func (m *Member) Upgrade(level int16, validateOnly bool) error {
	now := m.level()
	switch {
	case !m.Leading():
		return ErrNotLeader
	case level == now:
		return nil
	case level < now:
		return updateVersionErrorf("Invalid upgrade of %s from version KRAFT_VERSION_%d to KRAFT_VERSION_%d because the new version is a downgrade", FeatureName, now, level)
	case m.leading.lastVotersOffset >= m.leading.start: // an upgrade is in progress
		return nil
	}
	for i := range m.leading.reportedVoters {
		if v := &m.leading.reportedVoters[i]; v.Dir == ([16]byte{}) || !v.Levels.has(level) {
			return updateVersionErrorf("Invalid upgrade of %s to KRAFT_VERSION_%d because not all of the voters support it", FeatureName, level)
		}
	}
	if validateOnly {
		return nil
	}
	m.h.Logf(engine.Info, "metadata quorum: %s changes from %d to %d", FeatureName, now, level)
	var w record.Builder
	w.Reset(nil)
	w.SetControl()
	addControlRecords(&w, m.h.WallMs(), level, m.leading.reportedVoters)
	m.leading.lastVotersOffset = m.log.Next() + int64(w.Count()) - 1
	return m.appendBatch(w.Batch())
}
