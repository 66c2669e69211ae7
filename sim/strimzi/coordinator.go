package strimzi

import (
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/sim/cluster/plan"
)

// coordinator describes an internal topic, and the clients that depend on it.
type coordinator struct {
	topic, id                        string
	clients, records                 string // for messages
	partitionsConfig, replicasConfig string
	minISRConfig                     string
	verb                             string // of the action that starts a client
	configure                        func(c *Cluster, a *plan.Action, name string, t *plan.Topic)
}

var coordinators = []coordinator{
	{
		topic: "__consumer_offsets", id: "groups", clients: "consumer groups", records: "committed offsets",
		partitionsConfig: "offsets.topic.num.partitions", replicasConfig: "offsets.topic.replication.factor", minISRConfig: plan.MinISR,
		verb: "consumer", configure: (*Cluster).member,
	},
	{
		topic: "__transaction_state", id: "transactions", clients: "transactions", records: "states of transactions",
		partitionsConfig: "transaction.state.log.num.partitions", replicasConfig: "transaction.state.log.replication.factor", minISRConfig: "transaction.state.log.min.isr",
		verb: "producer", configure: (*Cluster).transactor,
	},
}

func (k *coordinator) replicas(c *Cluster) int64 { return c.whole(k.replicasConfig, 3) }

// coordinatorOf returns the coordinator of an internal topic, or nil.
func coordinatorOf(topic string) *coordinator {
	if i := slices.IndexFunc(coordinators, func(k coordinator) bool { return k.topic == topic }); i >= 0 {
		return &coordinators[i]
	}
	return nil
}

// maxCoordinators limits the partitions of an internal topic, so that a plan has at most 100 clients with those of users.
const maxCoordinators = (100 - maxUserClients*3/2) / 2

// coordinate adds consumer groups and transactional producers. The internal topics get one partition for each broker, and
// each partition gets a client, so that every failure of a broker hits a coordinator, as it does with Kafka's 50 partitions.
func (c *Cluster) coordinate(p *plan.Plan) {
	t := sturdiest(p)
	if !c.coordinated || t == nil {
		return
	}
	if c.ELR || c.engine != nil && c.engine.Since(4, 0) && !c.statedELR { // both are features of new clusters, which an upgrade does not enable
		p.Txn = 2
	}
	const delay = "group.initial.rebalance.delay.ms"
	if c.whole(delay, 0) > 3000 { // the groups must be stable before the fault
		p.Set(delay, "3000")
	}
	for i := range coordinators {
		k := &coordinators[i]
		if k.replicas(c) > int64(c.brokers()) {
			continue // Kafka does not create the topic
		}
		n := min(c.whole(k.partitionsConfig, 50), int64(c.brokers()), maxCoordinators)
		p.Set(k.partitionsConfig, strconv.FormatInt(n, 10))
		for _, name := range spreadNames(k.id, int32(n)) {
			a := plan.Action{At: clock.Instant(plan.FaultsFrom), Verb: k.verb, Args: []string{name}}
			k.configure(c, &a, name, t)
			a.Set("request.timeout.ms", strconv.FormatInt(clientRequest.Ms(), 10))
			p.Actions = append(p.Actions, a)
		}
	}
	slices.SortStableFunc(p.Actions, func(a, b plan.Action) int { return int(a.At.Ms() - b.At.Ms()) })
}

// spreadNames returns a name for each partition of an internal topic.
func spreadNames(prefix string, partitions int32) []string {
	names := make([]string, partitions)
	for i := 1; slices.Contains(names, ""); i++ {
		name := prefix + "-" + strconv.Itoa(i)
		if k := plan.CoordinatorPartition(name, partitions); names[k] == "" {
			names[k] = name
		}
	}
	return names
}

// sturdiest returns the topic that stays writable with the most replicas down, so that an outage of the clients is one of
// their coordinator. It returns nil if no topic exists during the whole run.
func sturdiest(p *plan.Plan) (best *plan.Topic) {
	most := 0
	for i := range p.Topics {
		t := &p.Topics[i]
		spare := int(t.Replicas - p.CheckerTopic(t).MinISR)
		if t.From == 0 && t.Until == 0 && (best == nil || spare > most) {
			best, most = t, spare
		}
	}
	return best
}

// member configures the only member of a group. It commits every two seconds.
func (c *Cluster) member(a *plan.Action, name string, t *plan.Topic) {
	session := min(max(45_000, c.whole("group.min.session.timeout.ms", 0)), c.whole("group.max.session.timeout.ms", 1_800_000))
	a.Set("group.id", name)
	a.Set("topics", t.Name)
	a.Set("auto.commit.interval.ms", "2000")
	a.Set("fetch.min.bytes", "1000000") // a fetch for each record would make the run much slower
	a.Set("fetch.max.wait.ms", "1000")
	if session != 45_000 {
		a.Set("session.timeout.ms", strconv.FormatInt(session, 10))
		a.Set("heartbeat.interval.ms", strconv.FormatInt(min(3000, max(1, session/3)), 10))
	}
}

// transactor configures a producer that commits one record every two seconds.
func (c *Cluster) transactor(a *plan.Action, name string, t *plan.Topic) {
	a.Set("transactional.id", name)
	a.Set("topic", t.Name)
	a.Set(plan.AutoCreate, "false")
	a.Set("rate", "0.5")
	a.Set("transaction.records", "1")
	a.Set("keys", "a,b,c,d,e") // compacted topics reject records without a key
	if most := c.whole("transaction.max.timeout.ms", 900_000); most < 60_000 {
		a.Set("transaction.timeout.ms", strconv.FormatInt(most, 10))
	}
}

// committers returns the names of the clients that coordinate has added.
func committers(p *plan.Plan) (names []string) {
	for _, a := range p.Actions {
		if len(a.Args) == 1 && slices.ContainsFunc(coordinators, func(k coordinator) bool { return strings.HasPrefix(a.Args[0], k.id+"-") }) {
			names = append(names, a.Args[0])
		}
	}
	return names
}
