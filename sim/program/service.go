package program

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"trial/internal/supervisor"
	"trial/sim/guest"
)

// Restart says after which ends a program starts again. The values are those of Compose.
type Restart string

// The policies for restarts.
const (
	Always    Restart = "always"
	OnFailure Restart = "on-failure"
	Never     Restart = "no" // it starts again only after a fault has ended it
)

// Service describes a program that runs on machines of its own.
type Service struct {
	Name  string
	Names []string // of its machines
	Dir   string   // the working directory, absolute
	// Hostnames are the host names of the first machines, in virtual time. Further machines have their own names.
	Hostnames []string
	// Root, unless it is nil, has the files of an image. Its machines need virtual time, and get no variables of this process.
	Root *supervisor.Root
	// Command returns the arguments and the environment for a machine.
	Command func(m *Machine) (args, env []string)
	// Volumes are the directories whose files outlast a restart. They may be relative to Dir.
	Volumes []string
	// Files are further files, by name; see Machine.File. In virtual time a name may also be an absolute path.
	Files map[string][]byte
	// Port is the port at which other machines reach the service, or 0.
	Port    int
	Restart Restart
	// MostRestarts limits OnFailure, unless it is zero.
	MostRestarts int
	StopSignal   Signal        // SIGTERM if it is zero
	Grace        time.Duration // from StopSignal to SIGKILL; 30 seconds if it is zero
	// After are the conditions for the first start.
	After []Need
	// A machine is ready when it listens at Port, has printed ReadyLine, and ReadyCommand has succeeded on it, as far as these
	// are set. That of a Job is ready when it has succeeded.
	ReadyLine    *regexp.Regexp
	ReadyCommand func(m *Machine) []string
	Job          bool
	// HealthCommand, if it is not nil, runs as Health says.
	HealthCommand func(m *Machine) []string
	Health        HealthCheck
	// Dependency keeps its machines out of the fault target "service".
	Dependency bool
	// GuessedPort says that the program may not listen at Port. It gets no variables with it, and is ready without it after a while.
	GuessedPort bool
	// OwnLocalhost says that localhost reaches only the machine itself, as in a container.
	OwnLocalhost bool
	// KnowsBrokers leaves out the BrokerVariables.
	KnowsBrokers bool

	machines []*Machine
	needed   bool // by another service
}

// Add starts a service.
func (w *World) Add(s *Service) (err error) {
	s.Grace, s.StopSignal = cmp.Or(s.Grace, guest.StopGrace), cmp.Or(s.StopSignal, terminate)
	for _, n := range s.After {
		n.needed = true
	}
	for _, name := range s.Names {
		_, err = w.AddMachine(s, name)
		if err != nil {
			return err
		}
	}
	w.services = append(w.services, s)
	return nil
}

// AddMachine starts a further replica of a service, with empty volumes.
func (w *World) AddMachine(s *Service, name string) (*Machine, error) {
	m := &Machine{Node: &Node{w: w, name: name}, Service: s, Replica: len(s.machines) + 1}
	m.machine = m
	err := w.add(m.Node, !s.Dependency)
	if err == nil {
		m.computer, err = w.computers.add(m)
	}
	if err != nil {
		return nil, err
	}
	s.machines = append(s.machines, m)
	return m, nil
}

// hostname returns the entry of Service.Hostnames, or "".
func (m *Machine) hostname() string {
	if m.Replica > len(m.Service.Hostnames) {
		return ""
	}
	return m.Service.Hostnames[m.Replica-1]
}

// Serve makes a job a service that is ready while it runs.
func (s *Service) Serve() {
	s.Job = false
	for _, m := range s.machines {
		m.whileRunning(0, m.probe)
	}
}

// Machines returns the machines of the service.
func (s *Service) Machines() []*Machine { return s.machines }

// Ready reports whether all machines are ready.
func (s *Service) Ready() bool {
	return !slices.ContainsFunc(s.machines, func(m *Machine) bool { return !m.Ready() })
}

// Pick returns the n-th machine in turn that is ready and does not stop, as a load balancer does. If there is none, it
// returns any.
func (s *Service) Pick(n int) *Machine {
	ready := slices.DeleteFunc(slices.Clone(s.machines), func(m *Machine) bool { return !m.ready || m.stopping })
	if len(ready) == 0 {
		ready = s.machines
	}
	return ready[n%len(ready)]
}

// Exit is the end of a program that no fault has caused.
type Exit struct {
	At     time.Duration
	Status supervisor.Status
}
