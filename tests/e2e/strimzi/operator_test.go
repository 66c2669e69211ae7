package strimzi

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// change applies bend to a copy of the shop cluster, in place of changed files, and returns the
// difference.
func change(t *testing.T, bend func(c *strimzi.Cluster)) (*strimzi.Cluster, *strimzi.Change, error) {
	t.Helper()
	shop, to := load(t, "shop-persistent.yaml", "topics.yaml"), load(t, "shop-persistent.yaml", "topics.yaml")
	bend(to)
	ch, err := shop.Update(to, 3)
	return shop, ch, err
}

func TestUpdateSaysWhatTheOperatorDoes(t *testing.T) {
	for _, c := range []struct {
		name  string
		bend  func(c *strimzi.Cluster)
		rolls bool
		want  string
	}{
		{"nothing", func(*strimzi.Cluster) {}, false, ""},
		{"at run time", func(c *strimzi.Cluster) { c.Set("message.max.bytes", "2000000") }, false, "message.max.bytes from 1048588 to 2000000: at run time"},
		{"with restarts", func(c *strimzi.Cluster) { c.Set("replica.lag.time.max.ms", "9000") }, true, "replica.lag.time.max.ms from 30000 to 9000: the nodes are restarted"},
		{"without effect here", func(c *strimzi.Cluster) {
			c.Moot = append(c.Moot, plan.Setting{Key: "connections.max.idle.ms", Value: "5"})
		}, true, "connections.max.idle.ms from 600000 to 5: the nodes are restarted"},
		{"another version", func(c *strimzi.Cluster) { c.Version = "4.3.1" }, true, "Kafka 4.3.1: the nodes are restarted"},
		{"a broker more", func(c *strimzi.Cluster) { c.Pools[1].IDs = append(c.Pools[1].IDs, 9) }, false, "n7 is added, shop-data-6; existing partitions do not move to it automatically"},
		{"another topic", func(c *strimzi.Cluster) {
			c.Topics = append(c.Topics, plan.Topic{Name: "returns", Partitions: 3, Replicas: 2})
		}, false, "topic returns is created with 3 partitions and 2 replicas"},
		{"a topic less", func(c *strimzi.Cluster) { c.Topics = c.Topics[:1] }, false, "topic audit is deleted, with all its records"},
		{"files without topics", func(c *strimzi.Cluster) { c.Topics, c.HasTopics = nil, false }, false, ""},
		{"partitions", func(c *strimzi.Cluster) { c.Topics[0].Partitions = 12 }, false, "topic orders gets 12 partitions, 6 more; keys are assigned to other partitions, existing records do not move"},
		{"configs of a topic", func(c *strimzi.Cluster) {
			c.Topics[1].Configs = []plan.Setting{{Key: "retention.ms", Value: "600000"}}
			c.Topics[0].Configs = c.Topics[0].Configs[:1]
		}, false, "topic orders: retention.ms from 604800000 to unset: at run time\ntopic audit: retention.ms from unset to 600000: at run time"},
	} {
		_, ch, err := change(t, c.bend)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		if got := strings.Join(ch.Lines(), "\n"); got != c.want || ch.Rolls != c.rolls || ch.Nothing() != (c.want == "") {
			t.Errorf("%s: %q, restarts %v; want %q, %v", c.name, got, ch.Rolls, c.want, c.rolls)
		}
	}
}

func TestUpdateRefusesWhatTheOperatorDoes(t *testing.T) {
	rewrite := func(old, text string) func(*strimzi.Cluster) {
		return func(c *strimzi.Cluster) {
			*c = *loadOne(t, strings.Replace(string(read(t, "shop-persistent.yaml")[0].Data), old, text, 1))
		}
	}
	for want, bend := range map[string]func(c *strimzi.Cluster){ // unordered: each is a separate case
		"the files describe the cluster bar":         func(c *strimzi.Cluster) { c.Name = "bar" },
		"ctl: it has controllers, whose number":      func(c *strimzi.Cluster) { c.Pools[0].IDs = append(c.Pools[0].IDs, 9) },
		"Strimzi removes only empty brokers":         func(c *strimzi.Cluster) { c.Pools[1].IDs = c.Pools[1].IDs[:2] },
		"does not change the type of volumes":        func(c *strimzi.Cluster) { c.Pools[1].Storage = []string{plan.Ephemeral, plan.Persistent} },
		"roles of nodes cannot be changed":           func(c *strimzi.Cluster) { c.Pools[1].Roles = plan.BothRoles },
		"6 partitions, and Kafka cannot remove":      func(c *strimzi.Cluster) { c.Topics[0].Partitions = 5 },
		"without Cruise Control the operator":        func(c *strimzi.Cluster) { c.Topics[1].Replicas = 2 },
		"spec.kafka.rack cannot be added or removed": func(c *strimzi.Cluster) { c.Rack = true },
		"does not downgrade to Kafka 4.2.0":          func(c *strimzi.Cluster) { c.Version = "4.2.0" },
		"the operator applies no change":             rewrite("  name: shop\n", "  name: shop\n  annotations: {strimzi.io/pause-reconciliation: 'true'}\n"),
		"does not make persistent volumes smaller":   rewrite("size: 50Gi}", "size: 25Gi}"),
	} {
		if _, _, err := change(t, bend); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
