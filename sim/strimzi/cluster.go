package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/engine/kafka/setup"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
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
	Settings  []plan.Setting
	Topics    []plan.Topic
	// HasTopics is true if the files contain KafkaTopics. Then the cluster has no other
	// topics.
	HasTopics bool

	defaultPartitions, defaultReplicas []string // topics that take these numbers from the broker configs

	// Moot lists configs that have no effect in a simulation. A change of such a config
	// may still restart nodes.
	Moot []plan.Setting
	// Ignored lists the parts of the files that have no effect in a simulation.
	// Each of them cannot change a verdict (Neutral), or is an assumption (Assumptions).
	Ignored []string

	Listeners []Listener
	Users     []User
	// Authorization is nil if every client may do everything.
	Authorization *Authorization
	// DefaultLimits are the quotas of users that have none of their own.
	DefaultLimits []setup.Limit
	// Notes are the warnings that were found while the files were read; see Warnings.
	Notes []string

	// The other fields come only from files.
	assumed     []assumption
	given       []given
	pods        map[string]*pods // by the name of the pool
	zones       []string         // the zones that the files name, sorted
	rackKey     string           // the label or variable of spec.kafka.rack
	metadata    version          // the metadata version; zero if the files have no version
	statedELR   bool             // the user has said whether the cluster has eligible leader replicas
	coordinated bool             // plans have consumer groups and transactions
	operator

	engine          *plan.Engine // nil for Trial's own
	composed        bool         // the pools are the services of a Composition
	zooKeeper       bool         // see HasZooKeeper
	zooKeeperFields []string     // the fields of spec.zookeeper that no engine gets
	former          []formerConfig
}

// operator has the settings that decide what an update does.
type operator struct {
	cruiseControl bool
	autoRebalance []string // the modes
	skipsCheck    bool     // brokers are removed although they have replicas
	resizes       bool     // resources change in place
	paused        bool
	unmanaged     []string // topics that the Topic Operator leaves alone
}

// Pool is a KafkaNodePool.
type Pool struct {
	Name    string
	Roles   plan.Roles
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

// Members returns the nodes. Pods run in the zones that their node affinity allows, and are spread evenly over them.
// There are more zones than the given number if the files name more.
func (c *Cluster) Members(zones int) []Member {
	var out []Member
	for i := range c.Pools {
		for _, id := range c.Pools[i].IDs {
			out = append(out, Member{Node: id, Pod: c.podName(&c.Pools[i], id), Pool: &c.Pools[i]})
		}
	}
	slices.SortStableFunc(out, func(a, b Member) int { return int(a.Node) - int(b.Node) })
	for i := range out {
		out[i].ID = int32(i + 1)
	}
	c.place(nil, out, c.zoneNames(zones))
	return out
}

func (c *Cluster) podName(p *Pool, id int32) string {
	switch {
	case c.composed && len(p.IDs) == 1:
		return p.Name
	case c.composed:
		return fmt.Sprint(p.Name, "-", slices.Index(p.IDs, id)+1)
	case c.onZooKeeper() && p.Roles == plan.ControllerOnly:
		id = int32(slices.Index(p.IDs, id))
	}
	return fmt.Sprintf("%s-%s-%d", c.Name, p.Name, id)
}

// zoneName returns the zone names a, b, c ...
func zoneName(i int) string { return string(rune('a' + i)) }

// MaxZones is the maximum number of zones.
const MaxZones = 26

func (c *Cluster) brokers() int32 { return c.nodesExcept(plan.ControllerOnly) }

func (c *Cluster) controllers() int32 { return c.nodesExcept(plan.BrokerOnly) }

func (c *Cluster) nodesExcept(roles plan.Roles) (n int32) {
	for i := range c.Pools {
		if c.Pools[i].Roles != roles {
			n += int32(len(c.Pools[i].IDs))
		}
	}
	return n
}

// ephemeral reports whether any node has an ephemeral volume, which is deleted with its
// pod.
func (c *Cluster) ephemeral() bool {
	return slices.ContainsFunc(c.Pools, func(p Pool) bool { return slices.Contains(p.Storage, plan.Ephemeral) })
}

// Set sets a broker config, in place of the one in the files.
func (c *Cluster) Set(key, value string) {
	p := plan.Plan{Settings: c.Settings}
	p.Set(key, value)
	c.Settings = p.Settings
	for i := range c.Topics {
		switch t := &c.Topics[i]; {
		case key == "num.partitions" && slices.Contains(c.defaultPartitions, t.Name):
			t.Partitions = int32(c.whole(key, int64(t.Partitions)))
		case key == "default.replication.factor" && slices.Contains(c.defaultReplicas, t.Name):
			t.Replicas = int32(c.whole(key, int64(t.Replicas)))
		}
	}
}

// SetELR states whether the cluster has eligible leader replicas. The files cannot tell: an upgrade does not enable them.
func (c *Cluster) SetELR(enabled bool) { c.ELR, c.statedELR = enabled, true }

// has reports whether a broker config is set.
func (c *Cluster) has(key string) bool {
	return slices.ContainsFunc(c.Settings, func(s plan.Setting) bool { return s.Key == key })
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
		if m.Pool.Roles == plan.BothRoles {
			what = "broker and controller"
		} else if m.Pool.Roles == plan.ControllerOnly {
			what = c.controllerWord()
		}
		out = append(out, fmt.Sprintf("%s: %s, %s", span(members[i:k]), what, storageWords(m.Pool.Storage)))
		i = k
	}
	if len(members) > 0 && members[0].Zone != "" {
		var list []string
		for z, name := range c.zoneNames(zones) {
			var names []string
			for _, m := range members {
				if m.Zone == zoneName(z) {
					names = append(names, fmt.Sprintf("n%d", m.ID))
				}
			}
			if name != "" {
				name = " (" + name + ")"
			}
			if len(names) > 0 {
				list = append(list, zoneName(z)+name+": "+strings.Join(names, " "))
			}
		}
		known := "not configured in the brokers (no spec.kafka.rack)"
		if c.composed {
			known = "configured in the brokers (broker.rack)"
		} else if c.Rack {
			known = "configured in the brokers (spec.kafka.rack)"
		} else if c.rackKey != "" {
			known = "not configured in the brokers (their rack is " + c.rackKey + ")"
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
	return fmt.Sprintf("n%d to n%d are %s to %s", first.ID, last.ID, first.Pod, last.Pod[strings.LastIndexByte(last.Pod, '-')+1:])
}

func storageWords(storage []string) string {
	ephemeral := xslices.Count(storage, func(s string) bool { return s == plan.Ephemeral })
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
