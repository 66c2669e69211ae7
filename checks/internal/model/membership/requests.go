package membership

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine/kafka/view"
)

// arrival is a request that can start a session.
type arrival struct {
	node      int32
	at        clock.Instant
	key       kmsg.Key
	group, id string
	instance  *string
	epoch     int32 // or generation
	timeouts        // of JoinGroup
	needsID   bool  // this JoinGroup only gets a member id (KIP-394)
}

func arrivalOf(x *traffic.Exchange) (a arrival, ok bool) {
	switch r := x.Request.(type) {
	case *kmsg.JoinGroupRequest:
		a = arrival{group: r.Group, id: r.MemberID, instance: r.InstanceID, timeouts: classicTimeouts(r.SessionTimeoutMillis, r.RebalanceTimeoutMillis)}
		a.needsID = r.Version >= 4 && r.MemberID == "" && r.InstanceID == nil
		if r.Version == 0 {
			a.rebalance = a.session
		}
	case *kmsg.SyncGroupRequest:
		a = arrival{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.Generation}
	case *kmsg.HeartbeatRequest:
		a = arrival{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.Generation}
	case *kmsg.OffsetCommitRequest:
		a = arrival{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.Generation}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		a = arrival{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.MemberEpoch}
	default:
		return a, false
	}
	a.node, a.at, a.key = x.Node, x.Arrived, kmsg.Key(x.Request.Key())
	return a, true
}

// rejoin follows a member of the classic protocol in a consumer group. It has its rebalance timeout for a JoinGroup after
// REBALANCE_IN_PROGRESS, and again for the SyncGroup after that.
type rejoin struct {
	asked, joined clock.Instant // when its latest JoinGroup arrived, and the latest successful one
	synced        bool          // since asked
	doubtful      int           // its Heartbeat and SyncGroup requests since asked, without the successful ones
	owed          clock.Instant // since when it certainly owes a request; clock.Never: it may owe none
}

// OnRequest handles a request before its node does.
func (m *Model) OnRequest(x *traffic.Exchange) {
	if r, ok := x.Request.(*kmsg.LeaveGroupRequest); ok {
		_, g := m.group(x.Node, r.Group)
		g.noteLeave(r.MemberID, "")
		for _, o := range r.Members {
			g.noteLeave(o.MemberID, traffic.Text(o.InstanceID))
		}
	}
	a, ok := arrivalOf(x)
	if !ok {
		return
	}
	m.arrival = a
	_, g := m.group(x.Node, a.group)
	if g == nil {
		return
	}
	g.noteJoin(&a)
	instance, beats := traffic.Text(a.instance), a.key == kmsg.ConsumerGroupHeartbeat
	if old := g.Static(instance); old != nil && (a.key == kmsg.JoinGroup && a.id == "" || beats && a.epoch == 0) {
		old.Contested = true
		if g.Classic { // it comes back if the write fails
			old.renew(possible, a.at)
		}
	}
	if beats && a.epoch == -1 {
		g.noteLeave(a.id, instance)
	}
}

func (g *Group) noteJoin(a *arrival) {
	if a.key != kmsg.JoinGroup {
		return
	}
	g.Ambiguous = g.Ambiguous || a.instance != nil && *a.instance == ""
	if !g.Classic {
		return
	}
	g.longest = max(g.longest, a.rebalance.most)
	if !a.needsID {
		g.from(a.id, traffic.Text(a.instance)).add(a.timeouts)
	}
	if member := g.Member(a.id); member != nil {
		member.add(a.timeouts)
	}
}

func (g *Group) noteLeave(id, instance string) {
	if g == nil || id == "" && instance == "" {
		return
	}
	if g.Classic {
		g.from(id, instance).leaves = true
	}
	for _, m := range g.Members {
		m.leaves = m.leaves || cmp.Or(id, m.ID) == m.ID && cmp.Or(instance, m.Instance) == m.Instance
	}
}

