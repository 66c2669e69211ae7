package gen

import (
	"slices"
	"strconv"

	"pgregory.net/rapid"

	"trial/client"
	"trial/client/workload"
	"trial/sim/cluster/plan"
)

// The range of session timeouts, in milliseconds. They are short, so that a session can end within the fault phase.
const (
	shortestSession = 1500
	longestSession  = 4000
)

// coordinated adds the clients that need a coordinator: groups, which copy the first topic to one more topic, and
// producers of transactions.
func coordinated(t *rapid.T, p *plan.Plan) {
	groups, transactors := rapid.IntRange(0, 2).Draw(t, "groups"), rapid.IntRange(0, 2).Draw(t, "transactional producers")
	if groups+transactors == 0 {
		return
	}
	p.Txn = 2 // with version 1, Kafka itself lets a late request break a transaction (KIP-890)
	coordinatorSettings(p)
	if groups > 0 {
		output := p.Topics[0]
		output.Name, output.Partitions, output.Configs = workload.TopicName(len(p.Topics)), 1, slices.Clone(output.Configs)
		p.Topics = append(p.Topics, output)
		session := rapid.IntRange(shortestSession, longestSession).Draw(t, "session.timeout.ms")
		sessionSettings(p, session)
		for i := range groups {
			group(t, p, i+1, session)
		}
	}
	for range transactors {
		c := addWriter(t, p, workload.Transactor)
		transactional(t, c, len(p.Clients))
		c.Rate, c.Records, c.UntilMs = 100, rapid.IntRange(1, 6).Draw(t, "records of a transaction"), int(p.For.Ms())
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		c.Topics = len(p.Topics)
		if c.Role == workload.Consumer {
			c.Committed = rapid.IntRange(0, 1).Draw(t, "read committed")
		}
	}
}

// coordinatorSettings fits the internal topics to a small cluster.
func coordinatorSettings(p *plan.Plan) {
	for _, topic := range []string{"offsets.topic", "transaction.state.log"} {
		p.Set(topic+".num.partitions", "1")
		p.Set(topic+".replication.factor", strconv.Itoa(int(min(3, p.Brokers))))
	}
	minISR := strconv.Itoa(int(min(2, p.Brokers)))
	p.Set("min.insync.replicas", minISR) // of the offsets
	p.Set("transaction.state.log.min.isr", minISR)
	p.Set("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000")
}

// sessionSettings lets the members of both protocols have a session timeout.
func sessionSettings(p *plan.Plan, ms int) {
	session, heartbeat := strconv.Itoa(ms), strconv.Itoa(ms/4)
	p.Set("group.initial.rebalance.delay.ms", "0")
	p.Set("group.min.session.timeout.ms", session)
	p.Set("group.consumer.min.session.timeout.ms", session)
	p.Set("group.consumer.session.timeout.ms", session)
	p.Set("group.consumer.min.heartbeat.interval.ms", heartbeat)
	p.Set("group.consumer.heartbeat.interval.ms", heartbeat)
}

func group(t *rapid.T, p *plan.Plan, number, session int) {
	promises := map[string]int{"at least once": workload.AtLeastOnce, "exactly once": workload.ExactlyOnce, "at most once": workload.AtMostOnce}
	promise := promises[rapid.SampledFrom([]string{"at least once", "exactly once", "at most once"}).Draw(t, "promise")]
	protocol := rapid.SampledFrom([]client.Protocol{client.ClassicProtocol, client.ConsumerProtocol}).Draw(t, "group.protocol")
	assignor := rapid.SampledFrom([]client.Assignor{client.Range, client.RoundRobin, client.CooperativeSticky, client.Sticky}).Draw(t, "assignor")
	for range rapid.IntRange(1, 3).Draw(t, "members") {
		c := addWriter(t, p, workload.Worker)
		c.Group, c.Promise, c.Output = number, promise, len(p.Topics)-1
		c.Protocol, c.Assignor, c.GroupSessionMs = protocol, int(assignor), session
		c.MaxPollMs, c.Static = rapid.IntRange(5000, 10_000).Draw(t, "max.poll.ms"), rapid.IntRange(0, 1).Draw(t, "static")
		if promise == workload.ExactlyOnce {
			transactional(t, c, len(p.Clients))
		}
	}
}

// addWriter adds a client that writes records and commits them at intervals.
func addWriter(t *rapid.T, p *plan.Plan, role workload.Role) *plan.Client {
	c := addClient(t, p, role)
	c.EveryMs = rapid.IntRange(300, 1500).Draw(t, "every.ms")
	c.DeliveryMs = c.RequestMs + rapid.IntRange(3000, 15_000).Draw(t, "delivery.ms")
	c.BatchBytes = smallestSegment / 2 // brokers reject a batch that is larger than a segment
	return c
}

func transactional(t *rapid.T, c *plan.Client, id int) {
	c.TxnID, c.TxnTimeoutMs = id, rapid.IntRange(4000, 8000).Draw(t, "txn.timeout.ms")
	c.Aborts = rapid.SampledFrom([]int{0, 4, 2}).Draw(t, "aborts one in")
}
