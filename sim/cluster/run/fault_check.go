package run

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
	"trial/sim/cluster/where"
	"trial/sim/cluster/world"
)

// ErrNoPartition is the only error of CheckFault and CheckTarget that can end, because a client may create the partition.
var ErrNoPartition = errors.New("there is no partition")

// ErrOnlyPrograms is the error of CheckFault for a fault or a moment that a function of Live lacks.
var ErrOnlyPrograms = errors.New("a function lacks it")

// CheckFault returns an error if a line for Stage.Fault can have no effect, whatever the state of the cluster is.
func CheckFault(s *Stage, line string) error {
	f, err := ParseFault(line)
	if err != nil {
		return err
	}
	one := faults.Schedule{f}
	err = cmp.Or(s.checkNodes(f), faults.CheckFiles(one, plan.FileKindNames()), faults.CheckTimers(one, plan.TimerClassNames()))
	if err != nil {
		return err
	}
	if why := s.run.Plan.EngineRefuses(&f); why != "" {
		return fmt.Errorf("the engine %s cannot have the fault %q: %s", s.run.Plan.Engine.Name, line, why)
	}
	for _, check := range []func(faults.Fault) error{plan.CheckClasses, s.checkAction, s.checkSenders, s.checkMoments, s.checkTargets} {
		if err := check(f); err != nil {
			return fmt.Errorf("fault %q can have no effect: %w", line, err)
		}
	}
	return nil
}

// CheckTarget returns an error if no node can ever be a target, such as the leader of a topic that does not exist.
func CheckTarget(s *Stage, target string) error {
	f, err := ParseFault("pause " + target + " for 1s")
	if err != nil {
		return nil // Resolve has the better message
	}
	if err := s.checkTargets(f); err != nil {
		return fmt.Errorf("target %q: %w", target, err)
	}
	return nil
}

