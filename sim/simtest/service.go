package simtest

import (
	"fmt"
	"slices"
	"time"

	"trial/client"
	"trial/clock"
	"trial/faults"
	"trial/sim/bubble"
	"trial/sim/cluster/scripted"
	"trial/sim/linux/clientlink"
	"trial/sim/simtest/internal/aiming"
	"trial/sim/simtest/internal/virtualtime"
)

// Service runs your code on simulated clients. Each instance gets its own machine: Service("payments", 3, main) starts
// payments-1 to payments-3. main is the process's main function. It creates its clients through p, and usually polls in
// an endless loop.
//
// Faults hit these machines too:
//
//   - A kill ends main immediately, without running its deferred calls. The restart calls main again, so keep state
//     that must survive, such as a database, outside main.
//   - A graceful shutdown ends main in Poll, like Java's wakeup. It runs the deferred calls and closes the clients.
//   - If main returns an error, the process crashes and restarts. Only a deferred Close closes a client in that case.
//     If main returns nil, the instance has finished.
//
// A fault can only strike while main is calling into this package. To let one fall between two accesses to your own
// state, use [Cluster.Transaction], or call [Process.Sleep] at each access. Most random faults wait for an injection
// point until Calm or the end of Config.FaultsFor: a "call" (Effects.Add, Process.Sleep or Transaction), or a "commit"
// that covers a new record. In a plan, their times are relative to the start of the first service.
//
// The instances and the test function take turns, so they need no locks. main must not start goroutines, and may block
// only in this package's methods. [Run] describes what package time, log.Fatal and the testing.T do there.
func (c *Cluster) Service(name string, replicas int, main func(p *Process) error) {
	c.outsideServices("Service")
	stepper, isRun := c.mode.(*stepper)
	if !isRun {
		c.misuse("a service on simulated clients needs simtest.Run; in Live, call LiveCluster.Service")
	} else if replicas < 1 {
		c.misuse("service %s has %d instances; it needs at least one", name, replicas)
	}
	c.call("Service %s with %d replicas", name, replicas)
	s := &simulatedService{name: name, main: main, started: c.now()}
	for i := range replicas {
		m := &replica{service: s, name: fmt.Sprint(name, "-", i+1)}
		stepper.replicas[m.name] = m
		c.must(c.stage.StartMachine(m.name, func(host *scripted.Process) scripted.Code { return stepper.newThread(m, host) }))
		s.machines = append(s.machines, m.name)
	}
	if c.services = append(c.services, s); stepper.clock == nil {
		stepper.realClock.CompareAndSwap(nil, virtualtime.FindGap(c.test.Code, main))
	}
	c.clientFaults.Begin()
}

// simulatedService is a service of Run.
type simulatedService struct {
	name     string
	main     func(*Process) error
	started  clock.Instant
	machines []string
	exits    []bubble.Exit
	commits  []commitCall
	polls    []clock.Instant // that have returned a group's records, if the run records steps
}

func (s *simulatedService) Name() string         { return s.name }
func (s *simulatedService) Machines() []string   { return s.machines }
func (s *simulatedService) Exits() []bubble.Exit { return s.exits }

// replica is a machine of a service, with all its processes.
type replica struct {
	service *simulatedService
	name    string
	backOff clientlink.BackOff
	trail   aiming.Trail
}

