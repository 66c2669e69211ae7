package sizing

import (
	"fmt"
	"math"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/internal/text/amount"
	"trial/sim/cluster/plan"
)

// Model is the simulated cluster. It has the values of the real one, as far as the limits of a simulation allow.
type Model struct {
	Brokers    int `json:"brokers"`
	Partitions int `json:"partitions"`
	Replicas   int `json:"replicas"`
	Groups     int `json:"groups"`
	Consumers  int `json:"consumersPerGroup"`
	Rate       int `json:"recordsPerSecond"`
	Record     int `json:"recordBytes"`
	Batch      int `json:"batchBytes"`
	// Scale is how many times less load a broker has. Its links and disks are slower by the same factor.
	Scale float64 `json:"scale"`

	// Work is the time that a consumer needs for one record.
	Work clock.Duration `json:"-"`

	link, disk float64 // bytes per second
}

// Limits of a simulation. They bound its time and its memory.
const (
	mostBrokers    = 9
	mostReplicas   = 108 // of all partitions
	mostPartitions = 36
	mostGroups     = 4
	mostConsumers  = 6 // of a group
	mostRecords    = 400
	mostCopied     = 4e6 // bytes a second that all replicas store and all groups read
	largestRecord  = 1e6 // fits max.request.size
	smallestRecord = 32  // has the id by which the checkers know it
	// mergedRecord is the size of a record that stands for many small ones. If few small records stood for many, the
	// overhead of the protocol would be most of the load.
	mergedRecord = 1000
)

// Model returns the cluster that Simulate runs, at the peak of the load.
func (s *Size) Model() Model {
	l := &s.Load
	m := Model{Brokers: min(s.Brokers, mostBrokers), Groups: min(l.Groups, mostGroups)}
	m.Replicas = min(l.Replicas, m.Brokers)
	m.Partitions = m.Brokers * max(1, min(s.Partitions/s.Brokers, min(mostPartitions, mostReplicas/m.Replicas)/m.Brokers))

	// Each simulated broker gets the writes of a real one, divided by Scale.
	bytes := l.Peak * float64(l.Replicas) / float64(s.Brokers) * float64(m.Brokers) / float64(m.Replicas)
	rate, record := math.Ceil(bytes/l.Record/exact), l.Record
	if rate > mostRecords {
		rate, record = mostRecords, max(record, min(mergedRecord, bytes/mostRecords))
	}
	copies := float64(m.Replicas + m.Groups)
	spare := min(s.Machine.Link, s.Machine.DiskSpeed) / 10 / copies // a rate that was rounded up must not overload the machines
	record = max(smallestRecord, min(record, largestRecord, mostCopied/copies/rate, max(bytes, spare)/rate))
	m.Rate, m.Record = max(1, int(rate)), int(math.Round(record))
	m.Scale = max(1, bytes/(float64(m.Rate)*record))

	// A batch that is smaller by Scale takes as long on a link as the real one. There are at least ten a second.
	m.Batch = m.Record * int(max(1, min(l.Batch/m.Scale/record, rate/10)))
	m.link = s.Machine.Link / m.Scale
	m.disk = s.Machine.DiskSpeed * float64(s.Disks) / m.Scale

	if m.Groups > 0 { // the consumer with the most partitions is as busy as the real one
		m.Consumers = min(s.Consumers, mostConsumers, m.Partitions)
		busy := s.partitionPeak() * float64(divideUp(s.Partitions, s.Consumers)) / l.Consumer
		records := float64(m.Rate) * float64(divideUp(m.Partitions, m.Consumers)) / float64(m.Partitions)
		m.Work = clock.Duration(busy/records*1e6) * clock.Microsecond
	}
	return m
}

