package scenario

import (
	"slices"
	"strconv"
	"strings"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Scenario is a named kind of plan. Its functions change a generated plan.
type Scenario struct {
	Name string
	Doc  string // description in one line

	calm       bool // no faults
	plain      bool // no difficult data and no idle quorum
	rollsAgain bool // rolling restarts repeat until the end of the fault phase
	odds       odds
	dimensions []dimension                          // from which each seed chooses the functions below
	whole      func(p *plan.Plan, s *engine.Stream) // generates the entire plan, which is the same on every engine
	shape      func(p *plan.Plan, s *engine.Stream)
	faultMix   func(c *faults.Climate, s *engine.Stream)
	ownFaults  func(p *plan.Plan, s *engine.Stream) // faults of its own, in place of a fault mix
	moreFaults func(p *plan.Plan, s *engine.Stream) // faults in addition to the fault mix
}

// Scenarios lists the scenarios, the default of Draw first.
var Scenarios = []Scenario{
	{Name: plan.Mixed, Doc: "mixed workload (acks 0, 1 and all, with and without idempotence) and a random mix of all kinds of faults", odds: administered.and(odds{
		withRacks: 4, withBatching: always, withCompaction: 10, withHugeRecords: 5, withUpkeep: 8, withRolls: 8, withSecondOperator: never,
		withMoreBrokers: never, withLightLoad: 4}), dimensions: aimedLike(&onReplicas, leaderFaults)},
	{Name: plan.Core, Doc: "the default of simrun run: small plans about replication, consumer groups whose heartbeats stall, and transactions, under all kinds of faults", odds: coreOdds, dimensions: coreDimensions},
	{Name: plan.All, Doc: "the features of the other scenarios together: each seed chooses workload, storage, administrators, quorum, security, configs and faults independently", odds: crossedOdds, dimensions: dimensions},
	{Name: "calm", Doc: "the mixed workload without faults: no record may be lost, duplicated or reordered", calm: true},
	{Name: "light", Doc: "3 brokers and 6 producers at 10 records/s of 100 bytes each, without faults: measures the speed of the simulation", calm: true, plain: true, shape: light},
	{Name: "acks-all", Doc: "every producer uses acks=all and idempotence: no acknowledged record may be lost", shape: func(p *plan.Plan, _ *engine.Stream) {
		producers(p, func(c *plan.Client) { c.Acks, c.Idempotent = -1, 1 })
	}},
	{Name: "acks-one", Doc: "every producer uses acks=1: counts the lost records that this setting allows", shape: func(p *plan.Plan, _ *engine.Stream) {
		producers(p, func(c *plan.Client) { c.Acks, c.Idempotent = 1, 0 })
	}},
	{Name: "elections", Doc: "leaders are killed, paused and isolated from the network, with short timeouts, so that there are many elections", shape: quick, faultMix: electionFaults},
	{Name: plan.Failover, Doc: "leaders are killed, one at a time, without other faults: measures how long partitions have no leader (recoverMs)", shape: separateControllers, ownFaults: leaderKills},
	{Name: plan.Comparable, Doc: "for simrun compare: faults of brokers (odd seeds), or of group members, coordinators and controllers (even seeds), timed so that luck decides nothing; always in mode unbounded", whole: drawComparable},
	{Name: "power", Doc: "power failures and slow or failing disks", shape: quick, faultMix: powerFaults},
	{Name: "disks", Doc: "disks with bit rot, misdirected writes, read errors or no free space, and lost disks, together with kills and power failures", shape: twoDisks, faultMix: diskFaults},
	{Name: "compaction", Doc: "compacted topics whose keys are overwritten and deleted, in some runs in transactions, under all kinds of faults", shape: compactedTxns, odds: administered},
	{Name: "jbod", Doc: "brokers with several log directories: directories fail one at a time, and replicas move between them", shape: jbod, moreFaults: failDirsUnderMessages, faultMix: directoryFaults},
	{Name: "reassignment", Doc: "partitions get other replicas, sometimes more or fewer, under all kinds of faults", shape: reassignment},
	{Name: plan.Rolling, Doc: "rolling restarts: an operator restarts one node after the other, under all kinds of faults", shape: rolling, odds: odds{withRolls: always}, rollsAgain: true},
	{Name: plan.Upkeep, Doc: "an operator elects leaders, sets min.insync.replicas and other configs, and adds partitions, under all kinds of faults", shape: quick,
		odds: odds{withUpkeep: always, withConfigChanges: 2, withAdminChanges: always}},
	{Name: plan.Fleet, Doc: "a broker is added and another one, running or failed, is removed, under all kinds of faults", shape: fleet},
	{Name: "voters", Doc: "voters are added to the metadata quorum and removed from it, under all kinds of faults", shape: voterChanges},
	{Name: "replaced", Doc: "controllers lose their disks and rejoin the metadata quorum, together with kills, power failures and network partitions", shape: replaced, faultMix: lostDisks},
	{Name: "restarts", Doc: "clean shutdowns, kills and power failures, also while brokers load their logs: many small segments, frequent checkpoints, slow disks", shape: manySegments, faultMix: restarts},
	{Name: "blackouts", Doc: "repeated power failures under load; in two of three runs brokers sync before they acknowledge, and no acknowledged record may be lost", shape: syncBeforeAck, faultMix: shortPowerFailures},
	{Name: "transactions", Doc: "group members write one output record for each input record, other producers write and abort transactions, under all kinds of faults", shape: transactions,
		odds: administered.and(odds{withLateDeletions: 6, withOffsetExpiry: 10}), dimensions: aimedLike(&onTransactions, transactionFaults)},
	{Name: "pipelines", Doc: "two consumer groups in sequence copy records exactly once, other producers transfer amounts between accounts, and members are paused for longer than their session timeout", shape: pipelines},
	{Name: "groups", Doc: "members of consumer groups are killed, paused and restarted, while other clients set and delete the offsets of groups without members", shape: memberships, faultMix: groupFaults, moreFaults: memberFaults,
		odds: administered.and(odds{withLateDeletions: 6, withOffsetExpiry: 5}), dimensions: aimedLike(&onGroups, rebalanceFaults)},
	{Name: "share", Doc: "members of share groups accept, release, reject and renew records, while an admin changes and resets the groups, under all kinds of faults", shape: shareWorkload, moreFaults: sharerFaults,
		odds: administered.and(odds{withLateDeletions: 6, withRolls: 8})},
	{Name: flawed, Doc: "transactions of version 1, in which a delayed request can end the next transaction; --set transaction.version=2 prevents this", shape: transactionsV1, faultMix: delays, moreFaults: delayedRequests},
	{Name: plan.Access, Doc: "clients authenticate and have the ACLs that they need, while an admin changes ACLs, passwords and quotas, under all kinds of faults", shape: accessWorkload, odds: odds{withAccess: always}},
	{Name: "network", Doc: "network faults only: partitions in one or both directions, stalled and slow links, and broken connections", faultMix: networkFaults},
	{Name: Situations, Doc: "all features in one light workload, and second faults during recoveries; a hunt derives its faults from the requests of its runs", plain: true,
		shape: situationCluster, ownFaults: drawSituations, odds: odds{withGroupChanges: never}},
}

// flawed is the scenario that shows a flaw of Kafka, so it fails without any bug.
const flawed = "kip-890"

// Includes reports whether the plans of the scenario other belong to a search in the scenario name.
func Includes(name, other string) bool { return name == other || name == plan.All && other != flawed }

// findScenario finds a scenario by name.
func findScenario(name string) (*Scenario, bool) {
	s := xslices.Find(Scenarios, func(s *Scenario) bool { return s.Name == name })
	return s, s != nil
}

func scenarioNames() string {
	return strings.Join(xslices.Map(Scenarios, func(s Scenario) string { return s.Name }), ", ")
}

func producers(p *plan.Plan, f func(*plan.Client)) {
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Producer {
			f(&p.Clients[i])
		}
	}
}

