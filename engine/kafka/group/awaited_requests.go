package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// awaitedRequest is the JoinGroup or SyncGroup that a member of the classic protocol owes to a consumer group. As in Kafka, its
// timer continues when the group becomes a classic group, and removes the member if the group is upgraded again in time.
type awaitedRequest struct {
	group, member string
	key           kmsg.Key
}

// awaitRequest starts the rebalance timeout for a request, unless it is running.
func (c *Coordinator) awaitRequest(g *consumerGroup, m *consumerMember, key kmsg.Key) {
	a := awaitedRequest{g.id, m.id, key}
	if c.awaited[a] != nil {
		return
	}
	t := &engine.Timer{}
	t.Class, t.Fire = timers.GroupRebalance, func() {
		delete(c.awaited, a)
		if g, ok := c.groups[a.group].(*consumerGroup); ok {
			c.fence(g, a.member, goneLate)
		}
	}
	c.awaited[a] = t
	c.env.SetTimer(t, c.env.Now().Add(clock.Ms(int64(m.rebalanceTimeoutMs))))
}

// endWait stops the rebalance timeouts for requests of a member.
func (c *Coordinator) endWait(group, member string, keys ...kmsg.Key) {
	for _, key := range keys {
		if a := (awaitedRequest{group, member, key}); c.awaited[a] != nil {
			c.env.StopTimer(c.awaited[a])
			delete(c.awaited, a)
		}
	}
}
