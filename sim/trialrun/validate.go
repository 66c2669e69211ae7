package trialrun

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/climate"
)

// Upper limits for a plan, so that a typo can't cause an endless run.
const (
	MaxFor     = 24 * clock.Hour
	MaxServers = 50
	MaxClients = 200
)

// Validate returns an error for the first invalid value of the plan. The error names valid values.
func (s *System) Validate(p *Plan) error {
	if err := s.check(); err != nil {
		return err
	}
	switch {
	case p.System != s.Name:
		return fmt.Errorf("system %q: the plan must be for the system %q", p.System, s.Name)
	case p.For <= 0 || p.For > MaxFor:
		return fmt.Errorf("for %v: the fault phase must last more than 0s and at most %v", p.For, MaxFor)
	case p.Liveness <= 0 || p.Liveness > MaxFor:
		return fmt.Errorf("liveness %v: it must be more than 0s and at most %v", p.Liveness, MaxFor)
	case p.Servers < 1 || p.Servers > MaxServers:
		return fmt.Errorf("servers %d: it must be 1 to %d", p.Servers, MaxServers)
	case p.Clients < 0 || p.Clients > MaxClients:
		return fmt.Errorf("clients %d: it must be 0 to %d", p.Clients, MaxClients)
	case p.Mutant != "" && !slices.Contains(s.Mutants, p.Mutant):
		return fmt.Errorf("mutant %q: %s", p.Mutant, known("there is no such mutant", s.Mutants))
	}
	for _, k := range p.Knobs {
		if err := s.checkKnob(k); err != nil {
			return err
		}
	}
	if err := climate.Check(&p.Net, &p.Disk); err != nil {
		return err
	}
	return s.validateFaults(p)
}

func known(what string, names []string) string {
	if len(names) == 0 {
		return what + "; the system has none"
	}
	return what + "; known are " + strings.Join(names, ", ")
}

func (s *System) checkKnob(k Setting) error {
	knob := s.knob(k.Name)
	if knob == nil {
		names := xslices.Map(s.Knobs, func(k Knob) string { return k.Name })
		return fmt.Errorf("knob %s: %s", k.Name, known("there is no such knob", names))
	}
	if k.Value < knob.Min || k.Value > knob.Max {
		return fmt.Errorf("knob %s=%d: it must be %d to %d", k.Name, k.Value, knob.Min, knob.Max)
	}
	return nil
}

func (s *System) validateFaults(p *Plan) error {
	for _, f := range p.Faults {
		line := f.When() + " " + f.String()
		if f.Anchored() {
			return fmt.Errorf("fault %q: triggers are supported only for Kafka clusters; write a time, as in: 5s %s", line, f)
		}
		if !s.supports(f.Action) {
			return fmt.Errorf("fault %q: system %s has no faults of this kind", line, s.Name)
		}
		if f.Action == faults.Hold && !slices.Contains(s.Classes, f.Class) {
			return fmt.Errorf("fault %q: %s", line, known("there is no frame class "+f.Class, s.Classes))
		}
		for _, t := range slices.Concat(f.Left, f.Right) {
			if t.Node == faults.Service && t.Of != "" {
				return fmt.Errorf("fault %q: services run only beside Kafka clusters, in tests; name a node", line)
			}
			if t.Of != "" && !slices.Contains(s.Groups, t.Of) {
				return fmt.Errorf("fault %q: %s", line, known("there is no group "+t.Of, s.Groups))
			}
		}
	}
	if err := faults.CheckFiles(p.Faults, nil); err != nil {
		return err
	}
	if err := faults.CheckTimers(p.Faults, nil); err != nil {
		return err
	}
	return faults.Check(p.Faults, p.ServerNames(), p.ClientNames())
}
