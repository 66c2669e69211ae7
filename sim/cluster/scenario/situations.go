package scenario

import (
	"fmt"
	"strconv"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/internal/must"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/situation"
)

// Situations is the scenario whose faults a hunt derives from its runs. Its cluster has all features at once, with few requests and
// short timeouts, because a real broker costs CPU time for each request and each second.
const Situations = "situations"

// situationSettings make a recovery take two seconds, and let compaction, retention and expiry happen within a run.
const situationSettings = `broker.session.timeout.ms=1500 broker.heartbeat.interval.ms=400 replica.lag.time.max.ms=1000
	replica.fetch.backoff.ms=200 replica.socket.timeout.ms=6000 request.timeout.ms=6000 controller.socket.timeout.ms=6000
	leader.imbalance.check.interval.seconds=1
	controller.quorum.election.timeout.ms=400 controller.quorum.fetch.timeout.ms=1200 metadata.max.idle.interval.ms=2000
	offsets.topic.num.partitions=1 transaction.state.log.num.partitions=2 group.min.session.timeout.ms=500 group.initial.rebalance.delay.ms=0
	transaction.abort.timed.out.transaction.cleanup.interval.ms=500 offsets.retention.check.interval.ms=500
	log.cleaner.backoff.ms=2000 log.cleaner.dedupe.buffer.size=2097152 log.retention.check.interval.ms=2000 log.initial.task.delay.ms=2000
	log.flush.offset.checkpoint.interval.ms=5000 log.flush.start.offset.checkpoint.interval.ms=5000 num.io.threads=3 num.network.threads=2`

// situationTopics are the input of groups, their output, a compacted topic and one with a short retention.
var situationTopics = [...]struct {
	partitions int32
	configs    string
}{
	{3, ""},
	{1, ""},
	{1, "cleanup.policy=compact segment.ms=4000 min.cleanable.dirty.ratio=0.01 delete.retention.ms=20000 file.delete.delay.ms=1000"},
	{1, "retention.ms=10000 segment.ms=4000 file.delete.delay.ms=1000"},
}

// situationClients have names and settings. Producers send several records at once, so that one request writes to several
// partitions. Transactions are open most of the time.
var situationClients = [...][2]string{
	{"steady", "producer rate=16 burst=8 spread=3 keys=24 deletes=10 delivery.ms=8000"},
	{"hasty", "producer rate=2 burst=2 spread=3 keys=24 delivery.ms=3000"},
	{"acks-one", "producer rate=3 burst=4 spread=3 keys=24 acks=1 idempotent=0 delivery.ms=3000"},
	{situation.BurstClient, "producer rate=2000 records=400 spread=3 keys=24 linger.ms=20 batch.bytes=2000 delivery.ms=8000"},
	{"reader", "consumer fetch.min.bytes=4000"},
	{"committed", "consumer committed=1 fetch.min.bytes=4000"},
	{"offsets-1", "lister every.ms=150"},
	{"offsets-2", "lister every.ms=150"},
	{"offsets-3", "lister every.ms=150"},
	{"offsets-4", "lister every.ms=200 committed=1"},
	{"bank-1", "transactor txn.id=11 accounts=40 rate=1 records=1 every.ms=50 aborts=2 txn.timeout.ms=4000 delivery.ms=1500"},
	{"bank-2", "transactor txn.id=12 accounts=40 rate=1 records=2 every.ms=50 aborts=3 txn.timeout.ms=4000 delivery.ms=1500"},
	{"once-1", "worker group=1 promise=2 txn.id=1 txn.timeout.ms=4000 " + situationMember},
	{"once-2", "worker group=1 promise=2 txn.id=2 txn.timeout.ms=4000 " + situationMember},
	{"member", "worker group=2 keep.ms=1000 " + situationMember},
	{"early", "transactor txn.id=13 accounts=40 rate=1 records=1 every.ms=500 txn.timeout.ms=4000 delivery.ms=1500 until.ms=3000"},
	{"mover", "operator every.ms=3000 internal=1"},
}

const situationMember = "input=1 output=1 every.ms=1200 group.session.ms=2000 max.poll.ms=4000 fetch.min.bytes=4000 delivery.ms=3000"

