package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/ondemand"
)

// A consumer that waits when a rule is added gets no further record.
func TestANewRuleEndsTheWaitOfAFetch(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	consumer, req := c.conn(1), fetchReq("t", id, 0, 0, 60_000, 1)
	req.Version = 18
	consumer.send(req)
	c.Run(clock.Second)
	c.disturb(&ondemand.Rule{API: int16(kmsg.Fetch), Client: "another", Error: kerr.OffsetOutOfRange.Code})
	if c.Run(clock.Second); len(consumer.frames) > 0 {
		t.Fatal("a rule for another client has ended the wait")
	}
	turns := ondemand.NewTurns(1, 0, 0)
	c.disturb(&ondemand.Rule{API: int16(kmsg.Fetch), Error: kerr.OffsetOutOfRange.Code, Turns: turns})
	c.conn(1).call(produceReq("t", id, 0, -1, batch("x")), 13)
	if p := consumer.receive(req, clock.Second).(*kmsg.FetchResponse).Topics[0].Partitions[0]; p.ErrorCode != 0 || len(p.RecordBatches) > 0 || turns.Count() != 0 {
		t.Errorf("the fetch that waited: %+v", p)
	}
	if p := consumer.call(req, 18).(*kmsg.FetchResponse).Topics[0].Partitions[0]; p.ErrorCode != kerr.OffsetOutOfRange.Code {
		t.Errorf("the next fetch: %+v", p)
	}
}

// The delay ends when its rule is removed, and not when the rule is used up or another one is added.
func TestARemovedRuleDelaysNoResponse(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	produce, ready, waiting := produceReq("t", id, 0, -1, batch("x")), fetchReq("t", id, 0, 0, 0, 1), fetchReq("t", id, 0, 1, 3000, 1)
	produce.Version, ready.Version, waiting.Version = 13, 18, 18
	for _, req := range []kmsg.Request{produce, ready, waiting} {
		conn, rule := c.conn(1), &ondemand.Rule{API: req.Key(), Delay: 600 * clock.Second, Turns: ondemand.NewTurns(1, 0, 0)}
		c.disturb(rule)
		conn.send(req)
		c.Run(clock.Second)
		c.disturb(rule, &ondemand.Rule{API: int16(kmsg.Heartbeat), Delay: clock.Second})
		if c.Run(clock.Second); len(conn.frames) > 0 {
			t.Fatalf("%T is not delayed", req)
		}
		c.disturb()
		c.Until("the response arrives", 2*clock.Second, func() bool { return len(conn.frames) > 0 })
		c.client.h.Close(conn.id)
	}
	c.Run(clock.Second)
	if q := &c.broker(1).ruleChanges; len(q.delayed) > 0 || q.fetches.Len() > 0 {
		t.Errorf("%d delays and %d fetches remain", len(q.delayed), q.fetches.Len())
	}
}
