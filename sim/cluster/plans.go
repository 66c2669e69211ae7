package cluster

import "trial/sim/cluster/plan"

// Plan is everything that a run depends on: equal plans give equal runs. It comes from Draw, ParsePlan or gen.Plan, and
// you may change it before you pass it to Run. A seed is valid for one version of Trial, while a plan stays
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

// Mode limits the faults of a run. It is Budget, Lossless or Unbounded.
type Mode = plan.Mode

// Node describes a node of a Plan that differs from the default: its ID, Roles, Rack, Zone, Volumes and Storage. It is
// part of the cluster between the times From and Until. By default all nodes are brokers, and the first five are
// controllers, too.
type Node = plan.Node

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

// The values of Mode.
const (
	Budget    = plan.Budget    // only faults that each record with acks=all must survive
	Lossless  = plan.Lossless  // any delays and one crash at a time, whatever the configs are; a lost record fails the run
	Unbounded = plan.Unbounded // all faults, and the checkers compute which losses the configs allow
)

// The values of Node.Roles, which is process.roles.
const (
	BrokerOnly     = plan.BrokerOnly
	ControllerOnly = plan.ControllerOnly
	BothRoles      = plan.BothRoles
)
