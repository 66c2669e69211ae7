package simtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"trial/clock"
	"trial/sim/bubble"
	"trial/sim/cluster"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// Machine is a node of the simulated network on which clients or services run.
//
// Its methods, from [bubble.Machine]:
//
//	Name()                           the host name, such as payments-1
//	Dial(network, addr)              connects to a broker or to another machine
//	DialContext(ctx, network, addr)  the same, with a context
//	Listen(network, addr)            opens a port for other machines
type Machine = bubble.Machine

// Service is a program that runs on machines of its own; see LiveCluster.Service.
//
// Its methods, from [bubble.Service]:
//
//	Name()      the name of the service
//	Machines()  the names of its machines
//	Exits()     the processes that have ended by themselves, with their errors
//	Stopping()  the machines that were asked to stop, and still run
//	Warnings()  how its faults have differed from those of a real process
type Service = bubble.Service

// LiveFunction is the type of a test function of Live. If it returns an error, the run
// fails.
type LiveFunction interface {
	func(*LiveCluster) | func(*LiveCluster) error
}

// LiveCluster is the simulated cluster of one run of Live. It connects Kafka clients that need no changes. All goroutines of the test
// and of its services can use it. Their clocks, timers and deadlines use virtual time.
//
// Its methods, from [Cluster]:
//
//	promises    Acked, Effects, Topic, Transaction, NoCrashLoop, NoEndlessRebalancing
//	time        Await, AwaitWithin, Holds, RunFor, Now
//	faults      Calm, Fault, Kill, PowerFail, Stop, Start, Pause, Resume, Cut, Heal
//	clients     Producer, TransactionalProducer, Consumer, GroupConsumer, ShareConsumer
//	assertions  Check, Must, Error, Errorf, Fatal, Fatalf, FailNow, Failed, Logf, Helper
//	state       Leader, ISR, Controller, Partitions, HighWatermark, Stage, Seed, Rand
//	admin       CreateTopic, DeleteTopic, CreatePartitions, SetTopicConfig, SetGroupConfig
//	access      RunAs, SetUser, RemoveUser, AddACL, RemoveACL, SetQuota, RemoveQuota
type LiveCluster struct {
	*Cluster
}

// Addrs returns the addresses of the brokers, as in bootstrap.servers.
func (c *LiveCluster) Addrs() []string { return c.live.b.Addrs() }

// Context returns a context that ends with the run, before its cleanups.
func (c *LiveCluster) Context() context.Context { return c.live.ctx }

// DialContext connects to a broker by its address. It fits kgo.Dialer and kafka-go's
// DialFunc. The client is on the node app, which faults can name.
func (c *LiveCluster) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	return c.live.b.DialContext(ctx, network, addr)
}

// Dial is DialContext without a context, as in sarama's Config.Net.Proxy.
func (c *LiveCluster) Dial(network, addr string) (net.Conn, error) {
	return c.live.b.Dial(network, addr)
}

// Service starts a service on machines of its own, payments-1 to payments-3 for the name payments and three
// replicas. run is the main function of the service. Its goroutines belong to the machine. net.Dial connects
// from there, as m does. Faults kill, stop, pause and cut off these machines as they do with brokers. A kill ends all goroutines of
// the machine at that instant, and later run is called again. If run returns an error, it is called again after a pause; if it
// returns nil, the machine has finished. A clean stop cancels ctx, and sends SIGTERM to signal.Notify.
//
// Service is for code without package state, because replicas and restarts share package variables and all that run has captured. A pass
// is INCOMPLETE if a record has survived a kill there, and a panic or a standstill that comes from package variables gives no verdict.
// [LiveCluster.Program] and [trial/try.Test] run real processes.
func (c *LiveCluster) Service(name string, replicas int, run func(ctx context.Context, m *Machine) error) *Service {
	n := c.size(copiesKey+" "+name, replicas)
	c.script.call(c.Cluster, "Service %s with %d replicas", name, n)
	s := c.live.b.Service(name, n, c.live.overtime.follow(c.followStarts(run)))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.services = append(c.services, s)
	return s
}