// Process is one instance of a [Cluster.Service], from its start until it exits or is killed. Its clients end with it.
// It has no share consumer.
//
// The clients behave like Kafka's Java clients; Trial's tests run the same scripts against them and kafka-clients
// 4.4.0. For example, Commit, SendOffsets, Abort and SeekToCommitted block. Send blocks only while the topic's metadata
// is missing or buffer.memory is full, for at most max.block.ms. A consumer joins, rejoins, fetches and calls its
// rebalance callbacks only during a Poll or Close.
//
// They differ from Java's in these ways:
//
//   - Errors are values, with the broker's code: a timed-out transaction may get INVALID_PRODUCER_EPOCH where Java
//     throws ProducerFencedException. A service that ignores Err is like one that catches the exception and polls again.
//   - If a join, heartbeat or offset fetch is not authorized, the member is dead until Restart, as after
//     FENCED_INSTANCE_ID. Another Poll crashes the service without running its deferred calls. A failed seek restarts
//     the consumer.
//   - A consumer started by the test function joins and rejoins without Poll, and calls OnLost as soon as
//     max.poll.interval.ms expires. Its Poll reports an error only after the timeout, and Send never blocks there.
//   - With the consumer protocol and no rebalance callback, the Commit of a member that has lost its partitions fails,
//     where Java's commits nothing and reports success.
//   - Auto-commit covers only the records of earlier polls. With the consumer protocol, Java's background thread can
//     also commit those that the current poll returns, and a poll with fetched records may leave a revocation to a later one.
//   - With the consumer protocol, a Seek right after a Poll can overtake Java's prefetch, which then finds an offset
//     beyond the end out of range. Java's endOffsets can also overrun its timeout by up to five seconds.
//   - Clients don't create topics unless you set AllowAutoTopicCreation, and a producer knows the metadata of
//     Config.Topics before its first Send. Records without a key go round-robin, where Java fills one partition's batch.
//     PartitionsFor asks no broker.
//   - A producer doesn't retry between a timeout and your repeated call. A commit's max.block.ms starts once all its
//     records have an outcome.
type Process struct{ t *thread }

// Name returns the name of the machine, such as payments-1. It stays the same after a restart, so you can use it as a
// transactional.id or with [StaticMember].
func (p *Process) Name() string { return p.t.replica.name }

// Sleep advances virtual time to simulate slow work or a database call. The process keeps sending heartbeats. Faults
// can strike just before and after the sleep, as with [Effects.Add].
func (p *Process) Sleep(d time.Duration) {
	p.needTurn()
	p.t.atEffect(faults.Before)
	p.t.c.RunFor(d)
	p.t.atEffect(faults.After)
}

// GroupConsumer starts a member of a group, as Cluster.GroupConsumer does with ManualPoll.
func (p *Process) GroupConsumer(group, topic string, change ...func(*GroupConfig)) (g *GroupConsumer) {
	p.start(func(c *Cluster) {
		g = c.GroupConsumer(p.Name(), group, topic, append(slices.Clip(change), ManualPoll)...)
	})
	p.t.members = append(slices.DeleteFunc(p.t.members, func(k *consumer) bool { return k.closed }), &g.consumer)
	return g
}

// Consumer starts a consumer without a group, which reads the partitions that you Assign. It takes the options for the
// fields under GroupConfig.Consumer, such as [Earliest] and [ReadCommitted].
func (p *Process) Consumer(change ...func(*GroupConfig)) (k *StandaloneConsumer) {
	p.start(func(c *Cluster) {
		c.call("Consumer of %s", p.Name())
		c.newClient(p.Name())
		g, err := c.stage.StandaloneConsumer(p.Name(), watchDurations(c, change)...)
		c.must(err)
		k = &StandaloneConsumer{consumer{c: c, g: g}}
	})
	return k
}

// Producer starts a producer, as Cluster.Producer does.
func (p *Process) Producer(change ...func(*client.ProducerConfig)) (made *Producer) {
	p.start(func(c *Cluster) { made = c.Producer(p.Name(), change...) })
	return made
}

// TransactionalProducer starts a transactional producer, as Cluster.TransactionalProducer does.
func (p *Process) TransactionalProducer(transactionalID string, change ...func(*client.ProducerConfig)) (t *TransactionalProducer) {
	p.start(func(c *Cluster) { t = c.TransactionalProducer(p.Name(), transactionalID, change...) })
	return t
}

func (p *Process) needTurn() {
	if c := p.t.c; c.thread != p.t {
		c.misuse("only the main function of %s can use its Process", p.Name())
	}
}

func (p *Process) start(client func(*Cluster)) {
	p.needTurn()
	t, c := p.t, p.t.c
	t.starting = true
	defer func() { t.starting = false }()
	t.host.Starts(func() { client(c.Cluster) })
}

// newClient checks that the caller may start a client with this name.
func (c *Cluster) newClient(name string) {
	if c.thread != nil && !c.thread.starting {
		c.misuse("client %s would outlive the process of its service; start it with the Process, as in p.Producer() or p.Consumer()", name)
	}
	c.needUser(name)
}

// outsideServices fails the test if a service on simulated clients calls a method that is for the test function.
func (c *Cluster) outsideServices(method string) {
	if c.thread != nil {
		c.misuse("%s is for the test function, but the service %s has called it", method, c.thread.replica.service.name)
	}
}
