package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// transactions has groups whose members read the topic t and write their results to u. Other
// clients write transactions to both topics.
func transactions(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	p.Txn = 2
	coordinatorSettings(p, s)
	p.Topics[0].Partitions = int32(s.Between(1, 4))
	out := plan.Plan{Topics: p.Topics}.Clone().Topics[0]
	out.Name, out.Partitions = "u", int32(s.Between(1, 3))
	p.Topics = append(p.Topics[:1], out)

	var clients []plan.Client
	for _, c := range p.Clients {
		switch c.Role {
		case workload.Producer:
			c.Acks, c.Rate = -1, min(c.Rate, 30)
		case workload.Consumer:
			c.Committed = len(clients) % 2
		case workload.Lister:
		default:
			continue
		}
		clients = append(clients, c)
	}
	add := func(role workload.Role) *plan.Client {
		c := plan.Client{Name: "c" + strconv.Itoa(len(clients)+1), Config: workload.Default(role)}
		c.RequestMs, c.RetryMs, c.MetadataAgeMs = int(s.Between(1000, 3000)), int(s.Between(20, 200)), int(s.Between(1000, 60_000))
		c.EveryMs, c.RecordBytes = int(s.Between(50, 800)), int(s.Between(40, 200))
		c.DeliveryMs, c.TxnTimeoutMs = int(s.Between(4000, 20_000)), int(s.Between(2000, 15_000))
		if s.Chance(1, 2) {
			c.Aborts = int(s.Between(2, 8))
		}
		clients = append(clients, c)
		return &clients[len(clients)-1]
	}
	assignor, session := s.Pick(3), int(s.Between(1500, 6000))
	for i := range int(s.Between(2, 3)) {
		c := add(workload.Worker)
		c.Promise, c.Output, c.Group, c.TxnID = workload.ExactlyOnce, 1, 1, i+1
		c.Assignor, c.GroupSessionMs, c.MaxPollMs = assignor, session, int(s.Between(5000, 20_000))
		if s.Chance(1, 3) {
			c.Static = 1
		}
	}
	if s.Chance(2, 3) { // another group with a weaker delivery guarantee
		promise := workload.AtLeastOnce
		if s.Chance(1, 4) {
			promise = workload.AtMostOnce
		}
		for range int(s.Between(1, 2)) {
			c := add(workload.Worker)
			c.Promise, c.Output, c.Group = promise, 1, 2
			c.Assignor, c.GroupSessionMs, c.MaxPollMs = assignor, session, int(s.Between(5000, 20_000))
			if s.Chance(1, 3) {
				c.Static = 1
			}
		}
	}
	for i := range int(s.Between(1, 2)) {
		c := add(workload.Transactor)
		c.TxnID, c.Rate, c.Records, c.UntilMs = 10+i, int(s.Between(20, 200)), int(s.Between(1, 12)), int(p.For.Ms())
		if s.Chance(1, 4) { // two producers with one transactional id fence each other
			c.TxnID = 10
		}
	}
	p.Clients = clients
	fitBatches(p)
}

// fitBatches limits the batches of all clients to the size of a segment, and sets the number of
// topics.
func fitBatches(p *plan.Plan) {
	largest := 16_384 // brokers reject a batch that is larger than a segment
	if n, err := strconv.Atoi(p.Setting("internal.segment.bytes")); err == nil {
		largest = min(largest, n/2)
	}
	for i := range p.Clients {
		p.Clients[i].BatchBytes = min(p.Clients[i].BatchBytes, largest)
		if r := p.Clients[i].Role; r == workload.Worker || r == workload.Transactor {
			p.Clients[i].BatchBytes = largest
		}
		p.Clients[i].Topics, p.Clients[i].Partitions = len(p.Topics), int(p.Topics[0].Partitions)
	}
}

// drawZombies pauses group members and transactional producers for about as long as their session
// or transaction timeout. Others take over, and then the paused clients continue.
func drawZombies(p *plan.Plan, s *engine.Stream) {
	if !p.Transacts() {
		return
	}
	from := min(plan.FaultsFrom, p.For/4).Ms()
	for i := range p.Clients {
		c := &p.Clients[i]
		patience := int64(c.TxnTimeoutMs)
		switch {
		case c.Role == workload.Worker && (c.TxnID == 0 || s.Chance(2, 3)):
			patience = int64(c.GroupSessionMs)
		case c.Role != workload.Worker && c.Role != workload.Transactor:
			continue
		}
		if !s.Chance(1, 2) {
			continue
		}
		p.Faults = append(p.Faults, faults.Fault{
			At: clock.Instant(clock.Ms(s.Between(from, p.For.Ms()))), Action: faults.Pause, For: clock.Ms(s.Between(patience/2, 2*patience)), Left: []faults.Target{{Node: c.Name}},
		})
	}
	p.Faults = p.Faults.Sorted()
}