// Do calls f with the underlying cluster.Stage, for operations that this package does not
// offer. f must not wait, and must not use methods that advance the time.
func (c *LiveCluster) Do(f func(s *cluster.Stage)) { c.judge(c.live.b.Do(f)) }

// live is the part of a Cluster that only runs of Live have.
type live struct {
	b      *bubble.Cluster
	halt   chan struct{} // closed when a failure ends the run
	ctx    context.Context
	cancel func()
	once   sync.Once
	over   atomic.Bool // the run has ended, so only the runner uses the simulation

	survey   *survey
	measured service.Pace // see measurePace
	overtime *overtime    // nil unless the run examines a stop
	probe    *probe
	ends     []processEnd // the owner of the simulation uses them
	hasFiles func() bool

	counts atomic.Int64 // calls of Count
}

func (l *live) stop() { l.once.Do(func() { close(l.halt) }) }

func (l *live) enter() (leave func(), err error) {
	if l.over.Load() {
		return func() {}, nil
	}
	return l.b.Enter()
}

func (l *live) sleep(d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-l.b.Context().Done():
	}
	return l.b.Err()
}

// longestPause is the longest time between two checks of a condition.
const longestPause = 50 * time.Millisecond

// until checks a condition at intervals that become longer.
func (l *live) until(what string, limit time.Duration, cond func() bool) error {
	end := l.b.Now() + limit
	for pause := time.Millisecond; !cond(); pause = min(pause*5/4, longestPause) {
		now := l.b.Now()
		if now >= end {
			return &cluster.LimitError{What: what, Limit: clock.Duration(limit), At: clock.Instant(now)}
		}
		if err := l.sleep(min(pause, end-now)); err != nil {
			return err
		}
	}
	return nil
}

// lockedSource is a source of random numbers for several goroutines.
type lockedSource struct {
	mu  sync.Mutex
	src rand.Source
}

func (s *lockedSource) Uint64() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.src.Uint64()
}

// inBubble runs an attempt in a bubble of this process. It calls done with the outcome before the goroutines
// of the test and its services have ended.
func (r *runner) inBubble(t *testing.T, a attempt, opts cluster.RunOptions, files artifacts, want string, done func(outcome)) {
	a.plan, a.round = a.shapedPlan(), a.round.WithoutShape()
	rec := files.record(&opts)
	opts.Margin = true
	cfg := bubble.Config{Plan: a.plan, Options: opts, Patience: r.cfg.Patience, Clock: r.clock, InOrder: a.inOrder, OwnProcess: runDir != ""}
	cfg.Limit = time.Hour + 2*lengthOf(a.round) + 16*a.pace // for the faults, and for a wait that times out after them
	if r.sink != nil {
		cfg.OnRealDial = func(address string) { r.sink(note{Kind: noteOutside, Text: address}) }
	}
	c := r.cluster(a)
	cfg.OnOverdue, cfg.OnEnd = c.noteOverdue, c.noteEnd
	probe := r.newProbe(a.probe)
	if probe != nil && probe.Erasure != nil { // also a run that fails reports them
		c.seen.Examined = probe.Survivors
	}
	bubble.Open(t, cfg, func(_ *testing.T, b *bubble.Cluster, err error) {
		if err != nil {
			done(outcome{fails: []failure{{key: "config", text: err.Error()}}})
			return
		}
		c.live = &live{b: b, halt: make(chan struct{}), overtime: newOvertime(a.spared), probe: probe, hasFiles: sync.OnceValue(hasFiles)}
		c.live.ctx, c.live.cancel = context.WithCancel(b.Context())
		c.rng = rand.New(&lockedSource{src: rand.NewPCG(a.plan.Seed, 1)})
		_ = b.Do(func(s *cluster.Stage) {
			c.stage = s
			s.OnFault(c.struck)
			c.saw = promise.Watch(s)
			c.saw.Pace.Effects = a.pace
			a.round = c.chooseTimeouts(a)
			c.beginRound(a)
			rec.beforeCrash(c, a.plan)
		})
		o := r.play(t, c, want)
		rec.write(c, a.plan, &o)
		done(o)
	})
}

