package simtest

import (
	"slices"
	"time"

	"trial/sim/cluster/run"
	"trial/sim/linux/clientlink"
	"trial/sim/linux/exits"
	"trial/sim/simtest/internal/testrun"
)

// overtime is the state of a run with a SparedStop. Its methods accept nil, for other runs.
type overtime struct {
	testrun.SparedStop
	stop  exits.Stop
	begun chan struct{}
}

func newOvertime(s *testrun.SparedStop) *overtime {
	if s == nil {
		return nil
	}
	return &overtime{SparedStop: *s, begun: make(chan struct{})}
}

func (o *overtime) begins() <-chan struct{} {
	if o == nil {
		return nil
	}
	return o.begun
}

func (o *overtime) isAhead() bool {
	select {
	case <-o.begins():
		return false
	default:
		return true
	}
}

// noteOverdue is bubble.Config.OnOverdue.
func (c *live) noteOverdue(service, machine string) (spare bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	stop, o := exits.Stop{Began: time.Duration(c.stage.Now()) - clientlink.StopGrace, Service: service, Machine: machine}, c.overtime
	spare = o != nil && o.Index == len(c.seen.Overdue)
	c.seen.Overdue = append(c.seen.Overdue, stop)
	if spare {
		stop.Idle = o.Idle
		o.stop = stop
		if c.situation != nil {
			c.situation.Quiet()
		}
		close(o.begun)
	}
	return spare
}

// awaitStops lets the shutdowns of a fault scenario finish, because only the end of its grace period shows one that hangs.
func (c *live) awaitStops() {
	defer c.yieldToOvertime()
	for c.situation != nil && len(c.stopping()) > 0 && c.overtime.isAhead() {
		c.judge(c.runFor(step))
	}
}

// yieldToOvertime keeps the function of the test from ending the faults, and from closing what the services need.
func (c *live) yieldToOvertime() {
	if !c.overtime.isAhead() {
		<-c.ctx.Done()
	}
}

// stopping returns the machines of Live that are in a clean stop. The caller must not own the simulation.
func (c *live) stopping() (machines []string) {
	for _, v := range c.hosted() {
		if s, ok := v.(*Service); ok {
			machines = append(machines, s.Stopping()...)
		}
	}
	return machines
}

// judgeStop takes the place of the kill. It returns nil unless the stop hangs.
func (c *live) judgeStop() *exits.Warning {
	o, stack := c.overtime, []string(nil)
	await := func(meanwhile func(*run.Stage)) func(time.Duration, func() bool) bool {
		return func(limit time.Duration, done func() bool) bool {
			for end := c.Now() + limit; c.Now() < end && c.ended() == nil; time.Sleep(10 * time.Second) {
				if done() {
					return true
				}
				_ = c.b.Do(meanwhile) // the loop notices the end of the run
			}
			stack = c.test.StacksBelow(c.mainGoroutine(o.stop.Machine))
			return done()
		}
	}
	x := exits.Overtime{Await: await(c.repeatLatest), Rest: await(func(*run.Stage) {}), EndFaults: c.endFaults,
		Ended: func() bool { return !slices.Contains(c.stopping(), o.stop.Machine) },
		FaultsLast: func() (lasts bool) {
			_ = c.b.Do(func(*run.Stage) { lasts = c.situation != nil && c.situation.Lasts(c.Now()) })
			return lasts
		},
	}
	_ = c.b.Do(func(*run.Stage) { x.Timeout, x.Slack = c.saw.Tap.Timeout(), c.saw.Pace.Slack() })
	w := x.Judge(o.stop)
	if w == nil || c.ended() != nil {
		return nil
	}
	w.Stack = stack
	return w
}

// repeatLatest sends a record to each partition of the load, because many loops notice their stop only with the next one.
func (c *live) repeatLatest(s *run.Stage) {
	for _, f := range c.feeds {
		for partition := range s.Partitions(f.topic) {
			f.p.p.Send(f.topic, partition, keyBytes(f.latest.key), []byte(f.latest.value))
		}
	}
}

// mainGoroutine returns the id of the goroutine that has last called the function of a service on a machine, or "".
func (c *live) mainGoroutine(machine string) string {
	id, _ := c.mains.LoadOrStore(machine, "")
	return id.(string)
}
