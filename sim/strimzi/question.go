package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// Question is one scenario to test: an event that may block the cluster or lose data.
type Question struct {
	Key  string // "zone-loss-a", for flags and file names
	Name string // "loss of zone a", for the output
	// happens returns the fault, without its time and duration.
	happens func(t *draw) string
	// All is true if the scenario takes down all nodes at once. Then nothing can be
	// written.
	All bool
	// turns is the number of nodes that go down one after the other; 0 for a single
	// fault.
	turns int
	// machines is true if machines fail, not only processes: unsynced data is lost.
	machines bool
	// change is an update to changed files, which replaces the fault.
	change *Change
	// when is a problem that the cluster already has before the fault; nil for a healthy
	// cluster. verb is the action of the fault. It is set only together with when.
	when *condition
	verb string
	// zones is the number of zones that the caller has asked for, if the fault is the loss of one; else 0.
	zones int
}

// RunOptions returns the options that a run of this question needs.
func (q Question) RunOptions(p *plan.Plan) run.RunOptions {
	o := run.RunOptions{Availability: true, OutagesOfWorkload: true, Commits: committers(p)}
	if q.when != nil { // the faults before the last one only prepare it
		o.OutagesFrom = p.Faults[len(p.Faults)-1].At
	}
	return o
}

// draw holds the random choices of a seed.
type draw struct {
	partition string // "orders-3"
	replicas  int32
	leader    string   // "leader of orders-3"
	all       []string // all nodes, in the order of a rolling update
}

// Questions returns the scenarios for this cluster. Zone losses are included if the
// pods are in several zones, or if the files name a zone.
func (c *Cluster) Questions(zones int) []Question {
	leader := func(verb string) func(*draw) string { return func(d *draw) string { return verb + " " + d.leader } }
	fixed := func(s string) func(*draw) string { return func(*draw) string { return s } }
	qs := []Question{
		{Key: "node-restart-leader", Name: "node restart, a leader", happens: leader("power"), machines: true},
		{Key: "node-restart-controller", Name: "node restart, the active controller", happens: fixed("power controller"), machines: true},
		{Key: "pod-restart-leader", Name: "pod restart, a leader", happens: leader("replace")},
		{Key: "pod-restart-controller", Name: "pod restart, the active controller", happens: fixed("replace controller")},
		{Key: "node-loss-leader", Name: "node loss, a leader", happens: leader("lose"), machines: true},
		{Key: "node-loss-controller", Name: "node loss, the active controller", happens: fixed("lose controller"), machines: true},
	}
	if c.replicated() {
		for i := range conditions {
			w := &conditions[i]
			for _, q := range []Question{{Key: "node-restart", Name: "node restart", verb: "power", machines: true}, {Key: "pod-restart", Name: "pod restart", verb: "replace"}, {Key: "node-loss", Name: "node loss", verb: "lose", machines: true}} {
				q.Key, q.Name, q.when, q.happens = q.Key+"-leader-"+w.key, q.Name+", a leader, "+w.name, w, leader(q.verb)
				qs = append(qs, q)
			}
		}
	}
	members := c.Members(zones)
	for _, m := range slices.Backward(members) { // the server with the highest id usually wins the first election
		if c.onZooKeeper() && m.Pool.Roles == plan.ControllerOnly {
			qs = append(qs, Question{Key: "node-loss-zookeeper", Name: "node loss, a ZooKeeper server", happens: fixed(fmt.Sprint("lose n", m.ID)), machines: true})
			break
		}
	}
	several := len(c.zones) > 0 || slices.ContainsFunc(members, func(m Member) bool { return m.Zone != members[0].Zone })
	for z := 0; z < MaxZones && several; z++ {
		if name := zoneName(z); slices.ContainsFunc(members, func(m Member) bool { return m.Zone == name }) {
			qs = append(qs, Question{Key: "zone-loss-" + name, Name: "loss of zone " + name, happens: fixed("lose zone " + name), machines: true, zones: max(zones, 1)})
		}
	}
	all := func(verb string) func(*draw) string {
		return func(d *draw) string { return verb + " " + strings.Join(d.all, ", ") }
	}
	return append(qs,
		Question{Key: "rolling-update", Name: "rolling update", happens: all("roll"), turns: len(members)},
		Question{Key: "all-pods-restart", Name: "restart of all pods at once", happens: all("replace"), All: true},
	)
}

