package spec

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service"
)

// Platform is the part of a Service that says how it is deployed and watched.
type Platform struct {
	Probes   linux.Probes
	Strategy *Strategy // nil if the user has named none
	MinReady time.Duration
	// Manifest is the file that has given facts, or "". StatefulSet is the name of its resource, if that is one.
	Manifest, StatefulSet string
	OrderedStart          bool
	// Previous is the release that runs before this one, or nil. It has the name of the service.
	Previous *Service

	isPrevious bool
	ownEnv     []string // of a previous release: its differences from the new one
	ownImage   bool
	namedPorts map[string]int // of the manifest
	byHealth   []string       // the keys of the probes that are the healthcheck
}

// Strategy is that of a rollout.
type Strategy struct {
	Recreate                 bool
	MaxSurge, MaxUnavailable Share
}

// Share is a number of replicas, or a percentage of them.
type Share struct {
	N       int
	Percent bool
}

// of returns the number for some replicas. The remainder decides how a percentage is rounded.
func (x Share) of(replicas, remainder int) int {
	if x.Percent {
		return (x.N*replicas + remainder) / 100
	}
	return x.N
}

// rolloutStrategy returns the strategy for the replicas of a complete service. Kubernetes rounds the surge up, and the rest down.
func (v *Service) rolloutStrategy() linux.Strategy {
	x := cmp.Or(v.Strategy, &Strategy{})
	return linux.Strategy{Recreate: x.Recreate, MaxSurge: x.MaxSurge.of(v.Replicas, 99), MaxUnavailable: x.MaxUnavailable.of(v.Replicas, 0),
		Overlaps: v.Strategy != nil && !x.Recreate && v.StatefulSet == "", MinReady: v.MinReady, LastFirst: v.StatefulSet != "", OrderedStart: v.OrderedStart}
}

// IsPod reports whether the user has said that Kubernetes restarts the service.
func (v *Service) IsPod() bool {
	return v.Manifest != "" || v.Probes.Liveness != nil || v.Probes.Startup != nil
}

// Rolls reports whether a rollout without targets replaces the service.
func (v *Service) Rolls() bool {
	return v.Previous != nil || v.Strategy != nil && !v.Single && !v.Spared
}

// probeKeys are the keys of the probes of a container.
var probeKeys = []string{"startupProbe", "livenessProbe", "readinessProbe"}

// probe returns the field for one of probeKeys.
func (p *Platform) probe(key string) **linux.Probe {
	return []**linux.Probe{&p.Probes.Startup, &p.Probes.Liveness, &p.Probes.Readiness}[slices.Index(probeKeys, key)]
}

// actions returns those of the probes and of the hook.
func (p *Platform) actions() (list []*linux.Action) {
	for _, key := range probeKeys {
		if probe := *p.probe(key); probe != nil {
			list = append(list, &probe.Action)
		}
	}
	if p.Probes.PreStop != nil {
		list = append(list, p.Probes.PreStop)
	}
	return list
}

// completePlatform follows completeServices.
func (s *Spec) completePlatform() error {
	for _, v := range s.Services {
		err := cmp.Or(s.completePrevious(v), v.completeProbes())
		if err == nil && v.Previous != nil {
			err = v.Previous.completeProbes()
		}
		if err != nil {
			return err
		}
		if v.rolloutStrategy().Overlaps && len(v.Volumes) > 0 && !v.Single {
			s.Notes = append(s.Notes, fmt.Sprintf("%s: maxSurge is not simulated, and old and new pods do not overlap, because each instance of %s has its own volumes", v.Place, v.Name))
		}
	}
	return nil
}

func (v *Service) completeProbes() error {
	for _, key := range v.byHealth {
		if v.HealthCommand == nil {
			return v.Errorf("the %s of service %s refers to its healthcheck, but it has none", key, v.Name)
		}
		*v.probe(key) = v.Health.AsProbe(v.HealthCommand)
	}
	for _, a := range v.actions() {
		if v.Job {
			return v.Errorf("%s is a job, so it can have no probes and no preStop", v.Name)
		} else if a.Kind != linux.ExecAction || v.Container != nil {
			continue
		}
		if err := v.findProgram(a.Command); err != nil {
			return v.Errorf("a probe or the preStop of service %s: %v. Override that key on the service with another command, or with false", v.Name, err)
		}
	}
	return nil
}

// checkPlatformInRealTime returns an error for what needs a machine of its own.
func (s *Spec) checkPlatformInRealTime() error {
	for _, v := range s.releases() {
		if v.Previous != nil && v.Previous.Dir != v.Dir {
			return v.Previous.Errorf("releases with different working directories need virtual time")
		}
		for _, a := range v.actions() {
			if a.Port != 0 && a.Port != v.Port {
				return v.Errorf("in real time a probe reaches only the port of its service; give %s port: %d", v.Name, a.Port)
			}
		}
	}
	return nil
}

// deployments returns what the table of situations needs to know about the platform.
func (s *Spec) deployments() []service.Deployment {
	return xslices.Map(s.Services, func(v *Service) service.Deployment {
		return service.Deployment{Service: v.Name, Previous: v.Previous != nil, Rolls: v.Rolls(),
			Recreate: v.rolloutStrategy().Recreate, Liveness: clock.Duration(v.Probes.Liveness.Notices())}
	})
}

// whyNotOnPlatform returns why an event of the platform can happen in no run, or "".
func (s *Spec) whyNotOnPlatform(f faults.Fault) string {
	const name = "name it with the key previous, or with --previous"
	switch {
	case len(f.Left) > 0:
	case f.Action == service.RollBack && !s.HasPrevious():
		return "no service has a previous release; " + name
	case !slices.ContainsFunc(s.Services, (*Service).Rolls):
		return "no service has a previous release or a strategy; " + name
	}
	for _, t := range f.Left {
		switch v := s.Service(t.Node); {
		case v == nil:
			return fmt.Sprintf("there is no service %q; write one such as %s", t.Node, s.Services[len(s.Services)-1].Name)
		case f.Action == service.WatchLiveness && v.Probes.Liveness == nil:
			return v.Name + " has no livenessProbe"
		case f.Action == service.RollHalfway && (v.Replicas < 2 || v.rolloutStrategy().Recreate):
			return v.Name + " needs at least two instances, and a strategy other than Recreate"
		case (f.Action == service.RollBack || f.Action == service.RollHalfway) && v.Previous == nil:
			return v.Name + " has no previous release; " + name
		case service.IsRollout(f) && v.Job:
			return v.Name + " is a job; each roll-forward begins with the jobs that have a previous release"
		}
	}
	return ""
}
