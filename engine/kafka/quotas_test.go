package kafka

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// setQuota sets a quota for all client ids, or for all addresses, and waits until all nodes apply it.
func (c *cluster) setQuota(key string, value float64) {
	c.t.Helper()
	typ := "client-id"
	if key == "connection_creation_rate" {
		typ = "ip"
	}
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.Entries = append(req.Entries, quotaOf(typ, nil, key, value))
	if e := c.conn(1).call(req, 1).(*kmsg.AlterClientQuotasResponse).Entries[0]; e.ErrorCode != 0 {
		c.t.Fatalf("%s=%v: %s", key, value, *e.ErrorMessage)
	}
	c.Run(clock.Second)
}

// took calls f and returns for how long it waited.
func (c *cluster) took(f func()) clock.Duration {
	start := c.Now()
	f()
	return c.Now().Sub(start)
}

func TestAProducerGetsItsResponseAndIsMutedThen(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	c.setQuota("producer_byte_rate", 1000)
	conn, other, ask := c.conn(1), c.conn(1), kmsg.NewPtrMetadataRequest()
	req := produceReq("t", id, 0, -1, batch(strings.Repeat("x", 14_000)))
	var throttle int32
	if d := c.took(func() { throttle = conn.call(req, 13).(*kmsg.ProduceResponse).ThrottleMillis }); d > 100*clock.Millisecond {
		t.Errorf("the response took %s", d)
	}
	// 1000 bytes a second in 10 seconds, and each byte more is a millisecond.
	if size := int32(len(req.AppendTo(nil))) + 15; throttle != size-10_000 {
		t.Errorf("%d bytes are throttled for %d ms", size, throttle)
	}
	if d := c.took(func() { other.call(ask, 12) }); d > 100*clock.Millisecond {
		t.Errorf("another connection waited for %s", d)
	}
	if d := c.took(func() { conn.call(ask, 12) }); d < clock.Ms(int64(throttle)-200) || d > clock.Ms(int64(throttle)+100) {
		t.Errorf("the next request waited for %s, not for %d ms", d, throttle)
	}

	c.Run(20 * clock.Second)
	conn.send(withVersion(produceReq("t", id, 0, 0, batch(strings.Repeat("x", 12_000))), 13))
	if d := c.took(func() { conn.call(ask, 12) }); d < 2*clock.Second {
		t.Errorf("after acks=0 the next request waited for %s", d)
	}
	conn.call(req, 13)
	conn.send(withVersion(ask, 12))
	c.Run(clock.Second)
	conn.c.h.Close(conn.id) // with a request that waits
	c.setQuota("producer_byte_rate", 0)
	if got := other.call(req, 13).(*kmsg.ProduceResponse).ThrottleMillis; got != 0 {
		t.Errorf("without a quota: %d ms", got)
	}
}

func withVersion(req kmsg.Request, v int16) kmsg.Request {
	req.SetVersion(v)
	return req
}

// A throttled response has no records, and the next one has them: also in a fetch session.
func TestAThrottledConsumerGetsItsRecordsLater(t *testing.T) {
	for _, session := range []bool{false, true} {
		c := single(t)
		id := c.createTopic("t", 1, 1)
		const n = 40
		for range n {
			c.conn(1).call(produceReq("t", id, 0, -1, batch(strings.Repeat("x", 500))), 13)
		}
		c.setQuota("consumer_byte_rate", 1000) // of about 25000 bytes
		conn, throttled, empty := c.conn(1), 0, 0
		var sid, epoch int32 = 0, -1
		if session {
			epoch = 0
		}
		offset := int64(0)
		took := c.took(func() {
			for range 500 {
				if offset == n {
					break
				}
				req := fetchReq("t", id, 0, offset, 500, 1)
				req.Topics[0].Partitions[0].PartitionMaxBytes = 600
				req.SessionID, req.SessionEpoch = sid, epoch
				resp := conn.call(req, 13).(*kmsg.FetchResponse)
				if resp.ErrorCode != 0 {
					t.Fatalf("session %v: code %d", session, resp.ErrorCode)
				}
				if session && (resp.SessionID != 0 || sid != 0) {
					sid = resp.SessionID
					epoch++
				}
				if resp.ThrottleMillis > 0 {
					throttled++
				}
				if len(resp.Topics) == 0 {
					empty++
					continue
				}
				offset += int64(len(values(t, resp.Topics[0].Partitions[0].RecordBatches)))
			}
		})
		if offset != n || throttled == 0 || throttled != empty || took < 12*clock.Second || took > 40*clock.Second {
			t.Errorf("session %v: %d records in %s, %d responses were throttled, %d empty", session, offset, took, throttled, empty)
		}
		if out := c.broker(1).Metrics().BytesOut; out > n*600 {
			t.Errorf("%d bytes out", out)
		}
	}
}

