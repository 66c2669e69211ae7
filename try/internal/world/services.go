package world

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/program"
	"trial/sim/program/supervisor"
	"trial/sim/service"
	"trial/try/internal/spec"
	"trial/try/internal/stores"
)

// StartLimit is how long the services may take to become ready, beside the times of their health checks.
const StartLimit = 5 * time.Minute

// AddServices adds the machines of all services.
func (w *World) AddServices() error {
	w.outcome.Notes = append(w.outcome.Notes, w.Spec.Notes...)
	if p := w.Spec.Project; p != nil {
		w.Programs.SetDomains(p.Networks())
	}
	for _, v := range w.Spec.Services {
		s := &program.Service{Name: v.Name, Names: v.Machines(), Dir: v.Dir, Volumes: v.Volumes, Port: v.Port, Dependency: v.Single, Job: v.Job,
			Restart: v.Restart, MostRestarts: v.MostRestarts, StopSignal: v.StopSignal, Grace: v.Grace, ReadyLine: v.ReadyLine, Health: v.Health}
		s.Root, s.MemoryLimit, s.Passwords = w.rootOf(v), v.MemoryLimit, w.passwords
		s.Command = func(m *program.Machine) ([]string, []string) {
			env := w.Environment(v, m)
			return spec.WithVariables(w.Spec.Expand(m, v.On(m).CommandLine(s.Code != nil && !w.RealTime)), env), env
		}
		if c := v.Composed; c != nil {
			s.GuessedPort, s.OwnLocalhost, s.KnowsBrokers = v.GuessedPort, c.NetworkMode != "host", w.Spec.Project.Cluster.Brokers > 0
			if c.Hostname != "" { // replicas beyond those of the file stand for production, where names differ
				s.Hostnames = slices.Repeat([]string{c.Hostname}, min(c.GetScale(), len(s.Names)))
			}
		}
		if v.ReadyCommand != nil {
			s.ReadyCommand = func(m *program.Machine) []string { return w.Spec.Expand(m, v.ReadyCommand) }
		}
		if v.HealthCommand != nil {
			s.HealthCommand = func(m *program.Machine) []string {
				if own := v.On(m).HealthCommand; own != nil {
					return s.Arguments(m, own)
				}
				return s.Arguments(m, v.HealthCommand)
			}
		}
		for _, d := range v.DependsOn {
			s.After = append(s.After, program.Need{Service: w.Services[d.Name], Condition: d.Condition, Optional: d.Optional})
		}
		s.Files = w.Archives[v.Name]
		if !w.MakesArchives && !w.Unwatched {
			s.Code = v.Watch()
		}
		w.addPlatform(s, v)
		if w.MakesArchives && (v.IsJava() || v.Previous != nil && v.Previous.IsJava()) {
			s.Names, s.Volumes = s.Names[:1], append(slices.Clone(s.Volumes), archiveVolume)
		}
		if err := w.Programs.Add(s); err != nil {
			return err
		}
		w.Services[v.Name], w.Machines = s, append(w.Machines, s.Machines()...)
	}
	w.addProjectNames()
	return nil
}

// AwaitReady waits until all machines are ready. It ends the run if one of them does not get there.
func (w *World) AwaitReady() {
	limit := StartLimit + w.probeTime()
	for _, v := range w.Spec.Services {
		if v.HealthCommand != nil {
			limit += v.Health.Longest()
		}
	}
	ready := w.Await(limit, func() bool {
		w.CheckStarts(false)
		w.findConsumer()
		return w.Ready()
	})
	if i := slices.IndexFunc(w.Machines, isStarting); !ready && i >= 0 {
		m := w.Machines[i]
		w.broken([]string{m.Name()}, "%s is not ready after %v: %s", m.Name(), limit, notReady(m))
	}
	for _, m := range w.Machines {
		if health, _ := m.Health(); health == program.Unhealthy && !w.Over() {
			w.note(trouble(m))
		}
	}
}

// findConsumer tells a consumer with restart "no" from a job: no other service is on trial, and the load has a reader.
func (w *World) findConsumer() {
	if len(w.OnTrial()) > 0 || slices.ContainsFunc(w.Spec.Loads, func(l *spec.Load) bool { return l.Topic == "" || w.Witness.Unread(l.Topic) }) {
		return
	}
	for _, v := range w.Spec.Services {
		if s := w.Services[v.Name]; s.Job && len(w.Spec.Awaited(v)) == 0 && s.Machines()[0].Running() {
			s.Serve()
		}
	}
}

// isStarting reports whether a machine can still become ready, or its health check has no result yet.
func isStarting(m *program.Machine) bool {
	health, _ := m.Health()
	return !m.Done() && (!m.Ready() || m.Service.HealthCommand != nil && health == program.Undecided)
}

// Ready reports whether no machine is starting.
func (w *World) Ready() bool { return !slices.ContainsFunc(w.Machines, isStarting) }

// A program may end mostStarts times before any record has had an effect. A job may try mostAttempts times.
const mostStarts, mostAttempts = 4, 10

// CheckStarts ends the run if a program cannot start, or ends at every start. working says that records have had effects.
func (w *World) CheckStarts(working bool) {
	for _, m := range w.Machines {
		if need := m.Awaited(); need != nil && need.FailedAt() != nil {
			_, err := need.FailedAt().Health()
			w.AbortIfLacking(need.FailedAt(), "its health check", err)
			w.broken([]string{need.FailedAt().Name()}, "%s cannot start, because %s", m.Name(), trouble(need.FailedAt()))
		}
	}
	for _, m := range w.Machines {
		s, n := m.Service, len(m.Exits)
		switch {
		case n == 0:
		case m.Failed() && (working || w.isOptional(s)):
			w.note(trouble(m))
		case m.Failed():
			w.broken([]string{m.Name()}, "%s", trouble(m))
		case m.Done() || working || s.MostRestarts > 0:
		case s.Job && n >= mostAttempts, !s.Job && n >= mostStarts && w.failsAlone(m):
			w.broken([]string{m.Name()}, "%s has ended at each of its %d starts, last with %v", m.Name(), n, m.Exits[n-1])
		}
	}
}

