package plan

import (
	"cmp"
	"slices"

	"trial/client/workload"
	"trial/clock"
	"trial/faults"
	"trial/sim/climate"
)

// Mode limits the faults of a run.
type Mode string

// The modes.
const (
	// Budget allows only faults that Kafka's guarantees must survive: every record that was
	// acknowledged with acks=all must be there at the end.
	Budget Mode = "budget"
	// Unbounded allows all faults. The checkers compute which losses the configuration permits.
	Unbounded Mode = "unbounded"
	// Lossless allows the same faults whatever the configuration is: any delay, pause, network partition and clean shutdown, and
	// the crash of one broker at a time, which may lose its unsynced data. A lost acknowledged record fails the run.
	Lossless Mode = "lossless"
)

// Plan contains everything that a run depends on. A seed is valid for one commit only, while a plan
// stays valid when the code changes.
type Plan struct {
	Seed     uint64
	Scenario string
	Mode     Mode
	For      clock.Duration // duration of the fault phase
	Brokers  int32          // number of the nodes n1, n2 ...: brokers, controllers or both, see Nodes
	Mutant   string
	Buggify  bool
	Linger   bool // after all faults have ended, the cluster is observed until the last deadline, even if everything works earlier
	Inspect  bool // the state in the memory of brokers is checked during the run, which does not change the run
	Rest     bool // after the final read, the run waits for all background work and restarts a node
	KRaft    int  // kraft.version of the new cluster: with 1 the log contains the voters (KIP-853)
	Txn      int  // transaction.version of the new cluster (KIP-890)
	ELR      bool // eligible leader replicas (KIP-966), the default of new Kafka clusters

	// Kafka is the release whose protocol and features Trial's engine offers. "4.3" lacks share groups and streams
	// groups, and "4.4" has them. Empty is "4.4".
	Kafka string

	// FileSystem is that of another engine's volumes. Empty is Unordered, which Trial's own engine always has.
	FileSystem FileSystem

	Engine   *Engine   // nil for Trial's own
	Start    Start     // numbers with which the cluster starts
	Nodes    []Node    // nodes that differ from the default
	Settings []Setting // broker configs, by Kafka's names, sorted by name
	Drawn    Keys      // the Settings and Features that the seed has chosen; the others are the user's
	Updates  []Update  // config changes of brokers and topics during the run
	Topics   []Topic
	Names    []Setting // other names for groups, transactional ids and so on, see workload.Run; sorted
	Users    []User
	ACLs     []string // as in: allow alice read,write topic orders
	Quotas   []string // as in: user alice producer_byte_rate=1048576
	Clients  []Client
	Net      Net
	Disk     Disk
	Faults   faults.Schedule
	Minority Minority
	Actions  []Action // what a person does during the run, sorted by time
}

// Setting is a config with its value, in Kafka's notation.
type Setting struct{ Key, Value string }

// Topic is a topic that the run creates before its clients start.
type Topic struct {
	Name       string
	Partitions int32
	Replicas   int32
	Configs    []Setting
	Drawn      Keys // the Configs that the seed has chosen
	// Assignment places the replicas, and starts over if there are more partitions. Without it, the controller chooses.
	Assignment Assignment
	// From is the time when the topic is created, Until when it is deleted. 0 means the start and
	// the end of the run.
	From, Until clock.Instant
}

// Client is a client node with its role and settings.
type Client struct {
	Name string
	workload.Config
	User string // one of Plan.Users; empty: SuperUser
	// Then has settings that change when the client restarts, as in "protocol=consumer static=1". The next restart
	// changes them back, and so on.
	Then string
}

// Net is the timing profile of the links.
type Net = climate.Net

// Disk is the timing profile of the disks.
type Disk = climate.Disk

// Clone returns a copy that shares nothing with p.
func (p Plan) Clone() Plan {
	p.Nodes = slices.Clone(p.Nodes)
	p.Settings, p.Updates = slices.Clone(p.Settings), slices.Clone(p.Updates)
	p.Topics = slices.Clone(p.Topics)
	for i := range p.Topics {
		p.Topics[i].Configs = slices.Clone(p.Topics[i].Configs) // an Assignment never changes
	}
	p.Names = slices.Clone(p.Names)
	p.Users, p.ACLs, p.Quotas = slices.Clone(p.Users), slices.Clone(p.ACLs), slices.Clone(p.Quotas)
	p.Clients = slices.Clone(p.Clients)
	p.Faults, p.Minority.Nodes, p.Minority.Peers = slices.Clone(p.Faults), slices.Clone(p.Minority.Nodes), slices.Clone(p.Minority.Peers)
	p.Actions = slices.Clone(p.Actions) // their parts never change
	return p
}

// Setting returns the value of a broker config, or "".
func (p *Plan) Setting(key string) string { return ConfigValue(p.Settings, key) }

// Config returns the value of a topic config. If the topic has none, it returns the broker config
// of the same name, or "".
func (p *Plan) Config(t *Topic, key string) string {
	return cmp.Or(ConfigValue(t.Configs, key), p.Setting(key))
}

// ConfigValue returns the value of a config, or "" if it is not set.
func ConfigValue(s []Setting, key string) string {
	for _, e := range s {
		if e.Key == key {
			return e.Value
		}
	}
	return ""
}

// SetConfig sets a config in a list that is sorted by name.
func SetConfig(s []Setting, key, value string) []Setting {
	for i := range s {
		if s[i].Key == key {
			s[i].Value = value
			return s
		}
		if s[i].Key > key {
			return slices.Insert(s, i, Setting{key, value})
		}
	}
	return append(s, Setting{key, value})
}
