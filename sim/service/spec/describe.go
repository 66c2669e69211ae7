package spec

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/service/project"
)

// Describe returns a sentence about what a spec tries.
func (s *Spec) Describe() string {
	var services []string
	for _, v := range s.Services {
		services = append(services, v.Name)
		if !v.Single && !v.RunsAlone() {
			services[len(services)-1] = phrase.Count(v.Replicas, "instance") + " of " + v.Name
		}
		if v.Previous != nil {
			services[len(services)-1] += " (in two releases)"
		}
	}
	faults := "no faults"
	if s.Schedule != nil {
		faults = phrase.Count(s.Schedule.Count(), "explicit fault")
	} else if len(s.Situations) > 0 {
		faults = "fault scenarios (" + strings.Join(s.Situations, ", ") + ")"
	} else if len(s.Kinds) > 0 {
		faults = phrase.Count(s.Rounds, "round") + " of random faults (" + strings.Join(s.Kinds, ", ") + ")"
	}
	hasRows := slices.ContainsFunc(s.Promises, func(p *Promise) bool { return p.Rows != nil })
	if len(s.Topics) == 0 && (hasRows || s.Promised(Linearizable)) && !s.OtherEngine() { // the brokers may be idle
		return phrase.List(services, "and") + ", " + faults
	}
	return fmt.Sprintf("%s with %s, %s", phrase.List(services, "and"), phrase.Count(s.Brokers, "broker")+s.OfEngine(), faults)
}

// DescribeProject returns lines about what has become of the services of the Compose files, or "" without such files.
func (s *Spec) DescribeProject() string {
	if s.Project == nil {
		return ""
	}
	line := func(label string, is func(*Service) bool) project.Line {
		return project.Line{Label: label, Items: xslices.Map(xslices.Filter(s.Services, is), func(v *Service) string { return v.Name })}
	}
	serves := func(v *Service) bool { return !s.isJob(v) && (v.Single || v.isServer()) }
	lines := []project.Line{
		line("under test", func(v *Service) bool { return !serves(v) && !s.isJob(v) }),
		line("dependencies", func(v *Service) bool { return serves(v) && !v.Fragile }),
		line("dependencies with network faults but no crashes", func(v *Service) bool { return serves(v) && v.Fragile }),
		line("jobs", s.isJob),
		line("run as local commands", func(v *Service) bool { return v.Container == nil }),
	}
	if len(lines[0].Items) == 0 {
		lines[0].Items = []string{"none; add your own services to a trial.yaml, which simrun try --init writes"}
	}
	var b strings.Builder
	fmt.Fprintln(&b, escape.Text(strings.Join(s.ComposeFiles, ", ")))
	for _, l := range append(lines, s.Project.Summary()...) {
		if len(l.Items) > 0 {
			fmt.Fprintf(&b, "  %s: %s\n", l.Label, escape.Text(strings.Join(l.Items, ", ")))
		}
	}
	if old := s.Project.Cluster.OldRelease; old != "" && !s.OtherEngine() {
		fmt.Fprintf(&b, "  the simulated brokers follow Kafka 4, which rejects some old clients; --engine kafka:%s runs the version in your Compose file\n", old)
	}
	return s.Redaction.Text(b.String())
}

// ProjectAssumptions says how a trial differs from its Compose file.
func (s *Spec) ProjectAssumptions() (list []string) {
	if s.Project == nil {
		return nil
	}
	if n := s.Project.Cluster.Brokers; n > 0 && n < project.FewestBrokers && s.Brokers > n {
		list = append(list, "in production the topics are replicated, unlike in the Compose file")
	}
	if slices.ContainsFunc(s.Services, func(v *Service) bool { return v.MayComplete }) {
		list = append(list, "a service that exits is restarted")
	}
	return list
}

// Undescribed returns the parts of production that the spec leaves out, each with the key that adds it.
func (s *Spec) Undescribed() (list []string) {
	service := func(has func(*Service) bool) bool {
		return slices.ContainsFunc(s.Services, func(v *Service) bool { return !v.Single && has(v) })
	}
	// The user's own command chooses its input.
	load := func(has func(*Load) bool) bool {
		return slices.ContainsFunc(s.LoadsAndSteps(), func(l *Load) bool { return l.IsCommand() || has(l) })
	}
	for _, d := range []struct {
		described bool
		text      string
	}{
		{service(func(v *Service) bool { return v.Previous != nil }), "an earlier release (previous:)"},
		{service(func(v *Service) bool { return v.Probes.Liveness != nil || v.Probes.Readiness != nil }), "probes (livenessProbe: or manifest:)"},
		{service(func(v *Service) bool { return v.MemoryLimit > 0 }), "a memory limit (mem_limit:)"},
		{load(func(l *Load) bool { return !l.OwnKeys || l.Keys > 0 }), "keys that repeat (keys:)"},
		{load((*Load).HasTimes), "event times ({{time}} in a value)"},
		{load(func(l *Load) bool { return l.Topic == "" || l.ValueFormat.File != "" }), "optional fields and ranges (schema:)"},
	} {
		if !d.described {
			list = append(list, d.text)
		}
	}
	return list
}
