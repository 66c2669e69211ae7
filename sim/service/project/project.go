// Package project (internal) reads Compose files. For simrun try it decides which services Trial replaces, which it leaves out, and which
// run (Load). For simrun run --cluster it translates the brokers to a cluster (ReadCluster).
//
// # Invariants
//
//   - compose-go reads the files, so they mean what they mean to Docker Compose
//   - no program is started, and no file is written
//   - Summary names each service that does not run, and each key that has no effect
//
// Not here: the keys of x-trial and the machines (try), the variables of brokers (kafkaenv), questions about clusters (sim/strimzi).
package project

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"trial/internal/data/xslices"
)

// Project is a Compose project without its disabled profiles.
type Project struct {
	Services []*Service // sorted by name
	Cluster  Cluster
	// Unset has the variables that have become empty, because they are not set and have no default.
	Unset []string

	model *types.Project
}

// Service is a service of a project.
type Service struct {
	types.ServiceConfig
	Role Role
	// Names are all its host names.
	Names []string
	// Port is the one at which it probably listens, or 0.
	Port int
	// Published has its port for each TCP port of the host.
	Published map[uint16]uint16
	// Files are its bind mounts, configs and secrets.
	Files []Mount
	// Texts are its configs and secrets that have no file.
	Texts []Text
	// InMemory has its tmpfs of both forms.
	InMemory []Tmpfs

	unreadOptions []string // of InMemory
}

// Mount is a file or directory of the host in a container.
type Mount struct {
	Source, Target string
	ReadOnly       bool
}

// With returns the services that have one of some roles.
func (p *Project) With(roles ...Role) []*Service {
	return xslices.Filter(p.Services, func(s *Service) bool { return slices.Contains(roles, s.Role) })
}

// Running returns the services that run as machines.
func (p *Project) Running() []*Service { return p.With(Own, Database, Server) }

// Disabled reports whether a service has only profiles that are not active.
func (p *Project) Disabled(name string) bool {
	return slices.Contains(p.model.DisabledServiceNames(), name)
}

// Declared returns the configuration of a service of any profile, without its mounts, or nil.
func (p *Project) Declared(name string) *Service {
	if config, ok := p.model.AllServices()[name]; ok {
		return &Service{ServiceConfig: config}
	}
	return nil
}

// Env returns the variables that have a value.
func (s *Service) Env() map[string]string { return s.Environment.ToMapping() }

func (s *Service) words() []string { return slices.Concat(s.Entrypoint, s.Command) }

func (s *Service) script() string { return strings.Join(s.words(), " ") }

func newProject(model *types.Project, o Options) (*Project, error) {
	p := &Project{model: model, Cluster: Cluster{Configs: map[string]string{}}}
	for _, name := range slices.Sorted(maps.Keys(model.Services)) {
		s := &Service{ServiceConfig: model.Services[name]}
		s.Names, s.Files, s.Texts = p.hostNames(s), filesOf(model, s), textsOf(model, s)
		s.readPorts()
		err := s.readTmpfs()
		if err == nil {
			err = p.assignRole(s, o)
		}
		if err != nil {
			return nil, fmt.Errorf("service %s: %w", name, err)
		}
		p.Services = append(p.Services, s)
	}
	p.Cluster.complete()
	return p, nil
}

func (p *Project) hostNames(s *Service) []string {
	names := []string{s.Name, s.Hostname, cmp.Or(s.ContainerName, p.model.Name+"-"+s.Name+"-1")}
	for _, network := range s.Networks {
		if network != nil {
			names = append(names, network.Aliases...)
		}
	}
	for _, other := range p.model.Services {
		for _, link := range other.Links {
			if to, alias, _ := strings.Cut(link, ":"); to == s.Name {
				names = append(names, alias)
			}
		}
	}
	slices.Sort(names)
	return xslices.Filter(slices.Compact(names), isHostName)
}

// Networks returns the names that Docker has for the networks. Its name server also knows each host name with one of them as its domain.
func (p *Project) Networks() (names []string) {
	for _, key := range p.model.NetworkNames() {
		name := p.model.Networks[key].Name
		names = append(names, name)
		if name == defaultName+"_"+key {
			names = append(names, p.composeName()+"_"+key)
		}
	}
	return names
}

// debugPorts are those of the debuggers of Java, Node, Python and Go.
var debugPorts = []int{5005, 9229, 5678, 2345, 40000}

func (s *Service) readPorts() {
	s.Published = map[uint16]uint16{}
	var ports []int
	for _, p := range s.Ports {
		if p.Protocol == "udp" {
			continue
		}
		ports = append(ports, int(p.Target))
		first, _, _ := strings.Cut(p.Published, "-")
		if port := portNumber(first); port != 0 {
			s.Published[port] = uint16(p.Target)
		}
	}
	for _, text := range s.Expose {
		ports = append(ports, int(portNumber(strings.TrimSuffix(text, "/tcp"))))
	}
	s.Port = cmp.Or(slices.DeleteFunc(ports, func(port int) bool { return slices.Contains(debugPorts, port) })...)
}

// portNumber returns 0 for a text that is no port.
func portNumber(text string) uint16 {
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return uint16(n)
}

func filesOf(model *types.Project, s *Service) (list []Mount) {
	add := func(source, dir, target string, readOnly bool) {
		if !strings.HasPrefix(target, "/") {
			target = dir + target
		}
		if source != "" && !isSocket(source) {
			list = append(list, Mount{source, target, readOnly})
		}
	}
	for _, v := range s.Volumes {
		if v.Type == types.VolumeTypeBind {
			add(v.Source, "/", v.Target, v.ReadOnly)
		}
	}
	for _, c := range s.Configs {
		add(model.Configs[c.Source].File, "/", cmp.Or(c.Target, c.Source), true)
	}
	for _, c := range s.Secrets {
		add(model.Secrets[c.Source].File, "/run/secrets/", cmp.Or(c.Target, c.Source), true)
	}
	return list
}

func isSocket(path string) bool { return strings.HasSuffix(path, ".sock") }
