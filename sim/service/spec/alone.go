package spec

import (
	"regexp"
	"slices"

	"trial/internal/data/xslices"
)

// MayRunAlone returns the services whose second replica is Trial's own, and gets neither requests of the load nor given faults.
func (s *Spec) MayRunAlone() []*Service {
	return xslices.Filter(s.Services, func(v *Service) bool {
		getsRequests := slices.ContainsFunc(s.LoadsAndSteps(), func(l *Load) bool { return l.Request != "" && l.Service == v.Name || l.IsCommand() && v.Port != 0 })
		if !v.hasDefaultReplicas || v.Replicas != defaultReplicas || v.Composed != nil || getsRequests {
			return false
		}
		return s.Schedule == nil || s.Alone([]string{v.Name}).completeFaults() == nil
	})
}

// Alone returns the spec as it would be if the user had given some services one replica.
func (s *Spec) Alone(names []string) *Spec {
	own := *s
	own.Services = xslices.Map(s.Services, func(v *Service) *Service {
		if slices.Contains(names, v.Name) {
			v = new(*v)
			v.Replicas = 1
		}
		return v
	})
	own.open.replicas = xslices.Filter(s.open.replicas, func(name string) bool { return !slices.Contains(names, name) })
	return &own
}

// HasOneOnTrial reports whether flags such as --replicas apply to a single service.
func (s *Spec) HasOneOnTrial() bool { return len(s.flagged()) == 1 }

// WithoutSecondReplicas aims stored faults at the only replica of some services that had two.
func WithoutSecondReplicas(faults string, names []string) string {
	for _, name := range names {
		faults = regexp.MustCompile(`( `+regexp.QuoteMeta(name)+`)-2\b`).ReplaceAllString(faults, "${1}-1")
	}
	return faults
}
