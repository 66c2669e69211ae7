package strimzi

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/internal/testkit/sweep"
	"trial/sim/cluster"
)

// ask simulates one question with a few seeds.
func ask(t *testing.T, c *Cluster, key string, seeds ...uint64) Answer {
	t.Helper()
	for _, q := range c.Questions(3) {
		if q.Key != key {
			continue
		}
		var runs []cluster.Result
		for _, seed := range seeds {
			p, err := c.Plan(q, seed, 3)
			if err != nil {
				t.Fatal(err)
			}
			again, err := cluster.ParsePlan(p.String())
			if err != nil || again.String() != p.String() {
				t.Fatalf("the plan does not read back: %v\n%s", err, p)
			}
			runs = append(runs, cluster.Run(again, q.RunOptions(&again)))
		}
		return c.Judge(q, runs)
	}
	t.Fatalf("no question %s", key)
	return Answer{}
}

// The same faults on two clusters that differ only in the type of their volumes.
func TestEphemeralAndPersistentAreToldApart(t *testing.T) {
	for _, c := range []struct {
		question, topic      string
		persistent, emptied  Word
		whyBlocked, whyEmpty string
	}{
		{"all-pods-restart", "orders", Blocks, Loses, "all 3 controllers were down", "the ephemeral volumes of n1, n2, n3, n4, n5 and n6 were empty after their pods were replaced, including those of a majority of the controllers"},
		{"pod-restart-leader", "audit", Blocks, Loses, "has one replica: while its node is down it has no leader", "the topic has one replica, and the ephemeral volumes of n"},
		{"rolling-update", "orders", Survives, Survives, "", "restarted with empty ephemeral volumes and copied their data from other replicas"},
		{"zone-loss-b", "orders", Survives, Survives, "", "restarted with empty ephemeral volumes and copied their data from other replicas"},
	} {
		for _, v := range []struct {
			file string
			want Word
			why  string
		}{{"shop-persistent.yaml", c.persistent, c.whyBlocked}, {"shop-ephemeral.yaml", c.emptied, c.whyEmpty}} {
			shop := load(t, v.file, "topics.yaml")
			for _, topic := range shop.Topics {
				if topic.Name == c.topic {
					shop.Topics = []cluster.Topic{topic}
				}
			}
			a := ask(t, shop, c.question, sweep.Seeds(t, 1, 1)...)
			if a.Word != v.want || !strings.Contains(a.Reason, v.why) || (a.Word == Loses) != (a.Lost > 0) {
				t.Errorf("%s of %s, %s: %s (%s), lost %d of %d; want %s (%s)", v.file, c.topic, c.question, a.Word, a.Reason, a.Lost, a.Acked, v.want, v.why)
			}
			if v.want == Blocks && a.Write.Length() < shop.Failover() {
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
		want            Word
		why             string
	}{{"2", "false", Survives, ""}, {"1", "true", Loses, "unclean.leader.election.enable=true"}} {
		cl := load(t, "shop-persistent.yaml")
		cl.Topics = []cluster.Topic{{Name: "orders", Partitions: 2, Replicas: 3}}
		cl.Set("min.insync.replicas", c.minISR)
		cl.Set("unclean.leader.election.enable", c.unclean)
		if a := ask(t, cl, "pod-restart-leader-lagging", 1); a.Word != c.want || !strings.Contains(a.Reason, c.why) {
			t.Errorf("min.insync.replicas=%s: %s (%s), want %s (%s)", c.minISR, a.Word, a.Reason, c.want, c.why)
		}
	}
}

// The reason for an outage must be the state during the run, not a guess from the file.
func TestAMissingMajorityOfControllersIsNamed(t *testing.T) {
	text := strings.Replace(kafkaYAML+"    config: {min.insync.replicas: 1}\n"+poolYAML, "replicas: 3", "replicas: 2", 1) + topicYAML + "  replicas: 2\n"
	c, err := Load(File{"k.yaml", []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	if a := ask(t, c, "node-loss-leader", 1); a.Word != Blocks || !strings.HasPrefix(a.Reason, "1 of the 2 controllers") {
		t.Errorf("%s: %s", a.Word, a.Reason)
	}
}

// An ephemeral volume survives when its container is killed, but not when its pod is
// replaced.
func TestAKilledProcessKeepsItsEphemeralVolumes(t *testing.T) {
	shop := load(t, "shop-ephemeral.yaml")
	q := Question{Key: "kill", happens: func(*draw) string { return "kill n1, n2, n3, n4, n5, n6" }, All: true}
	p, err := shop.Plan(q, 1, 3)
	if err != nil {
		t.Fatal(err)
	}
	if r := cluster.Run(p, cluster.RunOptions{}); r.Failed() || r.Lost > 0 || r.Emptied != nil {
		t.Errorf("%s; lost %d, emptied %v", r.Sentence(), r.Lost, r.Emptied)
	}
}

// If brokers know their zones, replicas are spread over them. If not, one zone may have
// two of three replicas.
func TestRacksDecideWhatAZoneLossBlocks(t *testing.T) {
	six := load(t, "six.yaml")
	six.Topics = []cluster.Topic{{Name: "orders", Partitions: 12, Replicas: 3}}
	six.Set("min.insync.replicas", "2")
	worst := map[bool]Word{}
	for _, known := range []bool{true, false} {
		six.Rack = known
		worst[known] = Survives
		for _, zone := range []string{"a", "b", "c"} {
			a := ask(t, six, "zone-loss-"+zone, 1)
			if a.Word != Survives {
				worst[known] = a.Word
				if !strings.Contains(a.Reason, "without spec.kafka.rack brokers do not know their zones") {
					t.Errorf("zone %s: %s: %s", zone, a.Word, a.Reason)
				}
			}
		}
	}
	if d := cmp.Diff(map[bool]Word{true: Survives, false: Blocks}, worst); d != "" {
		t.Errorf("by spec.kafka.rack (-want +got):\n%s", d)
	}
}

func TestTopicsWithManyPartitionsAreShortened(t *testing.T) {
	c := load(t, "shop-persistent.yaml")
	c.Topics = []cluster.Topic{{Name: "big", Partitions: 500, Replicas: 3}, {Name: "small", Partitions: 2, Replicas: 3}}
	if got, want := c.Shortened(), "big (30 of 500)"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
