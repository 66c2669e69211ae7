package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// The subjects of core. The time of a run depends on its records and fetches, and its finds on the decisions of leaders and
// coordinators. So most plans have few clients and records, and faults that aim at one kind of decision.
var (
	everything = choice{shape: core, moreFaults: stallHeartbeats, odds: odds{withMinority: always}}

	onReplicas = choice{shape: smallReplication, faultMix: briefFaults, moreFaults: leaderFaults, odds: odds{
		withRacks: 3, withChurn: 4, withLateDeletions: 3, withNewCopies: always, withReassignments: 3, withUpkeep: 3, withConfigChanges: 3,
		withRecreation: 6, withHugeRecords: 3, withImpatience: 3, withRest: 4, withLateMessages: 2, withRetries: never, withAdminChanges: 2, withMinority: 6,
		withOverlap: 2, withLongTimeouts: 3}}
	onGroups = choice{shape: smallGroups, faultMix: rareFaults, moreFaults: both(memberFaults, rebalanceFaults), odds: odds{
		withGroupChanges: 3, withOffsetExpiry: 4, withRecreation: 6, withSlowMembers: 3, withResubscriptions: 2, withInterruptions: 2,
		withRolls: never, withRest: 6, withMinority: 6, withOverlap: 4, withLongTimeouts: 3}}
	onTransactions = choice{shape: smallTransactions, faultMix: rareFaults, moreFaults: transactionFaults, odds: odds{
		withReassignments: 5, withImpatientTxns: 3, withShortTxns: 3, withSplitTxns: 3, withTxnExpiry: 4, withOldTxns: 2, withRest: 8, withMinority: 6,
		withOverlap: 3, withLongTimeouts: 3}}

	onRestarts = choice{shape: both(smallReplication, smallSegments), faultMix: restarts, odds: odds{
		withLateDeletions: 2, withLateMessages: never, withRetries: never, withAdminChanges: never}}
	onCompaction = choice{shape: smallCompaction, faultMix: briefFaults, moreFaults: leaderFaults, odds: odds{withConfigChanges: 2}, possible: timeToCompact}
	onVoters     = choice{shape: both(smallReplication, threeVoters), faultMix: briefFaults, moreFaults: quorumFaults, odds: odds{withChurn: always}, possible: freeNodes}
	onAccess     = choice{shape: both(smallReplication, probedUsers), faultMix: rareFaults, moreFaults: quorumFaults, odds: odds{withAccess: always, withLightLoad: always}}
	onShares     = choice{shape: smallShares, faultMix: briefFaults, moreFaults: sharerFaults}
)

// subjects take turns by the seed, so each range of seeds has them in these shares. Their number is odd, because a hunt
// alternates between the modes.
var subjects = [...]*choice{
	&onGroups, &everything, &onTransactions, &onReplicas, &onCompaction,
	&onGroups, &onTransactions, &onReplicas, &onGroups, &onShares,
	&onGroups, &onTransactions, &onReplicas, &onTransactions, &onRestarts,
	&onGroups, &onTransactions, &onReplicas, &onCompaction, &onAccess,
	&onGroups, &onTransactions, &onReplicas, &onGroups, &onVoters,
}

// subjectOf returns the subject of a seed. Another engine runs so few seeds that each needs everything.
func subjectOf(seed uint64, o *Options) *choice {
	c := subjects[seed%uint64(len(subjects))]
	if !ownClientsAndEngine(o) || !freeTopics(o) || c.possible != nil && !c.possible(o) {
		return &everything
	}
	return c
}

// aimedLike returns a dimension that gives half of the plans of another scenario the faults and the odds of a subject.
func aimedLike(subject *choice, aimed func(*plan.Plan, *engine.Stream)) []dimension {
	like := choice{share: 1, odds: subject.odds, shape: quick, faultMix: subject.faultMix, moreFaults: aimed, possible: allowsCoreDimensions}
	return []dimension{{"aim", 1, []choice{like}}}
}

// timeToCompact excludes short runs, in which producers that stop early would write nothing.
func timeToCompact(o *Options) bool { return o.For == 0 || o.For >= plan.DefaultFor }

// about returns the scenario with one subject.
func (sc Scenario) about(c *choice) *Scenario {
	sc.odds, sc.shape, sc.faultMix, sc.moreFaults = sc.odds.and(c.odds), c.shape, c.faultMix, c.moreFaults
	return &sc
}

func both(first, second func(*plan.Plan, *engine.Stream)) func(*plan.Plan, *engine.Stream) {
	return func(p *plan.Plan, s *engine.Stream) {
		first(p, s)
		second(p, s)
	}
}

// keepClients removes the clients of each role beyond a number. The others get consecutive names.
func keepClients(p *plan.Plan, most map[workload.Role]int) {
	all, seen := p.Clients, map[workload.Role]int{}
	p.Clients = nil
	for _, c := range all {
		seen[c.Role]++
		if limit, limited := most[c.Role]; !limited || seen[c.Role] <= limit {
			addClient(p, c)
		}
	}
}

