package strimzi

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
	"trial/sim/testkit/sweep"
)

// ask simulates one question with a few seeds.
func ask(t *testing.T, c *strimzi.Cluster, key string, seeds ...uint64) strimzi.Answer {
	t.Helper()
	for _, q := range c.Questions(3) {
		if q.Key != key {
			continue
		}
		var runs []run.Result
		for _, seed := range seeds {
			p, err := c.Plan(q, seed, 3)
			if err != nil {
				t.Fatal(err)
			}
			again, err := plan.ParsePlan(p.String())
			if err != nil || again.String() != p.String() {
				t.Fatalf("the plan does not read back: %v\n%s", err, p)
			}
			runs = append(runs, run.Run(again, q.RunOptions(&again)))
		}
		return c.Judge(q, runs)
	}
	t.Fatalf("no question %s", key)
	return strimzi.Answer{}
}

// The same faults on two clusters that differ only in the type of their volumes.
func TestEphemeralAndPersistentAreToldApart(t *testing.T) {
	for _, c := range []struct {
		question, topic      string
		persistent, emptied  strimzi.Word
		whyBlocked, whyEmpty string
	}{
		{"all-pods-restart", "orders", strimzi.Blocks, strimzi.Loses, "all 3 controllers were down", "the ephemeral volumes of n1, n2, n3, n4, n5 and n6 were empty after their pods were replaced, including those of a majority of the controllers"},
		{"pod-restart-leader", "audit", strimzi.Blocks, strimzi.Loses, "has one replica: while its node is down it has no leader", "the topic has one replica, and the ephemeral volumes of n"},
		{"rolling-update", "orders", strimzi.Survives, strimzi.Survives, "", "restarted with empty ephemeral volumes and copied their data from other replicas"},
		{"zone-loss-b", "orders", strimzi.Survives, strimzi.Survives, "", "restarted with empty ephemeral volumes and copied their data from other replicas"},
	} {
		for _, v := range []struct {
			file string
			want strimzi.Word
			why  string
		}{{"shop-persistent.yaml", c.persistent, c.whyBlocked}, {"shop-ephemeral.yaml", c.emptied, c.whyEmpty}} {
			shop := load(t, v.file, "topics.yaml")
			for _, topic := range shop.Topics {
				if topic.Name == c.topic {
					shop.Topics = []plan.Topic{topic}
				}
			}
			a := ask(t, shop, c.question, sweep.Seeds(t, 1, 1)...)
			if a.Word != v.want || !strings.Contains(a.Reason, v.why) || (a.Word == strimzi.Loses) != (a.Lost > 0) {
				t.Errorf("%s of %s, %s: %s (%s), lost %d of %d; want %s (%s)", v.file, c.topic, c.question, a.Word, a.Reason, a.Lost, a.Acked, v.want, v.why)
			}
			if v.want == strimzi.Blocks && a.Write.Length() < shop.Failover() {
				t.Errorf("%s, %s: it blocks, but the longest wait is %v", v.file, c.question, a.Write.Length())
			}
		}
	}
}

// A healthy cluster fails over with any settings. Unsafe settings lose data only if
// replicas already lag.
func TestSafeSettingsShowWhileFollowersLag(t *testing.T) {
	for _, c := range []struct {
		minISR, unclean string
		want            strimzi.Word
		why             string
	}{{"2", "false", strimzi.Survives, ""}, {"1", "true", strimzi.Loses, "unclean.leader.election.enable=true"}} {
		cl := load(t, "shop-persistent.yaml")
		cl.Topics = []plan.Topic{{Name: "orders", Partitions: 2, Replicas: 3}}
		cl.Set("min.insync.replicas", c.minISR)
		cl.Set("unclean.leader.election.enable", c.unclean)
		if a := ask(t, cl, "pod-restart-leader-lagging", 1); a.Word != c.want || !strings.Contains(a.Reason, c.why) {
			t.Errorf("min.insync.replicas=%s: %s (%s), want %s (%s)", c.minISR, a.Word, a.Reason, c.want, c.why)
		}
	}
}

// If brokers know their zones, replicas are spread over them. If not, one zone may have
// two of three replicas.
func TestRacksDecideWhatAZoneLossBlocks(t *testing.T) {
	six := load(t, "six.yaml")
	six.Topics = []plan.Topic{{Name: "orders", Partitions: 12, Replicas: 3}}
	six.Set("min.insync.replicas", "2")
	worst := map[bool]strimzi.Word{}
	for _, known := range []bool{true, false} {
		six.Rack = known
		worst[known] = strimzi.Survives
		for _, zone := range []string{"a", "b", "c"} {
			a := ask(t, six, "zone-loss-"+zone, 1)
			if a.Word != strimzi.Survives {
				worst[known] = a.Word
				if !strings.Contains(a.Reason, "without spec.kafka.rack brokers do not know their zones") {
					t.Errorf("zone %s: %s: %s", zone, a.Word, a.Reason)
				}
			}
		}
	}
	if d := cmp.Diff(map[bool]strimzi.Word{true: strimzi.Survives, false: strimzi.Blocks}, worst); d != "" {
		t.Errorf("by spec.kafka.rack (-want +got):\n%s", d)
	}
}
