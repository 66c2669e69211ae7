package simtest_test

import (
	"testing"
	"time"

	"trial/client"
	"trial/clock"
	"trial/sim/cluster"
	"trial/sim/simtest"
)

// Apache Kafka 4.4.0 gives the same answers in these tests.

func TestAStoppedBrokerWaitsForItsSessionUnlessTheSettingEndsIt(t *testing.T) {
	for value, waits := range map[string]bool{"": true, "false": true, "true": false} {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Idle: true, Seeds: 2}
		if value == "false" {
			cfg.Plan = func(p *cluster.Plan) { p.Kafka = "4.3" }
		}
		if value != "" {
			cfg.Set = map[string]string{"trial.shutdown.ends.session": value}
		}
		simtest.Run(t, cfg, func(c *simtest.Cluster) {
			c.Await(simtest.ISRFull())
			broker := map[bool]string{true: "n2", false: "n1"}[c.Controller() == "n1"] // a new controller has no old sessions
			c.Stop(broker)
			c.Await(simtest.That("the broker has exited", func() bool { return !c.Stage().Up(broker) }))
			start := c.Now()
			c.Start(broker)
			c.Await(simtest.ISRFull())
			took := c.Now() - start
			c.Check(took > 6*time.Second == waits && took < 12*time.Second, "it rejoined the ISR after %v", took)
		})
	}
}

// A short TCP timeout would drop the request, and tell the producer early that its leader is gone.
func TestARequestOutlastsANetworkPartitionAsOnLinux(t *testing.T) {
	for _, timeout := range []clock.Duration{0, 5 * clock.Second} {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Replicas: 1}}, Seeds: 2}
		if timeout > 0 {
			cfg.Plan = func(p *cluster.Plan) { p.Net.TCPTimeout = timeout }
		}
		simtest.Run(t, cfg, func(c *simtest.Cluster) {
			shop := c.Producer("shop", func(p *client.ProducerConfig) {
				p.EnableIdempotence, p.Retries, p.RequestTimeout, p.DeliveryTimeout = false, 0, 3*clock.Minute, 4*clock.Minute
			})
			c.Await(simtest.That("sent", shop.Send("orders", "", "first").Done))
			c.Fault("cut shop | rest for 100s")
			second := shop.Send("orders", "", "second")
			c.RunFor(90 * time.Second)
			c.Check(second.Done() == (timeout > 0), "with the timeout %v, the send has ended: %v", timeout, second.Done())
		})
	}
}
