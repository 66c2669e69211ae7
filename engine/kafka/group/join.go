package group

import (
	"bytes"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/timers"
)

// newMemberJoinTimeout is the timeout of a member that waits in its first JoinGroup
// (GroupCoordinatorConfig.CLASSIC_GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS). It does not have its
// member id yet, so it cannot send heartbeats, and the coordinator cannot detect its failure
// otherwise.
const newMemberJoinTimeout = 5 * clock.Minute

// joinRequest is a JoinGroup request.
type joinRequest struct {
	version          int16
	id               string // empty: unknown
	instance         *string
	client           Client
	sessionTimeout   clock.Duration
	rebalanceTimeout clock.Duration
	protocolType     string
	protocols        []protocol
	reason           string // why the client joins (KIP-800)
	respond          func(kmsg.JoinGroupResponse)
}

// joinError is the error response to a JoinGroup.
func joinError(id string, code int16) kmsg.JoinGroupResponse {
	r := kmsg.NewJoinGroupResponse()
	r.ErrorCode, r.MemberID, r.Generation = code, id, -1
	return r
}

func (j *joinRequest) respondError(id string, code int16) { j.respond(joinError(id, code)) }

// InvalidJoin is the error code for a JoinGroup that every broker rejects; 0 if it is valid.
// This check comes before the lookup of the coordinator (GroupCoordinatorService.joinGroup).
func InvalidJoin(req *kmsg.JoinGroupRequest, s Settings) int16 {
	session := clock.Ms(int64(req.SessionTimeoutMillis))
	switch {
	case req.Group == "":
		return invalidGroup
	case session < s.MinSession || session > s.MaxSession:
		return kerr.InvalidSessionTimeout.Code
	}
	return 0
}

// Join handles a JoinGroup of the classic protocol
// (GroupMetadataManager.classicGroupJoinToClassicGroup).
func (c *Coordinator) Join(req *kmsg.JoinGroupRequest, from Client, done func(*kmsg.JoinGroupResponse)) {
	c.emitSeen(req.Group, req.MemberID)
	response := waitingResponse[*kmsg.JoinGroupResponse]{done}
	j := c.newJoinRequest(req, from, response.send)
	defer response.failWithPendingWrites(c, func(code int16) { j.respondError("", code) })
	s := c.env.Settings()
	if code := InvalidJoin(req, s); code != 0 {
		j.respondError(j.id, code)
		return
	}
	if g, ok := c.groups[req.Group].(*consumerGroup); ok && !g.empty() {
		c.joinConsumerGroup(g, j)
		return
	}
	if g, ok := c.groups[req.Group].(managedGroup); ok && !(g.empty() && g.kind().commits) {
		j.respondError("", inconsistentGroupProtocol)
		return
	}
	c.emitJoinReceived(req.Group, j)
	g, code := c.getOrCreateClassicGroup(req.Group, j)
	switch {
	case code != 0:
		j.respondError(j.id, code)
	case !g.hasRoomFor(j.id, s.MaxSize):
		c.emitFull(g, j.id)
		c.remove(g, j.id)
		j.respondError("", kerr.GroupMaxSizeReached.Code)
	case !g.supports(j.protocolType, j.protocols):
		j.respondError(j.id, inconsistentGroupProtocol)
	case j.id != "":
		c.joinExistingMember(g, j)
	case j.instance != nil:
		c.joinStaticMember(g, j)
	case j.version >= 4:
		c.addPendingMember(g, j)
	default:
		c.addMember(g, j, c.newMemberID(j.client.ID))
	}
}

func (c *Coordinator) newJoinRequest(req *kmsg.JoinGroupRequest, from Client, done func(*kmsg.JoinGroupResponse)) *joinRequest {
	j := &joinRequest{
		version: req.Version, id: req.MemberID, instance: req.InstanceID, client: from, protocolType: req.ProtocolType,
		sessionTimeout: clock.Ms(int64(req.SessionTimeoutMillis)), rebalanceTimeout: clock.Ms(int64(req.RebalanceTimeoutMillis)),
	}
	if req.Version == 0 { // version 0 has no rebalance timeout
		j.rebalanceTimeout = j.sessionTimeout
	}
	if req.Version < 5 {
		j.instance = nil
	}
	if j.reason = "not provided"; req.Reason != nil && *req.Reason != "" {
		j.reason = *req.Reason
	}
	for _, p := range req.Protocols {
		j.protocols = append(j.protocols, protocol{p.Name, bytes.Clone(p.Metadata)})
	}
	j.respond = func(r kmsg.JoinGroupResponse) {
		r.Version = req.Version
		switch { // an empty protocol is null, except in versions that have no null (JoinGroupResponse)
		case req.Version < 7 && r.Protocol == nil:
			r.Protocol = new("")
		case req.Version >= 7 && r.Protocol != nil && *r.Protocol == "":
			r.Protocol = nil
		}
		done(&r)
	}
	return j
}

// getOrCreateClassicGroup returns the group for a joining member. It creates the group, with a
// record, only for a request without a member id.
func (c *Coordinator) getOrCreateClassicGroup(id string, j *joinRequest) (*classicGroup, int16) {
	var tombstones []coord.Record
	switch g := c.groups[id].(type) {
	case *classicGroup:
		return g, 0
	case managedGroup:
		tombstones = g.tombstones()
	}
	if j.id != "" {
		return nil, unknownMember
	}
	b := coord.Batch{Records: append(tombstones, emptyGroupRecord(id, c.env.WallMs())), ProducerID: -1}
	if code := c.write(b, ignoreResult); code != 0 {
		return nil, code
	}
	return c.groups[id].(*classicGroup), 0
}

