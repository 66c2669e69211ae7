package simtest

import (
	"testing"
	"time"

	"trial/sim/cluster/run"
)

// Apache Kafka 4.4.0 gives the same answers in these tests.

func TestAStoppedBrokerWaitsForItsSessionUnlessTheSettingEndsIt(t *testing.T) {
	for value, waits := range map[string]bool{"": true, "true": false} {
		cfg := Config{Topics: plainTopic, Idle: true, Seeds: 2}
		if value != "" {
			cfg.Set = map[string]string{"trial.shutdown.ends.session": value}
		}
		Run(t, cfg, func(c *Cluster) {
			c.Await(ISRFull())
			broker := map[bool]string{true: "n2", false: "n1"}[c.Controller() == "n1"] // a new controller has no old sessions
			c.Stop(broker)
			c.Await(That("the broker has exited", func() bool { return !c.Stage().Up(broker) }))
			start := c.Now()
			c.Start(broker)
			c.Await(ISRFull())
			took := c.Now() - start
			c.Check(took > 6*time.Second == waits && took < 12*time.Second, "it rejoined the ISR after %v", took)
		})
	}
}

func TestRetentionFirstRunsAfterTheInitialTaskDelay(t *testing.T) {
	for _, c := range []struct {
		set  map[string]string
		want time.Duration
	}{
		{nil, 30 * time.Second},
		{map[string]string{"log.retention.check.interval.ms": "5000"}, 30 * time.Second},
		{map[string]string{"log.initial.task.delay.ms": "10000"}, 10 * time.Second},
	} {
		want := c.want
		topics := []Topic{{Name: "orders", Set: map[string]string{"retention.ms": "1000"}}}
		Run(t, Config{Topics: topics, Set: c.set, Seeds: 1}, func(c *Cluster) {
			shop := c.Producer("shop")
			shop.Send("orders", "", "old")
			c.Await(shop.Settled())
			for c.query(func(a *run.Admin) *run.Asked { return run.LogOffset(a, "orders", 0, run.FromStart) }) == 0 && c.Now() < time.Minute {
				c.RunFor(time.Second / 2)
			}
			c.Check(c.Now() >= want && c.Now() < want+4*time.Second, "the record was deleted at %v, want about %v", c.Now(), want)
		})
	}
}
