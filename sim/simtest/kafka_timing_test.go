package simtest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
)

// Apache Kafka 4.4.0 gives the same answers in these tests.

func TestNoSettingOfTrialIsOnByDefault(t *testing.T) {
	for _, faults := range []Faults{NoFaults, Everywhere, Crashes, Network, Brokers, Budget, Unbounded} {
		for seed := range uint64(20) {
			cfg := Config{Topics: plainTopic, Faults: faults, RandomConfigs: seed%4 > 1}.internal().WithDefaults(seed%2 == 0)
			p, err := cfg.PlanOf(seed)
			if err != nil {
				t.Fatal(err)
			}
			isTrials := func(s plan.Setting) bool {
				return strings.HasPrefix(s.Key, configs.Prefix)
			}
			if p.Release() != "4.4" || slices.ContainsFunc(p.Settings, isTrials) {
				t.Errorf("faults %q, seed %d: release %s, %v", faults, seed, p.Release(), p.Settings)
			}
		}
	}
}

func TestOnlyAnOldRegressionCaseRestartsBrokersQuickly(t *testing.T) {
	for _, c := range []struct {
		version string
		cfg     Config
		want    string
	}{
		{"1", Config{Faults: Everywhere}, "true"},
		{"1", Config{Faults: Everywhere, Set: map[string]string{configs.ShutdownEndsSession: "false"}}, "false"},
		{"1", Config{}, ""},
		{"2", Config{Faults: Everywhere}, ""},
	} {
		file := filepath.Join(t.TempDir(), "0x1.plan")
		if err := os.WriteFile(file, []byte("plan "+c.version+"\nkafka 4.4\ntopic t\nfaults\n5s stop n1 for 1s\n"), 0o666); err != nil {
			t.Fatal(err)
		}
		c.cfg.Topics = plainTopic
		a, err := newRunner("", c.cfg, send).ReadStored(file)
		if got := a.Plan.Setting(configs.ShutdownEndsSession); err != nil || got != c.want {
			t.Errorf("plan %s with faults %q and %v: got %q and %v, want %q", c.version, c.cfg.Faults, c.cfg.Set, got, err, c.want)
		}
		replay := newRunner("", c.cfg, send).InputOf(a.Plan.Seed)
		if err := replay.ApplyShrunk(a.Shrunk()); err != nil || replay.Plan.String() != a.Plan.String() {
			t.Errorf("the replay line %q selects another run: %v", a.Shrunk(), err)
		}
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
			for c.query(func(a *scripted.Admin) *scripted.Asked { return scripted.LogOffset(a, "orders", 0, scripted.FromStart) }) == 0 && c.Now() < time.Minute {
				c.RunFor(time.Second / 2)
			}
			c.Check(c.Now() >= want && c.Now() < want+4*time.Second, "the record was deleted at %v, want about %v", c.Now(), want)
		})
	}
}
