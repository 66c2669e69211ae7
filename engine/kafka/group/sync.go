package group

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/internal/kafka/xkerr"
)

// syncError is the error response to a SyncGroup.
func syncError(code int16) kmsg.SyncGroupResponse {
	r := kmsg.NewSyncGroupResponse()
	r.ErrorCode, r.MemberAssignment = code, []byte{}
	return r
}

// Sync handles a SyncGroup: the group leader sends the assignment, and all members get their
// part of it (GroupMetadataManager.classicGroupSyncToClassicGroup).
func (c *Coordinator) Sync(req *kmsg.SyncGroupRequest, done func(*kmsg.SyncGroupResponse)) {
	c.emitSeen(req.Group, req.MemberID)
	response := waitingResponse[*kmsg.SyncGroupResponse]{done}
	respond := func(r kmsg.SyncGroupResponse) {
		r.Version = req.Version
		response.send(&r)
	}
	defer response.failWithPendingWrites(c, func(code int16) { respond(syncError(code)) })
	if g, ok := c.groups[req.Group].(*consumerGroup); ok && (req.Version < 5 || req.ProtocolType != nil && req.Protocol != nil) {
		c.syncConsumerGroup(g, req, instanceSince(3, req.Version, req.InstanceID), respond)
		return
	}
	g, m, code := c.findSyncingMember(req)
	if code != 0 {
		respond(syncError(code))
		return
	}
	m.pendingSync = false
	if !g.anyPendingSync() {
		c.env.StopTimer(&g.syncTimer)
	}
	if g.phase == stable {
		c.emitSynced(g, m)
		respond(g.syncResponse(m)) // the assignment is already committed, so this response need not wait
		return
	}
	m.respondSync(syncError(rebalanceInProgress)) // an older request, which the client no longer waits for
	m.awaitingSync = respond
	if m.id == g.leader && !g.writingAssignment {
		c.writeAssignment(g, req.GroupAssignment)
	}
}

// InvalidSync is the error code for a SyncGroup that every broker rejects; 0 if it is valid.
func InvalidSync(req *kmsg.SyncGroupRequest) int16 {
	switch {
	case req.Version >= 5 && (req.ProtocolType == nil || req.Protocol == nil):
		return inconsistentGroupProtocol
	case req.Group == "":
		return invalidGroup
	}
	return 0
}

// instanceSince returns the instance id of a request, or nil for versions before first, which
// have none.
func instanceSince(first, version int16, instance *string) *string {
	if version < first {
		return nil
	}
	return instance
}

// findSyncingMember finds the member that sent a SyncGroup. It returns an error code if the
// request is not valid in the current phase.
func (c *Coordinator) findSyncingMember(req *kmsg.SyncGroupRequest) (*classicGroup, *classicMember, int16) {
	instance := instanceSince(3, req.Version, req.InstanceID)
	if code := InvalidSync(req); code != 0 {
		return nil, nil, code
	}
	g, ok := c.groups[req.Group].(*classicGroup)
	if !ok || g.phase == empty {
		return nil, nil, unknownMember
	}
	m, code := c.validateMember(g, req.MemberID, instance)
	switch {
	case code != 0:
		return nil, nil, code
	case req.Generation != g.generation:
		return nil, nil, illegalGeneration
	case req.ProtocolType != nil && *req.ProtocolType != g.protocolType, req.Protocol != nil && *req.Protocol != g.protocol:
		return nil, nil, inconsistentGroupProtocol
	case g.phase == preparing:
		return nil, nil, rebalanceInProgress
	}
	return g, m, 0
}

// writeAssignment stores the assignment of the group leader. Members get it only after its
// record is committed, because a new coordinator must know the generation.
func (c *Coordinator) writeAssignment(g *classicGroup, from []kmsg.SyncGroupRequestGroupAssignment) {
	assignments := map[string][]byte{}
	for _, a := range from {
		assignments[a.MemberID] = bytes.Clone(a.MemberAssignment)
	}
	assignmentOf := func(m *classicMember) []byte { return append([]byte{}, assignments[m.id]...) }
	generation, end := g.generation, c.end
	g.writingAssignment = true
	written := func(code int16) {
		if !g.writingAssignment || g.generation != generation {
			return // a rebalance has started in the meantime
		}
		if g.writingAssignment = false; code != 0 {
			c.resetAssignments(g, code)
			c.prepareRebalance(g, fmt.Sprintf("Error %v when storing group assignment during SyncGroup (member: %s).", xkerr.ErrorForCode(code), g.leader))
			return
		}
		for _, m := range g.members {
			m.assignment = assignmentOf(m)
		}
		c.transitionTo(g, stable)
		c.emitAssigned(g)
		c.emitWriteConfirmed(g.id, "assignments", end)
		for _, m := range g.members {
			if m.respondSync(g.syncResponse(m)) {
				c.emitSynced(g, m)
				c.restartSession(g, m)
			}
		}
		c.env.Logf(engine.Info, "group %s: generation %d is stable with %d members", g.id, g.generation, len(g.members))
	}
	code := c.write(g.recordBatch(assignmentOf), written)
	if end = c.end; code != 0 {
		written(code)
	}
}

// resetAssignments deletes the assignments and sends an error response to waiting SyncGroup
// requests.
func (c *Coordinator) resetAssignments(g *classicGroup, code int16) {
	g.writingAssignment = false
	for _, m := range g.members {
		m.assignment = []byte{}
		if m.respondSync(syncError(code)) {
			c.restartSession(g, m)
		}
	}
}

func (g *classicGroup) syncResponse(m *classicMember) kmsg.SyncGroupResponse {
	r := kmsg.NewSyncGroupResponse()
	r.ProtocolType, r.Protocol, r.MemberAssignment = new(g.protocolType), new(g.protocol), m.assignment
	return r
}

func (g *classicGroup) anyPendingSync() bool {
	return slices.ContainsFunc(g.members, func(m *classicMember) bool { return m.pendingSync })
}

// onSyncTimeout removes members that have not sent a SyncGroup in time. The other members may be
// waiting for the group leader, which may be one of them (KAFKA-12890).
func (c *Coordinator) onSyncTimeout(g *classicGroup) {
	var late []string
	for _, m := range g.members {
		if m.pendingSync {
			late = append(late, m.id)
		}
	}
	if len(late) == 0 || g.phase == preparing || g.phase == empty {
		return
	}
	for _, id := range late {
		c.emitMemberRemoved(g, g.byID[id], goneLate)
		c.remove(g, id)
	}
	c.prepareRebalance(g, "Removing ["+strings.Join(late, ", ")+"] on pending sync request expiration")
}