func TestRequestsCountAsProcessorTime(t *testing.T) {
	c := single(t)
	c.setQuota("request_percentage", 0.1) // 10 requests a second
	conn, ask := c.conn(1), kmsg.NewPtrMetadataRequest()
	took := c.took(func() {
		for range 200 {
			if ms := conn.call(ask, 12).(*kmsg.MetadataResponse).ThrottleMillis; ms > 1000 {
				t.Fatalf("throttled for %d ms, which is more than a window", ms)
			}
		}
	})
	if took < 8*clock.Second || took > 15*clock.Second {
		t.Errorf("200 requests took %s", took)
	}
}

func TestPartitionsAreCreatedAtARate(t *testing.T) {
	c := newCluster(t, 3, 1, nil)
	c.up()
	c.setQuota("controller_mutation_rate", 1) // 11 at once
	create := func(conn *rawConn, name string, version int16) (code int16, throttle int32) {
		req := kmsg.NewPtrCreateTopicsRequest()
		in := kmsg.NewCreateTopicsRequestTopic()
		in.Topic, in.NumPartitions, in.ReplicationFactor = name, 15, 1
		req.Topics, req.TimeoutMillis = append(req.Topics, in), 5000
		resp := conn.call(req, version).(*kmsg.CreateTopicsResponse)
		return resp.Topics[0].ErrorCode, resp.ThrottleMillis
	}
	for i := range 3 { // at least two of the brokers forward
		conn := c.conn(i + 1)
		if code, ms := create(conn, "a", 7); code != 0 || ms != 0 {
			t.Errorf("the first topic: code %d, %d ms", code, ms)
		}
		code, ms := create(conn, "b", 7)
		if code != kerr.ThrottlingQuotaExceeded.Code || ms < 3000 || ms > 4000 {
			t.Errorf("the second topic: code %d, %d ms", code, ms)
		}
		if d := c.took(func() { conn.call(kmsg.NewPtrMetadataRequest(), 12) }); d < clock.Ms(int64(ms)-100) {
			t.Errorf("after %d ms of throttle time, the next request waited for %s", ms, d)
		}
		c.Run(20 * clock.Second)
		if code, ms := create(conn, "c", 5); code != 0 || ms < 3000 { // this client does not know the error
			t.Errorf("an old client: code %d, %d ms", code, ms)
		}
		c.Run(20 * clock.Second)
		for _, name := range []string{"a", "c"} {
			del := kmsg.NewPtrDeleteTopicsRequest()
			del.TopicNames, del.TimeoutMillis = []string{name}, 5000
			c.conn(1).call(del, 4)
			c.Run(20 * clock.Second)
		}
	}
}

func TestAnAddressOpensConnectionsAtARate(t *testing.T) {
	c := single(t)
	c.setQuota("connection_creation_rate", 1)
	ask := kmsg.NewPtrApiVersionsRequest()
	var conns []*rawConn
	for range 30 {
		conn := c.conn(1)
		conn.send(ask)
		conns = append(conns, conn)
	}
	count := func() (answered, closed int) {
		for _, r := range conns {
			answered += len(r.frames)
			if r.closed != nil {
				closed++
			}
		}
		return answered, closed
	}
	c.Run(20 * clock.Millisecond)
	if answered, closed := count(); answered != 10 || closed != 0 {
		t.Errorf("%d connections are served, %d closed, want 1 a second in 10 seconds", answered, closed)
	}
	c.Run(2 * clock.Second)
	if answered, closed := count(); answered != 10 || closed != 20 {
		t.Errorf("later %d are served, %d closed", answered, closed)
	}
	c.Run(20 * clock.Second)
	c.conn(1).call(ask, 0)
}
