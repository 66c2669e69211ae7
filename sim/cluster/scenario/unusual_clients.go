package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// drawUnusualClients gives a part of the plans clients with settings that are allowed but rare, and
// combinations of clients that the scenario does not have. Each has a random stream of its own.
func drawUnusualClients(p *plan.Plan, seed uint64, sc *Scenario, o *Options) {
	drawReaders(p, engine.NewStream(seed, "plan/readers"))
	drawSeeks(p, engine.NewStream(seed, "plan/seeks"))
	drawMonitoring(p, engine.NewStream(seed, "plan/monitoring"))
	drawSubscriptions(p, engine.NewStream(seed, "plan/subscriptions"))
	sc.maybe(withImpatience, p, drawImpatience)
	sc.maybe(withSlowMembers, p, drawSlowMembers)
	drawFewConfigs(p, engine.NewStream(seed, "plan/few-configs"))
	sc.maybe(withSecondOperator, p, drawSecondOperator)
	if p.Transacts() {
		sc.maybe(withTxnExpiry, p, drawShortTxnExpiration)
		sc.maybe(withImpatientTxns, p, drawImpatientTransactors)
		sc.maybe(withShortTxns, p, drawShortTxnTimeouts)
		sc.maybe(withOffsetExpiry, p, drawShortOffsetRetention)
	}
	drawShortIdleTime(p, engine.NewStream(seed, "plan/idle-time"))
	drawSmallLimits(p, engine.NewStream(seed, "plan/limits"))
	drawSlowMoves(p, engine.NewStream(seed, "plan/slow-moves"))
	if p.Transacts() && freeTopics(o) {
		sc.maybe(withSplitTxns, p, drawSplitTransactions)
	}
	drawStickyAssignors(p, engine.NewStream(seed, "plan/sticky"))
	drawPatterns(p, engine.NewStream(seed, "plan/patterns"))
	sc.maybe(withResubscriptions, p, drawResubscriptions)
	drawReleases(p, engine.NewStream(seed, "plan/releases"))
}

// drawImpatientTransactors gives transactors a delivery timeout that is much shorter than their transaction timeout. Their
// batches then expire in a transaction that could still be committed.
func drawImpatientTransactors(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Transactor {
			drawShortDelivery(c, s)
			c.TxnTimeoutMs = max(c.TxnTimeoutMs, 10_000)
		}
	}
}

// addClient adds a client with the next free name.
func addClient(p *plan.Plan, c plan.Client) {
	c.Name = "c" + strconv.Itoa(len(p.Clients)+1)
	p.Clients = append(p.Clients, c)
}

// drawReaders lets every kind of read-only client read what transactions write, with both isolation levels.
func drawReaders(p *plan.Plan, s *engine.Stream) {
	if !p.Transacts() {
		return
	}
	for _, role := range []workload.Role{workload.Lister, workload.Consumer} {
		if slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == role }) || !s.Chance(1, 4) {
			continue
		}
		c := plan.Client{Config: workload.Default(role)}
		c.Topics, c.Partitions, c.RequestMs = len(p.Topics), int(p.Topics[0].Partitions), int(s.Between(1000, 3000))
		if role == workload.Lister {
			c.ByTime = int(s.Between(2, 6))
		} else {
			c.Committed = int(s.N(2))
		}
		addClient(p, c)
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Lister && s.Chance(3, 4) {
			c.Committed, c.Recent = 1, 1
		}
	}
}

// drawSeeks makes half of the consumers that read their partitions repeatedly seek and pause at random instead. They
// read about as many records.
func drawSeeks(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Consumer && c.SessionMs > 0 && s.Chance(1, 2) {
			c.SessionMs, c.SeekMs, c.UntilMs = 0, int(s.Between(300, 2000)), int(p.For.Ms())
		}
	}
}

// drawMonitoring makes one of three listers also describe the cluster, its groups and its transactions.
func drawMonitoring(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Lister && s.Chance(1, 3) {
			c.Describe = int(s.Between(2, 4))
		}
	}
}

// drawSubscriptions adds a member that subscribes to fewer topics than the others, to half of the groups that read
// several topics. Assignors have other algorithms for such groups.
func drawSubscriptions(p *plan.Plan, s *engine.Stream) {
	for _, group := range groupsOf(p) {
		c := p.Clients[slices.IndexFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Worker && c.Group == group })]
		if c.Input < 2 || !s.Chance(1, 2) {
			continue
		}
		if c.Input = int(s.Between(1, int64(c.Input-1))); c.TxnID != 0 {
			c.TxnID = 100 + group
		}
		addClient(p, c)
	}
}

// drawShortTxnExpiration lets unused transactional ids expire within seconds. A worker initializes its id before it joins
// its group, and may then wait for the sessions of failed members. If the id expired in that time, the worker would
// restart without end.
func drawShortTxnExpiration(p *plan.Plan, s *engine.Stream) {
	session := 0
	for i := range p.Clients {
		session = max(session, p.Clients[i].GroupSessionMs)
	}
	p.Offer("transactional.id.expiration.ms", strconv.FormatInt(2*int64(session)+s.Between(3000, 5000), 10))
	p.Offer("transaction.remove.expired.transaction.cleanup.interval.ms", strconv.FormatInt(s.Between(200, 2000), 10))
}

