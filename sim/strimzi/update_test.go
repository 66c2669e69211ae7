package strimzi

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

// change applies bend to a copy of the shop cluster, in place of changed files, and returns the
// difference.
func change(t *testing.T, bend func(c *Cluster)) (*Cluster, *Change, error) {
	t.Helper()
	shop, to := load(t, "shop-persistent.yaml", "topics.yaml"), load(t, "shop-persistent.yaml", "topics.yaml")
	bend(to)
	ch, err := shop.Update(to, 3)
	return shop, ch, err
}

func TestUpdateSaysWhatTheOperatorDoes(t *testing.T) {
	for _, c := range []struct {
		name  string
		bend  func(c *Cluster)
		rolls bool
		want  string
	}{
		{"nothing", func(*Cluster) {}, false, ""},
		{"at run time", func(c *Cluster) { c.Set("message.max.bytes", "2000000") }, false, "message.max.bytes from 1048588 to 2000000: at run time"},
		{"with restarts", func(c *Cluster) { c.Set("replica.lag.time.max.ms", "9000") }, true, "replica.lag.time.max.ms from 30000 to 9000: the nodes are restarted"},
		{"without effect here", func(c *Cluster) {
			c.Moot = append(c.Moot, plan.Setting{Key: "connections.max.idle.ms", Value: "5"})
		}, true, "connections.max.idle.ms from 600000 to 5: the nodes are restarted"},
		{"another version", func(c *Cluster) { c.Version = "4.3.1" }, true, "Kafka 4.3.1: the nodes are restarted"},
		{"a broker more", func(c *Cluster) { c.Pools[1].IDs = append(c.Pools[1].IDs, 9) }, false, "n7 is added, shop-data-6; existing partitions do not move to it automatically"},
		{"another topic", func(c *Cluster) {
			c.Topics = append(c.Topics, plan.Topic{Name: "returns", Partitions: 3, Replicas: 2})
		}, false, "topic returns is created with 3 partitions and 2 replicas"},
		{"a topic less", func(c *Cluster) { c.Topics = c.Topics[:1] }, false, "topic audit is deleted, with all its records"},
		{"files without topics", func(c *Cluster) { c.Topics, c.HasTopics = nil, false }, false, ""},
		{"partitions", func(c *Cluster) { c.Topics[0].Partitions = 12 }, false, "topic orders gets 12 partitions, 6 more; keys are assigned to other partitions, existing records do not move"},
		{"configs of a topic", func(c *Cluster) {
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
	for want, bend := range map[string]func(c *Cluster){ // unordered: each is a separate case
		"the files describe the cluster bar":         func(c *Cluster) { c.Name = "bar" },
		"ctl: it has controllers, whose number":      func(c *Cluster) { c.Pools[0].IDs = append(c.Pools[0].IDs, 9) },
		"Strimzi removes only empty brokers":         func(c *Cluster) { c.Pools[1].IDs = c.Pools[1].IDs[:2] },
		"does not change the type of volumes":        func(c *Cluster) { c.Pools[1].Storage = []string{plan.Ephemeral, plan.Persistent} },
		"roles of nodes cannot be changed":           func(c *Cluster) { c.Pools[1].Roles = plan.BothRoles },
		"6 partitions, and Kafka cannot remove":      func(c *Cluster) { c.Topics[0].Partitions = 5 },
		"without Cruise Control the operator":        func(c *Cluster) { c.Topics[1].Replicas = 2 },
		"spec.kafka.rack cannot be added or removed": func(c *Cluster) { c.Rack = true },
		"does not downgrade to Kafka 4.2.0":          func(c *Cluster) { c.Version = "4.2.0" },
		"the operator applies no change":             func(c *Cluster) { c.paused = true },
		"does not make persistent volumes smaller":   func(c *Cluster) { c.pods["data"].volumes[1].size /= 2 },
	} {
		if _, _, err := change(t, bend); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
