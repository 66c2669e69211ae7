package world

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/stores"
)

// StartLimit is how long the services may take to become ready, beside the times of their health checks.
const StartLimit = 5 * time.Minute

// RecoveryLimit is how long a cluster may take to elect a leader and bring its instances up to date, after the faults have ended.
const RecoveryLimit = 5 * time.Minute

// IsCluster reports whether the instances of a service connect to one another. It is false until the first records are checked.
func (w *World) IsCluster(name string) bool {
	v := w.Services[name]
	return v != nil && w.clusterOf(v) != nil
}

// clusterOf returns the machines of the cluster that a service belongs to, or nil.
func (w *World) clusterOf(v *linux.Service) []string {
	for _, s := range cmp.Or(w.outcome.Seen, &service.Map{}).Services {
		if s.Cluster && slices.Contains(s.Machines, v.Names[0]) {
			return s.Machines
		}
	}
	return nil
}

// AddServices adds the machines of all services.
func (w *World) AddServices() error {
	w.outcome.Notes = append(w.outcome.Notes, verdict.Note{Code: "config"}.Each(w.Spec.Notes...)...)
	if p := w.Spec.Project; p != nil {
		w.Programs.SetDomains(p.Networks())
	}
	for _, v := range w.Spec.Services {
		s := w.Spec.Program(v, w.Services, w.RealTime, func(m *linux.Machine) []string { return w.Environment(v, m) })
		s.Root, s.Passwords = w.rootOf(v), w.passwords
		if c := v.Composed; c != nil {
			s.GuessedPort, s.OwnLocalhost, s.KnowsBrokers = v.GuessedPort, c.NetworkMode != "host", w.Spec.Project.Cluster.Brokers > 0
			if c.Hostname != "" { // replicas beyond those of the file stand for production, where names differ
				s.Hostnames = slices.Repeat([]string{c.Hostname}, min(c.GetScale(), len(s.Names)))
			}
		}
		s.Files = w.Archives[v.Name]
		s.JavaArchive = func(m *linux.Machine) string { return w.javaOptions(v.On(m), m) }
		if !w.MakesArchives && !w.Unwatched {
			s.Code = v.Watch()
		}
		w.addPlatform(s, v)
		if w.MakesArchives && (v.IsJava() || v.Previous != nil && v.Previous.IsJava()) {
			s.Names, s.Volumes = s.Names[:1], append(slices.Clone(s.Volumes), supervisor.ArchiveVolume)
		}
		if err := w.Programs.Add(s); err != nil {
			return err
		}
		w.Services[v.Name], w.Machines = s, append(w.Machines, s.Machines()...)
	}
	w.addProjectNames()
	return nil
}

// FindConsumer tells a consumer with restart "no" from a job: no other service is on trial, and the load has a reader.
func (w *World) FindConsumer() {
	if len(w.OnTrial()) > 0 || slices.ContainsFunc(w.Spec.Loads, func(l *spec.Load) bool { return l.Topic == "" || w.Witness.Unread(l.Topic) }) {
		return
	}
	for _, v := range w.Spec.Services {
		if s := w.Services[v.Name]; s.Job && len(w.Spec.Awaited(v)) == 0 && s.Machines()[0].Running() {
			s.Serve()
		}
	}
}

// Ready reports whether no machine is starting.
func (w *World) Ready() bool {
	return !slices.ContainsFunc(w.Machines, func(m *linux.Machine) bool { return m.Starting() && !slices.Contains(w.Retired, m.Name()) })
}

// Environment returns the variables of a machine.
func (w *World) Environment(v *spec.Service, m *linux.Machine) []string {
	v = v.On(m)
	own := []string{spec.EndpointVariable + "={{endpoint}}"}
	for _, name := range spec.RegistryVariables {
		if w.Spec.Registry {
			own = append(own, name+"={{registry}}")
		}
	}
	return m.Environment(w.Spec.Expand(m, slices.Concat(own, v.ImageVariables(), v.Env, w.pythonVariables(v)))...)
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

// keepsIn returns the dependencies and volumes that the service of a machine has used before the faults.
func (w *World) keepsIn(machine string) (names []string) {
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
func (w *World) StoreOn(m *linux.Machine) (stores.Store, bool) {
	command, _ := m.Service.Command(m)
	return stores.Server(m.Programs(), command, m.Service.Port)
}

// LongestQuery limits a command that prints rows.
const LongestQuery = 2 * time.Minute

// OutputOf runs a command on a machine, and returns its lines.
func (w *World) OutputOf(m *linux.Machine, command []string) ([]string, error) {
	if !m.Ready() {
		return nil, fmt.Errorf("%s is not ready", m.Name())
	}
	var lines []string
	done, err := false, fmt.Errorf("%s did not finish within %v", command[0], LongestQuery)
	m.TryExec(command, func(printed []string, failed error) { lines, err, done = printed, failed, true })
	w.waits = "reading the database of " + m.Name()
	w.Await(LongestQuery, func() bool { return done })
	w.waits = ""
	return lines, err
}
