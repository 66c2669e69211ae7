package quorum

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/timers"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// voterRequest is a request to add or remove a voter, which the leader is processing. The
// leader processes one at a time: only if two voter sets differ by a single voter, each
// majority of one has a voter in common with each majority of the other (KIP-853,
// AddVoterHandler and RemoveVoterHandler).
type voterRequest struct {
	c       Responder
	answer  func(code int16, why string) kmsg.Response
	voter   voter
	at      int64 // offset of the new voters record; -1 until it is appended
	early   bool  // respond once the record is in the log, without waiting for its commit
	timeout engine.Timer
}

// caughtUpAge limits the time in ms since the last fetch of a replica that is to become a voter
// (LeaderState.isReplicaCaughtUp).
const caughtUpAge = 3600 * 1000

// checkVoterChange is the error if the voters cannot be changed now; code 0 if they can. verb is
// for the message.
func (m *Member) checkVoterChange(verb string) (code int16, why string) {
	switch {
	case m.leading.voterRequest != nil:
		return kerr.RequestTimedOut.Code, "Request timed out waiting for leader to handle previous voter change request"
	case m.hw <= m.leading.start:
		// A voter change of an earlier leader could still become committed. Its majority might
		// have no voter in common with the majority of this leader.
		return kerr.RequestTimedOut.Code, "Request timed out waiting for leader to establish HWM and fence previous voter changes"
	case m.level() == 0:
		return kerr.UnsupportedVersion.Code, "Cluster doesn't support " + verb + " voter because the " + FeatureName + " feature is 0"
	case !m.votersCommitted():
		return kerr.RequestTimedOut.Code, fmt.Sprintf("Request timed out waiting for voters to commit the latest voter change at %d with HWM %d", m.leading.lastVotersOffset, m.hw)
	}
	return 0, ""
}

func (m *Member) votersCommitted() bool {
	n := len(m.history.sets)
	return m.leading.lastVotersOffset < m.hw && (n == 0 || m.history.sets[n-1].at < m.hw)
}

func (m *Member) onAddVoter(c Responder, req *kmsg.AddRaftVoterRequest) {
	x := &voterRequest{c: c, at: -1, early: req.Version >= 1 && !req.AckWhenCommitted, answer: func(code int16, why string) kmsg.Response {
		resp := req.ResponseKind().(*kmsg.AddRaftVoterResponse)
		resp.ErrorCode, resp.ErrorMessage = code, messageOf(code, why)
		return resp
	}}
	x.voter.ReplicaKey = ReplicaKey{req.VoterID, req.VoterDirectoryID}
	for _, l := range req.Listeners {
		x.voter.Listeners = append(x.voter.Listeners, listener{l.Name, l.Host, l.Port})
	}
	code, why := m.checkVoter("Add", req.ClusterID, x.voter.ReplicaKey)
	if code == 0 && !reachable(x.voter.Listeners) {
		code, why = kerr.InvalidRequest.Code, fmt.Sprintf("Add voter request didn't include the endpoint (%s) for the default listener ListenerName(%s)", endpoints(x.voter.Listeners), controllerListener)
	}
	if code == 0 {
		code, why = m.checkVoterChange("adding")
	}
	if code == 0 && m.voters().find(req.VoterID) != nil {
		code, why = xkerr.DuplicateVoter.Code, fmt.Sprintf("The voter id for %s is already part of the set of voters %s.", x.voter.text(), m.voters().text())
	}
	if code != 0 {
		c.Respond(x.answer(code, why))
		return
	}
	m.startVoterRequest(x)
	ask := kmsg.NewPtrApiVersionsRequest()
	ask.Version, ask.ClientSoftwareName, ask.ClientSoftwareVersion = 4, "trial", "1"
	m.connTo(x.voter.addr()).Send(ask, m.cfg.RequestTimeout, func(resp kmsg.Response, err error) {
		if m.leading.voterRequest == x {
			m.addVoter(x, resp, err)
		}
	})
}

// addVoter continues after the new voter has answered ApiVersions, or that request has failed.
func (m *Member) addVoter(x *voterRequest, resp kmsg.Response, err error) {
	r, ok := resp.(*kmsg.ApiVersionsResponse)
	if err != nil || !ok || r.ErrorCode != 0 {
		why := kerr.BrokerNotAvailable // Kafka's error for a broken connection, and for a timeout
		if ok && r.ErrorCode != 0 {
			why = cmp.Or(xkerr.TypedErrorForCode(r.ErrorCode), kerr.UnknownServerError)
		}
		m.endVoterRequest(kerr.RequestTimedOut.Code, "Aborted add voter operation for since API_VERSIONS returned an error "+why.Message)
		return
	}
	for _, f := range r.SupportedFeatures {
		if f.Name == FeatureName {
			x.voter.Levels = levels{f.MinVersion, f.MaxVersion}
		}
	}
	now := m.h.Now()
	behind := !slices.ContainsFunc(m.leading.observers, func(o *replicaState) bool {
		return o.ReplicaKey == x.voter.ReplicaKey && o.caughtUp > 0 && now.Sub(o.fetched).Ms() < caughtUpAge
	})
	switch {
	case !x.voter.Levels.has(m.level()):
		m.endVoterRequest(kerr.InvalidRequest.Code, fmt.Sprintf("Aborted add voter operation for %s since the %s range (min: %d, max: %d doesn't support the finalized version %d",
			x.voter.text(), FeatureName, x.voter.Levels.Min, x.voter.Levels.Max, m.level()))
	case behind: // no record could be committed while the new voter fetches the missing ones
		m.endVoterRequest(kerr.RequestTimedOut.Code, "Aborted add voter operation for "+x.voter.text()+" since it is lagging behind")
	default:
		x.at = m.appendVoters(m.voters().with(x.voter))
		if x.early {
			x.c.Respond(x.answer(0, ""))
			x.c = nil
		}
	}
}

