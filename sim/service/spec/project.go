package spec

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/oci"
	"trial/sim/service/project"
)

// ofProject is the part of a Service that only those of a Compose file have.
type ofProject struct {
	Composed    *project.Service `json:"-"`
	GuessedPort bool
	// Fragile says that it may lose its data in a crash. Generated faults only cut it off.
	Fragile bool
	// MayComplete makes it a job if it succeeds before the faults.
	MayComplete bool
	// templates are the texts from Trial's keys. In those of Compose, {{ need not begin a placeholder.
	templates []string
}

// composed returns the service of the Compose file with a name, or nil.
func (s *Spec) composed(name string) *project.Service {
	if s.Project != nil {
		for _, c := range s.Project.Services {
			if c.Name == name {
				return c
			}
		}
	}
	return nil
}

// adoptCluster takes from a project what Trial's keys have not set.
func (s *Spec) adoptCluster(at Place, c *project.Cluster) {
	if c.Brokers > project.FewestBrokers {
		s.Brokers = cmp.Or(s.Brokers, min(c.Brokers, mostBrokers))
	}
	s.Configs = types.Mapping(s.Configs).Clone().Merge(c.Configs)
	s.Registry = s.Registry || len(c.RegistryPorts) > 0
	own := s.Users
	for _, u := range c.Users {
		if !slices.ContainsFunc(own, func(x linux.User) bool { return x.Name == u.Name }) {
			s.Users = append(s.Users, linux.User{Name: u.Name, Password: u.Password, Plain: !u.Scram, Scram: u.Scram})
		}
	}
	for _, t := range c.Topics {
		if !slices.ContainsFunc(s.Topics, func(own Topic) bool { return own.Name == t.Name }) {
			s.Topics = append(s.Topics, Topic{Place: at, Name: t.Name})
		}
		own := xslices.Find(s.Topics, func(own *Topic) bool { return own.Name == t.Name })
		own.Partitions, own.Replicas = cmp.Or(own.Partitions, min(t.Partitions, mostPartitions)), cmp.Or(own.Replicas, t.Replicas)
		own.Configs = types.Mapping(own.Configs).Clone().Merge(t.Configs)
	}
}

// defaultPartitions is num.partitions if that is set. The cluster of a project also gets Kafka's default for it, because
// its services may rely on the order in a topic.
func (s *Spec) defaultPartitions() int {
	if s.partitions != 0 {
		return s.partitions
	}
	if s.Configs[plan.DefaultPartitions] == "" && (s.Project == nil || s.Project.Cluster.Brokers == 0) {
		return defaultPartitions
	}
	n, _ := strconv.Atoi(s.Configs[plan.DefaultPartitions]) // the plan checks it
	return min(max(n, 1), mostPartitions)
}

// defaultReplicationFactor is default.replication.factor if that is set, and otherwise 3, as far as there are brokers.
func (s *Spec) defaultReplicationFactor() int {
	n, _ := strconv.Atoi(s.Configs[plan.DefaultReplicas]) // the plan checks it
	return min(cmp.Or(max(n, 0), 3), s.Brokers)
}

func composedService(at Place, p *project.Project, c *project.Service) (v *Service, err error) {
	v = &Service{Place: at, Name: c.Name, Command: c.Command, Replicas: c.GetScale(), Env: assignments(c.Env()), Port: c.Port,
		Container: containerOf(c), Grace: containerGrace}
	v.ofProject = ofProject{Composed: c, GuessedPort: true, Fragile: c.Role == project.Server}
	if c.Build != nil {
		v.Container.Build, err = composedBuild(p, c.Name, map[string]*oci.Build{})
		if err != nil {
			return nil, at.Errorf("%v", err)
		}
	}
	if c.StopGracePeriod != nil {
		v.Grace = max(time.Duration(*c.StopGracePeriod), 1)
	}
	v.MemoryLimit, err = memoryLimitOf(at, c)
	if err != nil {
		return nil, err
	}
	if c.StopSignal != "" {
		v.StopSignal, err = linux.ParseSignal(c.StopSignal)
		if err != nil {
			return nil, at.Errorf("%v", err)
		}
	}
	for _, volume := range c.Volumes {
		if volume.Type == types.VolumeTypeVolume {
			v.Volumes = append(v.Volumes, volume.Target)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.DependsOn)) {
		d := c.DependsOn[name]
		v.DependsOn = append(v.DependsOn, Dependency{Place: at, Name: name, Condition: linux.Condition(d.Condition), Optional: !d.Required})
	}
	if c.HealthCheck != nil {
		v.setHealthCheck(c.HealthCheck)
	}
	return v, nil
}

