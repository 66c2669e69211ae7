package spec

import (
	"cmp"
	"fmt"
	"slices"

	"trial/faults"
	"trial/internal/text/phrase"
	"trial/sim/service"
)

// openShape has the numbers that the user has left to Trial.
type openShape struct {
	brokers, partitions bool
	replicas            []string // names of services
}

// findOpenShape precedes the defaults. A project has its own numbers.
func (s *Spec) findOpenShape() {
	if s.Project != nil {
		return
	}
	s.open.brokers = s.Brokers == 0 && !s.OtherEngine() // each broker of another engine is a process
	s.open.partitions = s.partitions == 0 && s.Configs["num.partitions"] == "" && !slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.Partitions > 0 })
	for _, v := range s.Services {
		if v.Replicas == 0 {
			s.open.replicas = append(s.open.replicas, v.Name)
		}
	}
}

// whyNotShape returns why a run cannot have the shape of an event, or "".
func (s *Spec) whyNotShape(f faults.Fault) string {
	switch n, e := service.BrokersOf(f), s.LoadedEngine; {
	case n > 0 && n < s.Brokers:
		return fmt.Sprintf("it can only add to the %d brokers; for fewer write kafka: {brokers: %d} in trial.yaml", s.Brokers, n)
	case e != nil && e.MaxBrokers > 0 && n > int(e.MaxBrokers):
		return fmt.Sprintf("the engine %s has at most %s", s.Engine, phrase.Count(int(e.MaxBrokers), "broker"))
	case f.Action != service.StartAlone:
		return ""
	}
	if v := s.Service(f.Left[0].Node); v == nil || v.Single || v.Composed != nil {
		return "it needs the name of a service that can have several instances and is not from a Compose file"
	}
	return ""
}

// Shaped returns the spec with the brokers, partitions and replicas of some events; see service.Schedule.Shape.
func (s *Spec) Shaped(shape service.Round) *Spec {
	if len(shape) == 0 {
		return s
	}
	own := *s
	own.Topics, own.Services = slices.Clone(s.Topics), slices.Clone(s.Services)
	for _, f := range shape {
		if f.Action == service.StartAlone {
			i := slices.Index(own.Services, own.Service(f.Left[0].Node))
			own.Services[i] = new(*own.Services[i])
			own.Services[i].Replicas = 1
			continue
		}
		own.Brokers = cmp.Or(service.BrokersOf(f), own.Brokers)
		for i := range own.Topics {
			own.Topics[i].Partitions = cmp.Or(service.PartitionsOf(f), own.Topics[i].Partitions)
		}
	}
	return &own
}