// onHandled applies a request at the moment at which the coordinator handles it.
func (m *Model) onHandled(node int32, f *view.GroupMemberSeen) {
	m.joiner = f.ID
	c, g := m.group(node, f.Group)
	member, a := g.Member(f.ID), &m.arrival
	if member == nil {
		return
	}
	if !member.Classic {
		m.useConfig(c, g, member)
	}
	switch {
	case a.node != node || a.at != m.now || a.group != f.Group || a.id != f.ID: // a quota or a fault has delayed some request
		member.renew(possible, m.now)
		member.join, member.sync = possible, possible
		if member.rejoin != nil {
			*member.rejoin = rejoin{asked: m.now, owed: clock.Never}
		}
	case a.instance != nil && *a.instance != member.Instance && !g.Ambiguous && a.key != kmsg.ConsumerGroupHeartbeat:
	case g.Classic:
		g.handleClassic(member, a)
	default:
		member.handleConsumer(a)
	}
}

func (g *Group) handleClassic(m *Member, a *arrival) {
	switch {
	case a.key == kmsg.JoinGroup && g.Phase == Preparing:
		m.join = certain
	case a.key == kmsg.JoinGroup:
		m.join = possible
	case a.epoch != g.Generation:
	case a.key == kmsg.SyncGroup && g.Phase != Preparing && m.sync != certain:
		m.sync, m.synced = certain, a.at
	case a.key == kmsg.Heartbeat, a.key == kmsg.OffsetCommit && g.Phase != Completing:
		m.renew(possible, a.at)
	}
}

func (m *Member) handleConsumer(a *arrival) {
	if a.key == kmsg.OffsetCommit || a.epoch > 0 && a.epoch != m.Current.Epoch && a.epoch != m.Current.PreviousEpoch {
		return
	}
	m.renew(possible, a.at)
	switch r := m.rejoin; {
	case r == nil:
	case a.key == kmsg.JoinGroup:
		*r = rejoin{asked: a.at, joined: r.joined, owed: clock.Never}
	case a.key == kmsg.Heartbeat:
		r.doubtful++
	default:
		r.doubtful, r.owed = r.doubtful+1, clock.Never
	}
}

// OnResponse handles a response. It shows that the coordinator has accepted the request, or has not.
func (m *Model) OnResponse(x *traffic.Exchange) {
	a, ok := arrivalOf(x)
	if !ok {
		return
	}
	_, g := m.group(x.Node, a.group)
	member := g.Member(a.id)
	if member == nil {
		return
	}
	codes := traffic.Codes(x.Response)
	succeeds := slices.Contains(codes, 0)
	rebalances := slices.Contains(codes, kerr.RebalanceInProgress.Code) && !x.Forced(kerr.RebalanceInProgress.Code)
	renews := succeeds && !g.Classic && a.epoch >= 0
	switch a.key {
	case kmsg.Heartbeat:
		renews = succeeds || rebalances
	case kmsg.OffsetCommit:
		renews = succeeds && g.Classic
	case kmsg.JoinGroup:
		member.join = min(member.join, possible)
	case kmsg.SyncGroup:
		if !succeeds && !rebalances && a.at == member.synced {
			member.sync = min(member.sync, possible)
		}
	}
	if renews {
		member.renew(certain, a.at)
	}
	if r := member.rejoin; r != nil && a.at >= r.asked {
		r.onResponse(&a, x.Now, succeeds, rebalances)
	}
}

func (r *rejoin) onResponse(a *arrival, now clock.Instant, succeeds, rebalances bool) {
	switch {
	case a.key == kmsg.JoinGroup && succeeds && a.at == r.asked:
		r.joined = a.at
		if r.doubtful == 0 && !r.synced {
			r.owed = now
		}
	case a.key != kmsg.Heartbeat && a.key != kmsg.SyncGroup, a.at == r.asked:
	case succeeds:
		r.doubtful, r.synced = r.doubtful-1, r.synced || a.key == kmsg.SyncGroup
	case rebalances && a.key == kmsg.Heartbeat:
		r.owed = min(r.owed, now)
	}
}