// isOptional reports whether others depend on a service, and none requires it.
func (w *World) isOptional(s *program.Service) (optional bool) {
	for _, m := range w.Machines {
		for _, need := range m.Service.After {
			if need.Service == s && !need.Optional {
				return false
			}
			optional = optional || need.Service == s
		}
	}
	return optional
}

// failsAlone reports whether the last start of a program has ended although its dependencies were up. With service_started it
// may rely on restarts until they are.
func (w *World) failsAlone(m *program.Machine) bool {
	for _, need := range m.Service.After {
		if slices.ContainsFunc(need.Machines(), func(d *program.Machine) bool { return isStarting(d) || d.ReadyAt > m.Exits[len(m.Exits)-2].At }) {
			return false
		}
	}
	return true
}

// trouble describes a machine that is unhealthy or does not start again.
func trouble(m *program.Machine) string {
	health, err := m.Health()
	switch n := len(m.Exits); {
	case health == program.Unhealthy:
		return fmt.Sprintf("%s is unhealthy; its last check: %v", m.Name(), err)
	case n == 0:
		return m.Name() + " has not started"
	case m.Service.Job && n == 1:
		return fmt.Sprintf("the job %s has failed: %v", m.Name(), m.Exits[0].Status)
	default:
		return fmt.Sprintf("%s has ended with %v after %s, and its restart policy allows no more", m.Name(), m.Exits[n-1], phrase.Count(m.Starts, "start"))
	}
}

var conditionWords = map[program.Condition]string{
	program.IsReady: "is ready", program.HasStarted: "has started", program.IsHealthy: "is healthy", program.HasSucceeded: "has completed",
}

// notReady says what a machine waits for.
func notReady(m *program.Machine) string {
	s := m.Service
	health, _ := m.Health()
	if need := m.Awaited(); need != nil {
		return fmt.Sprintf("it waits until %s %s", need.Name, conditionWords[need.Condition])
	} else if s.Job {
		return "it must end, because it is a job"
	}
	if probe, last := m.AwaitsProbe(); last != nil && probe != "" {
		return fmt.Sprintf("it must pass its %s probe; the last result: %v", probe, last)
	}
	var wants []string
	for _, w := range []struct {
		is   bool
		text string
	}{
		{s.Port != 0 && !m.Ready(), fmt.Sprint("listen at port ", m.Port())},
		{s.ReadyLine != nil && !m.Ready(), fmt.Sprintf("print a line that matches %q", s.ReadyLine)},
		{s.ReadyCommand != nil && !m.Ready(), "pass its ready command"},
		{s.HealthCommand != nil && health != program.Healthy, "pass its health check"},
	} {
		if w.is {
			wants = append(wants, w.text)
		}
	}
	return "it must " + cmp.Or(phrase.List(wants, "and"), "run")
}

// Environment returns the variables of a machine.
func (w *World) Environment(v *spec.Service, m *program.Machine) []string {
	v = v.On(m)
	own := []string{spec.EndpointVariable + "={{endpoint}}"}
	for _, name := range spec.RegistryVariables {
		if w.Spec.Registry {
			own = append(own, name+"={{registry}}")
		}
	}
	return m.Environment(w.javaOptions(v, m), w.Spec.Expand(m, slices.Concat(own, v.ImageVariables(), v.Env, w.pythonVariables(v)))...)
}

// rootOf returns the files of a service's machines, or nil for those of the host.
func (w *World) rootOf(v *spec.Service) *supervisor.Root {
	if v.Container == nil {
		return nil
	}
	root := *v.Container.Root
	root.Init = root.Init || w.MakesArchives && v.IsJava() // the stop signal must also reach a JVM below a shell
	if w.MakesArchives && v.LacksBytecode() {
		root.Files = v.FilesForBytecode()
	}
	return &root
}

// KeepsIn returns the dependencies and volumes that the service of a machine has used before the faults.
func (w *World) KeepsIn(machine string) (names []string) {
	if w.outcome.Seen == nil {
		return nil
	}
	s := xslices.Find(w.outcome.Seen.Services, func(s *service.Service) bool { return slices.Contains(s.Machines, machine) })
	if s == nil {
		return nil
	}
	for _, p := range s.Peers {
		if m := w.Machine(p.Name); m != nil && m.Service.Dependency {
			names = append(names, p.Name)
		}
	}
	if s.WritesFiles {
		names = append(names, "its volume")
	}
	return names
}

// StoreOn returns the database whose server runs on a machine now.
func (w *World) StoreOn(m *program.Machine) (stores.Store, bool) {
	command, _ := m.Service.Command(m)
	return stores.Server(m.Programs(), command, m.Service.Port)
}

// LongestQuery limits a command that prints rows.
const LongestQuery = 2 * time.Minute

// OutputOf runs a command on a machine, and returns its lines.
func (w *World) OutputOf(m *program.Machine, command []string) ([]string, error) {
	if !m.Ready() {
		return nil, fmt.Errorf("%s is not ready", m.Name())
	}
	var lines []string
	done, err := false, fmt.Errorf("%s has not ended within %v", command[0], LongestQuery)
	m.TryExec(command, func(printed []string, failed error) { lines, err, done = printed, failed, true })
	w.waits = "reads the database of " + m.Name()
	w.Await(LongestQuery, func() bool { return done })
	w.waits = ""
	return lines, err
}
