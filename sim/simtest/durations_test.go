package simtest

import (
	"testing"
	"time"

	"trial/client"
	"trial/clock"
)

func TestDurationsThatWereMeantAsMilliseconds(t *testing.T) {
	cfg := Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}, FaultsFor: 30000, Limit: time.Minute}
	r, _, o := try(t, cfg, func(c *Cluster) error {
		c.Producer("fine", func(cfg *client.ProducerConfig) { cfg.Linger, cfg.MaxBlock = clock.Millisecond, 0 })
		c.Producer("p", func(cfg *client.ProducerConfig) { cfg.Linger = 5 })
		c.TransactionalProducer("t", "t", func(cfg *client.ProducerConfig) { cfg.RetryBackoff = 100_000 })
		c.ShareConsumer("s", "s", "orders", Explicit, func(cfg *ShareConfig) { cfg.APITimeout = 3_600_000 })
		for _, name := range []string{"a", "b"} {
			c.GroupConsumer(name, "g", "orders", ManualPoll, func(cfg *GroupConfig) { cfg.MaxPollInterval = 3_000_000 })
		}
		c.Fatalf("the end")
		return nil
	})
	if len(o.TinyDurations) != 4 || len(r.Config.TinyDurations()) != 1 {
		t.Errorf("of clients: %q, of the config: %q", o.TinyDurations, r.Config.TinyDurations())
	}
}

func TestATinyFaultPhaseDoesNotPanic(t *testing.T) {
	for _, faults := range []Config{{Faults: Brokers}, {Faults: Budget}, {Faults: Unbounded}, {Faults: Everywhere}} {
		cfg := Config{Topics: plainTopic, Faults: faults.Faults, FaultsFor: 30000}.ofRun()
		for seed := range uint64(50) {
			_, err := cfg.PlanOf(seed)
			must(t, err)
		}
	}
}
