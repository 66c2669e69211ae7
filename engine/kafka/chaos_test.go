package kafka

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/view"
	"trial/sim/testkit/sweep"
)

// TestKillsAndNetworkPartitionsLoseNoAcknowledgedRecord runs a cluster through random
// kills, clean shutdowns and network partitions of one node at a time, while
// records are produced with acks=all. Then it heals the cluster and reads
// everything back.
func TestKillsAndNetworkPartitionsLoseNoAcknowledgedRecord(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 0, 4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { chaos(t, seed) })
	}
}

func chaos(t *testing.T, seed uint64) {
	rnd := engine.NewStream(seed, "chaos")
	c, id := three(t, func(cfg *Config) {
		cfg.Settings["replica.lag.time.max.ms"] = "3000"
		cfg.Settings[configs.InternalSegmentBytes] = "600"
	})
	var acked []string
	down := -1 // index of the broker that is down or cut off
	next := 0
	for range 40 {
		switch what := rnd.N(8); {
		case what == 0 && down < 0:
			down = rnd.Pick(3)
			c.Kill(engine.NodeID(down + 1))
		case what == 1 && down < 0:
			down = rnd.Pick(3)
			c.Stop(engine.NodeID(down + 1))
			_ = c.AwaitExit(engine.NodeID(down+1), 60*clock.Second)
		case what == 2 && down < 0:
			down = rnd.Pick(3)
			c.isolate(engine.NodeID(down + 1))
		case what < 6 && down >= 0:
			c.heal(down)
			down = -1
		}
		for range rnd.N(4) {
			v := fmt.Sprintf("r%d", next)
			next++
			if c.tryProduce(id, v, rnd.Pick(3)+1) {
				acked = append(acked, v)
			}
		}
		c.Run(clock.Ms(rnd.N(4000)))
	}
	if down >= 0 {
		c.heal(down)
	}
	c.Until("all in sync", 120*clock.Second, func() bool {
		for _, b := range c.brokers {
			p := b.image.Partition("t", 0)
			if b.lifecycle.state != Running || p == nil || len(p.ISR) != 3 || p.Leader < 1 {
				return false
			}
			h := b.parts.get(id, 0)
			lead := c.broker(p.Leader).parts.get(id, 0)
			if h == nil || h.phase != online || lead == nil || lead.phase != online || h.part.HW() != lead.log.End() || h.log.End() != lead.log.End() {
				return false
			}
		}
		return true
	})
	got := c.readAll(id)
	for _, v := range acked {
		if !slices.Contains(got, v) {
			t.Errorf("%s was acknowledged and is gone", v)
		}
	}
	if sweep.Fixed() && len(acked) < 10 {
		t.Errorf("only %d records were acknowledged", len(acked))
	}
	for _, b := range c.brokers[1:] {
		if a, o := c.brokers[0].parts.get(id, 0).log.Batches(), b.parts.get(id, 0).log.Batches(); !sameEnd(a, o) {
			t.Errorf("replicas differ:\n%v\n%v", a, o)
		}
	}
}

func (c *cluster) heal(i int) {
	c.HealAll()
	if !c.Running(engine.NodeID(i + 1)) {
		c.Start(engine.NodeID(i + 1))
	}
}

// tryProduce sends one record to a broker and reports whether it was acknowledged.
func (c *cluster) tryProduce(id [16]byte, value string, broker int) bool {
	if l := c.leader(); l > 0 {
		broker = int(l)
	}
	conn := c.conn(broker)
	req := produceReq("t", id, 0, -1, batch(value))
	req.Version = 13
	conn.send(req)
	c.Run(2 * clock.Second)
	if len(conn.frames) == 0 {
		return false
	}
	return conn.receive(req, 0).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0
}

// readAll reads all records of t-0 from its leader.
func (c *cluster) readAll(id [16]byte) []string {
	c.t.Helper()
	var out []string
	conn := c.conn(int(c.leader()))
	for {
		resp := conn.call(fetchReq("t", id, 0, int64(len(out)), 0, 1), 17).(*kmsg.FetchResponse)
		p := resp.Topics[0].Partitions[0]
		if p.ErrorCode != 0 {
			c.t.Fatalf("fetch from %d: code %d", len(out), p.ErrorCode)
		}
		got := values(c.t, p.RecordBatches)
		if len(got) == 0 {
			return out
		}
		out = append(out, got...)
	}
}

// sameEnd compares the last batches of two logs, as far as both have them in
// memory.
func sameEnd(a, b []view.Batch) bool {
	n := min(len(a), len(b))
	return n > 0 && slices.Equal(a[len(a)-n:], b[len(b)-n:]) || len(a) == len(b)
}