// drawShortTxnTimeouts gives transactional producers a transaction.timeout.ms of less than a second. The coordinator uses
// it as the timeout of its own writes, too, so a slow follower makes their outcome unknown.
func drawShortTxnTimeouts(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Transactor {
			c.TxnTimeoutMs = int(s.Between(400, 900))
		}
	}
}

// drawImpatience gives producers about the shortest delivery.timeout.ms that Kafka's client accepts. Batches then expire
// while they are in flight, several in a row.
func drawImpatience(p *plan.Plan, s *engine.Stream) {
	producers(p, func(c *plan.Client) { drawShortDelivery(c, s) })
}

// drawShortDelivery sets delivery.timeout.ms close to its minimum, request.timeout.ms plus linger.ms.
func drawShortDelivery(c *plan.Client, s *engine.Stream) {
	c.RequestMs = int(s.Between(1000, 2000))
	c.DeliveryMs = c.RequestMs + max(c.LingerMs, 5) + int(s.Between(0, 500))
}

// drawSlowMembers makes the application of a group slow during the fault phase. Its assignor and its revocations then
// sometimes take longer than a rebalance waits.
func drawSlowMembers(p *plan.Plan, s *engine.Stream) {
	groups := groupsOf(p)
	if len(groups) == 0 {
		return
	}
	group, wait := groups[s.Pick(len(groups))], int(s.Between(4000, 6000))
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Worker && c.Group == group {
			c.MaxPollMs, c.SlowMs, c.UntilMs = wait, 2*wait, int(p.For.Ms())
		}
	}
}

// drawFewConfigs limits half of the operators that change configs to a few of them (swarm testing). Each of these
// then changes often. If max.message.bytes is one of them, producers also send records that are near its values.
func drawFewConfigs(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Role != workload.Operator || c.Configs == 0 || !s.Chance(1, 2) {
			continue
		}
		if c.Few, c.EveryMs = int(s.Between(1, 4)), min(c.EveryMs, 500); c.MaxMessage == 0 {
			continue
		}
		c.MaxMessage = int(leastMaxMessage(p))
		producers(p, func(c *plan.Client) {
			if c.Acks != 0 && c.Careful == 0 && p.SettingOr(configs.InternalSegmentBytes, 1<<20) > 2*workload.HugeBytes {
				c.Huge = int(s.Between(5, 50))
			}
		})
	}
}

// drawSecondOperator adds an operator with the same work as another one.
// A change can then be requested while the one before is in progress.
func drawSecondOperator(p *plan.Plan, s *engine.Stream) {
	operators := xslices.Filter(p.Clients, func(c plan.Client) bool {
		return c.Role == workload.Operator && c.Recreate == 0 && c.Throttle == 0 // these two undo their own work at the end
	})
	if len(operators) == 0 {
		return
	}
	c := operators[s.Pick(len(operators))]
	c.EveryMs = int(s.Between(100, 1000))
	addClient(p, c)
}

// drawShortOffsetRetention lets committed offsets expire within seconds.
// A group without offsets reads its topics again, so its members can only
// guarantee at-least-once delivery. A keeper commits offsets in transactions, which stay open for some time.
func drawShortOffsetRetention(p *plan.Plan, s *engine.Stream) {
	if !slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Keeper && c.Members == 0 }) {
		c := keeper(p, s)
		c.Topics, c.Partitions = len(p.Topics), int(p.Topics[0].Partitions)
		addClient(p, c)
	}
	p.Offer(configs.InternalOffsetsRetention, strconv.FormatInt(s.Between(300, 6000), 10))
	p.Offer("offsets.retention.check.interval.ms", strconv.FormatInt(s.Between(100, 1000), 10))
	for i := range p.Clients {
		switch c := &p.Clients[i]; c.Role {
		case workload.Worker:
			c.Promise, c.TxnID, c.Latest, c.ThinkMs, c.KeepMs = workload.AtLeastOnce, 0, 0, 0, 0
		case workload.Keeper:
			c.ThinkMs = int(s.Between(100, 2000))
		}
	}
}

// memberRequests are the classes of requests with which members of groups change their state.
var memberRequests = [...]string{"join-group", "sync-group", "group-heartbeat", "consumer-group-heartbeat", "offset-commit", "offset-fetch", "find-coordinator", "init-producer-id", "end-txn"}

// drawInterruptions stops or kills members of groups while one of their requests or its response is in flight. A fault
// with a fixed time rarely hits these milliseconds.
func drawInterruptions(p *plan.Plan, s *engine.Stream) {
	if len(groupsOf(p)) == 0 {
		return
	}
	for range s.Between(2, 8) {
		f := faults.Fault{
			At: clock.Instant(clock.Ms(s.Between(min(plan.FaultsFrom, p.For/4).Ms(), p.For.Ms()))), Action: faults.Late, For: clock.Ms(s.Between(1000, 4000)),
			Class: memberRequests[s.Pick(len(memberRequests))], Left: []faults.Target{{Node: faults.Everyone}},
			After: faults.Change{Kind: faults.Restarted, Of: faults.Target{Node: faults.Sender}},
		}
		if s.Chance(1, 2) {
			f.Class, f.Left[0].Node, f.After.Of.Node = f.Class+"-answer", faults.Rest, faults.Receiver
		}
		if s.Chance(1, 2) {
			f.After.Kind = faults.Killed
		}
		p.Faults = append(p.Faults, f)
	}
	p.Faults = p.Faults.Sorted()
}
