package bubble

import (
	"context"
	"fmt"
	"time"

	"trial/internal/text/phrase"
	"trial/sim/cluster/world"
	"trial/sim/internal/process"
)

// Service is a function that runs as processes on its own machines. Faults kill, pause and restart it, as they do
// brokers.
type Service struct {
	c    *Cluster
	name string
	run  func(ctx context.Context, m *Machine) error

	// Used only by the driver.
	replicas []*replica
	over     bool // no process starts any more
	exits    []Exit
	survived int      // faults that could not end or pause goroutines
	locks    []string // that killed processes held
}

// Exit records that a process exited on its own, not because of a fault.
type Exit struct {
	At      time.Duration // virtual time since the start
	Machine string
	Err     error // result of the service's function
}

// Service runs a function as a service on new client nodes, name-1 to name-N for N instances. Each instance is a
// simulated process, made up of the goroutine that calls run and all goroutines started from it. You can start services
// at any time before the function passed to Run returns.
//
//   - A kill or power failure ends all the process's goroutines immediately, without running deferred calls. It resets
//     the process's connections, closes its files and releases its file locks. When the fault ends, a new process calls
//     run again.
//   - A pause stops all its goroutines and timers.
//   - A graceful shutdown cancels ctx and delivers SIGTERM to signal.Notify. The process is killed if it doesn't return
//     within 30 seconds.
//   - If run returns an error, the process restarts after one second. The delay doubles with each failure, up to 30
//     seconds, until a process stays up for a minute.
//   - os.Exit and log.Fatal end the process as if run had returned. With plain go test, they end the test.
//   - If run returns nil without being shut down, the instance has finished.
//
// Keep state that must survive a crash outside run, in the test's variables. run connects through m, and must not use m
// after returning. With simrun test, net.Dial and net.Listen use m automatically. A panic ends the test as usual.
//
// Only the deterministic runtime (simtest.Live, simrun test) can kill or pause goroutines. Without it, a kill cancels
// ctx and permanently disconnects the process, and the new process starts alongside the old goroutines.
// [Service.Warnings] reports this.
//
// Service panics if a machine name is invalid or already in use.
func (c *Cluster) Service(name string, replicas int, run func(ctx context.Context, m *Machine) error) *Service {
	s := &Service{c: c, name: name, run: run}
	var err error
	c.act(&err, func() {
		for i := range replicas {
			if err = s.add(fmt.Sprintf("%s-%d", name, i+1)); err != nil {
				return
			}
		}
		c.d.services = append(c.d.services, s)
	})
	if err != nil && c.Context().Err() == nil {
		panic(fmt.Sprintf("bubble: service %q: %v", name, err))
	}
	return s
}

// add adds and starts a machine.
func (s *Service) add(name string) (err error) {
	n := &node{c: s.c, d: s.c.d, name: name, taken: map[string]*listener{}}
	n.rep = &replica{s: s, n: n}
	n.index, err = s.c.d.live.AddGuest(world.Guest{Name: name, Program: n, Service: true})
	if err != nil {
		return err
	}
	s.replicas = append(s.replicas, n.rep)
	s.c.addNode(n)
	return nil
}

// Name returns the name of the service.
func (s *Service) Name() string { return s.name }

// Machines returns the names of its machines.
func (s *Service) Machines() []string {
	var names []string
	for _, r := range s.replicas {
		names = append(names, r.n.name)
	}
	return names
}

// Exits returns the processes that exited on their own: run returned, or called runtime.Goexit.
func (s *Service) Exits() (exits []Exit) {
	s.c.read(func() { exits = append(exits, s.exits...) })
	return exits
}

// Stopping returns the machines whose processes are still shutting down.
func (s *Service) Stopping() (machines []string) {
	s.c.read(func() {
		for _, r := range s.replicas {
			if r.stopping && r.proc != nil {
				machines = append(machines, r.n.name)
			}
		}
	})
	return machines
}

// Warnings returns one line for each way in which this service's faults differed from a real process crash. Include
// them in reports.
func (s *Service) Warnings() (lines []string) {
	s.c.read(func() {
		if s.survived > 0 {
			lines = append(lines, fmt.Sprintf("%s: goroutines kept running, without a network, after %s; only the deterministic runtime stops them", s.name, phrase.Count(s.survived, "fault")))
		}
		if why := s.c.d.stats.warning(); why != "" && s == s.c.d.services[0] { // it concerns all services
			lines = append(lines, why)
		}
		for _, l := range s.locks {
			lines = append(lines, fmt.Sprintf("%s: a killed process held a lock that others may wait for: %s", s.name, l))
		}
	})
	return lines
}

// Caller returns the machine whose service started the calling goroutine, or "" for any other goroutine.
func (c *Cluster) Caller() string {
	if p := c.callingProcess(); p != nil {
		return p.r.n.name
	}
	return ""
}

// CallerEnded returns the time at which the calling goroutine's process was terminated, or 0 if it is alive. Only the
// standard Go runtime lets a goroutine outlive its process.
func (c *Cluster) CallerEnded() time.Duration {
	if p := c.callingProcess(); p != nil {
		return time.Duration(p.ended.Load())
	}
	return 0
}

// LastCall returns the last time that a service wrote to a simulated server other than a broker, or 0.
func (c *Cluster) LastCall() time.Duration { return time.Duration(c.d.called.Load()) }

// callingProcess returns the process of the calling goroutine, or nil.
func (c *Cluster) callingProcess() *incarnation {
	v, _ := c.callers.Load(process.Current())
	p, _ := v.(*incarnation)
	return p
}
