package kafka

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/wire"
)

// sessionReq returns a request of a session, without partitions.
func sessionReq(id, epoch int32, maxWaitMs int32) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.ReplicaID, req.ReplicaState.ID = -1, -1
	req.SessionID, req.SessionEpoch, req.MaxWaitMillis, req.MinBytes, req.MaxBytes = id, epoch, maxWaitMs, 1, 1<<20
	return req
}

// openSession opens a session for partitions whose logs were read up to an offset.
func openSession(t *testing.T, conn *rawConn, version int16, id [16]byte, offset int64, partitions ...int32) int32 {
	t.Helper()
	req := sessionReq(0, 0, 0)
	for _, p := range partitions {
		req.Topics = append(req.Topics, fetchReq("t", id, p, offset, 0, 1).Topics...)
	}
	resp := conn.call(req, version).(*kmsg.FetchResponse)
	if n := len(partitionsIn(resp)); resp.ErrorCode != 0 || resp.SessionID <= 0 || n != len(partitions) {
		t.Fatalf("v%d: %+v", version, resp)
	}
	return resp.SessionID
}

// partitionsIn returns the partitions in a response.
func partitionsIn(resp *kmsg.FetchResponse) (ps []kmsg.FetchResponseTopicPartition) {
	for _, t := range resp.Topics {
		ps = append(ps, t.Partitions...)
	}
	return ps
}

func TestAFetchSessionReturnsOnlyChangedPartitions(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 3, 1)
	conn := c.conn(1)
	for i, version := range []int16{7, 12, 13, 18} {
		s := openSession(t, conn, version, id, int64(i), 1)
		add := sessionReq(s, 1, 0)
		add.Topics = fetchReq("t", id, 2, 0, 0, 1).Topics
		if ps := partitionsIn(conn.call(add, version).(*kmsg.FetchResponse)); len(ps) != 1 || ps[0].Partition != 2 {
			t.Fatalf("v%d, another partition: %+v", version, ps)
		}
		if resp := conn.call(sessionReq(s, 2, 0), version).(*kmsg.FetchResponse); resp.ErrorCode != 0 || resp.SessionID != s || len(resp.Topics) != 0 {
			t.Fatalf("v%d, nothing is new: %+v", version, resp)
		}
		end := int64(i)
		conn.call(produceReq("t", id, 1, 1, batch("x")), 9)
		ask := sessionReq(s, 3, 100)
		ask.Topics = fetchReq("t", id, 1, end, 0, 1).Topics
		resp := conn.call(ask, version).(*kmsg.FetchResponse)
		if ps := partitionsIn(resp); len(ps) != 1 || ps[0].Partition != 1 || len(values(t, ps[0].RecordBatches)) != 1 || ps[0].HighWatermark != end+1 {
			t.Fatalf("v%d, a record: %+v", version, resp)
		}
		drop := sessionReq(s, 4, 0)
		drop.ForgottenTopics = []kmsg.FetchRequestForgottenTopic{{Topic: "t", TopicID: id, Partitions: []int32{1, 2}}}
		if resp := conn.call(drop, version).(*kmsg.FetchResponse); resp.ErrorCode != 0 || resp.SessionID != 0 {
			t.Fatalf("v%d, all is forgotten: %+v", version, resp)
		}
		if resp := conn.call(sessionReq(s, 5, 0), version).(*kmsg.FetchResponse); resp.ErrorCode != kerr.FetchSessionIDNotFound.Code {
			t.Fatalf("v%d: the session goes on: %+v", version, resp)
		}
	}
	if m := c.broker(1).Metrics(); m.FetchSessions != 0 {
		t.Errorf("%d sessions are left", m.FetchSessions)
	}
}

