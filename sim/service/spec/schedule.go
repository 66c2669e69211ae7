package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// NoFaults is the kind that selects only the first run.
const NoFaults = "none"

var kindWords = append(slices.Clone(service.FaultKinds), NoFaults)

// kindsIn returns the words of a value of --faults, or nil if it has the faults of one run.
func kindsIn(text string) []string {
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(", \n", r) })
	switch {
	case len(words) == 0:
		return []string{service.AllFaults}
	case slices.Contains(kindWords, words[0]), len(words) == 1 && words[0] != service.Calm:
		return words
	}
	return nil
}

// JoinFaults returns one value of --faults with all kinds of several values, or with all their rounds.
func JoinFaults(values []string) (string, error) {
	var kinds, rounds []string
	prefix := BriefPrefix + " "
	for _, value := range values {
		if words := kindsIn(value); words != nil {
			kinds = append(kinds, words...)
			continue
		}
		text, brief := strings.CutPrefix(strings.TrimSpace(value), BriefPrefix)
		rounds = append(rounds, strings.TrimSpace(text))
		if !brief {
			prefix = ""
		}
	}
	switch {
	case rounds == nil:
		return strings.Join(kinds, ","), nil
	case kinds == nil:
		return prefix + strings.Join(rounds, " / "), nil
	}
	return "", input.Errorf("--faults is given both the kind %q and an explicit schedule; give one of the two", kinds[0])
}

func (s *Spec) completeFaults() error {
	if words := kindsIn(s.Faults); words != nil {
		for _, word := range words {
			if !slices.Contains(kindWords, word) {
				return s.FaultsPlace.Errorf("unknown fault kind %q; use %s, or faults such as \"3s kill %s for 1s\"",
					word, phrase.List(kindWords, "or"), s.Services[len(s.Services)-1].Machines()[0])
			}
		}
		s.Kinds = slices.DeleteFunc(words, func(word string) bool { return word == NoFaults })
		return nil
	}
	text, brief := strings.CutPrefix(strings.TrimSpace(s.Faults), BriefPrefix)
	schedule, err := s.ParseSchedule(text)
	if err == nil && len(schedule[1:].Shape()) > 0 {
		return s.FaultsPlace.Errorf("%s and %s apply to the whole run, so write them in the first round", service.StartWith, service.StartAlone)
	}
	if err != nil {
		return s.FaultsPlace.Errorf("%v", err)
	}
	s.Schedule, s.Brief = schedule, brief
	return nil
}

// ParseSchedule reads and checks the faults of a run. Its shape decides which targets exist.
func (s *Spec) ParseSchedule(text string) (service.Schedule, error) {
	schedule, err := service.ParseSchedule(text, func(line string, f faults.Fault) error {
		if !service.IsShape(f) {
			return nil
		}
		return s.CheckFault(line, f)
	})
	if err != nil {
		return nil, err
	}
	grown := *s.Shaped(schedule.Shape())
	return service.ParseSchedule(text, func(line string, f faults.Fault) error {
		err := grown.CheckFault(line, f)
		if err == nil && f.Action == service.AddReplica {
			grown.addReplica(f.Left[0].Node)
		}
		return err
	})
}

// addReplica lets later faults name the machine that add-replica gives a service.
func (s *Spec) addReplica(name string) {
	n := s.Service(name).Replicas + xslices.Count(s.added, func(machine string) bool { return promise.ServiceOf(machine) == name })
	s.added = append(slices.Clip(s.added), fmt.Sprint(name, "-", n+1))
}

// Setting returns what generated faults may hit.
func (s *Spec) Setting(realTime bool) *service.Setting {
	x := &service.Setting{Brokers: s.Brokers, Controller: s.hasController(), Kinds: s.Kinds, ReplicaLag: s.cluster.ReplicaLag}
	if realTime {
		x.Executor = catalog.RealTime
	}
	x.MindsRepeats = s.MindsRepeats() || s.Promised(ResultKinds...)
	x.OpenPartitions, x.OpenReplicas, x.Compares = s.open.partitions && len(s.Topics) > 0, s.open.replicas, s.SameResult() != nil
	x.OnlyCompares = x.Compares && len(s.Promises) == 1
	x.MayAddBrokers, x.MayAddPartitions = s.open.brokers, x.OpenPartitions
	x.Deployed, x.BurstWork = s.deployments(), s.burstWork()
	x.Possible = func(f faults.Fault) bool { return s.engineRefuses(f) == "" }
	x.Suspends = func(f faults.Fault) bool {
		excepts := func(p *Promise) bool {
			return slices.Contains(p.Unless, x.KindOf(f)) || slices.Contains(p.Unless, string(x.FamilyOf(f)))
		}
		return len(s.Promises) > 0 && xslices.Count(s.Promises, excepts) == len(s.Promises)
	}
	for _, v := range s.Services {
		switch {
		case v.Spared || v.Restart == linux.Never:
			x.Spared = append(x.Spared, v.Machines()...)
		case v.Fragile: // it is only a peer of the others
		case v.Single:
			x.Dependencies = append(x.Dependencies, v.Machines()...)
		default:
			x.Machines = append(x.Machines, v.Machines()...)
		}
	}
	for _, t := range s.Topics {
		unclean := slices.ContainsFunc(s.cluster.Topics, func(c service.Topic) bool { return c.Name == t.Name && c.Unclean })
		loaded := slices.ContainsFunc(s.Loads, func(l *Load) bool { return l.Topic == t.Name })
		x.Topics = append(x.Topics, service.Topic{Name: t.Name, Partitions: t.Partitions, Unclean: unclean, Loaded: loaded})
	}
	if len(s.Responses) > 0 || slices.ContainsFunc(s.Promises, func(p *Promise) bool { return p.Calls != nil }) {
		x.Endpoint = EndpointNode
	}
	return x
}

// BriefPrefix marks rounds in the value of --faults that have the full load only near the beginnings of their faults.
const BriefPrefix = "brief:"

// FaultsText returns the value of --faults for a schedule.
func FaultsText(s service.Schedule, brief bool) string {
	if brief && len(s) > 0 {
		return BriefPrefix + " " + s.String()
	}
	return cmp.Or(s.String(), NoFaults)
}

// completeSituations checks Spec.Situations.
func (s *Spec) completeSituations() error {
	if err := s.Situations.Lists().Check(); err != nil {
		return s.SituationsPlace.Errorf("%v", err)
	}
	switch {
	case len(s.Situations) == 0:
	case len(s.Kinds) == 0:
		return s.SituationsPlace.Errorf("fault scenarios bring their own faults, so they can be combined only with fault kinds, such as crashes")
	case s.Rounds > 0:
		return s.SituationsPlace.Errorf("each fault scenario is one round, so leave out the number of rounds")
	}
	return nil
}
