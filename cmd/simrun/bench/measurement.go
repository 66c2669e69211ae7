package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/host/clients"
)

// measurement is one workload on one target. Each of its clients has an event loop of its own.
type measurement struct {
	*Workload
	o      *Options
	target *target
	length time.Duration
	ctx    context.Context
	fail   context.CancelCauseFunc // any goroutine may call it

	topic      string
	mayExist   bool
	noIDs      bool // the brokers have no topic ids
	partitions int32
	replicas   int
	leaders    map[int32][]int32 // the partitions of each broker
	ledger     *Ledger
	pools      []*clients.Pool

	began  time.Time
	before usage
	sample Sample
}

// longest is the length of the longest workload, as a multiple of Options.For.
const longest = 4

func newMeasurement(ctx context.Context, s *session, t *target, w *Workload, length time.Duration) *measurement {
	m := &measurement{Workload: w, o: &s.Options, target: t, length: length, topic: fmt.Sprint(s.Prefix, s.topics, "-", w.Name),
		partitions: partitions, replicas: min(w.replicas, t.Brokers)}
	if w.many {
		m.partitions = int32(s.Partitions)
	}
	m.ctx, m.fail = t.whileRunning(ctx, 3*longest*length+s.Wait) // there are also the times to fill and to verify
	m.sample = Sample{Workload: w.Name, Target: t.Name, Replicas: m.replicas}
	return m
}

func (m *measurement) run() error {
	defer m.fail(nil)
	defer m.closeClients()
	if m.target.Kind == kindFloor {
		return m.explain(m.floor())
	}
	if err := m.createTopic(); err != nil {
		return fmt.Errorf("topic %s: %w", m.topic, m.explain(err))
	}
	return m.explain(m.Workload.run(m))
}

// explain adds the reason for which the measurement has ended early to the error that followed from it.
func (m *measurement) explain(err error) error {
	switch cause := context.Cause(m.ctx); {
	case err == nil || cause == nil || errors.Is(err, cause):
		return err
	case errors.Is(cause, errLate) && !errors.Is(err, context.Canceled):
		return fmt.Errorf("%w: %w", cause, err)
	default:
		return cause
	}
}

func (m *measurement) beforeRead() {
	if m.o.BeforeRead != nil {
		m.o.BeforeRead(m.ledger)
	}
}

// quota returns how many records may be written.
func (m *measurement) quota() int64 { return int64(m.o.Disk) / int64(m.replicas*m.storedSize()) }

// open makes a client in a new event loop, and waits until it is connected to all leaders.
func (m *measurement) open(role string, open func(h engine.Host, cfg client.Config) (*client.Cluster, error)) (*clients.Pool, error) {
	pool, err := clients.Start(m.target.addrs, m.target.props, nil)
	if err != nil {
		return nil, err
	}
	m.pools = append(m.pools, pool)
	var c *client.Cluster
	err = pool.Open("simrun-bench-"+role, func(h engine.Host, cfg client.Config) (err error) {
		cfg.IDsFromNames, cfg.RetryBackoff = m.noIDs, 10*clock.Millisecond
		if c, err = open(h, cfg); err == nil {
			c.Want(m.topic)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return pool, pool.Await(m.ctx, func() bool {
		ready := true
		for p := range m.partitions {
			leader, _, known := c.Leader(m.topic, p)
			if !known {
				c.RequestUpdate()
				return false
			}
			ready = c.Ready(leader) && ready
		}
		return ready
	})
}

func (m *measurement) closeClients() {
	for _, p := range m.pools {
		p.Close()
	}
	m.pools = nil
}

// await waits for n signals.
func (m *measurement) await(signals <-chan struct{}, n int) error {
	for range n {
		select {
		case <-signals:
		case <-m.ctx.Done():
		}
	}
	return context.Cause(m.ctx)
}

// usage is CPU time in seconds.
type usage struct{ brokers, client, busy, all float64 }

func (t *target) cpuSeconds() (sum float64) {
	for _, p := range t.procs {
		sum += cpuSeconds(p.cmd.Process.Pid)
	}
	return sum
}

func (t *target) usage() (u usage) {
	u.brokers, u.client = t.cpuSeconds(), cpuSeconds(os.Getpid())
	u.busy, u.all = machineSeconds()
	return u
}

// begin starts the clocks.
func (m *measurement) begin() {
	for _, p := range m.target.procs {
		resetPeakMemory(p.cmd.Process.Pid)
	}
	m.before, m.began = m.target.usage(), time.Now()
}

// stopClock ends the time that counts for the rate.
func (m *measurement) stopClock(records int64) {
	m.sample.Records, m.sample.Seconds = records, time.Since(m.began).Seconds()
}

// stopCPU ends the time that counts for CPU time and memory.
func (m *measurement) stopCPU() {
	u, b, s := m.target.usage(), m.before, &m.sample
	s.BrokerCPU, s.ClientCPU = u.brokers-b.brokers, u.client-b.client
	if u.all > b.all {
		s.OtherLoad = max(0, u.busy-b.busy-s.BrokerCPU-s.ClientCPU) / (u.all - b.all)
	}
	for _, p := range m.target.procs {
		s.Memory += peakMemory(p.cmd.Process.Pid)
	}
}
