package kafka

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
)

// stalledLeader returns a cluster whose leader of t-0 gets no fetches until HealAll, and a connection to that leader.
func stalledLeader(t *testing.T, pipelining bool) (*cluster, [16]byte, *rawConn) {
	c, id := three(t, func(cfg *Config) { cfg.Settings[configs.ProducePipelining] = fmt.Sprint(pipelining) })
	c.produceAll(id, "first")
	c.isolate(engine.NodeID(c.leader()))
	return c, id, c.conn(int(c.leader()))
}

func sendProduce(conn *rawConn, id [16]byte, acks int16, value string) *kmsg.ProduceRequest {
	req := produceReq("t", id, 0, acks, batch(value))
	req.Version = 9
	conn.send(req)
	return req
}

func (c *cluster) leaderEnd(id [16]byte) int64 {
	return c.broker(c.leader()).parts.get(id, 0).log.End()
}

func TestPipelinedRequestsAreAppendedEarlyAndAnsweredInOrder(t *testing.T) {
	const requests = maxPipelined + 3
	for pipelining, early := range map[bool]int64{false: 1, true: maxPipelined} {
		c, id, conn := stalledLeader(t, pipelining)
		req := sendProduce(conn, id, -1, "all")
		for range requests - 1 {
			sendProduce(conn, id, 1, "leader") // its response is ready at once, and must wait
		}
		c.Run(100 * clock.Millisecond)
		if got := c.leaderEnd(id) - 1; got != early || len(conn.frames) > 0 {
			t.Fatalf("pipelining %v: %d appends and %d responses without followers, want %d and 0", pipelining, got, len(conn.frames), early)
		}
		c.HealAll()
		for i := range int32(requests) {
			conn.corr = i + 1
			p := conn.receive(req, 10*clock.Second).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
			if p.ErrorCode != 0 || p.BaseOffset != int64(i+1) {
				t.Fatalf("pipelining %v: response %d has code %d and offset %d", pipelining, i, p.ErrorCode, p.BaseOffset)
			}
		}
	}
}

func TestOtherRequestsWaitForThePipeline(t *testing.T) {
	c, id, conn := stalledLeader(t, true)
	produce, fetch := sendProduce(conn, id, -1, "a"), fetchReq("t", id, 0, 0, 0, 1)
	fetch.Version = 12
	conn.send(fetch)
	sendProduce(conn, id, -1, "b")
	sendProduce(conn, id, 0, "c")
	sendProduce(conn, id, -1, "d")
	conn.sendRaw([]byte{0, 0, 0}) // an invalid produce request
	c.Run(100 * clock.Millisecond)
	if end := c.leaderEnd(id); end != 2 || len(conn.frames) > 0 {
		t.Fatalf("without followers the log ends at %d, with %d responses", end, len(conn.frames))
	}
	c.HealAll()
	conn.corr = 1
	conn.receive(produce, 10*clock.Second)
	conn.corr = 2
	fetched := conn.receive(fetch, clock.Second).(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches
	if got := values(t, fetched); !slices.Equal(got, []string{"first", "a"}) {
		t.Errorf("the fetch got %q", got)
	}
	for _, conn.corr = range []int32{3, 5} {
		conn.receive(produce, clock.Second)
	}
	c.Until("the invalid request ends the connection", clock.Second, func() bool { return conn.closed != nil })
	if got := c.fetchAll(id); !slices.Equal(got, []string{"first", "a", "b", "c", "d"}) {
		t.Errorf("the log has %q", got)
	}
}

func TestAConnectionEndsWithAFullPipeline(t *testing.T) {
	c, id, conn := stalledLeader(t, true)
	sendProduce(conn, id, -1, "a")
	sendProduce(conn, id, 1, "b")
	sendProduce(conn, id, -1, "c")
	conn.send(kmsg.NewPtrMetadataRequest())
	c.Run(100 * clock.Millisecond)
	c.client.h.Close(conn.id)
	c.Run(100 * clock.Millisecond)
	c.HealAll()
	c.produceAll(id, "d")
	if got := c.fetchAll(id); !slices.Equal(got, []string{"first", "a", "b", "c", "d"}) {
		t.Errorf("the log has %q", got)
	}
}