// fewRequests leaves few partitions, and makes idle nodes wait long. Producers send at most so many records a second.
func fewRequests(p *plan.Plan, s *engine.Stream, partitions, rate int64) {
	p.Offer("broker.heartbeat.interval.ms", "500")
	p.Offer("replica.fetch.wait.max.ms", "500")
	for _, key := range coordinatorPartitions {
		if p.Setting(key) != "" {
			p.Offer(key, "1")
		}
	}
	for i := range p.Topics {
		p.Topics[i].Partitions = 1
	}
	p.Topics[0].Partitions = int32(partitions)
	for i := range p.Clients {
		c := &p.Clients[i]
		c.Partitions, c.RetryMs, c.MetadataAgeMs = int(partitions), max(c.RetryMs, 100), max(c.MetadataAgeMs, 3000)
		switch c.Role {
		case workload.Producer:
			c.Rate, c.Burst = int(s.Between(1+rate/3, rate)), int(s.Between(1, 3))
		case workload.Consumer, workload.Worker, workload.Sharer:
			c.FetchWaitMs = 900
		case workload.Lister:
			c.EveryMs += 300
		}
	}
}

// smallReplication has no coordinators. Its records are large, so that segments still fill.
func smallReplication(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	keepClients(p, map[workload.Role]int{workload.Consumer: 1})
	fewRequests(p, s, s.Between(1, 2), 8)
	producers(p, func(c *plan.Client) { c.RecordBytes += 200 })
	if s.Chance(1, 2) { // the leader removes a silent follower before the controller does
		p.Offer("broker.session.timeout.ms", strconv.FormatInt(s.Between(3000, 5000), 10))
	}
}

// smallSegments is manySegments with few partitions.
func smallSegments(p *plan.Plan, s *engine.Stream) {
	manySegments(p, s)
	fewRequests(p, s, 3, 8)
}

// smallCompaction rolls segments by time, so that the cleaner runs often with few records.
func smallCompaction(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	keepClients(p, map[workload.Role]int{workload.Consumer: 1, workload.Lister: 0})
	compactedTxns(p, s)
	fewRequests(p, s, 1, 12)
	p.Offer("log.cleaner.backoff.ms", strconv.FormatInt(s.Between(100, 500), 10))
	t := &p.Topics[0]
	p.OfferTopic(t, "segment.ms", strconv.FormatInt(s.Between(400, 1500), 10))
	p.OfferTopic(t, "min.cleanable.dirty.ratio", "0.01")
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Transactor { // a transaction spans segments
			c.Rate, c.Records, c.Aborts = 10, int(s.Between(4, 12)), 2
		}
	}
}

func threeVoters(p *plan.Plan, s *engine.Stream) {
	p.KRaft = int(s.N(2))
	changeVoters(p, s)
	frequentSnapshots(p, s)
}

func smallShares(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	keepClients(p, map[workload.Role]int{workload.Producer: 2, workload.Consumer: 0, workload.Lister: 0})
	addShareGroups(p, s)
	fewRequests(p, s, 1, 8)
}

// smallGroups keeps two groups of memberships: one that commits in transactions, and one that does not.
func smallGroups(p *plan.Plan, s *engine.Stream) {
	memberships(p, s)
	p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool { return c.Group == 2 })
	keepClients(p, map[workload.Role]int{workload.Producer: 1, workload.Transactor: 0, workload.Keeper: s.Pick(2)})
	fewRequests(p, s, s.Between(2, 3), 2)
	rebalanceTimeout := int(s.Between(4000, 7000))
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Role == workload.Worker {
			c.GroupSessionMs, c.MaxPollMs = 1000+c.GroupSessionMs/2, rebalanceTimeout
		}
		c.EveryMs += 200
	}
}

func smallTransactions(p *plan.Plan, s *engine.Stream) {
	if s.Chance(1, 6) { // only these have a group with several topics
		pipelines(p, s)
		p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool { return c.Group == 2 })
	} else {
		transactions(p, s)
		keepClients(p, map[workload.Role]int{workload.Worker: 2})
	}
	keepClients(p, map[workload.Role]int{workload.Producer: 1, workload.Consumer: 1})
	fewRequests(p, s, s.Between(1, 2), 2)
	for i := range p.Clients {
		switch c := &p.Clients[i]; c.Role {
		case workload.Transactor:
			c.Records, c.Rate, c.Aborts, c.EveryMs = int(s.Between(1, 5)), 200, int(s.Between(2, 4)), c.EveryMs+200
			c.TxnTimeoutMs = int(s.Between(2000, 5000))
		case workload.Worker:
			c.GroupSessionMs, c.TxnTimeoutMs, c.EveryMs = 1000+c.GroupSessionMs/2, int(s.Between(3000, 8000)), c.EveryMs+200
		}
	}
}
