package play

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// snapshot is the state of the cluster while it is put together.
type snapshot struct {
	*State
	w   *watch
	now clock.Instant
}

// fill fills the parts of a state that describe the cluster.
func (w *watch) fill(s *State, now, last clock.Instant) {
	x := &snapshot{State: s, w: w, now: now}
	x.addNodes()
	x.addPartitions()
	x.addProducers()
	x.addGroups()
	s.Moving = w.traffic.since(last, now)
	s.Events = append([]Event{}, w.events[max(0, len(w.events)-maxEvents):]...)
	s.Verdict = x.verdict()
	if w.sent != nil {
		s.Sent = x.whereabouts(w.sent)
	}
}

// condition returns the state of a node as Node.State has it.
func (w *watch) condition(name string) string {
	switch {
	case !w.stage.Up(name) && w.stage.Closed(name):
		return "closed"
	case !w.stage.Up(name):
		return "down"
	case w.stage.Paused(name):
		return "paused"
	case w.stage.Closed(name) || w.stage.Stopping(name):
		return "stopping"
	}
	return "up"
}

func (x *snapshot) addNodes() {
	p := x.w.stage.Plan()
	controller, _ := x.w.stage.Controller()
	var controllers []Node
	for id := int32(1); id <= p.Brokers; id++ {
		name, described := plan.NodeName(id), p.Node(id)
		n := Node{Name: name, State: x.w.condition(name), Since: us(x.w.since[name]), Controller: name == controller, Rack: described.Rack}
		for _, f := range x.w.spans.Faults {
			switch {
			case f.To <= x.now || f.To == clock.Never || !slices.Contains(f.Nodes, name):
			case f.Action.Downs() && n.State != "up" || f.Action == "pause":
				n.Until = us(f.To)
			default:
				n.Faults = append(n.Faults, f.Text)
			}
		}
		n.CutFrom = x.w.stage.Unreachable(name)
		broker, voter := p.IsBroker(id), p.IsVoter(id)
		switch {
		case broker && voter:
			n.Roles = string(plan.BothRoles)
		case voter:
			n.Roles = string(plan.ControllerOnly)
			controllers = append(controllers, n)
			continue
		default:
			n.Roles = string(plan.BrokerOnly)
		}
		if n.Fenced = x.w.stage.Fenced(name); n.State == "up" && n.Fenced && len(n.CutFrom) == 0 {
			n.State = "starting"
		}
		if beat := max(x.w.traffic.beats[x.w.stage.NodeID(name)], x.w.elected); !n.Fenced && controller != "" && controller != name && (n.State != "up" || len(n.CutFrom) > 0) {
			n.Fencing = us(beat.Add(clock.Ms(p.SettingOr("broker.session.timeout.ms", 9000))))
		}
		x.Nodes = append(x.Nodes, n)
	}
	x.Nodes = append(x.Nodes, controllers...)
}

// addPartitions adds the topics and partitions as the controller has committed them, with the logs of the brokers.
func (x *snapshot) addPartitions() {
	x.Topics, x.Partitions = []string{}, []Partition{}
	logs := map[replica]run.ReplicaState{}
	for _, r := range x.w.stage.ReplicaStates() {
		if !strings.HasPrefix(r.Topic, "__") {
			logs[replica{r.Node, plan.PartitionName(r.Topic, r.Partition)}] = r
		}
	}
	for _, p := range x.w.partitions() {
		x.Topics, x.Partitions = xslices.AppendNew(x.Topics, p.Topic), append(x.Partitions, x.partition(&p.PartitionRegistered, logs))
	}
}

// allDown reports whether no node runs, so that nobody can even name a leader.
func (x *snapshot) allDown() bool {
	return !slices.ContainsFunc(x.Nodes, func(n Node) bool { return n.State != "down" })
}

func (x *snapshot) partition(p *view.PartitionRegistered, logs map[replica]run.ReplicaState) Partition {
	name := plan.PartitionName(p.Topic, p.Partition)
	out := Partition{Name: name, Topic: p.Topic, Index: p.Partition, Epoch: p.LeaderEpoch, Records: []Record{}}
	if p.Leader >= 0 && !x.allDown() {
		out.Leader = plan.NodeName(p.Leader)
	}
	for _, id := range p.Replicas {
		n := plan.NodeName(id)
		key := replica{n, name}
		r, online := logs[key]
		if t := x.w.tail(n, name); !online { // the last state before the broker ended
			r.Start, r.HW, r.End = t.start, t.hw, t.end
		}
		out.Replicas = append(out.Replicas, Replica{Node: n, InSync: slices.Contains(p.ISR, id), Leads: online && r.Leads, HW: r.HW, End: r.End, Online: online})
		if n == out.Leader || out.Leader == "" && r.End >= out.End {
			out.Start, out.HW, out.End, out.Records = r.Start, r.HW, r.End, x.w.tail(n, name).last()
		}
	}
	return out
}
