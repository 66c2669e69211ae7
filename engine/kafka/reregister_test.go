package kafka

import (
	"testing"

	"trial/clock"
)

// After a crash the controller rejects the broker until the session of its previous
// incarnation has expired, as in Kafka (BrokerLifecycleManager). The log explains this
// once. After a clean shutdown the broker does not wait.
func TestACrashedBrokerLogsWhyItsRegistrationWaits(t *testing.T) {
	for _, crash := range []bool{true, false} {
		c := single(t)
		if crash {
			c.Kill(1)
		} else {
			c.Stop(1)
			_ = c.AwaitExit(1, 30*clock.Second)
		}
		c.Start(1)
		c.up()
		said := c.Warnings("broker 1 is still registered: after a restart its old session expires within 9s")
		if want := map[bool]int{true: 1}[crash]; said != want {
			t.Errorf("crash %t: the reason is in the log %d times", crash, said)
		}
	}
}

func TestAFailedHeartbeatIsRetriedAfterOneInterval(t *testing.T) {
	c := newCluster(t, 3, 1, func(cfg *Config) { cfg.Release = Release44 })
	c.up()
	c.isolate(3)
	l := &c.broker(3).lifecycle
	for range 8 {
		failures := l.failures
		c.Until("a failure", clock.Minute, func() bool { return l.failures > failures })
		failedAt := c.Now()
		c.Until("a retry", clock.Minute, func() bool { return l.inFlight })
		if waited := c.Now().Sub(failedAt); waited < l.interval()*9/10 || waited > l.interval()*11/10 {
			t.Fatalf("retry %d after %v", l.failures, waited)
		}
	}
}
