package cluster

import "trial/sim/cluster/plan"

// Plan is everything that a run depends on: equal plans give equal runs. It comes from Draw, ParsePlan or gen.Plan, and
// you may change it before you pass it to Run or Open. A seed is valid for one version of Trial, while a plan stays
// valid. Its main fields:
//
//	Seed                 decides the remaining choices, such as the delay of each message
//	Mode                 Budget, Lossless or Unbounded: which faults are allowed
//	For                  the duration of the fault phase, in virtual time
//	Brokers, Nodes       the number of nodes (n1, n2 ...), and per-node overrides
//	Settings, Updates    broker configs by Kafka's names, and changes during the run
//	Topics               the topics, which exist before the clients start
//	Clients              generated producers, consumers and group members
//	Faults               the schedule, as in "3s kill leader of t-0 for 2s"
//	Minority             nodes that stay down afterwards, while the clients must make progress
//	Actions              manual steps during the run
//	Net, Disk            the timing of links and disks
//	Users, ACLs, Quotas  security
//	Engine               nil for Trial's own
//
// Its main methods:
//
//	Set, Setting  change and read a broker config
//	Validate      reports why the plan cannot run
//	String        returns the text that ParsePlan reads
//	Clone         returns a copy that can be changed
type Plan = plan.Plan

// Minority is a sustained outage in a Plan, which lasts until the clients have made progress. Its Action is kill, stop,
// pause, cut or hold. Its Nodes are taken down in order, each only if the cluster can tolerate that in addition to the
// earlier ones. A cut with Peers affects only a link, perhaps OneWay, and a hold only the requests of one Class.
type Minority = plan.Minority

// Mode limits the faults of a run. It is Budget, Lossless or Unbounded.
type Mode = plan.Mode

// Node describes a node of a Plan that differs from the default: its ID, Roles, Rack, Zone, Volumes and Storage. It is
// part of the cluster between the times From and Until. By default all nodes are brokers, and the first five are
// controllers, too.
type Node = plan.Node

// Roles is process.roles of a Node, such as BrokerOnly.
type Roles = plan.Roles

// Setting is a config in Kafka's notation, with a Key and a Value.
type Setting = plan.Setting

// Topic is a topic of a Plan, with its Name, its numbers of Partitions and Replicas, and its Configs. It exists between
// the times From and Until; 0 means the start and the end of the run.
type Topic = plan.Topic

// Client is a generated client in a Plan, which runs without being driven by a test. Faults target it by Name. Its Role
// is producer, consumer, worker (a group member), transactor or similar, with settings such as Rate, Acks, Group and
// Protocol.
type Client = plan.Client

// User is a user of the cluster, with a Name, a Password and the Mechanism by which its clients authenticate.
type User = plan.User

// Net is the network's timing profile, such as Latency, Jitter and BytesPerMs.
type Net = plan.Net

// Disk is the disks' timing profile, such as Latency, Jitter and the duration of a Sync.
type Disk = plan.Disk

// Update changes a Setting at the time At, for one Topic or else for all brokers.
type Update = plan.Update

// Action is a manual step that runs at the time At, such as "send shop orders key=a value=hello". It consists of a
// Verb, its Args, and the settings in With. Create one with ParseAction.
type Action = plan.Action

// Load is the workload that a Producer sends automatically: a number of Records to a Topic, at the interval Every,
// cycling through Keys.
type Load = plan.Load

// Work describes how a consumer started by an Action processes a poll: the Time per record, and when to Commit.
type Work = plan.Work

// HoldClass is a kind of request that a hold fault can delay. Name is its name in the fault syntax, and Key its key in
// Kafka's protocol.
type HoldClass = plan.HoldClass

// The values of Mode.
const (
	Budget    = plan.Budget    // only faults that each record with acks=all must survive
	Lossless  = plan.Lossless  // any delays and one crash at a time, whatever the configs are; a lost record fails the run
	Unbounded = plan.Unbounded // all faults, and the checkers compute which losses the configs allow
)

// The values of Roles.
const (
	DefaultRoles   = plan.DefaultRoles
	BrokerOnly     = plan.BrokerOnly
	ControllerOnly = plan.ControllerOnly
	BothRoles      = plan.BothRoles
)

// The values of Node.Storage.
const (
	Persistent = plan.Persistent // the volume survives its pod
	Ephemeral  = plan.Ephemeral  // it is deleted with the pod
)

// The limits and defaults of a Plan.
const (
	MaxVolumes     = plan.MaxVolumes // of a node
	MaxFor         = plan.MaxFor
	MaxBrokers     = plan.MaxBrokers
	MaxClients     = plan.MaxClients
	DefaultFor     = plan.DefaultFor
	DefaultBrokers = plan.DefaultBrokers
	PlanVersion    = plan.PlanVersion // of the text of plans
)

// Names for Options.Scenario. Scenarios describes them.
const (
	Mixed    = plan.Mixed // the default
	Core     = plan.Core
	Rolling  = plan.Rolling
	Upkeep   = plan.Upkeep
	Fleet    = plan.Fleet
	Failover = plan.Failover
)

// The names that faults can refer to.
var (
	// HoldClasses are the kinds of requests that a fault can delay.
	HoldClasses = plan.HoldClasses
	// FileKinds are the kinds of files that a disk fault can name.
	FileKinds = plan.FileKinds
	// TimerClasses are the names of the classes of timers that a fault can delay.
	TimerClasses = plan.TimerClassNames()
)
