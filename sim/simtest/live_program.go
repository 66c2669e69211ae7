package simtest

import (
	"regexp"

	"trial/internal/testcache"
	"trial/sim/bubble"
)

// Program is a program in any language that runs on machines of its own; see LiveCluster.Program.
type Program struct {
	c *LiveCluster
	p *bubble.Program
}

// Program starts a command as a service, on the machines billing-1 to billing-3 for the name billing and three replicas. It
// runs unmodified and in virtual time, as with simrun try, so it may be Java, Python, or Go with cgo. It needs Linux.
//
// The command may be a main package of Go: its folder, as in "../cmd/billing", or "go", "run" with flags. It is built once, in its own
// module, and a failure names the lines of its code. A kill erases its package variables, unlike those of a Service.
//
// The program reaches the servers that the test function has started, such as an httptest.Server, at their addresses.
//
// The program finds the brokers in KAFKA_BOOTSTRAP_SERVERS and in place of {{brokers}} in its arguments. Arguments such as
// NAME=VALUE before the command are variables. What it writes to files is lost at a restart.
func (c *LiveCluster) Program(name string, replicas int, command ...string) *Program {
	if runDir == "" { // see prepare
		testcache.Avoid()
	}
	n := c.size(copiesKey+" "+name, replicas)
	c.script.call(c.Cluster, "Program %s with %d replicas", name, n)
	p, err := c.live.b.Program(name, n, command...)
	c.askForBuild(err)
	c.must(err)
	c.watchRaces(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.services = append(c.services, p)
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
