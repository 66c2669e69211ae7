// Package sequences (internal) generates sequences of requests with state, and records the responses of a broker for package oracle.
// Members, producers and followers mostly do what a client would do after the responses so far. Sometimes they use outdated ids
// and epochs, restart, or stay silent until a timeout has passed.
//
// # Invariants
//
//   - the requests depend only on the seed and on the responses
//   - a sequence sends at most one request in a tick, and no timeout ends near the start of a tick. So the order of requests
//     and timeouts is the same in every engine, and work in the background has ended before the next request
//   - sequences share no topic, group or transactional id
//
// Not here: what a response should contain.
package sequences

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"trial/checks"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka/control/image"
	"trial/sim/brokers/oracle"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// tickMs divides none of Kafka's fixed times, such as a second or a minute.
const tickMs = 700

// Each kind of timeout ends at its own point within a tick.
func sessionMs(ticks int) int32 { return int32(ticks*tickMs + 110) }
func waitMs(ticks int) int32    { return int32(ticks*tickMs + 260) }

// kind is a kind of sequence. begin returns what the sequence does in each tick.
type kind struct {
	begin        func(*sequence) (step func())
	count, ticks int
}

// phases run one after the other. Other brokers register in the last one, because new topics would get replicas there.
var phases = []struct {
	ticks int
	kinds []kind
}{
	{8, []kind{{prepare, 1, 8}}},
	{106, []kind{
		{classicGroup, 6, 100}, {consumerGroup, 5, 100}, {mixedGroup, 4, 100}, {expiringOffsets, 2, 105}, {transactions, 5, 90},
		{shareGroup, 6, 90}, {shareStates, 2, 30}, {streamsGroup, 2, 50}, {logs, 3, 90}, {topics, 2, 50}, {randomRequests, 25, 40},
	}},
	{50, []kind{{replicas, 8, 45}}},
}

// planOf returns a cluster of one node, with short timeouts. Periodic checks run either several times in a tick or never.
func planOf(seed uint64) (plan.Plan, error) {
	p, err := plan.ParsePlan(`plan 2
mode unbounded
for 200s
brokers 1
net latency=0.00002s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.000002s sync=0.000002s bytes.per.ms=1000000
topic t partitions=1 replicas=1
client c1 producer partitions=1 rate=1
`)
	p.Seed, p.ELR, p.Txn, p.Topics, p.Clients = seed, true, 2, nil, nil
	for setting := range strings.FieldsSeq(`
		offsets.topic.num.partitions=3 offsets.topic.replication.factor=1 offsets.retention.minutes=1 offsets.retention.check.interval.ms=180
		transaction.state.log.num.partitions=3 transaction.state.log.replication.factor=1 transaction.state.log.min.isr=1
		transaction.abort.timed.out.transaction.cleanup.interval.ms=100 transaction.remove.expired.transaction.cleanup.interval.ms=300
		share.coordinator.state.topic.num.partitions=1 share.coordinator.state.topic.replication.factor=1 share.coordinator.state.topic.min.isr=1
		controller.quorum.append.linger.ms=0 group.coordinator.append.linger.ms=0 share.coordinator.append.linger.ms=0
		group.min.session.timeout.ms=1000 group.max.size=3 group.share.min.record.lock.duration.ms=1000 log.index.size.max.bytes=4096
		num.network.threads=1 num.io.threads=2 background.threads=2 group.coordinator.threads=1 metadata.max.idle.interval.ms=0
		log.initial.task.delay.ms=3600000 replica.lag.time.max.ms=3600000 broker.session.timeout.ms=3600000 auto.leader.rebalance.enable=false`) {
		name, value, _ := strings.Cut(setting, "=")
		p.Set(name, value)
	}
	set := func(name string, value any) { p.Set(name, fmt.Sprint(value)) }
	for _, prefix := range []string{"group.consumer.", "group.share.", "group.streams."} {
		set(prefix+"min.session.timeout.ms", 1000)
		set(prefix+"session.timeout.ms", sessionMs(16))
		set(prefix+"max.size", 3)
		set(prefix+"assignment.interval.ms", []int{1000, 0, 2500}[seed%3])
	}
	set("group.initial.rebalance.delay.ms", []int{tickMs + 40, 0}[seed%2])
	set("group.share.record.lock.duration.ms", sessionMs(7))
	set("transactional.id.expiration.ms", sessionMs(18))
	return p, err
}

// recorder is one run of a broker.
type recorder struct {
	oracle.Recording
	world     *world.Cluster
	client    oracle.Client
	node      *world.ManualClient
	sequences int
	topicIDs  map[string][16]byte // the latest id of each name
	offers    map[bool][]offer    // by oracle.Conn.Controller
}

// Record runs the sequences of a seed on an engine; nil is Trial's own. It also returns the output of the broker.
func Record(seed uint64, e *plan.Engine) (rec *oracle.Recording, output string, err error) {
	p, err := planOf(seed)
	if err != nil {
		return nil, "", err
	}
	p.Engine = e
	w := world.New(&p, world.Hooks{Staged: true, OnFault: func(checks.FaultEvent) {}})
	run.StartEngine(w)
	if v := w.Violation(); v != nil {
		return nil, "", v
	}
	r := &recorder{world: w, topicIDs: map[string][16]byte{}, offers: map[bool][]offer{}}
	r.Recording = oracle.Recording{Seed: seed, ClusterID: world.ClusterID, Settings: p.BrokerSettings()}
	err = r.run()
	if w.Other != nil {
		output = w.Other.Close().Logs[0].String()
	}
	return &r.Recording, output, err
}

func (r *recorder) run() error {
	w := r.world
	w.World.Start(1)
	w.World.Start(world.SetupID)
	r.node = w.AddManualClient("oracle", workload.Requester, func() world.ManualProgram { return &r.client })
	r.End = clock.Instant(6 * clock.Second)
	for _, phase := range phases {
		var all []*sequence
		for _, k := range phase.kinds {
			for range k.count {
				s := &sequence{recorder: r, Rand: rand.New(rand.NewPCG(r.Seed, uint64(r.sequences))), number: r.sequences, left: k.ticks, waiting: map[string]bool{}}
				s.step = k.begin(s)
				all = append(all, s)
				r.sequences++
			}
		}
		for range phase.ticks {
			for i, s := range all {
				w.RunUntil(r.End.Add(clock.Ms(int64(i * tickMs / len(all)))))
				if v := w.Violation(); v != nil {
					return v
				}
				r.noteTopics()
				s.tick()
			}
			r.End = r.End.Add(clock.Ms(tickMs))
		}
		if len(r.offers) < 2 {
			return errors.New("the broker has not answered ApiVersions")
		}
	}
	w.RunUntil(r.End)
	return nil
}

// image returns the committed metadata.
func (r *recorder) image() *image.Image { return r.world.State(1).Image() }

func (r *recorder) noteTopics() {
	for _, t := range r.image().Topics() {
		if r.topicIDs[t.Name] != t.ID {
			r.topicIDs[t.Name] = t.ID
			r.Topics = append(r.Topics, oracle.Topic{Name: t.Name, ID: t.ID, At: r.world.Now()})
		}
	}
}