// Drastic returns the scenarios that [Cluster.Questions] doesn't include, because Kafka survives them only if it syncs
// every record.
func (c *Cluster) Drastic() (qs []Question) {
	if c.replicated() {
		w := &condition{"interrupted-start", "after its last follower was stopped during a start", (*Cluster).interrupted}
		qs = append(qs, Question{Key: "node-restart-leader-" + w.key, Name: "node restart, a leader, " + w.name, machines: true, when: w, verb: "power",
			happens: func(d *draw) string { return "power " + d.leader }})
	}
	return append(qs, Question{Key: "power-failure", Name: "power failure of all nodes at once", All: true, machines: true,
		happens: func(d *draw) string { return "power " + strings.Join(d.all, ", ") }})
}

// Durations of a run.
const (
	clientRequest  = 5 * clock.Second  // request.timeout.ms of the clients
	clientDelivery = 2 * clock.Minute  // delivery.timeout.ms of the producers, Kafka's default
	elections      = 3                 // rounds that a controller election may take
	awayLonger     = 10 * clock.Second // nodes are down this much longer than a failover takes
	settleSpan     = 20 * clock.Second // time for replicas to catch up
	firstFault     = 10                // seconds
)

// Failover returns the time that a healthy cluster may need to detect a failed node and
// to continue without it, according to its configured timeouts. A partition with a
// longer outage had to wait for the node to return.
func (c *Cluster) Failover() clock.Duration {
	ms := func(key string, def int64) clock.Duration { return clock.Ms(c.whole(key, def)) }
	return ms("broker.session.timeout.ms", 9000) + ms("controller.quorum.fetch.timeout.ms", 2000) +
		2*elections*ms("controller.quorum.election.timeout.ms", 1000) + clientRequest + 3*clock.Second
}

// away is the time that a failed node stays down.
func (c *Cluster) away() clock.Duration { return c.Failover() + awayLonger }

// Plan returns the plan that simulates a scenario with the given seed.
func (c *Cluster) Plan(q Question, seed uint64, zones int) (plan.Plan, error) {
	p := plan.Plan{Seed: seed, Scenario: plan.Mixed, Mode: plan.Unbounded, ELR: c.ELR, Settings: slices.Clone(c.Settings)}
	if c.engine == nil && c.metadata != (version{}) && c.metadata.before(version{4, 4}) {
		p.Kafka = "4.3"
	}
	members := c.Members(zones)
	for _, m := range members {
		p.Brokers++
		p.Nodes = append(p.Nodes, c.node(&m))
	}
	p.SetEngine(c.engine)
	p.Topics = c.topics()
	c.climate(&p, engine.NewStream(seed, "strimzi/climate"))
	c.clients(&p)
	s := engine.NewStream(seed, "strimzi/fault")
	topics := p.Topics
	if q.when != nil {
		topics = replicated(topics)
	}
	t := topics[s.Pick(len(topics))]
	d := &draw{partition: fmt.Sprintf("%s-%d", t.Name, s.N(int64(t.Partitions))), replicas: t.Replicas, all: p.RollOrder()}
	d.leader = "leader of " + d.partition
	at := clock.Ms(s.Between(firstFault*1000, firstFault*1500))
	if q.change != nil {
		q.change.put(c, &p, clock.Instant(at), members)
		return c.finish(p)
	}
	c.secure(&p)
	var lines []string
	if q.when != nil {
		before, after := q.when.before(c, d, q.verb, at)
		lines, at = before, at+after
	}
	for _, line := range append(lines, fmt.Sprintf("%v %s for %v", at, q.happens(d), c.away())) {
		f, err := faults.ParseFault(line)
		if err != nil {
			return p, err
		}
		p.Faults = append(p.Faults, f)
	}
	p.For = (at + clock.Duration(1+q.turns)*(c.away()+settleSpan)) / clock.Second * clock.Second
	return c.finish(p)
}

// finish adds what depends on the final topics of a plan.
func (c *Cluster) finish(p plan.Plan) (plan.Plan, error) {
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Configs = slices.DeleteFunc(slices.Clone(t.Configs), func(s plan.Setting) bool { return tiered(s.Key) })
	}
	p.Updates = slices.DeleteFunc(p.Updates, func(u plan.Update) bool { return tiered(u.Key) })
	c.coordinate(&p)
	return p, p.Validate()
}

const remoteStorage = "remote.storage.enable"

// tiered reports whether a topic config belongs to tiered storage, which the brokers do not have.
func tiered(key string) bool {
	r := ruleFor("KafkaTopic.spec.config." + key)
	return r.subject == &tieredStorage
}

// replicated returns the topics that have followers.
func replicated(topics []plan.Topic) []plan.Topic {
	return slices.DeleteFunc(slices.Clone(topics), func(t plan.Topic) bool { return t.Replicas < 2 })
}