func containerOf(c *project.Service) *Container {
	x := &Container{Image: c.Image, Entrypoint: c.Entrypoint, User: c.User, WorkingDir: c.WorkingDir, Init: orZero(c.Init), Texts: c.Texts}
	for _, t := range c.InMemory {
		x.Tmpfs = append(x.Tmpfs, supervisor.Tmpfs(t))
	}
	for _, f := range c.Files {
		x.Mounts = append(x.Mounts, Mount{Source: f.Source, Target: f.Target, ReadOnly: f.ReadOnly})
	}
	return x
}

func orZero[T any](p *T) T { return *cmp.Or(p, new(T)) }

func (v *Service) setHealthCheck(h *types.HealthCheckConfig) {
	duration := func(d *types.Duration) time.Duration { return min(max(time.Duration(orZero(d)), 0), 24*time.Hour) }
	v.Health = linux.HealthCheck{Interval: duration(h.Interval), Timeout: duration(h.Timeout), StartPeriod: duration(h.StartPeriod),
		StartInterval: duration(h.StartInterval), Retries: int(min(orZero(h.Retries), 10_000))}
	switch {
	case h.Disable || len(h.Test) == 1:
		v.Container.NoHealthCheck = true
	case len(h.Test) == 0: // that of the image
	case h.Test[0] == "CMD":
		v.HealthCommand = h.Test[1:]
	case h.Test[0] == "CMD-SHELL":
		v.HealthCommand = append([]string{"/bin/sh", "-c"}, h.Test[1:]...)
	}
}

// isServer reports whether v is a database or another well-known server of a Compose file.
func (v *Service) isServer() bool { return v.Composed != nil && v.Composed.Role != project.Own }

// linkProject completes the dependencies and the restart policies of a project.
func (s *Spec) linkProject() {
	for _, v := range s.Services {
		v.DependsOn = slices.DeleteFunc(v.DependsOn, func(d Dependency) bool { return s.Service(d.Name) == nil && s.composed(d.Name) != nil })
	}
	for _, v := range s.Services {
		for _, server := range s.Services { // in production the servers have run long before a service starts
			if !v.isServer() && server.isServer() && server.Port != 0 && len(server.DependsOn) == 0 && !s.isJob(server) {
				v.DependsOn = append(v.DependsOn, Dependency{Place: v.Place, Name: server.Name})
			}
		}
		for i, d := range v.DependsOn {
			other := s.Service(d.Name)
			if d.Condition == linux.IsHealthy && other != nil && other.Composed != nil && other.Container == nil && other.HealthCommand == nil {
				v.DependsOn[i].Condition = linux.IsReady // the check has gone with the image
			}
		}
		if v.Composed != nil && v.Restart == "" {
			s.chooseRestart(v)
		}
	}
	for _, v := range s.Services {
		if v.Composed != nil {
			s.giveValidName(v)
		}
	}
}

// chooseRestart restarts each program that is no job, as an orchestrator would. To exit is a correct response to a fault, and the
// policy in a file for development says nothing about production.
func (s *Spec) chooseRestart(v *Service) {
	policy := cmp.Or(v.Composed.Restart, types.RestartPolicyNo)
	switch awaited := slices.Contains(s.Awaited(v), linux.HasSucceeded); {
	case awaited && policy == types.RestartPolicyNo:
		v.Restart = linux.Never
	case awaited:
		v.Restart = linux.OnFailure
	case policy == types.RestartPolicyAlways || policy == types.RestartPolicyUnlessStopped:
		v.Restart = linux.Always
	default:
		v.Restart, v.MayComplete = linux.OnFailure, true
	}
}

// giveValidName renames a service whose name cannot stand in a fault. It keeps its host names.
func (s *Spec) giveValidName(v *Service) {
	name := strings.ReplaceAll(v.Name, ".", "-")
	if slices.Contains(reservedNames, name) || brokerName.MatchString(name) {
		name += "-service"
	}
	for _, other := range s.Services {
		for i, d := range other.DependsOn {
			if d.Name == v.Name {
				other.DependsOn[i].Name = name
			}
		}
	}
	v.Name = name
}

// RunsAlone reports whether a Compose file has only one replica of v. Its code may rely on that.
func (v *Service) RunsAlone() bool { return v.Composed != nil && v.Replicas == 1 }

// StandIn returns the target of the host names of a service. Those of one that is left out still resolve, because some clients
// for telemetry would not start otherwise.
func (s *Spec) StandIn(c *project.Service) string {
	switch i := slices.IndexFunc(s.Services, func(v *Service) bool { return v.Composed == c }); {
	case i >= 0:
		return s.Services[i].Name
	case c.Role == project.Broker || c.Role == project.Controller: // scripts wait for the port of ZooKeeper
		return linux.Cluster
	case c.Role == project.Registry:
		return RegistryNode
	}
	return linux.Nowhere
}