// hasRoomFor reports whether the group has room for a member. During a rebalance only members
// that have joined count. So if the limit was lowered, the last ones to join are rejected.
func (g *classicGroup) hasRoomFor(id string, limit int) bool {
	m := g.byID[id]
	switch g.phase {
	case empty:
		return true
	case preparing:
		return m != nil && m.awaitingJoin != nil || g.numAwaitingJoin() < limit
	}
	return m != nil || len(g.members) < limit
}

// newMemberID makes a member id like Kafka: the client id or the instance id, then a UUID.
func (c *Coordinator) newMemberID(prefix string) string {
	return prefix + "-" + uuid(c.env.MemberUUID())
}

// addPendingMember sends a new member its id and makes it a pending member, which must join
// again with this id (KIP-394). Otherwise, if the response were lost, the group would have a
// member without a client.
func (c *Coordinator) addPendingMember(g *classicGroup, j *joinRequest) {
	id := c.newMemberID(j.client.ID)
	pm := &pendingMember{}
	pm.timer.Class, pm.timer.Fire = timers.GroupSession, func() {
		c.env.Probe("group.invite.over")
		if g.phase == preparing {
			c.env.Probe("group.invite.over.preparing")
		}
		c.env.Logf(engine.Info, "group %s: removed pending member %s, whose second JoinGroup request did not arrive", g.id, id)
		c.removePendingMember(g, id)
	}
	g.pendingMembers[id] = pm
	c.env.SetTimer(&pm.timer, c.env.Now().Add(j.sessionTimeout))
	j.respondError(id, kerr.MemberIDRequired.Code)
}

// removePendingMember removes a pending member. If the group waited only for this member, the
// rebalance completes.
func (c *Coordinator) removePendingMember(g *classicGroup, id string) {
	c.remove(g, id)
	if g.phase == preparing && g.hasAllMembersJoined() {
		c.completeJoin(g)
	}
}

// joinExistingMember handles a JoinGroup with a member id.
func (c *Coordinator) joinExistingMember(g *classicGroup, j *joinRequest) {
	if g.pendingMembers[j.id] != nil {
		if j.instance != nil { // Kafka throws an IllegalStateException: only dynamic members can be pending
			j.respondError("", kerr.UnknownServerError.Code)
			return
		}
		c.addMember(g, j, j.id)
		return
	}
	m, code := c.validateMember(g, j.id, j.instance)
	if code != 0 {
		j.respondError(j.id, code)
		return
	}
	same := m.hasProtocols(j.protocols)
	switch {
	case g.phase == completing && same, g.phase == stable && same && g.leader != m.id:
		// The response was lost, or the member repeats its request: nothing changes. If the
		// leader of a stable group joins again, there is something new to assign.
		j.respond(g.joinResponse(m))
	default:
		c.updateMember(m, j)
		c.rebalance(g, g.rejoinReason(m, j))
	}
}

// rejoinReason is the reason for a rebalance when a member joins again, in Kafka's words.
func (g *classicGroup) rejoinReason(m *classicMember, j *joinRequest) string {
	format := "Updating metadata for member %s during %v; client reason: %s"
	switch {
	case g.phase == preparing:
		format = "Member %s is joining group during %v; client reason: %s"
	case g.phase == stable && g.leader == m.id:
		format = "Leader %s re-joining group during %v; client reason: %s"
	}
	return fmt.Sprintf(format, m.id, g.phase, j.reason)
}

// hasProtocols reports whether a member has exactly these protocols.
func (m *classicMember) hasProtocols(protocols []protocol) bool {
	if len(m.protocols) != len(protocols) {
		return false
	}
	for i, p := range protocols {
		if m.protocols[i].name != p.name || !bytes.Equal(m.protocols[i].metadata, p.metadata) {
			return false
		}
	}
	return true
}

// updateMember stores the values of a new JoinGroup, which now waits for the other members. An
// older JoinGroup that is still waiting gets an error, since the client has sent a new one.
func (c *Coordinator) updateMember(m *classicMember, j *joinRequest) {
	m.respondJoin(joinError(m.id, rebalanceInProgress))
	m.protocols, m.sessionTimeout, m.rebalanceTimeout, m.awaitingJoin = j.protocols, j.sessionTimeout, j.rebalanceTimeout, j.respond
}

// addMember adds a new member to the group.
func (c *Coordinator) addMember(g *classicGroup, j *joinRequest, id string) {
	c.remove(g, id) // it may be a pending member
	m := &classicMember{id: id, instance: j.instance, client: j.client, isNew: true}
	c.updateMember(m, j)
	m.timer.Class, m.timer.Fire = timers.GroupSession, func() { c.onSessionTimeout(g, m) }
	if g.phase == empty {
		g.protocolType = j.protocolType
	}
	g.newMemberAdded = true
	g.add(m)
	c.env.SetTimer(&m.timer, c.env.Now().Add(newMemberJoinTimeout))
	instance := "null"
	if j.instance != nil {
		instance = *j.instance
	}
	c.rebalance(g, fmt.Sprintf("Adding new member %s with group instance id %s; client reason: %s", id, instance, j.reason))
}

// joinResponse is the response to a JoinGroup. Only the group leader gets the list of members.
func (g *classicGroup) joinResponse(m *classicMember) kmsg.JoinGroupResponse {
	r := kmsg.NewJoinGroupResponse()
	r.MemberID, r.Generation, r.LeaderID = m.id, g.generation, g.leader
	r.ProtocolType, r.Protocol = new(g.protocolType), new(g.protocol)
	if m.id == g.leader {
		for _, x := range g.members {
			to := kmsg.NewJoinGroupResponseMember()
			to.MemberID, to.InstanceID, to.ProtocolMetadata = x.id, x.instance, x.metadata(g.protocol)
			r.Members = append(r.Members, to)
		}
	}
	return r
}