// usesCoordinators reports whether a plan has clients for which coordinatorSettings was called.
func usesCoordinators(p *plan.Plan) bool {
	return p.Transacts() || p.Shares() || slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Requester })
}

// coordinatorSettings chooses the settings of the group and transaction coordinators.
func coordinatorSettings(p *plan.Plan, s *engine.Stream) {
	replicas := strconv.Itoa(int(min(3, p.Brokers)))
	setBetween(p, s, "offsets.topic.num.partitions", 1, 3)
	p.Offer("offsets.topic.replication.factor", replicas)
	setBetween(p, s, "transaction.state.log.num.partitions", 1, 3)
	p.Offer("transaction.state.log.replication.factor", replicas)
	p.Offer("transaction.state.log.min.isr", strconv.Itoa(int(min(2, p.Brokers))))
	p.Offer("group.min.session.timeout.ms", "500")
	setBetween(p, s, "group.initial.rebalance.delay.ms", 0, 1000)
	setBetween(p, s, "transaction.abort.timed.out.transaction.cleanup.interval.ms", 200, 2000)
	p.Offer("producer.id.expiration.check.interval.ms", "2000")
	// Each new segment needs syncs. They delay the writes of votes, so with smaller segments no
	// controller would be elected within the short timeouts of quick.
	if least := smallestSegment(p); p.SettingOr("internal.segment.bytes", least) < least {
		p.Offer("internal.segment.bytes", strconv.FormatInt(least, 10))
	}
	if s.Chance(1, 2) { // writes of coordinators time out before they are committed
		setBetween(p, s, "offsets.commit.timeout.ms", 100, 2000)
		setBetween(p, s, "request.timeout.ms", 500, 5000)
	}
	if s.Chance(1, 2) { // coordinators load compacted logs
		setBetween(p, s, "internal.segment.bytes", smallestSegment(p), 4*smallestSegment(p))
		setBetween(p, s, "log.cleaner.backoff.ms", 50, 2000)
		p.Offer("log.cleaner.min.cleanable.ratio", "0.1")
		setBetween(p, s, "log.cleaner.delete.retention.ms", 0, 8000)
	} else if n, err := strconv.ParseInt(p.Setting("internal.segment.bytes"), 10, 64); err == nil && n < smallestSegment(p) {
		setBetween(p, s, "internal.segment.bytes", smallestSegment(p), 4*smallestSegment(p))
	}
}

// transactionsV1 has transactions with the flaw that KIP-890 fixes: a delayed request can arrive
// during the next transaction of the same producer epoch, and then counts for that one.
func transactionsV1(p *plan.Plan, s *engine.Stream) {
	transactions(p, s)
	p.Txn = 1
}

// delayedRequests delays requests of transactional clients for longer than their request timeout. The
// clients retry and continue, and the delayed requests arrive later.
func delayedRequests(p *plan.Plan, s *engine.Stream) {
	var who []*plan.Client
	for i := range p.Clients {
		if p.Clients[i].TxnID > 0 {
			who = append(who, &p.Clients[i])
		}
	}
	for at := clock.Ms(s.Between(3000, 5000)); at < p.For && len(who) > 0; at += clock.Ms(s.Between(200, 2500)) {
		c := who[s.Pick(len(who))]
		p.Faults = append(p.Faults, faults.Fault{
			At: clock.Instant(at), Action: faults.Slow, For: clock.Ms(s.Between(20, 300)), By: clock.Ms(int64(c.RequestMs) + s.Between(20, 1500)), OneWay: true,
			Left: []faults.Target{{Node: c.Name}}, Right: []faults.Target{{Node: faults.Rest}},
		})
	}
	late := holdNames(p) // requests and responses of brokers about transactions are delayed, too
	for at := clock.Ms(s.Between(3000, 6000)); at < p.For && len(who) > 0; at += clock.Ms(s.Between(500, 4000)) {
		p.Faults = append(p.Faults, faults.Fault{
			At: clock.Instant(at), Action: faults.Hold, For: clock.Ms(int64(who[s.Pick(len(who))].RequestMs) + s.Between(20, 1500)), Class: late[s.Pick(len(late))],
			Left: []faults.Target{{Node: p.BrokerNames()[s.Pick(int(p.Brokers))]}},
		})
	}
	p.Faults = p.Faults.Sorted()
}

var delays = only(
	faults.Weight{Action: faults.Hold, Share: 12}, faults.Weight{Action: faults.Reset, Share: 6}, faults.Weight{Action: faults.Cut, Share: 3},
	faults.Weight{Action: faults.Pause, Share: 3}, faults.Weight{Action: faults.Kill, Share: 2}, faults.Weight{Action: faults.Slow, Share: 3})
