package run

import (
	"slices"
	"strconv"
	"strings"

	"trial/client/workload"
	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/group"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
	"trial/sim/cluster/world"
)

// TopicState is a topic as the controller has committed it.
type TopicState struct {
	Name       string
	ID         [16]byte
	Configs    []plan.Setting // those that were set
	Partitions []PartitionState
}

// PartitionState is a partition as the controller has committed it.
type PartitionState struct {
	Leader        string // "" without one
	LeaderEpoch   int32
	Replicas, ISR []string
}

// Topics returns the topics in the newest committed metadata, sorted by name.
func (s *Stage) Topics() []TopicState {
	im := s.run.NewestImage()
	list := make([]TopicState, 0, len(im.Topics()))
	for _, t := range im.Topics() {
		state := TopicState{Name: t.Name, ID: t.ID}
		for _, c := range im.Configs(image.ResourceTopic, t.Name) {
			state.Configs = append(state.Configs, plan.Setting{Key: c.Name, Value: c.Value})
		}
		for _, p := range t.Partitions {
			ps := PartitionState{LeaderEpoch: p.LeaderEpoch, Replicas: xslices.Map(p.Replicas, plan.NodeName), ISR: xslices.Map(p.ISR, plan.NodeName)}
			if p.Leader >= 0 {
				ps.Leader = s.run.NodeName(engine.NodeID(p.Leader))
			}
			state.Partitions = append(state.Partitions, ps)
		}
		list = append(list, state)
	}
	return list
}

// ReplicaState is a replica with an open log on a running broker.
type ReplicaState struct {
	Node, Topic    string
	Partition      int32
	Leads          bool // the broker acts as the leader
	Start, HW, End int64
}

// ReplicaStates returns the replicas of all running brokers.
func (s *Stage) ReplicaStates() (list []ReplicaState) {
	s.run.Replicas(func(node int32, r *view.Replica) {
		if r.Phase == "online" {
			list = append(list, ReplicaState{s.run.NodeName(engine.NodeID(node)), r.Topic, r.Partition, r.Leading, r.LogStart, r.HW, r.LEO})
		}
	})
	return list
}

// Fenced reports whether the controller has fenced a broker, or the broker has not registered.
func (s *Stage) Fenced(node string) bool {
	b := s.run.NewestImage().Broker(int32(s.run.NodeID(node)))
	return b == nil || b.Fenced
}

// Paused reports whether the process of a node is paused.
func (s *Stage) Paused(node string) bool { return s.targets().Paused(node) }

// Closed reports whether a client has ended because of a "close" action.
func (s *Stage) Closed(client string) bool {
	return slices.ContainsFunc(s.run.ManualClients, func(c *world.ManualClient) bool { return c.Name == client && c.Closed })
}

// NodeName returns the name of a node.
func (s *Stage) NodeName(id engine.NodeID) string { return s.run.NodeName(id) }

// EventsSoFar returns the number of events that a run has had.
func EventsSoFar(s *Stage) int64 { return int64(s.run.Events()) }

// Hash returns the hash of the trace so far.
func (s *Stage) Hash() uint64 { return s.run.Hash() }

// Executed returns the number of actions of the plan that were executed.
func (s *Stage) Executed() int { return s.next }

// MemberStates returns the members of all groups, first those of the plan, then those that actions have started.
func (s *Stage) MemberStates() (list []scripted.MemberState) {
	for i := range s.run.Plan.Clients {
		c := &s.run.Clients[i]
		if c.Role != workload.Worker {
			continue
		}
		m := scripted.MemberState{Name: c.Name, Group: s.run.Plan.GroupName(c.Group), Protocol: c.Protocol}
		if id := world.FirstClientID + engine.NodeID(i); s.run.Running(id) {
			if p, ok := s.run.Program(id).(workload.Member); ok {
				is := p.Membership()
				m.Topics, m.Generation = is.Topics, max(is.Generation, 0)
				for _, r := range is.Reads {
					m.Owns = append(m.Owns, scripted.PartitionOffset{Topic: r.Topic, Partition: r.Partition, Offset: r.Offset})
				}
			}
		}
		list = append(list, m)
	}
	return append(list, xslices.Map(s.Members(), scripted.StateOf)...)
}

// GroupState is a consumer group as its coordinator has it.
type GroupState struct {
	State      string // as in DescribeGroups, such as Stable
	Generation int32
	Owns       map[string][]string // the partitions of each member, by the name of its node
}

// GroupOf asks the coordinator of a group. It returns false if no running broker has the group.
func GroupOf(s *Stage, name string) (state GroupState, found bool) {
	newest := int32(-1) // a coordinator that is cut off doesn't know that it has been replaced
	for id := int32(1); id <= s.run.Plan.Brokers; id++ {
		b := world.BrokerOf(s.run.Cluster, id)
		if b == nil {
			continue
		}
		for _, c := range kafka.Inspect(b).Coordinators() {
			if c.LeaderEpoch <= newest || !slices.ContainsFunc(c.Groups, func(g group.Summary) bool { return g.ID == name }) {
				continue
			}
			g, _ := kafka.Inspect(b).Group(name)
			newest, state = c.LeaderEpoch, GroupState{g.State, g.Epoch, map[string][]string{}}
			for _, m := range g.Members {
				host, _ := strconv.Atoi(strings.TrimPrefix(m.Client.Host, "/n")) // a simulated host is named after its node id
				node := s.NodeName(engine.NodeID(host))
				state.Owns[node] = append(state.Owns[node], xslices.Map(m.Assigned, func(p view.TP) string { return plan.PartitionName(p.Topic, p.Partition) })...)
			}
		}
	}
	return state, newest >= 0
}

// Stopping reports whether a node is shutting down.
func (s *Stage) Stopping(node string) bool {
	id := s.run.NodeID(node)
	return id < world.FirstClientID && s.run.Stopped[id-1] != 0 && s.run.Stopped[id-1] == s.run.Incarnation(id)
}

// Unreachable returns the nodes and clients to which no packet of a node passes, or from which none arrives.
func (s *Stage) Unreachable(node string) (list []string) {
	id := s.run.NodeID(node)
	for _, o := range slices.Concat(s.brokers(), s.clients()) {
		if other := s.run.NodeID(o); other != id && (s.run.LinkCut(id, other) || s.run.LinkCut(other, id)) {
			list = append(list, o)
		}
	}
	return list
}

// NodeID returns the number of a node.
func (s *Stage) NodeID(node string) engine.NodeID { return s.run.NodeID(node) }
