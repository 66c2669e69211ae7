package bubble

import (
	"context"
	"fmt"
	"time"

	"trial/internal/process"
	"trial/sim/cluster"
)

// Service is a program of the user that runs on machines of its own. Faults end, pause and restart
// it as they do with brokers.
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

// Exit is the end of a process that no fault has caused.
type Exit struct {
	At      time.Duration // virtual time since the start
	Machine string
	Err     error // result of the service's function
}

// Service starts run on new client nodes, name-1 to name-N for N replicas, each in a process of its own.
// The process consists of the goroutine that calls run and of all goroutines that these start. It is
// possible to start services at any time before the function of Run returns.
//
// The life of a node is the life of its process:
//
//   - A kill or a power failure ends all goroutines at that instant, without their deferred functions. It
//     resets the connections, closes the files that the process has opened, and releases its file locks. When the fault
//     ends, a new process calls run again.
//   - A pause stops all goroutines and timers until it ends.
//   - A clean stop cancels ctx, and sends SIGTERM to signal.Notify. The process has 30 seconds to return; after that it is killed.
//   - If run returns an error, the process has failed. It starts again after one second. This time doubles
//     with each failure, up to 30 seconds, until a process has run for a minute.
//   - os.Exit and log.Fatal end the process as a return of run does. With plain go test they end the test.
//   - If run returns nil although no fault has stopped it, the work of this machine is done.
//
// State that must survive a crash belongs outside of run, in variables of the test. run connects through m,
// and must not use m after it has returned. With simrun test, net.Dial and net.Listen use m by themselves. A panic ends
// the test as usual.
//
// Go itself cannot end or pause goroutines; the deterministic runtime of simtest.Live and simrun test can. Without it a kill cancels ctx and
// takes away the network of the process for good. The new process starts beside the old goroutines.
// Service.Warnings reports this.
//
// Service panics if the name of a machine is in use or not valid.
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
	n.index, err = s.c.d.live.AddGuest(cluster.Guest{Name: name, Program: n, Service: true})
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

// Exits returns the processes that ended by themselves: run returned, or called runtime.Goexit.
func (s *Service) Exits() (exits []Exit) {
	s.c.read(func() { exits = append(exits, s.exits...) })
	return exits
}

// Stopping returns the machines whose processes were asked to stop, and still run.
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

// Warnings returns one line for each way in which faults of this service were not like the crash of a real
// process. Reports should contain them.
func (s *Service) Warnings() (lines []string) {
	s.c.read(func() {
		if s.survived > 0 {
			lines = append(lines, fmt.Sprintf("%s: goroutines continued after %d kills and pauses, without a network; only the deterministic runtime ends them", s.name, s.survived))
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

// Caller returns the machine whose service has started the calling goroutine. It is empty for other goroutines.
func (c *Cluster) Caller() string {
	if p := c.callingProcess(); p != nil {
		return p.r.n.name
	}
	return ""
}

// CallerEnded returns when the process of the calling goroutine has ended, or 0. Only Go's own runtime lets such a goroutine run.
func (c *Cluster) CallerEnded() time.Duration {
	if p := c.callingProcess(); p != nil {
		return time.Duration(p.ended.Load())
	}
	return 0
}

// LastCall returns when a service has last written to a simulated server that is no broker, or 0.
func (c *Cluster) LastCall() time.Duration { return time.Duration(c.d.called.Load()) }

// callingProcess returns the process of the calling goroutine, or nil.
func (c *Cluster) callingProcess() *incarnation {
	v, _ := c.callers.Load(process.Current())
	p, _ := v.(*incarnation)
	return p
}
