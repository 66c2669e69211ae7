package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
)

// member is a member of a consumer group.
type member struct {
	id            string
	client, group int32
	generation    int32 // of its last SyncGroup
	owned         []Partition
	beat          time.Duration // time of its last heartbeat
}

type memberKey struct{ group, id string }

func (t *Tap) member(c *conn, group, id string) *member {
	k := memberKey{group, id}
	m := t.members[k]
	if m == nil || m.client != c.client {
		m = &member{id: id, client: c.client, group: t.group(group)}
		t.members[k] = m
	}
	return m
}

// longestTimeout limits the timeouts of clients. Some announce days.
const longestTimeout = time.Hour

func (t *Tap) waitsFor(ms int64) {
	t.timeout = max(t.timeout, min(time.Duration(ms)*time.Millisecond, longestTimeout))
}

// coordinator is a response to FindCoordinator for a group.
type coordinator struct {
	at   time.Duration
	host string
}

// findCoordinator notes the coordinators of groups.
func (t *Tap) findCoordinator(_ *conn, _ time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.FindCoordinatorRequest)
	if req.CoordinatorType != 0 {
		return nil
	}
	return func(at time.Duration, response kmsg.Response) {
		resp := response.(*kmsg.FindCoordinatorResponse)
		found := func(group, host string, code int16) {
			if code == 0 {
				t.coords[group] = append(t.coords[group], coordinator{at, host})
			}
		}
		for _, c := range resp.Coordinators {
			found(c.Key, c.Host, c.ErrorCode)
		}
		if resp.Version < 4 { // one group
			found(req.CoordinatorKey, resp.Host, resp.ErrorCode)
		}
	}
}

// Coordinator returns the host of a group's coordinator, as clients knew it at a given time; "" if none did.
func (t *Tap) Coordinator(group string, at time.Duration) (host string) {
	for _, c := range t.coords[group] {
		if c.at <= at {
			host = c.host
		}
	}
	return host
}

func (t *Tap) joinGroup(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.JoinGroupRequest)
	t.waitsFor(int64(max(req.SessionTimeoutMillis, req.RebalanceTimeoutMillis)))
	t.claim(at, c, "group.instance.id", req.InstanceID, req.Group)
	t.lastMove, t.lastJoin = at, at
	// A member lists the partitions that it keeps during the rebalance (KIP-429). With eager assignors there are none.
	var kept []Partition
	if sub := kmsg.NewConsumerMemberMetadata(); len(req.Protocols) > 0 && sub.ReadFrom(req.Protocols[0].Metadata) == nil {
		for _, rt := range sub.OwnedPartitions {
			kept = t.appendPartitions(kept, rt.Topic, [16]byte{}, rt.Partitions)
		}
	}
	t.keep(at, t.member(c, req.Group, req.MemberID), kept)
	return func(at time.Duration, resp kmsg.Response) {
		if joined := resp.(*kmsg.JoinGroupResponse); joined.ErrorCode == 0 {
			t.rebalanced(at, c, req.Group, joined.MemberID, joined.Generation)
			t.lastMove = at // a new generation, which may wait for a leader that has died
		}
	}
}

func (t *Tap) syncGroup(c *conn, _ time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.SyncGroupRequest)
	return func(at time.Duration, response kmsg.Response) {
		resp := response.(*kmsg.SyncGroupResponse)
		var a kmsg.ConsumerMemberAssignment
		if resp.ErrorCode != 0 {
			return
		}
		if len(resp.MemberAssignment) > 0 && a.ReadFrom(resp.MemberAssignment) != nil {
			t.undecoded++
			return
		}
		var all []Partition
		for _, rt := range a.Topics {
			all = t.appendPartitions(all, rt.Topic, [16]byte{}, rt.Partitions)
		}
		m := t.member(c, req.Group, req.MemberID)
		m.generation = req.Generation
		t.assign(at, m, all)
	}
}

// keep revokes the partitions of a member that are not in a list.
func (t *Tap) keep(at time.Duration, m *member, kept []Partition) {
	for _, p := range slices.Clone(m.owned) {
		if !slices.Contains(kept, p) {
			t.release(at, history.Revoked, m, p)
		}
	}
}

