package plan

import "trial/clock"

// Defaults of generated plans.
const (
	DefaultFor     = 30 * clock.Second
	DefaultBrokers = 3
)

// FaultsFrom is the earliest time of a fault. The cluster has formed by then.
const FaultsFrom = 3 * clock.Second

// Names of scenarios: Mixed is the default, All combines the features of the others, Rolling has rolling restarts, Upkeep has leader
// elections and config changes, Fleet adds and removes brokers, Failover only kills leaders, and Access has users and ACLs.
const (
	Mixed    = "mixed"
	All      = "all"
	Rolling  = "rolling"
	Upkeep   = "upkeep"
	Fleet    = "fleet"
	Failover = "failover"
	Access   = "access"
)

// Comparable is the scenario whose plans have the same outcome on every engine that behaves like Kafka.
const Comparable = "comparable"

// Core is the scenario of simrun run without flags: replication, groups and transactions. A seed without a scenario still
// means Mixed everywhere else, because printed replay lines rely on that.
const Core = "core"

// Names of two client nodes that each run adds. The first creates the topics, the second reads all
// partitions at the end.
const (
	SetupName = "setup"
	DumpName  = "dump"
)

// AdminName is the node of the admin client that executes actions on topics and configs.
const AdminName = "admin"

// maxVoters is the number of controllers if the plan gives no node a role.
const maxVoters = 5
