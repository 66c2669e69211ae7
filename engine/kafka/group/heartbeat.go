package group

import (
	"cmp"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
)

// Heartbeat handles a heartbeat of the classic protocol. The response tells a member to join
// again if there is a rebalance.
func (c *Coordinator) Heartbeat(req *kmsg.HeartbeatRequest, done func(*kmsg.HeartbeatResponse)) {
	c.emitSeen(req.Group, req.MemberID)
	resp := kmsg.NewPtrHeartbeatResponse()
	resp.Version = req.Version
	if resp.ErrorCode = c.heartbeat(req); resp.ErrorCode != 0 && resp.ErrorCode != rebalanceInProgress {
		done(resp)
		return
	}
	// If the coordinator cannot commit records, its members must look for another coordinator, and not join again here.
	c.whenCommitted(func(code int16) {
		resp.ErrorCode = cmp.Or(code, resp.ErrorCode)
		done(resp)
	})
}

func (c *Coordinator) heartbeat(req *kmsg.HeartbeatRequest) int16 {
	if req.Group == "" {
		return invalidGroup
	}
	instance := instanceSince(3, req.Version, req.InstanceID)
	if g, ok := c.groups[req.Group].(*consumerGroup); ok {
		return c.heartbeatConsumerGroup(g, req, instance)
	}
	g, ok := c.groups[req.Group].(*classicGroup)
	if !ok {
		return unknownMember
	}
	m, code := c.validateMember(g, req.MemberID, instance)
	switch {
	case code != 0:
		return code
	case req.Generation != g.generation:
		c.env.Probe("group.heartbeat.old-generation")
		return illegalGeneration
	}
	c.restartSession(g, m)
	if c.env.Observed() {
		g.assertSessions()
	}
	if g.phase == preparing {
		return rebalanceInProgress
	}
	return 0
}

// Leave handles a LeaveGroup. An administrator may identify static members by instance id only
// (KIP-345).
func (c *Coordinator) Leave(req *kmsg.LeaveGroupRequest, done func(*kmsg.LeaveGroupResponse)) {
	resp := kmsg.NewPtrLeaveGroupResponse()
	resp.Version = req.Version
	if req.Group == "" {
		resp.ErrorCode = invalidGroup
		done(resp)
		return
	}
	members := req.Members
	if req.Version < 3 {
		members = []kmsg.LeaveGroupRequestMember{{MemberID: req.MemberID}}
	}
	respond := func(members []kmsg.LeaveGroupResponseMember, code int16) {
		resp.Members = members
		if req.Version < 3 && code == 0 {
			code = members[0].ErrorCode
		}
		if resp.ErrorCode = code; code != 0 {
			resp.Members = nil
		}
		done(resp)
	}
	if g, ok := c.groups[req.Group].(*consumerGroup); ok {
		c.leaveClassicMembers(g, members, respond)
		return
	}
	g, _ := c.groups[req.Group].(*classicGroup)
	var responses []kmsg.LeaveGroupResponseMember
	var left []string
	for _, m := range members {
		a := kmsg.NewLeaveGroupResponseMember()
		a.MemberID, a.InstanceID, a.ErrorCode = m.MemberID, m.InstanceID, unknownMember
		if g != nil {
			a.ErrorCode = c.leave(g, m.MemberID, m.InstanceID)
		}
		if a.ErrorCode == 0 {
			left = append(left, m.MemberID)
		}
		responses = append(responses, a)
	}
	if len(left) > 0 && g.phase != empty {
		c.rebalance(g, "explicit `LeaveGroup` request for ("+strings.Join(left, ", ")+") members.")
	}
	if g == nil {
		respond(responses, 0)
		return
	}
	c.whenCommitted(func(code int16) { respond(responses, code) })
}

func (c *Coordinator) leave(g *classicGroup, id string, instance *string) int16 {
	if id == "" && instance != nil && g.statics[*instance] != nil {
		id = g.statics[*instance].id
	}
	if g.pendingMembers[id] != nil {
		c.remove(g, id)
		return 0
	}
	m, code := c.validateMember(g, id, instance)
	if code != 0 {
		return code
	}
	c.env.Logf(engine.Info, "group %s: member %s left", g.id, id)
	c.emitMemberRemoved(g, m, goneLeft)
	m.respondJoin(joinError("", unknownMember))
	c.remove(g, id) // the SyncGroup of a removed member gets no response, as in Kafka
	return 0
}
