package cluster

import "trial/sim/cluster/plan"

// Plan is everything that a run depends on: equal plans give equal runs. It comes from Draw, ParsePlan or gen.Plan, and
// you may change it before you pass it to Run or Open. A seed is valid for one version of Trial, while a plan stays
// valid. Its main fields:
//
//	Seed                 decides the remaining choices, such as the delay of each message
//	Mode                 Budget, Lossless or Unbounded: which faults are allowed
//	For                  the duration of the fault phase, in virtual time
//	Brokers, Nodes       the number of the nodes n1, n2 ..., and those that differ from the default
//	Settings, Updates    broker configs by Kafka's names, and changes during the run
//	Topics               the topics, which exist before the clients start
//	Clients              producers, consumers and members of groups that run by themselves
//	Faults               the schedule, as in "3s kill leader of t-0 for 2s"
//	Minority             nodes that stay down afterwards, while the clients must go on
//	Actions              what a person does during the run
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

// Minority is a fault of a Plan that stays until the clients have made progress. Its Action is kill, stop, pause or cut. Each of
// its Nodes goes down if the cluster tolerates that together with those before it.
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

// Client is a client of a Plan, which runs by itself. It has a Name for faults, a Role such as producer, consumer,
// worker (a member of a group) or transactor, and the settings of that role, such as Rate, Acks, Group and Protocol.
type Client = plan.Client

// User is a user of the cluster, with a Name, a Password and the Mechanism by which its clients authenticate.
type User = plan.User

// Net is the timing of the links, such as their Latency, Jitter and BytesPerMs.
type Net = plan.Net

// Disk is the timing of the disks, such as their Latency, Jitter and the time of a Sync.
type Disk = plan.Disk

// Update changes a Setting at the time At, for one Topic or else for all brokers.
type Update = plan.Update

// Action is something that a person does at the time At, such as "send shop orders key=a value=hello". It has a Verb,
// its Args, and settings in With. It comes from ParseAction.
type Action = plan.Action

// Load is what a Producer sends by itself: a number of Records to a Topic, at the interval Every, with the Keys in
// turn.
type Load = plan.Load

// Work is what a consumer of an Action does with a poll: the Time for each record, and when to Commit.
type Work = plan.Work

// HoldClass is a kind of request that a fault can delay. It has its Name in faults, and its Key in Kafka's protocol.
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

// What faults can name.
var (
	// HoldClasses are the kinds of requests that a fault can delay.
	HoldClasses = plan.HoldClasses
	// FileKinds are the kinds of files that a disk fault can name.
	FileKinds = plan.FileKinds
	// TimerClasses are the names of the classes of timers that a fault can delay.
	TimerClasses = plan.TimerClassNames()
)
