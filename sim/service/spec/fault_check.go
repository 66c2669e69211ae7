package spec

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/where"
	"trial/sim/service"
	"trial/sim/service/promise"
)

func (s *Spec) brokerNames() (names []string) {
	for k := range s.Brokers {
		names = append(names, plan.NodeName(int32(k+1)))
	}
	return names
}

// MachineNames returns the machines of all services.
func (s *Spec) MachineNames() (names []string) {
	for _, v := range s.Services {
		names = append(names, v.Machines()...)
	}
	return append(names, s.added...)
}

// CheckFault returns an error for a given fault that can happen in no run.
func (s *Spec) CheckFault(line string, f faults.Fault) error {
	one, brokers, clients := faults.Schedule{f}, s.brokerNames(), append(s.MachineNames(), EndpointNode)
	if s.Registry {
		clients = append(clients, RegistryNode)
	}
	var partitions []string
	for _, t := range s.Topics {
		for p := range t.Partitions {
			partitions = append(partitions, plan.PartitionName(t.Name, int32(p)))
		}
	}
	if service.IsEvent(f) {
		return s.checkEvent(line, f)
	} else if service.IsSudden(f) {
		return s.checkSudden(line, f)
	}
	if slices.ContainsFunc(f.Machines(), func(ts []faults.Target) bool { return len(ts) != 1 || !slices.Contains(s.MachineNames(), ts[0].Node) }) {
		return fmt.Errorf("fault %q: its first target must be one of the machines %s, or its injection point must name one, as in: kill n1 before send of %s for 3s",
			line, phrase.List(s.MachineNames(), "or"), s.MachineNames()[0])
	}
	if err := cmp.Or(faults.Check(one, brokers, clients), faults.CheckAnchors(one, brokers, append(clients, LoadNode, ReaderNode), partitions),
		faults.CheckFiles(one, plan.FileKindNames()), faults.CheckTimers(one, plan.TimerClassNames())); err != nil {
		return err
	}
	err := cmp.Or(s.checkProgramRefusal(f), s.checkAction(f), s.checkVolumes(f), checkClass(f))
	if f.RefusesClient() && !plan.RefusesCalls(f) {
		err = s.checkClientRefusal(f)
	}
	for _, t := range slices.Concat(f.Left, f.Right) {
		err = cmp.Or(err, s.checkTarget(t))
	}
	if err != nil {
		return fmt.Errorf("fault %q: %w", line, err)
	}
	return nil
}

// checkSudden allows any replica of a service, because a round may add some. The run does not wait for the kill, so it may have any time.
func (s *Spec) checkSudden(line string, f faults.Fault) error {
	v := cmp.Or(s.Service(f.Left[0].Node), s.Service(promise.ServiceOf(f.Left[0].Node)))
	if v == nil {
		return fmt.Errorf("fault %q: its target must be one of the machines %s", line, phrase.List(s.MachineNames(), "or"))
	}
	f.At, f.Left = 0, []faults.Target{{Node: v.Machines()[0]}}
	return s.CheckFault(line, service.ForCluster(f))
}

func (s *Spec) checkEvent(line string, f faults.Fault) error {
	why := s.whyNotEvent(f.Action)
	if service.OfPlatform(f) {
		why = s.whyNotOnPlatform(f)
	}
	if service.IsShape(f) {
		why = s.whyNotShape(f)
	}
	if f.Action == service.VariedRecord {
		_, err := s.ChangeFor(service.VariationOf(f))
		if err != nil {
			why = err.Error()
		}
	}
	if f.Action == service.AddReplica {
		if v := s.Service(f.Left[0].Node); v == nil || v.Single {
			why = "it needs the name of a service that can have several instances, as in: add-replica " + s.Services[len(s.Services)-1].Name
		}
	}
	if f.At.Add(f.For) > clock.Instant(service.LongestRound) {
		why = roundTooLong
	}
	if why != "" {
		return fmt.Errorf("fault %q: %s", line, why)
	}
	return nil
}