// situationCluster replaces the cluster and the workload of a plan.
func situationCluster(p *plan.Plan, s *engine.Stream) {
	replicas, minISR := min(3, p.Brokers), min(2, p.Brokers)
	p.ELR, p.Txn, p.Buggify, p.Linger, p.Nodes, p.Topics = true, 2, false, false, nil, nil
	p.Net = plan.Net{Latency: clock.Ms(s.Between(1, 4)), Jitter: clock.Millisecond, BytesPerMs: 100_000, TCPTimeout: 5 * clock.Second}
	p.Disk = plan.Disk{Latency: 50 * clock.Microsecond, Sync: clock.Millisecond, BytesPerMs: 500_000}
	p.Withdraw(p.Drawn...)
	for _, c := range settingsOf(situationSettings + fmt.Sprintf(` min.insync.replicas=%d transaction.state.log.min.isr=%[1]d
		offsets.topic.replication.factor=%d transaction.state.log.replication.factor=%[2]d`, minISR, replicas)) {
		p.Offer(c.Key, c.Value)
	}
	for i, t := range situationTopics {
		p.Topics = append(p.Topics, plan.Topic{Name: workload.TopicName(i), Partitions: t.partitions, Replicas: replicas})
		for _, c := range settingsOf(t.configs) {
			p.OfferTopic(&p.Topics[i], c.Key, c.Value)
		}
	}
	p.Clients = nil
	assignor := s.Pick(3)
	for _, line := range situationClients {
		c, err := workload.Parse(line[1] + " request.ms=1000 retry.ms=150 reconnect.ms=400 metadata.age.ms=10000")
		must.Hold(err == nil, "a client of the scenario is wrong: %v", err)
		c.Topics, c.Partitions = len(p.Topics), int(p.Topics[0].Partitions)
		if writes(c.Role) && line[0] != situation.BurstClient {
			c.Difficult = workload.DifficultKeys | workload.DifficultValues | workload.DifficultHeaders
		}
		switch {
		case c.Role == workload.Worker:
			c.Assignor = assignor
		case c.Role == workload.Transactor && c.UntilMs == 0:
			c.UntilMs = int(p.For.Ms())
		case c.Role == workload.Operator: // in the first half, the requests of a recovery are not mixed with those of reassignments
			c.Replicas, c.MinISR, c.StartMs, c.UntilMs = int(replicas), int(minISR), int(p.For.Ms()*3/5), int(p.For.Ms())
		}
		p.Clients = append(p.Clients, plan.Client{Name: line[0], Config: c})
	}
}

func settingsOf(text string) (list []plan.Setting) {
	for _, word := range strings.Fields(text) {
		key, value, _ := strings.Cut(word, "=")
		list = plan.SetConfig(list, key, value)
	}
	return list
}

// varySituationCluster adds what differs between clusters. A hunt has time for only a few, so the variants take turns by seed, and
// the first seed has the plainest.
func varySituationCluster(p *plan.Plan, o *Options) {
	s, e := engine.NewStream(p.Seed, "plan/variants"), o.Engine
	every := func(n, at uint64) bool { return p.Seed%n == at }
	since := func(major, minor int) bool { return e == nil || e.Since(major, minor) }
	if since(3, 4) { // before, this config also removes the state of idempotent producers
		p.Offer("transactional.id.expiration.ms", "15000")
		p.Offer("transaction.remove.expired.transaction.cleanup.interval.ms", "2000")
	}
	if every(3, 2) {
		drawCodecs(p, s)
		drawSnapshots(p, s)
		drawDeletions(p, s)
	}
	if every(3, 0) {
		drawRacks(p, s)
		drawChurn(p, s)
	}
	if every(5, 3) && p.Mode == plan.Unbounded {
		p.Offer(plan.UncleanElection, "true")
	}
	if every(5, 4) {
		p.Offer(producerExpiration, "16000")
		p.Offer("producer.id.expiration.check.interval.ms", "2000")
	}
	if every(5, 0) { // the logs of coordinators are compacted, too
		p.Offer("log.roll.ms", strconv.FormatInt(s.Between(3000, 8000), 10))
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Difficult != 0 && every(3, 2) { // not always, because a time that is ahead delays retention
			c.Difficult |= workload.DifficultTimes
		}
		if c.Role == workload.Worker && c.KeepMs == 0 && every(3, 0) {
			c.Static = 1
		}
		if c.Transacts() && !since(4, 0) && every(2, 0) { // they avoid the flaw of the old protocol, which would hide other bugs
			c.Renewal = int(client.RenewAlways)
		}
	}
	if p.Seed%4 < 2 && o.Brokers == 0 && (e == nil || e.Metadata == plan.FromKRaft) {
		addController(p)
	}
}

// addController moves the metadata quorum to a node of its own. Then brokers can lose disks, and any number of them can fail.
func addController(p *plan.Plan) {
	for id := range p.Brokers {
		nodeOf(p, id+1).Roles = plan.BrokerOnly
	}
	p.Brokers++
	nodeOf(p, p.Brokers).Roles = plan.ControllerOnly
}

// drawSituations gives a plan situations that need no earlier run.
func drawSituations(p *plan.Plan, s *engine.Stream) {
	var list []situation.Situation
	for at := situation.First(p); at < clock.Instant(p.For); {
		x, possible := situation.Random(p, s, at)
		if !possible {
			break
		}
		list, at = append(list, x), x.Until
	}
	p.Faults = situation.Schedule(list)
}

// fitSituations adapts a plan of the scenario to its engine, after plan.FitEngine.
func fitSituations(p *plan.Plan) {
	for _, c := range p.Clients {
		if c.Transacts() && c.Renewal == 0 {
			p.Txn = 2 // on an older release, each verdict then says that the rules require KIP-890
		}
	}
	drawSituations(p, engine.NewStream(p.Seed, "plan/faults"))
}
