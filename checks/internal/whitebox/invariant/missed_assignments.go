package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// LateHeartbeat is a ConsumerGroupHeartbeat or JoinGroup that reached a broker after the client had closed the connection.
type LateHeartbeat struct {
	Node, Client      engine.NodeID
	GroupID, MemberID string
	// Joins is set for a heartbeat in member epoch 0, and for a JoinGroup, which is also Classic.
	Joins, Classic bool
}

// missedAssignments finds the partitions that a coordinator has assigned in the response to a LateHeartbeat. The
// member does not get that response. If the coordinator has already handled the retry, it lists the partitions again only
// after their next change, or after the next failed heartbeat (GroupMetadataManager.consumerGroupHeartbeat).
type missedAssignments struct {
	late   []lateHeartbeat
	missed []missedAssignment

	owned    map[[2]string][]view.TP // by group and member, with the partitions that it must still revoke
	released []checks.Weakness       // partitions that a late join has released, and that its member goes on consuming
}

// longestWrite is the default of offsets.commit.timeout.ms. A later change of a member has another cause than a late join.
const longestWrite = 5 * clock.Second

type lateHeartbeat struct {
	LateHeartbeat
	handled  clock.Instant // when the coordinator handled it; clock.Never before
	released []view.TP     // that the member goes on consuming
}

type missedAssignment struct {
	LateHeartbeat
	partitions []view.TP
	from, to   clock.Instant // to is clock.Never until another response lists the partitions, or the member is removed
	revoking   clock.Instant // when that response came. If it revokes partitions, to is the end of that revocation
}

func (h *LateHeartbeat) of(group, member string) bool {
	return h.GroupID == group && h.MemberID == member
}

func (h *LateHeartbeat) weakness(k weakness.Kind, p view.TP, from, to clock.Instant) checks.Weakness {
	return checks.Weakness{
		Kind: k, At: from, Until: to, Node: int32(h.Client), Group: h.GroupID,
		Part: checks.Part{Topic: history.TopicID(p.ID), Partition: p.Partition}, Name: partitionName(p.Topic, p.Partition),
	}
}

// OnLateHeartbeat is called before the broker receives the request.
func (c *Checker) OnLateHeartbeat(h LateHeartbeat) {
	c.assignments.late = append(c.assignments.late, lateHeartbeat{LateHeartbeat: h, handled: clock.Never})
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
		// A member never confirms the revocation of a partition that it didn't know it had. It is stuck until its rebalance timeout.
		for i := range a.missed {
			if m := &a.missed[i]; m.of(f.Group, f.Member.ID) && m.to == clock.Never && m.revoking == 0 {
				m.revoking = at
			}
		}
		if len(a.owned[[2]string{f.Group, f.Member.ID}]) <= len(f.Member.Assigned) {
			a.end(at, f.Group, f.Member.ID)
		}
		i := slices.IndexFunc(a.late, func(h lateHeartbeat) bool {
			return h.Node == node && h.of(f.Group, f.Member.ID) && int64(h.handled) == f.Handled
		})
		if i >= 0 {
			a.miss(i, f.Member.Assigned, at)
		}
	case view.GroupMemberChanged:
		a.onChanged(at, node, &f)
	case view.GroupMemberRemoved:
		a.end(at, f.Group, f.ID)
		a.late = slices.DeleteFunc(a.late, func(h lateHeartbeat) bool { return h.of(f.Group, f.ID) })
	}
}

// onChanged finds the effects of a late join. For example, a member joins with no partitions, retries, and gets t-0. The first
// request arrives after the target assignment has changed. It reports no partitions, so the coordinator gives t-0 to another member
// at once (CurrentAssignmentBuilder.ownsRevokedPartitions), and the first one is never told.
func (a *missedAssignments) onChanged(at clock.Instant, node engine.NodeID, f *view.GroupMemberChanged) {
	if a.owned == nil {
		a.owned = map[[2]string][]view.TP{}
	}
	key, now := [2]string{f.Group, f.ID}, slices.Concat(f.Assigned, f.Revoking)
	before := a.owned[key]
	a.owned[key] = now
	if slices.ContainsFunc(a.missed, func(m missedAssignment) bool {
		return m.of(f.Group, f.ID) && (m.Classic || m.to == clock.Never && m.revoking > 0 && len(f.Revoking) == 0)
	}) {
		a.end(at, f.Group, f.ID) // a classic member learns of this change in its SyncGroup; a KIP-848 member has confirmed its revocation
	}
	i := slices.IndexFunc(a.late, func(h lateHeartbeat) bool {
		return h.Joins && h.Node == node && h.of(f.Group, f.ID) && h.handled <= at && at.Sub(h.handled) <= longestWrite
	})
	if i < 0 {
		return
	}
	a.late[i].released = slices.DeleteFunc(before, func(p view.TP) bool { return slices.Contains(now, p) })
	for _, p := range a.late[i].released {
		a.released = append(a.released, a.late[i].weakness(weakness.DelayedJoin, p, at, clock.Never))
	}
	if a.late[i].Classic {
		a.miss(i, f.Assigned, at)
	}
}

// miss notes that the response to the late request with an index has listed some partitions.
func (a *missedAssignments) miss(i int, assigned []view.TP, at clock.Instant) {
	a.missed = append(a.missed, missedAssignment{a.late[i].LateHeartbeat, slices.Concat(assigned, a.late[i].released), at, clock.Never, 0})
	a.late = slices.Delete(a.late, i, i+1)
}

func (a *missedAssignments) end(at clock.Instant, group, member string) {
	for i := range a.missed {
		if m := &a.missed[i]; m.of(group, member) {
			m.to = min(m.to, at)
		}
	}
}

// list returns an entry for each released or missed partition.
func (a *missedAssignments) list() []checks.Weakness {
	all := slices.Clone(a.released)
	for _, m := range a.missed {
		for _, p := range m.partitions {
			all = append(all, m.weakness(weakness.DelayedHeartbeat, p, m.from, m.to))
		}
		if m.revoking > 0 && m.to > m.revoking { // the member gets no other partition meanwhile
			all = append(all, checks.Weakness{Kind: weakness.DelayedHeartbeat, At: m.revoking, Until: m.to, Node: int32(m.Client), Group: m.GroupID})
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