const roundTooLong = "a round may take at most two hours; for longer times write, for example, fast-forward by 24h for 1m"

// largestClockError is the most by which the clock of a machine may be wrong. same-result masks no earlier times.
const largestClockError = 24 * clock.Hour

// atEndpoint reports whether a fault makes the endpoint respond with errors.
func atEndpoint(f faults.Fault) bool {
	return f.Action == faults.Refuse && slices.Equal(f.Left, []faults.Target{{Node: EndpointNode}})
}

func (s *Spec) checkAction(f faults.Fault) error {
	machines := s.MachineNames()
	guest := xslices.Find(f.Left, func(t *faults.Target) bool { return s.isGuest(*t) })
	switch {
	case f.At.Add(f.Longest()+f.Request.Within) > clock.Instant(service.LongestRound):
		return errors.New(roundTooLong)
	case service.SetsClock(f) && slices.ContainsFunc(f.Left, func(t faults.Target) bool { return !slices.Contains(machines, t.Node) }):
		return errors.New("clock faults apply only to a service's machine, such as " + machines[0] + "; --date sets the date for all machines")
	case service.SetsClock(f) && f.By > largestClockError:
		return errors.New("a clock can be wrong by at most 24h")
	case f.Action == faults.Deny && slices.ContainsFunc(f.Left, func(t faults.Target) bool { return t.Node != faults.Service && !slices.Contains(machines, t.Node) }):
		return errors.New("only a service's machine can lose a permission, as in: deny write to " + machines[len(machines)-1] + " for 60s")
	case len(f.Left) == 1 && slices.Equal(f.Left, f.Right):
		return errors.New("the two sides are the same; name two nodes, as in: cut " + machines[0] + " | rest for 5s")
	case guest != nil && f.File.When != "":
		return fmt.Errorf("on a service's machine, a fault can wait only for any sync or rename, and then takes one target. "+
			"Write one fault for each machine, as in: %s %v before sync for 1s", f.Action, guest)
	case guest != nil && !atEndpoint(f) && f.Right == nil && where.OfTarget(catalog.VirtualTime, f).Need != catalog.Nothing:
		return fmt.Errorf("it can hit only a broker, such as n1, and not %v. A service's machine supports kill, power, stop, pause, stall, deny, clockahead, clockback, "+
			"network faults such as cut, and some disk faults, such as fulldisk, failappend and failsync", guest)
	}
	return nil
}

// checkClientRefusal checks a fault with which the brokers refuse the requests of some machines.
func (s *Spec) checkClientRefusal(f faults.Fault) error {
	_, err := plan.RefusalOf(f)
	switch {
	case f.At.Add(f.Longest()+f.Request.Within) > clock.Instant(service.LongestRound):
		return errors.New(roundTooLong)
	case slices.ContainsFunc(f.Left, func(t faults.Target) bool {
		isFollower := plan.MayRefuseFollowers(f) && !s.isGuest(t)
		return t.Node != faults.Service && !slices.Contains(s.MachineNames(), t.Node) && !isFollower
	}):
		return errors.New("\"from\" takes a service's machines; use \"at\" for brokers, as in: refuse produce at n1 with any for 3s")
	case err != nil || slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.Name == f.Topic }):
		return err
	}
	return s.checkTarget(faults.Target{Node: faults.Leader, Of: f.Topic})
}

// isGuest reports whether a target stands for other nodes than brokers.
func (s *Spec) isGuest(t faults.Target) bool {
	return !slices.Contains(append(s.brokerNames(), faults.Leader, faults.Follower, faults.Controller, faults.Rest, faults.Zone), t.Node)
}

// volumeTargets returns the targets that need the volumes of a service for a fault.
func (s *Spec) volumeTargets(f faults.Fault) []faults.Target {
	if f.Request.Kind != faults.SyncRequest && f.Request.Kind != faults.Renamed && !catalog.Of(f.Action).HitsVolumes() {
		return nil
	}
	return xslices.Filter(f.Left, s.isGuest)
}

