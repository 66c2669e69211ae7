package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/engine/kafka/setup"
	"trial/sim/cluster"
)

// Cluster is the cluster that the files describe, without settings that a simulation
// does not need.
type Cluster struct {
	Name string
	// Namespace is the namespace of the Kafka resource, or "" if the file has none.
	Namespace string
	Version   string // Kafka version as written in the file
	Pools     []Pool // sorted by name, because Strimzi assigns node ids in this order
	Rack      bool   // spec.kafka.rack is set: brokers know their zone
	ELR       bool   // eligible leader replicas are enabled, according to the metadata version
	Settings  []cluster.Setting
	Topics    []cluster.Topic
	// HasTopics is true if the files contain KafkaTopics. Then the cluster has no other
	// topics.
	HasTopics bool
	// Moot lists configs that have no effect in a simulation. A change of such a config
	// may still restart nodes.
	Moot []cluster.Setting
	// Ignored lists the parts of the files that have no effect in a simulation.
	Ignored []string

	Listeners []Listener
	Users     []User
	// Authorization is nil if every client may do everything.
	Authorization *Authorization
	// DefaultLimits are the quotas of users that have none of their own.
	DefaultLimits []setup.Limit
	// Notes are the warnings that were found while the files were read; see Warnings.
	Notes []string
}

// Pool is a KafkaNodePool.
type Pool struct {
	Name    string
	Roles   cluster.Roles
	Storage []string // type of each volume; the volume with the metadata log comes first
	IDs     []int32  // Strimzi's node ids
}

// Member is a node with its name in plans and its name in Kubernetes.
type Member struct {
	ID   int32 // number in plans: n1, n2 ... in the order of Strimzi's node ids
	Node int32 // Strimzi's node id
	Pod  string
	Pool *Pool
	Zone string
}

// Members returns the nodes. The pods of each pool are spread evenly over the zones.
// The scheduler of Kubernetes does the same by default.
func (c *Cluster) Members(zones int) []Member {
	type placed struct {
		id, nth int32
		pool    *Pool
	}
	var all []placed
	for i := range c.Pools {
		for k, id := range c.Pools[i].IDs {
			all = append(all, placed{id, int32(k), &c.Pools[i]})
		}
	}
	slices.SortStableFunc(all, func(a, b placed) int { return int(a.id) - int(b.id) })
	var out []Member
	for i, p := range all {
		m := Member{ID: int32(i + 1), Node: p.id, Pod: fmt.Sprintf("%s-%s-%d", c.Name, p.pool.Name, p.id), Pool: p.pool}
		if zones > 1 {
			m.Zone = zoneName(int(p.nth) % zones)
		}
		out = append(out, m)
	}
	return out
}

// zoneName returns the zone names a, b, c ...
func zoneName(i int) string { return string(rune('a' + i)) }

// MaxZones is the maximum number of zones.
const MaxZones = 26

func (c *Cluster) brokers() (n int32) {
	for i := range c.Pools {
		if c.Pools[i].Roles != cluster.ControllerOnly {
			n += int32(len(c.Pools[i].IDs))
		}
	}
	return n
}

func (c *Cluster) controllers() (n int32) {
	for i := range c.Pools {
		if c.Pools[i].Roles != cluster.BrokerOnly {
			n += int32(len(c.Pools[i].IDs))
		}
	}
	return n
}

// Ephemeral reports whether any node has an ephemeral volume, which is deleted with its
// pod.
func (c *Cluster) Ephemeral() bool {
	return slices.ContainsFunc(c.Pools, func(p Pool) bool { return slices.Contains(p.Storage, cluster.Ephemeral) })
}

// Set sets a broker config, in place of the one in the files.
func (c *Cluster) Set(key, value string) {
	p := cluster.Plan{Settings: c.Settings}
	p.Set(key, value)
	c.Settings = p.Settings
}

// setting returns the value of a broker config, or def if it is not set.
func (c *Cluster) setting(key, def string) string {
	for _, s := range c.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return def
}

// Lines describes the nodes for the user: their names in plans and in Kubernetes, their
// roles, volumes and zones.
func (c *Cluster) Lines(zones int) []string {
	var out []string
	members := c.Members(zones)
	for i := 0; i < len(members); {
		m := &members[i]
		k := i
		for k < len(members) && members[k].Pool == m.Pool && members[k].Node-m.Node == int32(k-i) {
			k++
		}
		what := string(m.Pool.Roles)
		if m.Pool.Roles == cluster.BothRoles {
			what = "broker and controller"
		}
		out = append(out, fmt.Sprintf("%s: %s, %s", span(members[i:k]), what, storageWords(m.Pool.Storage)))
		i = k
	}
	if zones > 1 {
		var list []string
		for z := range zones {
			var names []string
			for _, m := range members {
				if m.Zone == zoneName(z) {
					names = append(names, fmt.Sprintf("n%d", m.ID))
				}
			}
			if len(names) > 0 {
				list = append(list, zoneName(z)+": "+strings.Join(names, " "))
			}
		}
		known := "not configured in the brokers (no spec.kafka.rack)"
		if c.Rack {
			known = "configured in the brokers (spec.kafka.rack)"
		}
		out = append(out, "zones "+strings.Join(list, ", ")+"; "+known)
	}
	return out
}

func span(ms []Member) string {
	first, last := &ms[0], &ms[len(ms)-1]
	if len(ms) == 1 {
		return fmt.Sprintf("n%d is %s", first.ID, first.Pod)
	}
	return fmt.Sprintf("n%d to n%d are %s to %d", first.ID, last.ID, first.Pod, last.Node)
}

func storageWords(storage []string) string {
	ephemeral := 0
	for _, s := range storage {
		if s == cluster.Ephemeral {
			ephemeral++
		}
	}
	volumes := "1 volume"
	if n := len(storage); n > 1 {
		volumes = fmt.Sprintf("%d volumes", n)
	}
	switch ephemeral {
	case 0:
		return volumes + ", persistent"
	case len(storage):
		return volumes + ", ephemeral"
	}
	return fmt.Sprintf("%s, %d of them ephemeral", volumes, ephemeral)
}
