package play

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// snapshot is the state of the cluster while it is put together.
type snapshot struct {
	*State
	w      *watch
	now    clock.Instant
	topics []run.TopicState
}

// fill fills the parts of a state that describe the cluster.
func (w *watch) fill(s *State, now, last clock.Instant) {
	x := &snapshot{State: s, w: w, now: now, topics: slices.DeleteFunc(w.stage.Topics(), func(t run.TopicState) bool { return strings.HasPrefix(t.Name, "__") })}
	x.addNodes()
	x.addPartitions()
	x.addProducers()
	x.addGroups()
	s.Moving = w.traffic.since(last, now)
	s.Events = append([]Event{}, w.events[max(0, len(w.events)-maxEvents):]...)
	s.Verdict = x.verdict()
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
		l := entry(x.w.nodes, name)
		n := Node{Name: name, State: x.w.condition(name), Since: us(l.since), Controller: name == controller, Rack: described.Rack}
		if l.until > x.now {
			n.Until = us(l.until)
		}
		for _, f := range l.faults {
			if f.until > x.now { // the end of a delay of requests is not reported
				n.Faults = append(n.Faults, f.text)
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
	x.Topics, x.Partitions = []Topic{}, []Partition{}
	logs := map[replica]run.ReplicaState{}
	for _, r := range x.w.stage.ReplicaStates() {
		if !strings.HasPrefix(r.Topic, "__") {
			logs[replica{r.Node, plan.PartitionName(r.Topic, r.Partition)}] = r
		}
	}
	for _, t := range x.topics {
		topic := Topic{Name: t.Name, Partitions: int32(len(t.Partitions))}
		for _, c := range t.Configs {
			topic.Configs = append(topic.Configs, c.Key+"="+c.Value)
		}
		for i, p := range t.Partitions {
			topic.Replicas = max(topic.Replicas, int32(len(p.Replicas)))
			x.Partitions = append(x.Partitions, x.partition(t.Name, int32(i), p, logs))
		}
		x.Topics = append(x.Topics, topic)
	}
}

func (x *snapshot) partition(topic string, index int32, p run.PartitionState, logs map[replica]run.ReplicaState) Partition {
	name := plan.PartitionName(topic, index)
	out := Partition{Name: name, Topic: topic, Index: index, Leader: p.Leader, Epoch: p.LeaderEpoch, Records: []Record{}}
	for _, n := range p.Replicas {
		key := replica{n, name}
		r, online := logs[key]
		if t := x.w.tail(n, name); !online { // the last state before the broker ended
			r.Start, r.HW, r.End = t.start, t.hw, t.end
		}
		out.Replicas = append(out.Replicas, Replica{Node: n, InSync: slices.Contains(p.ISR, n), Leads: online && r.Leads, HW: r.HW, End: r.End, Online: online})
		if n == p.Leader || p.Leader == "" && r.End >= out.End {
			out.Start, out.HW, out.End, out.Records = r.Start, r.HW, r.End, x.w.tail(n, name).last()
		}
	}
	return out
}
