package sequences

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// classic is a member that uses JoinGroup and SyncGroup.
type classic struct {
	*member
	joinVersion        int16
	session, rebalance int32
	protocols          []string
	cooperative        bool

	next     func() // what a client would send now
	joined   kmsg.JoinGroupResponse
	assigned kmsg.ConsumerMemberAssignment
}

func classicMember(m *member) func() {
	c := &classic{member: m, joinVersion: m.version(2, 9), session: m.apart(sessionMs(8 + m.IntN(16))), rebalance: m.apart(waitMs(4 + m.IntN(12))), cooperative: m.oneIn(2)}
	c.protocols, c.next = oneOf(m.sequence, []string{"range"}, []string{"range", "sticky"}, []string{"sticky", "range"}), c.join
	if m.instance != nil {
		c.joinVersion = max(c.joinVersion, 5)
	}
	return c.step
}

func (c *classic) step() {
	if c.waiting[c.conn] {
		if !c.oneIn(6) {
			return
		}
		c.conn += "'" // it gives up, and uses another connection
	}
	switch c.IntN(28) {
	case 0:
		c.id = ""
		c.join()
	case 1:
		c.subscribe()
		c.join()
	case 2:
		c.leave()
	case 3, 4, 5:
		oneOf(c.sequence, c.join, c.sync, c.heartbeat)()
	default:
		c.next()
	}
}

// react chooses the next request after a response.
func (c *classic) react(code int16, success func()) {
	c.next = c.join
	switch code {
	case 0:
		c.next = success
	case kerr.UnknownMemberID.Code, kerr.FencedInstanceID.Code:
		c.id, c.assigned.Topics = "", nil
	}
}

func (c *classic) join() {
	req := &kmsg.JoinGroupRequest{
		Version: c.joinVersion, Group: c.name("g"), MemberID: c.id, InstanceID: c.instance, ProtocolType: "consumer",
		SessionTimeoutMillis: c.session, RebalanceTimeoutMillis: c.rebalance,
	}
	subscription := kmsg.ConsumerMemberMetadata{Topics: c.topics}
	if c.cooperative && c.id != "" {
		subscription.Version, subscription.Generation = 2, c.epoch
		for _, t := range c.assigned.Topics {
			subscription.OwnedPartitions = append(subscription.OwnedPartitions, kmsg.ConsumerMemberMetadataOwnedPartition(t))
		}
	}
	protocols := c.protocols
	if c.oneIn(25) {
		protocols = []string{"sticky"}
	}
	for _, name := range protocols {
		req.Protocols = append(req.Protocols, kmsg.JoinGroupRequestProtocol{Name: name, Metadata: subscription.AppendTo(nil)})
	}
	ask(c.sequence, c.conn, req, func(r *kmsg.JoinGroupResponse) {
		if r.ErrorCode == 0 || r.ErrorCode == kerr.MemberIDRequired.Code {
			c.id, c.epoch, c.joined = r.MemberID, r.Generation, *r
		}
		c.react(r.ErrorCode, c.sync)
	})
}

// sync sends SyncGroup. A leader gives one partition to each of the first two members.
func (c *classic) sync() {
	req := &kmsg.SyncGroupRequest{
		Version: c.version(0, 5), Group: c.name("g"), MemberID: c.id, InstanceID: c.instance, Generation: c.nearly(c.epoch),
		ProtocolType: new("consumer"), Protocol: c.joined.Protocol,
	}
	if c.oneIn(25) {
		req.Protocol = new("other")
	}
	for i, m := range c.joined.Members {
		var a kmsg.ConsumerMemberAssignment
		if t := c.image().Topic(c.name("a")); t.Partition(int32(i)) != nil && i < 2 {
			a.Topics = []kmsg.ConsumerMemberAssignmentTopic{{Topic: t.Name, Partitions: []int32{int32(i)}}}
		}
		if !c.oneIn(12) {
			req.GroupAssignment = append(req.GroupAssignment, kmsg.SyncGroupRequestGroupAssignment{MemberID: m.MemberID, MemberAssignment: a.AppendTo(nil)})
		}
	}
	ask(c.sequence, c.conn, req, func(r *kmsg.SyncGroupResponse) {
		if r.ErrorCode == 0 {
			c.assigned.Topics = nil
			_ = c.assigned.ReadFrom(r.MemberAssignment) // it may be empty
		}
		c.react(r.ErrorCode, c.heartbeat)
	})
}

func (c *classic) heartbeat() {
	req := &kmsg.HeartbeatRequest{Version: c.version(0, 4), Group: c.name("g"), MemberID: c.id, InstanceID: c.instance, Generation: c.nearly(c.epoch)}
	ask(c.sequence, c.conn, req, func(r *kmsg.HeartbeatResponse) { c.react(r.ErrorCode, c.next) })
}

func (c *classic) leave() {
	c.send(c.conn, &kmsg.LeaveGroupRequest{
		Version: c.version(0, 5), Group: c.name("g"), MemberID: c.id, Members: []kmsg.LeaveGroupRequestMember{{MemberID: c.id, InstanceID: c.instance}},
	})
}