// Changes lists the values in which the model differs from the real cluster, as in "9 of 48 brokers".
func (s *Size) Changes(m *Model) (list []string) {
	l := &s.Load
	for _, c := range []struct {
		what            string
		simulated, real int
	}{
		{"brokers", m.Brokers, s.Brokers}, {"partitions", m.Partitions, s.Partitions}, {"replicas", m.Replicas, l.Replicas},
		{"groups", m.Groups, l.Groups}, {"consumers of a group", m.Consumers, s.Consumers},
	} {
		if c.simulated != c.real {
			list = append(list, fmt.Sprintf("%d of %d %s", c.simulated, c.real, c.what))
		}
	}
	for _, c := range []struct {
		format, unit    string
		simulated, real float64
	}{
		{"records a second: %s instead of %s", "", float64(m.Rate), l.Peak / l.Record},
		{"records of %s instead of %s", "B", float64(m.Record), l.Record},
		{"batches of %s instead of %s", "B", float64(m.Batch), math.Floor(l.Batch/l.Record) * l.Record},
	} {
		if simulated, real := amount.Format(c.simulated, c.unit), amount.Format(c.real, c.unit); simulated != real {
			list = append(list, fmt.Sprintf(c.format, simulated, real))
		}
	}
	if scale := amount.Format(m.Scale, ""); scale != "1" {
		list = append(list, "links and disks that are "+scale+" times slower, to match the load")
	}
	return list
}

// topic is the topic of the simulation.
const topic = "t"

// plan returns the plan of the model, without the failure.
func (m *Model) plan(seed uint64) (plan.Plan, error) {
	perMs := func(perSecond float64) int64 { return int64(min(max(1, math.Round(perSecond/1000)), 1e8)) }
	p := plan.Plan{Seed: seed, Scenario: plan.Mixed, Mode: plan.Unbounded, For: longestRun, Brokers: int32(Controllers + m.Brokers), ELR: true}
	p.Net = plan.Net{Latency: 500 * clock.Microsecond, Jitter: 200 * clock.Microsecond, BytesPerMs: perMs(m.link), TCPTimeout: 15 * clock.Second}
	p.Disk = plan.Disk{Latency: 50 * clock.Microsecond, Jitter: 50 * clock.Microsecond, Sync: clock.Millisecond, BytesPerMs: perMs(m.disk)}
	for id := int32(1); id <= p.Brokers; id++ {
		n := plan.Node{ID: id, Roles: plan.BrokerOnly}
		if id <= Controllers {
			n.Roles = plan.ControllerOnly
		}
		p.Nodes = append(p.Nodes, n)
	}
	p.Set("offsets.topic.num.partitions", "1")
	p.Set("offsets.topic.replication.factor", strconv.Itoa(min(3, m.Brokers)))
	p.Set("group.initial.rebalance.delay.ms", "500")
	p.Topics = []plan.Topic{{Name: topic, Partitions: int32(m.Partitions), Replicas: int32(m.Replicas),
		Configs: []plan.Setting{{Key: "min.insync.replicas", Value: strconv.Itoa(minISR(m.Replicas))}}}}
	for i := range min(producers, m.Rate) {
		p.Clients = append(p.Clients, m.producer(i))
	}
	for g := range m.Groups {
		for k := range m.Consumers {
			a, err := plan.ParseAction(fmt.Sprintf("consumer g%d-%d group.id=g%d topics=%s auto.offset.reset=earliest max.poll.records=20 time=%v", g, k, g, topic, m.Work))
			if err != nil {
				return p, err
			}
			a.At = clock.Instant(joinAt)
			p.Actions = append(p.Actions, a)
		}
	}
	return p, p.Validate()
}

// producers is the number of clients that share the load. A broker handles the requests of one connection one after the
// other, so a single producer would be a limit that real clusters do not have.
const producers = 4

// producer returns one of the producers.
func (m *Model) producer(i int) plan.Client {
	const recordOverhead, batchOverhead, defaultBatchSize = 12, 61, 16 << 10
	c := plan.Client{Name: "p" + strconv.Itoa(i+1), Config: workload.Default(workload.Producer)}
	c.Topics, c.Partitions, c.StartMs, c.Rate, c.RecordBytes, c.MaxOutstanding = 1, m.Partitions, int(loadAt.Ms()), (m.Rate+producers-1-i)/producers, m.Record, 100_000
	c.Spread, c.BatchBytes = workload.SpreadTurns, max(defaultBatchSize, m.Record+recordOverhead+batchOverhead)
	if n := m.Batch / m.Record; n > 1 { // the records of a batch are sent together, to one partition
		c.Spread, c.Burst, c.BatchBytes = workload.SpreadSticky, n, n*(m.Record+recordOverhead)+batchOverhead
	}
	return c
}
