package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// LateHeartbeat is a ConsumerGroupHeartbeat that reached a broker after the client had closed the connection.
type LateHeartbeat struct {
	Node, Client      engine.NodeID
	Group             int32 // number of the group in the history
	GroupID, MemberID string
}

// missedAssignments finds the partitions that a coordinator has assigned in the response to a LateHeartbeat. The
// member does not get that response. If the coordinator has already handled the retry, it lists the partitions again only
// after their next change, or after the next failed heartbeat (GroupMetadataManager.consumerGroupHeartbeat).
type missedAssignments struct {
	late   []lateHeartbeat
	missed []missedAssignment
}

type lateHeartbeat struct {
	LateHeartbeat
	handled clock.Instant // when the coordinator handled it; clock.Never before
}

type missedAssignment struct {
	LateHeartbeat
	partitions []view.TP
	from, to   clock.Instant // to is clock.Never until another response lists the partitions, or the member is removed
}

func (h *LateHeartbeat) of(group, member string) bool {
	return h.GroupID == group && h.MemberID == member
}

// OnLateHeartbeat is called before the broker receives the request.
func (c *Checker) OnLateHeartbeat(h LateHeartbeat) {
	c.assignments.late = append(c.assignments.late, lateHeartbeat{h, clock.Never})
}

func (a *missedAssignments) onFact(at clock.Instant, node engine.NodeID, f engine.Fact) {
	switch f := f.(type) {
	case view.GroupMemberSeen:
		i := slices.IndexFunc(a.late, func(h lateHeartbeat) bool { return h.Node == node && h.of(f.Group, f.ID) && h.handled == clock.Never })
		if i >= 0 {
			a.late[i].handled = at
		}
	case view.GroupMemberConfirmed:
		if !f.Listed {
			return
		}
		a.end(at, f.Group, f.Member.ID)
		i := slices.IndexFunc(a.late, func(h lateHeartbeat) bool {
			return h.Node == node && h.of(f.Group, f.Member.ID) && int64(h.handled) == f.Handled
		})
		if i >= 0 {
			a.missed = append(a.missed, missedAssignment{a.late[i].LateHeartbeat, f.Member.Assigned, at, clock.Never})
			a.late = slices.Delete(a.late, i, i+1)
		}
	case view.GroupMemberRemoved:
		a.end(at, f.Group, f.ID)
		a.late = slices.DeleteFunc(a.late, func(h lateHeartbeat) bool { return h.of(f.Group, f.ID) })
	}
}

func (a *missedAssignments) end(at clock.Instant, group, member string) {
	for i := range a.missed {
		if m := &a.missed[i]; m.of(group, member) {
			m.to = min(m.to, at)
		}
	}
}

// list returns an entry for each missed partition.
func (a *missedAssignments) list() (all []checks.MissedAssignment) {
	for _, m := range a.missed {
		for _, p := range m.partitions {
			all = append(all, checks.MissedAssignment{Group: m.Group, Part: checks.Part{Topic: history.TopicID(p.ID), Partition: p.Partition}, From: m.from, To: m.to})
		}
	}
	return all
}

// MissedAssignmentSince reports whether, at any time since the given one, a client didn't know its partitions because the
// KIP-848 heartbeat that changed them was delayed.
func (c *Checker) MissedAssignmentSince(client engine.NodeID, since clock.Instant) bool {
	return slices.ContainsFunc(c.assignments.missed, func(m missedAssignment) bool { return m.Client == client && m.to >= since })
}

// MissedAssignment returns the partitions of a client that its coordinator has last listed in the response to a
// LateHeartbeat.
func (c *Checker) MissedAssignment(client engine.NodeID) (list []bytes.NamedPartition) {
	for _, m := range slices.Backward(c.assignments.missed) {
		if m.Client == client && m.to == clock.Never {
			for _, p := range m.partitions {
				list = append(list, bytes.NamedPartition{Topic: p.Topic, Partition: p.Partition})
			}
			break
		}
	}
	return list
}