func (s *Stage) checkTargets(f faults.Fault) error {
	if len(f.Left) == 1 && slices.Equal(f.Left, f.Right) {
		return errors.New("both sides are the same; write two different ones, as in: n1 | rest")
	}
	namesPartition := f.RefusesClient() && s.checkPartition(faults.Target{Node: faults.Leader, Of: f.Topic}) == nil
	if f.Topic != "" && !namesPartition {
		if err := s.checkPartition(faults.Target{Node: faults.Leader, Of: plan.PartitionName(f.Topic, 0)}); err != nil {
			return err
		}
	}
	for _, t := range slices.Concat(f.Left, f.Right) {
		switch {
		case t.Node == faults.Zone && len(s.targets().Zone(t.Of)) == 0:
			return fmt.Errorf("no node is in zone %s", t.Of)
		case t.Volumes != 0 && int(t.Volumes) > s.mostVolumes():
			return fmt.Errorf("the volumes of brokers have the numbers 0 to %d", s.mostVolumes()-1)
		case t.Node == faults.Service && t.Of != "" && !f.Anchored() && len(s.targets().Services()) == 0:
			return errors.New("no service has been started")
		case t.Node == faults.Leader || t.Node == faults.Follower:
			if err := s.checkPartition(t); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Stage) mostVolumes() (most int) {
	for id := range s.run.Plan.Brokers {
		node := s.run.Plan.Node(id + 1)
		most = max(most, node.NumVolumes())
	}
	return most
}

// checkPartition accepts a role in each partition that the run has or had.
func (s *Stage) checkPartition(t faults.Target) error {
	known := s.run.Plan.PartitionNames()
	for _, p := range s.run.Committed.Partitions {
		known = append(known, plan.PartitionName(p.Topic, p.Partition))
	}
	topic, number := plan.SplitPartition(t.Of)
	switch {
	case t.Node == faults.Follower && len(s.Replicas(topic, number)) == 1:
		return fmt.Errorf("%s has one replica, and so no follower", t.Of)
	case slices.Contains(known, t.Of) || strings.HasPrefix(topic, "__"): // internal topics appear with their first use
		return nil
	}
	return fmt.Errorf("%w %s; there are %s", ErrNoPartition, t.Of, strings.Join(xslices.Distinct(known), ", "))
}

// placeOf returns how a target runs. It returns false for several clients, and for programs, whose faults tell in the run why they are skipped.
func (s *Stage) placeOf(t faults.Target) (catalog.Place, bool) {
	if plan.NamesBrokers(s.run.Plan, t) {
		return catalog.Brokers, !plan.HasServices(s.run.Plan)
	} else if s.manualClient(t) != nil {
		return catalog.Simulated, true
	}
	nodes, _ := s.Resolve(t.String()) // checkNodes reports a wrong name
	return catalog.Live, t.Node != faults.Everyone && slices.ContainsFunc(s.run.Guests, func(g world.Guest) bool {
		_, isProgram := g.Program.(world.GuestThreads)
		return !isProgram && slices.Equal(nodes, []string{g.Name})
	})
}

func (s *Stage) checkAction(f faults.Fault) error {
	for _, t := range f.Left {
		broker, c := plan.NamesBrokers(s.run.Plan, t), s.manualClient(t)
		need := catalog.Nothing
		place, known := s.placeOf(t)
		if known {
			need = where.OfTarget(place, f).Need
		}
		switch {
		case f.RefusesClient() && (broker && !plan.MayRefuseFollowers(f) || c != nil && !c.Service):
			return errors.New("from names a service; name brokers with at, as in: refuse produce at n1 with any for 3s")
		case f.RefusesClient():
			_, err := plan.RefusalOf(f)
			return err
		case broker && f.Action == faults.Refuse:
			return plan.CheckRefusal(f.Class, f.Error)
		case broker && s.exceedsClocks(f):
			return errors.New("the checkers must know a wrong clock of a broker before the run; add this fault with Config.Plan")
		case need != catalog.Nothing && place == catalog.Live:
			return fmt.Errorf("%w: %v", ErrOnlyPrograms, need)
		case need == catalog.Threads:
			return fmt.Errorf("%v; to stall heartbeats, write: hold heartbeat from %v for %v", need, t, f.For)
		case need != catalog.Nothing:
			return fmt.Errorf("%v, so it cannot hit %v", need, t)
		case f.Action == faults.Deny && c != nil && !c.Service:
			return errors.New(catalog.Service.String())
		case f.Action == faults.Deny && (s.run.Plan.Audited() || c != nil && f.Class == faults.DenyLogin):
			return errors.New("the users and ACLs of the test decide that; call RemoveACL or RemoveUser")
		}
	}
	return nil
}

// exceedsClocks reports whether a fault sets a clock further than a plan without random faults allows.
func (s *Stage) exceedsClocks(f faults.Fault) bool {
	ahead, back := s.run.Plan.Faults.ClockErrors()
	return s.run.Plan.Scenario == "calm" && (f.Action == faults.ClockAhead && f.By > ahead || f.Action == faults.ClockBack && f.By > back)
}

// manualClient returns the client of the caller that a target names, or nil.
func (s *Stage) manualClient(t faults.Target) *world.ManualClient {
	t.Volumes = 0
	nodes, _ := s.Resolve(t.String())
	i := slices.IndexFunc(s.run.ManualClients, func(c *world.ManualClient) bool { return len(nodes) == 1 && c.Name == nodes[0] })
	if i < 0 || t.Node == faults.Everyone {
		return nil
	}
	return s.run.ManualClients[i]
}

// checkSenders requires that some target of a fault for messages can send them.
func (s *Stage) checkSenders(f faults.Fault) (err error) {
	if catalog.Of(f.Action).Target != catalog.Messages {
		return nil
	}
	for _, t := range f.Left {
		err = s.checkSender(t, f.Class)
		if err == nil {
			break
		}
	}
	return err
}

func (s *Stage) checkSender(t faults.Target, class string) error {
	from, broker := plan.SendersOf(class), plan.NamesBrokers(s.run.Plan, t)
	switch {
	case s.run.Plan.Engine == nil && plan.NeedsOtherEngine(class):
		return fmt.Errorf("the simulator's own engine sends no %s", class)
	case t.Node == faults.Sender || t.Node == faults.Receiver || plan.IsCallClass(class) && plan.HasServices(s.run.Plan):
		return nil
	case broker && from&plan.FromBrokers == 0:
		return fmt.Errorf("only clients send %s; a broker sends %s", class, class+plan.AnswerSuffix)
	case !broker && from&plan.FromClients == 0:
		return fmt.Errorf("only brokers send %s, and %v is a client", class, t)
	}
	if sent := s.classesOf(s.manualClient(t)); sent != nil && !slices.Contains(sent, class) {
		return fmt.Errorf("%v sends no %s; it sends %s", t, class, strings.Join(sent, ", "))
	}
	return nil
}

// What the simulated clients send: the classes of their requests, and the kinds of their moments.
var (
	roleClasses = map[workload.Role]string{
		workload.Producer:   "produce init-producer-id",
		workload.Transactor: "produce init-producer-id find-coordinator add-to-txn add-offsets-to-txn txn-offsets end-txn",
		workload.Consumer:   "fetch list-offsets offset-for-leader-epoch",
		workload.Worker:     "heartbeat offset-commit offset-fetch find-coordinator fetch list-offsets offset-for-leader-epoch",
		workload.Sharer:     "heartbeat share-group-heartbeat share-fetch share-acknowledge find-coordinator",
	}
	protocolClasses = map[client.Protocol]string{
		client.ClassicProtocol:  "group-heartbeat join-group sync-group leave-group",
		client.ConsumerProtocol: "consumer-group-heartbeat",
	}
	roleMoments = map[workload.Role]string{
		workload.Producer: "send", workload.Transactor: "send commit", workload.Worker: "fetch commit join", workload.Sharer: "commit",
	}
)

const commonClasses = "metadata api-versions sasl-handshake sasl-authenticate"

// classesOf returns the classes that a client can send, or nil if they are not known. A service may start any client later.
func (s *Stage) classesOf(c *world.ManualClient) []string {
	if c == nil || roleClasses[c.Role] == "" {
		return nil
	}
	words := roleClasses[c.Role]
	members := xslices.Filter(s.Members(), func(g *scripted.GroupConsumer) bool { return g.Name() == c.Name })
	for _, p := range []client.Protocol{client.ClassicProtocol, client.ConsumerProtocol} {
		if c.Service && len(members) == 0 || slices.ContainsFunc(members, func(g *scripted.GroupConsumer) bool { return g.Protocol() == p }) {
			words += " " + protocolClasses[p]
		}
	}
	if c.Service {
		words += " " + roleClasses[workload.Transactor]
	}
	return slices.Compact(slices.Sorted(strings.FieldsSeq(words + " " + commonClasses)))
}

func (s *Stage) checkMoments(f faults.Fault) error {
	for _, moment := range []faults.RequestFault{f.Request, f.Until} {
		machine := f.MachineOf(moment)[0]
		if moment.When == "" {
			continue
		}
		place, known := s.placeOf(machine)
		if need := where.Of(place, moment.Kind).Need; known && need != catalog.Nothing && place == catalog.Live {
			return fmt.Errorf("%w: %v", ErrOnlyPrograms, need)
		} else if known && need != catalog.Nothing {
			return fmt.Errorf("%v has no such moment: %v", machine, need)
		}
		c := s.manualClient(machine)
		if c == nil {
			continue
		}
		switch kinds := strings.Fields(roleMoments[c.Role]); {
		case len(kinds) == 0 && !c.Service || s.run.WrapHost == nil:
			return fmt.Errorf("%s has no moments; leave out: %v", c.Name, moment)
		case !c.Service && !slices.Contains(kinds, string(moment.Kind)):
			return fmt.Errorf("%s has no such moment; it has: %s", c.Name, strings.Join(kinds, ", "))
		case moment.Peer != "":
			return fmt.Errorf("%s has no such moment, because its calls reach no node; leave out: to %s", c.Name, moment.Peer)
		}
	}
	return nil
}