func (m *Member) onRemoveVoter(c Responder, req *kmsg.RemoveRaftVoterRequest) {
	x := &voterRequest{c: c, answer: func(code int16, why string) kmsg.Response {
		resp := req.ResponseKind().(*kmsg.RemoveRaftVoterResponse)
		resp.ErrorCode, resp.ErrorMessage = code, messageOf(code, why)
		return resp
	}}
	key := ReplicaKey{req.VoterID, req.VoterDirectoryID}
	code, why := m.checkVoter("Remove", req.ClusterID, key)
	if code == 0 {
		code, why = m.checkVoterChange("removing")
	}
	if v := m.voters().find(key.ID); code == 0 && (v == nil || v.ReplicaKey != key || len(m.voters()) == 1) {
		code, why = xkerr.VoterNotFound.Code, fmt.Sprintf("Cannot remove voter %s from the set of voters %s", key.text(), m.voters().text())
	}
	if code != 0 {
		c.Respond(x.answer(code, why))
		return
	}
	m.startVoterRequest(x)
	x.at = m.appendVoters(m.voters().without(key.ID))
}

// messageOf is the error message of a voter response: null for a success, as in Kafka (RaftUtil).
func messageOf(code int16, why string) *string {
	if code == 0 {
		return nil
	}
	return &why
}

// checkVoter is the error for an invalid request to add or remove a voter, or for one that this
// node cannot process; code 0 if the request is valid (KafkaRaftClient.handleAddVoterRequest).
func (m *Member) checkVoter(verb string, cluster *string, k ReplicaKey) (code int16, why string) {
	switch {
	case !m.sameCluster(cluster):
		return kerr.InconsistentClusterID.Code, fmt.Sprintf("The given id \"%s\" doesn't match the cluster id \"%s\"", *cluster, m.cfg.ClusterID)
	case !m.Leading():
		return kerr.NotLeaderForPartition.Code, ""
	case k.ID < 0 || k.Dir == [16]byte{}:
		return kerr.InvalidRequest.Code, verb + " voter request didn't include a valid voter"
	}
	return 0, ""
}

func reachable(list []listener) bool {
	return slices.ContainsFunc(list, func(l listener) bool { return l.Name == controllerListener && l.Host != "" && l.Port != 0 })
}

func (m *Member) startVoterRequest(x *voterRequest) {
	m.leading.voterRequest = x
	x.timeout.Class, x.timeout.Fire = timers.VoterChange, func() { m.endVoterRequest(kerr.RequestTimedOut.Code, wire.ErrorText(kerr.RequestTimedOut.Code)) }
	m.h.SetTimer(&x.timeout, m.h.Now().Add(m.cfg.RequestTimeout))
}

// endVoterRequest responds to the voter request in progress, if there is one.
func (m *Member) endVoterRequest(code int16, why string) {
	x := m.leading.voterRequest
	if x == nil {
		return
	}
	m.leading.voterRequest = nil
	m.h.StopTimer(&x.timeout)
	if x.c != nil {
		x.c.Respond(x.answer(code, why))
	}
}

// appendVoters appends a record with new voters, and returns its offset. The new voters count as
// soon as the record is in the log.
func (m *Member) appendVoters(set voterSet) int64 {
	m.leading.lastVotersOffset = m.log.Next()
	var w record.Builder
	w.Reset(nil)
	w.SetControl()
	w.AddControl(m.h.WallMs(), record.ControlKRaftVoters, set.appendTo(nil))
	if err := m.appendBatch(w.Batch()); err != nil {
		m.fatal(err)
	}
	return m.leading.lastVotersOffset
}

// onVotersCommitted responds to a voter request whose record is committed. A leader that is no
// longer a voter leads until the record with its removal is committed, and then resigns.
func (m *Member) onVotersCommitted() {
	if x := m.leading.voterRequest; x != nil && x.at >= 0 && m.hw > x.at {
		m.h.Probe("quorum.voters.changed")
		m.endVoterRequest(0, "")
	}
	if !m.isVoter() && m.votersCommitted() && !m.leading.resignTimer.Armed() {
		m.h.SetTimer(&m.leading.resignTimer, m.h.Now()) // resign after this event, which may still need a leader
	}
}

func (m *Member) resignIfRemoved() {
	if m.role == Leader && !m.isVoter() {
		m.h.Probe("quorum.leader.removed")
		m.h.Logf(engine.Info, "metadata quorum: this leader is no longer a voter, and resigns")
		m.resign(func() {})
	}
}
