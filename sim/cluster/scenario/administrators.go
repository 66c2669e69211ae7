package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// drawAdministrators adds the clients of administrators.
func drawAdministrators(p *plan.Plan, sc *Scenario, o *Options) {
	sc.maybe(withUpkeep, p, o.drawUpkeep)
	sc.maybe(withGroupChanges, p, drawGroupChanges)
	sc.maybe(withReassignments, p, func(p *plan.Plan, s *engine.Stream) {
		if drawMoves(p, s); o.Brokers == 0 && p.Brokers == plan.DefaultBrokers {
			sc.maybe(withMoreBrokers, p, drawMoreBrokers)
		}
	})
	if freeTopics(o) || !o.NoClients {
		sc.maybe(withConfigChanges, p, drawConfigChanges)
	}
	sc.maybe(withLateDeletions, p, drawDeletions)
	sc.maybe(withNewCopies, p, drawNewCopies)
	if p.Mode == plan.Budget && len(o.Topics) == 0 {
		sc.maybe(withRecreation, p, drawRecreation)
	}
	if p.Mode != plan.Unbounded {
		keepTwoReplicas(p)
	}
}

// keepTwoReplicas limits the clients that move replicas. With min.insync.replicas=1 they could keep only one, on a broker that has
// just lost records.
func keepTwoReplicas(p *plan.Plan) {
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Anew != 0 || c.Role == workload.Operator && c.Recreate|c.Voters|c.Upkeep|c.Configs == 0 {
			c.MinISR = max(c.MinISR, min(2, c.Replicas))
		}
	}
}

// drawMoves adds a client that reassigns partitions. If the plan has groups or transactions, most of these
// clients also move the partitions of the coordinators.
func drawMoves(p *plan.Plan, s *engine.Stream) {
	reassignment(p, s)
	c := &p.Clients[len(p.Clients)-1]
	for i := range p.Topics {
		c.MinISR = max(c.MinISR, p.MinISR(p.Topics[i].Name))
	}
	c.Replicas = max(c.Replicas, c.MinISR)
	if p.Transacts() && s.Chance(3, 4) {
		least, _ := strconv.Atoi(p.Setting("transaction.state.log.min.isr")) // coordinatorSettings sets it
		c.Internal, c.MinISR = 1, max(c.MinISR, least)
	}
	if p.Shares() && s.Chance(3, 4) {
		c.Internal, c.MinISR = 2, max(c.MinISR, int(p.SettingOr("share.coordinator.state.topic.min.isr", 2)))
	}
}

// drawMoreBrokers adds brokers to a plan that reassigns partitions. A partition can then move to other brokers
// completely, with its open transactions, producers and groups, while clients still have the old metadata.
// Such a plan can take twice the time, so the default scenario has none.
func drawMoreBrokers(p *plan.Plan, s *engine.Stream) {
	for range s.Between(1, 3) {
		p.Brokers++
		p.Nodes = append(p.Nodes, plan.Node{ID: p.Brokers, Roles: plan.BrokerOnly, Volumes: p.Node(1).Volumes})
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Operator && s.Chance(1, 2) {
			c.EveryMs, c.MetadataAgeMs = min(c.EveryMs, int(s.Between(50, 500))), 60_000
		}
	}
}

// drawConfigChanges adds a client that sets and removes configs of topics, single brokers and all brokers.
func drawConfigChanges(p *plan.Plan, s *engine.Stream) {
	if p.SyncsEachBatch() {
		return
	}
	c := administrator(p, s, workload.Operator, 100, 2000)
	c.Configs = 1
	if s.Chance(1, 2) && !p.Pins("max.message.bytes") { // batches that are larger than the new limit may be in the log
		c.MaxMessage = int(s.Between(leastMaxMessage(p), 20_000))
	}
	if p.Setting("log.retention.check.interval.ms") == "" {
		p.Offer("log.retention.check.interval.ms", strconv.FormatInt(s.Between(500, 4000), 10))
	}
	compacted := !slices.ContainsFunc(p.Topics, func(t plan.Topic) bool { return !p.Compacts(&t) })
	if compacted && s.Chance(1, 2) && !p.Pins(plan.CleanupPolicy) {
		c.Policies = 1
	}
	p.Clients = append(p.Clients, c)
}

// leastMaxMessage returns the smallest max.message.bytes with which every client of the plan can write its
// records, split into batches of one record if necessary. A producer with acks=0 does not learn that a
// batch was too large, and a transaction would fail again and again.
func leastMaxMessage(p *plan.Plan) int64 {
	least := 2000
	for i := range p.Clients {
		switch c := &p.Clients[i]; {
		case c.Role == workload.Producer && c.Acks != 0:
			least = max(least, c.RecordBytes+1500)
		case c.Role == workload.Producer || c.Role == workload.Transactor || c.Role == workload.Worker:
			least = max(least, c.BatchBytes+1500)
		}
	}
	return int64(min(least, 20_000))
}

// drawNewCopies makes half of the clients that delete records also replace replicas of the same partition.
func drawNewCopies(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Role != workload.Deleter || !s.Chance(1, 2) {
			continue
		}
		c.Anew, c.Replicas, c.MinISR = 1, int(p.Topics[0].Replicas), 1
		for j := range p.Topics {
			c.MinISR = max(c.MinISR, p.MinISR(p.Topics[j].Name))
		}
	}
}

// drawRecreation adds a client that deletes topics and creates them again while the other clients use them.
func drawRecreation(p *plan.Plan, s *engine.Stream) {
	c := administrator(p, s, workload.Operator, 100, 2000)
	c.Recreate, c.Replicas = 1, int(p.Topics[0].Replicas)
	c.EveryMs = int(s.Between(500, 8000))
	p.Clients = append(p.Clients, c)
}

// newClient returns the next client of a plan, for all its topics.
func newClient(p *plan.Plan, role workload.Role) plan.Client {
	c := plan.Client{Name: "c" + strconv.Itoa(len(p.Clients)+1), Config: workload.Default(role)}
	c.Topics, c.Partitions = len(p.Topics), int(p.Topics[0].Partitions)
	return c
}

// administrator returns a client that works during the fault phase. The mean time between its requests is from least to most ms.
func administrator(p *plan.Plan, s *engine.Stream, role workload.Role, least, most int64) plan.Client {
	c := newClient(p, role)
	c.UntilMs, c.EveryMs, c.RequestMs = int(p.For.Ms()), int(s.Between(least, most)), int(s.Between(1000, 5000))
	c.RetryMs, c.MetadataAgeMs = int(s.Between(20, 300)), int(s.Between(1000, 60_000))
	return c
}

// drawGroupChanges adds a client that changes the offsets and the members of a group while its members are there.
func drawGroupChanges(p *plan.Plan, s *engine.Stream) {
	groups := groupsOf(p)
	if len(groups) == 0 {
		return
	}
	c := administrator(p, s, workload.Operator, 100, 2000)
	every, request, retry := c.EveryMs, c.RequestMs, c.RetryMs
	c.Config = workload.Default(workload.Keeper)
	c.Topics, c.Partitions, c.UntilMs = len(p.Topics), int(p.Topics[0].Partitions), int(p.For.Ms())
	c.EveryMs, c.RequestMs, c.RetryMs, c.Members, c.Group = every, request, retry, 1, groups[s.Pick(len(groups))]
	p.Clients = append(p.Clients, c)
}