// An error is in every response, and its end is reported, too.
func TestAFetchSessionRepeatsErrors(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	s := openSession(t, conn, 12, id, 0, 0, 7)
	for epoch := range int32(3) {
		ps := partitionsIn(conn.call(sessionReq(s, epoch+1, 0), 12).(*kmsg.FetchResponse))
		if len(ps) != 1 || ps[0].Partition != 7 || ps[0].ErrorCode != kerr.UnknownTopicOrPartition.Code {
			t.Fatalf("told %+v", ps)
		}
	}
}

// While a request waits, another connection uses its session. The waiting request must
// get an error, because the session has a newer epoch.
func TestAWaitingFetchFailsIfItsSessionWasUsed(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	slow, fast := c.conn(1), c.conn(1)
	s := openSession(t, slow, 13, id, 0, 0)
	first := sessionReq(s, 1, 500)
	first.SetVersion(13)
	slow.send(first)
	c.Run(clock.Ms(50))
	if resp := fast.call(sessionReq(s, 2, 0), 13).(*kmsg.FetchResponse); resp.ErrorCode != 0 {
		t.Fatalf("%+v", resp)
	}
	if resp := slow.receive(first, clock.Second).(*kmsg.FetchResponse); resp.ErrorCode != kerr.InvalidFetchSessionEpoch.Code || resp.SessionID != s || len(resp.Topics) != 0 {
		t.Errorf("%+v", resp)
	}
	if resp := fast.call(sessionReq(s, 3, 0), 13).(*kmsg.FetchResponse); resp.ErrorCode != 0 {
		t.Errorf("the other one: %+v", resp)
	}
}

// Followers fetch in sessions, as far as the leader has slots for them.
func TestFollowersFetchInSessions(t *testing.T) {
	for _, slots := range []string{"1000", "1", "0"} {
		c := newCluster(t, 3, 1, func(cfg *Config) { cfg.Settings["max.incremental.fetch.session.cache.slots"] = slots })
		c.up()
		id := c.createTopic("t", 6, 3)
		conns := map[int32]*rawConn{1: c.conn(1), 2: c.conn(2), 3: c.conn(3)}
		leader := func(p int32) int32 { return c.broker(1).image.TopicByID(id).Partition(p).Leader }
		for i := range int32(30) {
			req := produceReq("t", id, i%6, -1, batch("x"))
			if resp := conns[leader(i%6)].call(req, 9).(*kmsg.ProduceResponse); resp.Topics[0].Partitions[0].ErrorCode != 0 {
				t.Fatalf("%+v", resp)
			}
		}
		c.Run(clock.Second)
		want := map[string]int{"1000": 2, "1": 1, "0": 0}[slots]
		for n := range int32(3) {
			b := c.broker(n + 1)
			if got := b.Metrics().FetchSessions; got != want {
				t.Errorf("%s slots: broker %d has %d sessions, want %d", slots, n+1, got, want)
			}
			for _, p := range b.parts.list {
				if p.log.End() != 5 || p.part.HW() != 5 {
					t.Errorf("%s slots: broker %d, %s: end %d, high watermark %d", slots, n+1, p.dir, p.log.End(), p.part.HW())
				}
			}
		}
	}
}

