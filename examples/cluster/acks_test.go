package cluster

import (
	"fmt"
	"testing"
	"time"

	"trial/client"
	"trial/sim/simtest"
)

// config has three brokers and one topic with three replicas.
func config(minISR string) simtest.Config {
	return simtest.Config{
		Topics: []simtest.Topic{{Name: "orders", Partitions: 2}},
		Set:    map[string]string{"min.insync.replicas": minISR},
		Faults: simtest.Everywhere, Lossless: true, Parallel: true,
	}
}

// send produces 100 orders, and ends all faults when each has a result.
func send(c *simtest.Cluster, options ...func(*client.ProducerConfig)) {
	shop := c.Producer("shop", options...)
	shop.SendEvery(200*time.Millisecond, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
}

func TestAcksAllLosesNothing(t *testing.T) {
	simtest.Run(t, config("2"), func(c *simtest.Cluster) { send(c, simtest.Acks("all")) })
}

func TestAcksOneLosesRecords(t *testing.T) {
	cfg := config("2")
	cfg.WantCode = "acks-1"
	simtest.Run(t, cfg, func(c *simtest.Cluster) { send(c, simtest.Acks("1")) })
}

func TestMinISROneLosesRecords(t *testing.T) {
	cfg := config("1")
	cfg.WantCode = "min-insync-replicas-1"
	simtest.Run(t, cfg, func(c *simtest.Cluster) { send(c, simtest.Acks("all")) })
}

func TestWritesWaitForMinISR(t *testing.T) {
	cfg := config("2")
	cfg.Faults = simtest.NoFaults
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		shop := c.Producer("shop")
		for _, follower := range c.ISR("orders", 0) {
			if follower != c.Leader("orders", 0) {
				c.Fault("hold replication from " + follower + " for 10m")
			}
		}
		order := shop.SendTo("orders", 0, "", "order 1")
		c.Await(simtest.That("an ISR of one", func() bool { return len(c.ISR("orders", 0)) == 1 }))
		c.RunFor(10 * time.Second)
		c.Check(!order.Acked(), "the leader acknowledged a record alone")
		c.Calm()
		c.Await(simtest.That("the acknowledgement", order.Acked))
	})
}

// loseAnAck delays a response beyond request.timeout.ms, so the producer sends its batch again.
func loseAnAck(idempotence bool) func(*simtest.Cluster) {
	return func(c *simtest.Cluster) {
		shop := c.Producer("shop", func(p *client.ProducerConfig) { p.EnableIdempotence = idempotence })
		c.Fault("hold produce-answer from leader of orders-0 for 40s")
		shop.SendTo("orders", 0, "", "order 1")
		c.Await(shop.Settled())
		c.Calm()
		c.Topic("orders", simtest.Value).Once(c.Acked("orders"))
	}
}

func TestRetriesWriteDuplicates(t *testing.T) {
	simtest.Run(t, simtest.Config{Parallel: true, Topics: config("2").Topics, WantCode: "repeated"}, loseAnAck(false))
}

func TestIdempotenceDeduplicates(t *testing.T) {
	simtest.Run(t, simtest.Config{Parallel: true, Topics: config("2").Topics}, loseAnAck(true))
}
