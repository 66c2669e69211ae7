package simtest

import (
	"regexp"
	"time"

	"trial/sim/bubble"
	"trial/sim/service/promise"
)

// Program is a program in any language that runs on machines of its own; see LiveCluster.Program.
type Program struct {
	c *LiveCluster
	p *bubble.Program
}

// Program starts a command as a service, on the machines billing-1 to billing-3 for the name billing and three replicas. It
// runs unmodified and in virtual time, as with simrun try, so it may be Java, Python, or Go with cgo. It needs Linux.
//
// The program finds the brokers in KAFKA_BOOTSTRAP_SERVERS and in place of {{brokers}} in its arguments. Arguments such as
// NAME=VALUE before the command are variables. What it writes to files is lost at a restart.
func (c *LiveCluster) Program(name string, replicas int, command ...string) *Program {
	n := c.size(copiesKey+" "+name, replicas)
	c.script.call(c.Cluster, "Program %s with %d replicas", name, n)
	p, err := c.live.b.Program(name, n, command...)
	c.must(err)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.live.services = append(c.live.services, p)
	return &Program{c, p}
}

// Lines returns the lines of the program's output that match a regular expression from now on, as effects. The id of an effect
// is the first group of the expression, or else the line.
func (p *Program) Lines(pattern string) *Effects {
	re, err := regexp.Compile(pattern)
	p.c.must(err)
	e := p.c.Effects(p.p.Name() + " " + pattern)
	p.p.OnLine(func(machine, line string) {
		m := re.FindStringSubmatch(line)
		if len(m) > 1 {
			line = m[1]
		}
		if m != nil {
			e.add(line, machine)
		}
	})
	return e
}

// hosted is a Service or a Program.
type hosted interface {
	Name() string
	Machines() []string
	Exits() []bubble.Exit
}

// NoCrashLoop reports a failure if a machine crashes again and again after Calm. It watches the services for three minutes.
func (c *LiveCluster) NoCrashLoop() {
	c.rests(promise.NoCrashLoop, func(services []hosted) *promise.Failure {
		return promise.CrashLoop(string(promise.NoCrashLoop), crashesOf(services), c.live.calmed)
	})
}

// crashesOf returns the failures of services that no fault has caused. The caller must not own the simulation.
func crashesOf(services []hosted) (crashes []promise.Crash) {
	for _, s := range services {
		for _, e := range s.Exits() {
			if e.Err != nil {
				crashes = append(crashes, promise.Crash{At: e.At, Machine: e.Machine, Why: e.Err.Error()})
			}
		}
	}
	return crashes
}

// NoEndlessRebalancing reports a failure if a group rebalances again and again after Calm, or if machines keep fencing each other
// with one transactional.id or group.instance.id. It watches the services for three minutes.
func (c *LiveCluster) NoEndlessRebalancing() {
	c.rests(promise.NoEndlessRebalancing, func(services []hosted) *promise.Failure {
		defer c.own()()
		machines := 0
		for _, s := range services {
			machines += len(s.Machines())
		}
		return c.live.saw.EndlessRebalancing(string(promise.NoEndlessRebalancing), c.live.calmed, machines)
	})
}

// rests waits until a promise of rest is broken, or until the services have been watched for long enough.
func (c *LiveCluster) rests(kind promise.Kind, broken func([]hosted) *promise.Failure) {
	where := c.where()
	c.script.call(c.Cluster, "%s", kind)
	for end := max(c.live.calmed+promise.RestTime, c.Now()); ; c.judge(c.live.sleep(time.Second)) {
		if f := broken(c.hosted()); f != nil {
			c.failed(failure{string(kind) + " " + where, c.now(), where + ": " + f.Text()})
			return
		} else if c.Now() >= end {
			return
		}
	}
}
