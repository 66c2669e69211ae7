package linux

import (
	"cmp"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"time"

	"trial/sim/linux/clientlink"
	"trial/sim/linux/supervisor"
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
	// JavaArchive, unless it is nil, returns the options that make or use an archive of classes, or "". It needs virtual time.
	JavaArchive func(m *Machine) string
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
	// MemoryLimit, unless it is zero, is the number of bytes above which a machine is killed. It needs virtual time.
	MemoryLimit int64
	// Passwords, if it is not nil, returns what may be the password with which a machine logs in to brokers.
	Passwords func(m *Machine) iter.Seq[string]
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
	// AnyPort stands for an unknown Port. A machine is ready when it has opened its last port, or without one after a while.
	AnyPort bool
	// OwnLocalhost says that localhost reaches only the machine itself, as in a container.
	OwnLocalhost bool
	// Code, unless it is nil, lets agents watch the code of the user. It needs virtual time.
	Code *CodeSetting
	// KnowsBrokers leaves out the BrokerVariables.
	KnowsBrokers bool

	Probes Probes
	HTTP   HTTPCodec // required for HTTP and gRPC actions; it also gives refused calls their reason phrase
	// Arguments completes the command of an action for a machine.
	Arguments func(m *Machine, command []string) []string
	// AsPod gives the restarts after crashes the back-off of the kubelet.
	AsPod bool
	// Previous, unless it is nil, is the release with which the machines start. A Rollout changes it as Strategy says.
	Previous *Release
	Strategy Strategy

	onPrevious bool // for further machines
	added      int  // machines, also those that were removed
	machines   []*Machine
	needed     bool // by another service
	code       serviceCode
}

// Add starts a service.
func (w *World) Add(s *Service) (err error) {
	s.Grace, s.StopSignal = cmp.Or(s.Grace, clientlink.StopGrace), cmp.Or(s.StopSignal, terminate)
	s.onPrevious = s.Previous != nil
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
	m.machine, m.previous, m.nextPrevious, m.backOff.OfKubelet = m, s.onPrevious, s.onPrevious, s.AsPod
	err := w.add(m.Node, !s.Dependency)
	if err == nil {
		m.computer, err = w.computers.add(m)
	}
	if err != nil {
		return nil, err
	}
	s.machines, s.added = append(s.machines, m), s.added+1
	return m, nil
}

// NextName returns the name for a further machine.
func (s *Service) NextName() string { return fmt.Sprint(s.Name, "-", s.added+1) }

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

// Pick returns the n-th machine in turn that is available, as a load balancer does. If there is none, it returns any.
func (s *Service) Pick(n int) *Machine {
	ready := slices.DeleteFunc(slices.Clone(s.machines), func(m *Machine) bool { return !m.Available() })
	if len(ready) == 0 {
		ready = s.machines
	}
	return ready[n%len(ready)]
}

// Exit is the end of a program that no fault has caused.
type Exit struct {
	Began, At time.Duration
	Status    supervisor.Status
	// Cause says why a probe has stopped the program, or is "".
	Cause string
}

// Failed reports whether the exit is a crash.
func (e Exit) Failed() bool { return e.Cause != "" || !e.Status.OK() }

func (e Exit) String() string {
	if e.Cause != "" {
		return "a stop, because " + e.Cause
	}
	return e.Status.String()
}