// Requests skip the idle partitions of a large session. A change of such a partition is still in the next
// response, and ends the wait of a request.
func TestALargeFetchSessionReportsChangesOfIdlePartitions(t *testing.T) {
	const n = 40
	c := single(t)
	id := c.createTopic("t", n, 1)
	conn, producer := c.conn(1), c.conn(1)
	var all []int32
	for p := range int32(n) {
		all = append(all, p)
	}
	s, epoch := openSession(t, conn, 13, id, 0, all...), int32(0)
	next := func(maxWaitMs int32, read ...int32) *kmsg.FetchRequest {
		epoch++
		req := sessionReq(s, epoch, maxWaitMs)
		req.SetVersion(13)
		for _, p := range read {
			req.Topics = append(req.Topics, fetchReq("t", id, p, 1, 0, 1).Topics...)
		}
		return req
	}
	expect := func(resp kmsg.Response, want ...int32) {
		t.Helper()
		var got []int32
		for _, p := range partitionsIn(resp.(*kmsg.FetchResponse)) {
			if got = append(got, p.Partition); len(values(t, p.RecordBatches)) != 1 || p.HighWatermark != 1 {
				t.Errorf("request %d: %+v", epoch, p)
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("request %d: partitions %v, want %v", epoch, got, want)
		}
	}
	expect(conn.call(next(0), 13))
	expect(conn.call(next(0), 13))
	producer.call(produceReq("t", id, 31, 1, batch("x")), 9)
	producer.call(produceReq("t", id, 7, 1, batch("x")), 9)
	expect(conn.call(next(0), 13), 7, 31)
	expect(conn.call(next(0), 13), 7, 31) // their offsets have not changed
	expect(conn.call(next(0, 7, 31), 13))

	waiting := next(10_000)
	conn.send(waiting)
	c.Run(clock.Ms(20))
	producer.call(produceReq("t", id, 12, 1, batch("x")), 9)
	expect(conn.receive(waiting, clock.Ms(20)), 12)
	expect(conn.call(next(0, 12), 13))

	back := next(0)
	back.Topics = fetchReq("t", id, 31, 0, 0, 1).Topics
	expect(conn.call(back, 13), 31)
}

// hugeSessions returns three idle brokers whose followers have huge sessions.
func hugeSessions(t *testing.T) (*cluster, [16]byte) {
	c := newCluster(t, 3, 1, func(cfg *Config) { cfg.Settings["replica.lag.time.max.ms"] = "4000" })
	c.up()
	id := c.createTopic("t", 3*wire.HugeSession, 3)
	c.Run(5 * clock.Second)
	return c, id
}

func TestAnIdleHugeSessionReadsNoPartition(t *testing.T) {
	c, _ := hugeSessions(t)
	reads := func() (n int64) {
		for _, p := range c.broker(1).parts.list {
			n += p.traffic.Fetches
		}
		return n
	}
	before := reads()
	if c.Run(10 * clock.Second); reads() != before {
		t.Errorf("%d reads", reads()-before)
	}
}

// The fetches that a session has skipped still count, so a follower has all of replica.lag.time.max.ms after the next append.
func TestAFollowerInAHugeSessionLeavesTheISRInTime(t *testing.T) {
	c, id := hugeSessions(t)
	c.Run(10 * clock.Second)
	leader := c.leader()
	controller, _ := c.broker(leader).node.Leader()
	lost := int32(1)
	for lost == leader || lost == controller {
		lost++
	}
	c.isolate(engine.NodeID(lost))
	c.conn(int(leader)).call(produceReq("t", id, 0, 1, batch("x")), 9)
	inSync := func() int { return len(c.broker(leader).image.Partition("t", 0).ISR) }
	if c.Run(3 * clock.Second); inSync() != 3 {
		t.Error("the follower was removed too early")
	}
	c.Until("shrunk", 4*clock.Second, func() bool { return inSync() == 2 })
	c.HealAll()
	c.Until("expanded", clock.Minute, func() bool { return inSync() == 3 })
}

func TestAHugeSessionReportsRetention(t *testing.T) {
	c := single(t, "log.retention.check.interval.ms", "1000", "log.initial.task.delay.ms", "0")
	id := c.createTopic("t", wire.HugeSession, 1, "retention.ms", "5000")
	conn, all := c.conn(1), make([]int32, wire.HugeSession)
	for p := range all {
		all[p] = int32(p)
		conn.call(produceReq("t", id, all[p], 1, batch("x")), 9)
	}
	s, moved := openSession(t, conn, 13, id, 1, all...), 0
	for epoch := range int32(100) {
		for _, p := range partitionsIn(conn.call(sessionReq(s, epoch+1, 500), 13).(*kmsg.FetchResponse)) {
			moved += int(p.LogStartOffset)
		}
	}
	if moved != len(all) {
		t.Errorf("%d of %d partitions have reported their new log start offset", moved, len(all))
	}
}