// nodeOf returns the description of a node for changes. It adds one if the node has the defaults.
func nodeOf(p *plan.Plan, id int32) *plan.Node {
	i, found := slices.BinarySearchFunc(p.Nodes, id, func(n plan.Node, id int32) int { return int(n.ID - id) })
	if !found {
		p.Nodes = slices.Insert(p.Nodes, i, plan.Node{ID: id})
	}
	return &p.Nodes[i]
}

// light is the workload for measurements of speed: Kafka's defaults and six producers.
func light(p *plan.Plan, _ *engine.Stream) {
	p.Withdraw(p.Drawn...)
	p.Topics = []plan.Topic{{Name: "t", Partitions: 3, Replicas: min(3, p.Brokers)}}
	p.Clients = nil
	for _, name := range []string{"c1", "c2", "c3", "c4", "c5", "c6"} {
		c := plan.Client{Name: name, Config: workload.Default(workload.Producer)}
		c.Rate, c.RecordBytes, c.Partitions = 10, 100, 3
		p.Clients = append(p.Clients, c)
	}
}

// quick sets short timeouts, so that a short run contains many elections.
func quick(p *plan.Plan, _ *engine.Stream) {
	p.Offer("replica.lag.time.max.ms", "1500")
	p.Offer("broker.session.timeout.ms", "2000")
	p.Offer("broker.heartbeat.interval.ms", "200")
	p.Offer("controller.quorum.election.timeout.ms", "300")
	p.Offer("controller.quorum.fetch.timeout.ms", "1000")
	for i := range p.Clients {
		p.Clients[i].RequestMs = 2000
	}
}

// twoDisks gives the brokers of some plans two disks.
func twoDisks(p *plan.Plan, s *engine.Stream) {
	if s.Chance(1, 3) {
		for id := int32(1); id <= p.Brokers; id++ {
			p.Nodes = append(p.Nodes, plan.Node{ID: id, Volumes: 2})
		}
	}
}

// manySegments gives brokers much data to load, and makes them write checkpoints often, so that
// restarts use them.
func manySegments(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	for i := range p.Topics {
		p.Topics[i].Partitions = int32(s.Between(3, 8))
	}
	for i := range p.Clients {
		p.Clients[i].Partitions = int(p.Topics[0].Partitions)
	}
	// A new segment waits for the directory syncs of earlier ones. With slow syncs, followers
	// would fall behind a leader that rolls segments often.
	if p.Disk.Sync <= 4*clock.Millisecond && !p.SyncsEachBatch() {
		p.Offer("internal.segment.bytes", strconv.FormatInt(s.Between(2048, 8192), 10))
	} else {
		p.Offer("internal.segment.bytes", "1048576")
	}
	p.Offer("log.flush.offset.checkpoint.interval.ms", strconv.FormatInt(s.Between(50, 1000), 10))
}

// syncBeforeAck makes the brokers of two in three plans sync before they acknowledge.
func syncBeforeAck(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	if s.Chance(1, 3) {
		return
	}
	p.Offer("log.flush.interval.messages", "1")
	p.Offer("unclean.leader.election.enable", "false")
	if p.Disk.Sync > 4*clock.Millisecond {
		p.Offer("internal.segment.bytes", "1048576") // see drawSettings
	}
	producers(p, func(c *plan.Client) { c.Acks = -1 })
}