func (t *Tap) release(at time.Duration, how history.Kind, m *member, p Partition) {
	t.add(at, m.client, p, history.Event{Kind: how, Group: m.group, Why: m.id})
	m.owned = slices.DeleteFunc(m.owned, func(x Partition) bool { return x == p })
	delete(t.owners, offsetKey{m.group, p})
}

// assign notes all partitions of a member. It keeps its position in those that it owned before. In the others it begins
// at the committed offset, so the next fetch request counts as a begin.
func (t *Tap) assign(at time.Duration, m *member, all []Partition) {
	t.keep(at, m, all)
	for _, p := range all {
		t.lastMove = at
		before := t.owners[offsetKey{m.group, p}]
		if before == m {
			continue
		}
		if before != nil {
			t.release(at, history.Lost, before, p)
		}
		t.assigned[offsetKey{m.group, p}] = true
		t.owners[offsetKey{m.group, p}], m.owned = m, append(m.owned, p)
		t.add(at, m.client, p, history.Event{Kind: history.Assigned, Group: m.group, Generation: m.generation, Why: m.id})
		delete(t.readers, readerKey{client: m.client, p: p})
	}
}

// Heartbeat returns when a member sent its last heartbeat; 0 if it has sent none.
func (t *Tap) Heartbeat(group, member string) time.Duration {
	if m := t.members[memberKey{group, member}]; m != nil {
		return m.beat
	}
	return 0
}

// AllOwned reports whether each partition that a group has ever assigned has an owner with a heartbeat since a time, and since
// the latest request to join.
func (t *Tap) AllOwned(since time.Duration) bool {
	for k := range t.assigned { // unordered: the result is the same
		if !t.ownedSince(k, since) {
			return false
		}
	}
	return len(t.assigned) > 0 || len(t.members) == 0
}

func (t *Tap) ownedSince(k offsetKey, since time.Duration) bool {
	m := t.owners[k]
	return m != nil && m.beat > max(since, t.lastJoin)
}

func (t *Tap) heartbeat(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.HeartbeatRequest)
	t.member(c, req.Group, req.MemberID).beat = at
	return nil
}

// groupHeartbeat is the only request of a member in the protocol of KIP-848.
func (t *Tap) groupHeartbeat(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.ConsumerGroupHeartbeatRequest)
	t.waitsFor(max(int64(req.RebalanceTimeoutMillis), consumerSession, t.LongestSession))
	t.member(c, req.Group, req.MemberID).beat = at
	if req.MemberEpoch < 0 {
		t.left(c, at, req.Group, req.MemberID)
		if req.MemberEpoch == -1 { // a static member keeps its epoch with -2
			t.gaveUpGeneration(req.Group, req.MemberID)
		}
		return nil
	}
	if m := t.member(c, req.Group, req.MemberID); req.MemberEpoch == 0 { // it joins again after it was fenced
		for len(m.owned) > 0 {
			t.release(at, history.Lost, m, m.owned[0])
		}
	}
	return func(at time.Duration, response kmsg.Response) {
		resp := response.(*kmsg.ConsumerGroupHeartbeatResponse)
		if resp.ErrorCode != 0 || resp.Assignment == nil {
			return
		}
		id := req.MemberID
		if id == "" && resp.MemberID != nil {
			id = *resp.MemberID
		}
		t.rebalanced(at, c, req.Group, id, resp.MemberEpoch)
		var all []Partition
		for _, rt := range resp.Assignment.Topics {
			all = t.appendPartitions(all, "", rt.TopicID, rt.Partitions)
		}
		t.assign(at, t.member(c, req.Group, id), all)
	}
}

// consumerSession is the default of group.consumer.session.timeout.ms, which brokers do not send.
const consumerSession = 45_000

func (t *Tap) leaveGroup(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.LeaveGroupRequest)
	if req.MemberID != "" {
		t.left(c, at, req.Group, req.MemberID)
		t.gaveUpGeneration(req.Group, req.MemberID)
	}
	for _, m := range req.Members {
		t.left(c, at, req.Group, m.MemberID)
		t.gaveUpGeneration(req.Group, m.MemberID)
	}
	return nil
}

func (t *Tap) left(c *conn, at time.Duration, group, id string) {
	t.keep(at, t.member(c, group, id), nil)
	t.lastMove = at
}
