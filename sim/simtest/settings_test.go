package simtest

import (
	"cmp"
	"errors"
	"slices"
	"testing"
)

func TestServicesGetKafkasDefaults(t *testing.T) {
	names := func(c Config, seed uint64) (names []string) {
		p, err := c.ofLive().PlanOf(seed)
		must(t, err)
		for _, s := range c.ofLive().Differences(&p) {
			names = append(names, s.Name())
		}
		for _, s := range p.Settings {
			if !c.RandomConfigs && s.Key == "connections.max.idle.ms" {
				t.Errorf("seed %d has %v", seed, s)
			}
		}
		return names
	}
	for seed := range uint64(30) {
		for _, faults := range []Faults{NoFaults, Budget, Unbounded} {
			c := Config{Topics: orders, Faults: faults, Set: map[string]string{"retention.ms": "5000", "num.partitions": "2"}}
			if got, want := names(c, seed), []string{"num.partitions", "orders:min.insync.replicas", "orders:retention.ms"}; !slices.Equal(got, want) {
				t.Fatalf("seed %d, faults %q: %q differ from the defaults, want %q", seed, faults, got, want)
			}
			if c.RandomConfigs = true; !slices.Contains(names(c, seed), "replica.lag.time.max.ms") {
				t.Fatalf("seed %d has no random configs", seed)
			}
		}
	}
}

func TestAFailureNamesTheSettingsThatItNeeds(t *testing.T) {
	small := []Topic{{Name: "orders", Set: map[string]string{"max.message.bytes": "100", "retention.ms": "90000"}}}
	r, a, o := try(t, Config{Topics: small, Brokers: 1, Set: map[string]string{"num.partitions": "2"}, Idle: true}, func(c *Cluster) error {
		p := c.Producer("p")
		sent := p.Send("orders", "", string(make([]byte, 200)))
		c.Await(p.Settled())
		return sent.Err()
	})
	shrunk, _ := shrinkRun(t, r, a, o)
	const want = "needed to reproduce this, but not necessarily wrong: max.message.bytes=100 of topic orders (default: 1048588)"
	if got := r.Settings(shrunk); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if shrunk.Plan.Setting("num.partitions") != "2" {
		t.Error("the shrunk plan has lost a setting of the test")
	}
}

func TestASettingThatOnlyChangesOneRunIsNotNeeded(t *testing.T) {
	cfg := Config{Topics: orders, Brokers: 1, Set: map[string]string{"num.partitions": "2"}, Idle: true}
	var unlucky uint64
	r, a, o := try(t, cfg, func(c *Cluster) error {
		p := c.stage.Plan()
		unlucky = cmp.Or(unlucky, p.Seed+1)
		if p.Seed+1 == unlucky && p.Setting("num.partitions") != "2" { // the first seed misses the race if any setting changes
			return nil
		}
		return errors.New("a race")
	})
	if shrunk, _ := shrinkRun(t, r, a, o); len(shrunk.Needs) > 0 {
		t.Errorf("the failure needs %q", shrunk.Needs)
	}
}