// play runs the function and the checkers.
func (r *runner) play(t *testing.T, c *Cluster, want string) outcome {
	o := outcome{live: true}
	ofTest, ofCase := laterCleanups(t), func() []func() { return nil }
	if r.drawn != nil {
		ofCase = laterCleanups(r.drawn.Rapid)
	}
	c.form()
	if !c.Failed() && c.ended() == nil {
		done := make(chan struct{})
		go func() {
			defer close(done)
			c.play(r.fn)
		}()
		select {
		case <-done:
			o.skipped = t.Skipped()
			if o.skipped {
				break
			}
			if !c.exit.returned && !c.exit.stopped.Load() && c.exit.panicked == nil {
				c.failed(failure{failedT, c.now(), "the test failed"}) // the message is in the output
				break
			}
			c.endProbe()
			c.ending()
			o.survey = c.live.survey
			if c.exit.panicked != nil {
				_, o.stack = r.shorten(panicFrames(string(c.exit.trace)))
			}
		case <-c.live.overtime.begins():
			return outcome{live: true, seen: seen{Repaired: repaired{Hanging: r.judgeStop(c)}}}
		case <-c.live.halt:
		case <-c.live.b.Context().Done():
		}
	}
	c.cleanUp(append(ofTest(), ofCase()...))
	if t.Failed() && (!c.Failed() || c.tolerance != nil) {
		c.failed(failure{failedT, c.now(), "the test failed"})
	}
	r.endCase(c, &o)
	if o.skipped {
		return outcome{skipped: true, seen: seen{Draws: c.seen.Draws}}
	}
	if want == "" || !c.Failed() || c.fails[0].key != want {
		if runDir == "" {
			c.live.b.StopServices() // this process goes on
		}
		o.result = c.live.b.Finish().Result
		c.live.over.Store(true)
		o.written = c.stage.Written()
		c.verdict(&o.result)
		if err := c.ended(); err != nil && !c.Failed() { // a program cannot continue
			c.failed(failure{"program", c.now(), err.Error()})
		}
		c.bookTraffic(o.written > 0, "no record was written")
		c.surveyServices()
	}
	for _, s := range c.services {
		o.tellEnds(s, c.Failed())
		c.noteExits(s)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	o.fails, o.script, o.lines, o.seen = c.fails, c.script, c.lines, c.seen
	return o
}

// Count returns n, or less while a failure is shrunk. Use it for numbers such as those of records or clients, so
// that a failure needs fewer of them.
func (c *LiveCluster) Count(n int) int {
	return c.size(fmt.Sprint(countKey, " ", c.live.counts.Add(1)), n)
}

// size returns a number that the function chooses, or the smaller one of a shrunk attempt.
func (c *LiveCluster) size(what string, n int) int {
	c.note(note{Kind: noteSize, Text: what, Size: n})
	for _, z := range c.script.limits {
		if z.what == what {
			return min(n, z.n)
		}
	}
	return n
}

// fewExits is the number of ends of a service in a report.
const fewExits = 5

// tellEnds adds what a report must say about a service.
func (o *outcome) tellEnds(s hosted, failed bool) {
	if p, ok := s.(*bubble.Program); ok && failed { // first, because a report has only the last lines, and must not lose a panic
		lines := p.Output()
		o.ends = append(o.ends, lines[max(len(lines)-fewLines, 0):]...)
	}
	exits := s.Exits()
	for _, e := range exits[:min(len(exits), fewExits)] {
		if e.Err != nil {
			o.ends = append(o.ends, fmt.Sprintf("%s  %s ended: %v", ms(clock.Instant(e.At)), e.Machine, withCause(e.Err)))
		}
	}
	if n := len(exits) - fewExits; n > 0 {
		o.ends = append(o.ends, fmt.Sprintf("%s ended %d more times", s.Name(), n))
	}
	if s, ok := s.(*Service); ok {
		o.ends = append(o.ends, s.Warnings()...)
	}
}