func (c *Cluster) replicated() bool { return len(replicated(c.topics())) > 0 }

// node converts a member for a plan.
func (c *Cluster) node(m *Member) plan.Node {
	n := plan.Node{ID: m.ID, Roles: m.Pool.Roles, Zone: m.Zone, Volumes: int32(len(m.Pool.Storage)), Grace: c.podsOf(m.Pool).grace}
	if c.Rack && m.Pool.Roles != plan.ControllerOnly {
		n.Rack, n.Zone = m.Zone, ""
	}
	if slices.Contains(m.Pool.Storage, plan.Ephemeral) {
		n.Storage = slices.Compact(slices.Clone(m.Pool.Storage))
		if len(n.Storage) > 1 {
			n.Storage = slices.Clone(m.Pool.Storage)
		}
	}
	return n
}

// MaxPartitions is the maximum number of simulated partitions. For larger topics, only the first partitions are
// simulated, because the others behave the same.
const MaxPartitions = 60

// topics returns the topics of the files, or one topic with Kafka's defaults.
func (c *Cluster) topics() []plan.Topic {
	if len(c.Topics) == 0 {
		return []plan.Topic{{Name: "test", Partitions: int32(c.whole("num.partitions", 3)), Replicas: int32(c.whole("default.replication.factor", 1))}}
	}
	out := slices.Clone(c.Topics)
	for share := max(1, c.mostPartitions()/int32(len(out))); ; share-- {
		total := int32(0)
		for i := range out {
			out[i].Partitions = min(c.Topics[i].Partitions, share)
			total += out[i].Partitions
		}
		if total <= c.mostPartitions() || share == 1 {
			return out
		}
	}
}

// Shortened describes which topics are simulated with fewer partitions; "" if none.
func (c *Cluster) Shortened() string {
	var list []string
	for i, t := range c.topics() {
		if len(c.Topics) > 0 && t.Partitions < c.Topics[i].Partitions {
			list = append(list, fmt.Sprintf("%s (%d of %d)", t.Name, t.Partitions, c.Topics[i].Partitions))
		}
	}
	return strings.Join(list, ", ")
}

// climate chooses the timing profile of links and disks, as in a data centre.
func (c *Cluster) climate(p *plan.Plan, s *engine.Stream) {
	us := func(lo, hi int64) clock.Duration { return clock.Duration(s.Between(lo, hi)) * clock.Microsecond }
	p.Net = plan.Net{Latency: us(100, 1000), Jitter: us(0, 500), BytesPerMs: 100_000, TCPTimeout: 15 * clock.Minute} // as on Linux
	p.Disk = plan.Disk{Latency: us(10, 100), Jitter: us(0, 100), Sync: us(500, 5000), BytesPerMs: 200_000}
}

// keysEach is the number of keys per partition. It is large enough for every partition
// to receive records.
const keysEach = 20

// A cluster with many topics has more than MaxPartitions partitions, because each topic keeps one. Clients and brokers
// visit all partitions for each request, so a request for each partition and second would cost their square.
const (
	manyTurnSeconds = 5   // a producer writes to each partition at least this often; it is below awayLonger
	manyLingerMs    = 100 // linger.ms
)

// clients adds two producers with acks=all and a consumer, for all topics.
func (c *Cluster) clients(p *plan.Plan) {
	total := 0
	for i := range p.Topics {
		total += int(p.Topics[i].Partitions)
	}
	add := func(name string, role workload.Role) *plan.Client {
		p.Clients = append(p.Clients, plan.Client{Name: name, Config: workload.Default(role)})
		k := &p.Clients[len(p.Clients)-1]
		k.Topics, k.Partitions = len(p.Topics), int(p.Topics[0].Partitions)
		k.RequestMs, k.DeliveryMs = int(clientRequest.Ms()), int(clientDelivery.Ms())
		return k
	}
	for _, name := range []string{"c1", "c2"} {
		k := add(name, workload.Producer)
		k.Rate, k.Spread, k.MaxOutstanding = max(10, total), workload.SpreadTurns, 20_000
		if total > MaxPartitions {
			k.Rate, k.LingerMs = max(MaxPartitions, total/manyTurnSeconds), manyLingerMs
		}
		if c.engine != nil {
			k.Rate = (total + engineTurnSeconds - 1) / engineTurnSeconds
		}
		if slices.ContainsFunc(p.Topics, func(t plan.Topic) bool { return p.Compacts(&t) }) {
			k.Spread, k.Keys = workload.SpreadKeys, keysEach*total // brokers reject records without a key in compacted topics
		}
	}
	add("c3", workload.Consumer)
}
