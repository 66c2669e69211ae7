package simtest

import (
	"regexp"

	"trial/internal/machine/testcache"
	"trial/sim/bubble"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testrun"
)

// Program is a running external program; see [LiveCluster.Program].
type Program struct {
	c *LiveCluster
	p *bubble.Program
}

// Program runs a command as a service, in real processes and virtual time, as "simrun try" does. The program needs no
// changes, and may be written in Java, Python or Go with cgo. It requires Linux. This starts two instances, billing-1
// and billing-2:
//
//	c.Program("billing", 2, "BANK_URL="+bank.URL, "../cmd/billing", "-brokers={{brokers}}")
//
// Leading NAME=VALUE arguments set environment variables. The broker addresses replace {{brokers}} in the arguments,
// and are also in KAFKA_BOOTSTRAP_SERVERS.
//
// For a Go main package, pass its directory, or "go", "run" followed by build flags and the directory. The package is
// built once, in its own module, and failures point to its source lines. Unlike with a Service, a kill resets its
// package variables.
//
// The program starts in the test's directory. With the deterministic runtime, it can reach servers that the test
// function started, such as an httptest.Server, at their own addresses. Files that it writes are lost on restart. After
// a panic it is restarted, and the report shows the panic and its line. Exit status 0 means that the instance has
// finished.
func (c *LiveCluster) Program(name string, replicas int, command ...string) *Program {
	if child.RunDir == "" { // see child.NewProcesses
		testcache.Avoid()
	}
	n := c.size(testrun.CopiesKey+" "+name, replicas)
	c.call("Program %s with %d replicas", name, n)
	p, err := c.live.b.Program(name, n, command...)
	c.live.askForBuild(err)
	c.must(err)
	c.live.watchRaces(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.services = append(c.services, p)
	return &Program{c, p}
}

// Lines treats each output line that matches the regular expression as a side effect, from now on. The effect's id is
// the first capture group, or the whole line if there is none.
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
