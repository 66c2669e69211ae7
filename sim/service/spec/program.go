package spec

import (
	"trial/sim/linux"
	"trial/sim/linux/httpcodec"
)

// Program returns a complete service as package linux runs it. earlier has the services on which it depends, and environment
// returns the variables of a machine.
func (s *Spec) Program(v *Service, earlier map[string]*linux.Service, realTime bool, environment func(*linux.Machine) []string) *linux.Service {
	p := &linux.Service{Name: v.Name, Names: v.Machines(), Dir: v.Dir, Volumes: v.Volumes, Port: v.Port, Dependency: v.Single, Job: v.Job,
		Restart: v.Restart, MostRestarts: v.MostRestarts, StopSignal: v.StopSignal, Grace: v.Grace, ReadyLine: v.ReadyLine, Health: v.Health,
		MemoryLimit: v.MemoryLimit, Probes: v.Probes, Strategy: v.rolloutStrategy(), AsPod: v.IsPod(), HTTP: httpcodec.Codec{}}
	if v.Container != nil {
		p.Root = v.Container.Root
	}
	p.Command = func(m *linux.Machine) ([]string, []string) {
		env := environment(m)
		return withVariables(s.Expand(m, v.On(m).CommandLine(p.Code != nil && !realTime)), env), env
	}
	p.Arguments = func(m *linux.Machine, command []string) []string {
		return withVariables(s.Expand(m, command), environment(m))
	}
	if v.ReadyCommand != nil {
		p.ReadyCommand = func(m *linux.Machine) []string { return s.Expand(m, v.ReadyCommand) }
	}
	if v.HealthCommand != nil {
		p.HealthCommand = func(m *linux.Machine) []string {
			if own := v.On(m).HealthCommand; own != nil {
				return p.Arguments(m, own)
			}
			return p.Arguments(m, v.HealthCommand)
		}
	}
	for _, d := range v.DependsOn {
		p.After = append(p.After, linux.Need{Service: earlier[d.Name], Condition: d.Condition, Optional: d.Optional})
	}
	return p
}