func (s *Spec) checkVolumes(f faults.Fault) error {
	for _, t := range s.volumeTargets(f) {
		hasVolumes := slices.ContainsFunc(s.Services, func(v *Service) bool {
			return len(v.Volumes) > 0 && (t.Node == faults.Service || t.Node == faults.Everyone || slices.Contains(v.Machines(), t.Node))
		})
		if t.Volumes != 0 {
			return errors.New("the volumes of a service fail together; name only its machine")
		} else if !hasVolumes {
			return fmt.Errorf("%v has no volume; name the directory of its files in trial.yaml, as in volumes: [data]", t)
		}
	}
	return nil
}

// checkTarget leaves a topic that the spec does not have to the run, because a service may create it.
func (s *Spec) checkTarget(t faults.Target) error {
	if t.Node == faults.Zone {
		return fmt.Errorf("the cluster has no zones; name brokers, as in %s", strings.Join(s.brokerNames(), ", "))
	} else if t.Node != faults.Leader && t.Node != faults.Follower {
		return nil
	}
	name, partition := plan.SplitPartition(t.Of)
	switch topic := xslices.Find(s.Topics, func(t *Topic) bool { return t.Name == name }); {
	case topic == nil:
	case int(partition) >= topic.Partitions:
		return fmt.Errorf("there is no partition %s; the last one of the topic is %s", t.Of, plan.PartitionName(name, int32(topic.Partitions-1)))
	case t.Node == faults.Follower && topic.Replicas == 1:
		return fmt.Errorf("topic %s has one replica, so it has no follower; write leader of %s", name, t.Of)
	}
	return nil
}

func checkClass(f faults.Fault) error {
	if atPrograms(f) {
		return nil
	} else if atEndpoint(f) {
		return checkEndpointRefusal(f.Class, f.Error)
	} else if f.Action == faults.Refuse {
		return plan.CheckRefusal(f.Class, f.Error)
	} else if f.Action == faults.Deny { // the parser knows the permissions
		return nil
	}
	known := append(xslices.Map(plan.HoldClasses, func(c plan.HoldClass) string { return c.Name }), plan.ReplicationClass, plan.QuorumFetchClass)
	if f.Class != "" && !slices.Contains(known, strings.TrimSuffix(f.Class, "-answer")) {
		return fmt.Errorf("unknown request type %q; write a request such as produce, fetch or offset-commit, or its responses, as in produce-answer", f.Class)
	}
	return nil
}

// CheckRealTime returns an error for what needs virtual time.
func (s *Spec) CheckRealTime() error {
	if all := s.withImages(); len(all) > 0 {
		return all[0].Errorf("service %s has an image, and images need virtual time", all[0].Name)
	}
	if len(s.Situations) > 0 {
		return s.SituationsPlace.Errorf("fault scenarios need virtual time, because some take many minutes")
	}
	for _, f := range slices.Concat(s.Schedule...) {
		if g := where.OfFault(catalog.RealTime, service.ForCluster(f), service.IsEvent(f) || slices.ContainsFunc(f.Left, s.isGuest)); g.Need != catalog.Nothing {
			return s.FaultsPlace.Errorf("fault %q: %v", service.WithTime(f), g.Need)
		}
	}
	return cmp.Or(s.checkPlatformInRealTime(), s.checkResultsInRealTime())
}

// checkEndpointRefusal checks the class and the error of a refuse at the endpoint.
func checkEndpointRefusal(class, status string) error {
	if n, _ := strconv.Atoi(status); !slices.Contains(service.CallClasses, class) || (n < 400 || n > 599) && status != service.NoResponse {
		return fmt.Errorf("the endpoint can fail %s with a status from 400 to 599 or with %s, as in: refuse call at endpoint with 503 for 3s", phrase.List(service.CallClasses, "or"), service.NoResponse)
	}
	return nil
}
