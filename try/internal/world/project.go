package world

import (
	"slices"

	"trial/sim/linux"
	"trial/sim/service/project"
	"trial/sim/service/spec"
	"trial/sim/verdict"
)

// addProjectNames gives the machines and Trial's own nodes the host names and the published ports of the Compose file.
func (w *World) addProjectNames() {
	p, programs := w.Spec.Project, w.Programs
	if p == nil {
		return
	}
	at := func(host string, port uint16) linux.Endpoint { return linux.Endpoint{Host: host, Port: port} }
	registry := at(spec.RegistryNode, spec.RegistryPort)
	programs.Alias(linux.Localhost, project.HostAliases...)
	programs.Alias(linux.Cluster, p.Cluster.Hosts...)
	for _, port := range p.Cluster.LocalPorts {
		programs.Publish(port, linux.Cluster)
	}
	for _, port := range p.Cluster.RegistryPorts {
		programs.Route(at(spec.RegistryNode, port), registry)
		programs.Route(at(linux.Cluster, port), registry) // Redpanda is both
	}
	for _, c := range p.Services {
		target := w.Spec.StandIn(c)
		programs.Alias(target, c.Names...)
		for outer, inner := range c.Published {
			switch {
			case target == spec.RegistryNode, target == linux.Cluster && slices.Contains(p.Cluster.RegistryPorts, inner):
				programs.Route(at(linux.Localhost, outer), registry)
			case target != linux.Nowhere:
				programs.Route(at(linux.Localhost, outer), at(target, inner))
			}
		}
	}
}

// KeepRunning lets the services that have not turned out to be jobs restart after any exit.
func (w *World) KeepRunning() {
	for _, v := range w.Spec.Services {
		if v.MayComplete && !w.HasCompleted(v) {
			w.Services[v.Name].Restart = linux.Always
		}
		if w.HasCompleted(v) {
			w.note(verdict.Notef("treated-as-job", "%s exited with status 0 before any fault, so Trial treats it as a one-off job", v.Name))
		}
	}
}

// HasCompleted reports whether a service of a project has turned out to be a job.
func (w *World) HasCompleted(v *spec.Service) bool {
	return v.MayComplete && w.Services[v.Name].Machines()[0].Done()
}
