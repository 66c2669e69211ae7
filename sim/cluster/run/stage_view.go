package run

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Leader returns the leader of a partition. If running brokers disagree, the newest leader epoch
// counts. ok is false if there is no leader.
func (s *Stage) Leader(topic string, partition int32) (node string, ok bool) {
	if id, _ := s.run.Leader(topic, partition); id >= 0 {
		return plan.NodeName(id), true
	}
	return "", false
}

// ISR returns the in-sync replicas of a partition in the newest committed metadata, or nil if the
// partition does not exist.
func (s *Stage) ISR(topic string, partition int32) []string {
	p := s.run.NewestImage().Partition(topic, partition)
	if p == nil {
		return nil
	}
	return xslices.Map(p.ISR, plan.NodeName)
}

// Replicas returns the replicas of a partition, or nil if it does not exist.
func (s *Stage) Replicas(topic string, partition int32) []string {
	p := s.run.NewestImage().Partition(topic, partition)
	if p == nil {
		return nil
	}
	return xslices.Map(p.Replicas, plan.NodeName)
}

// Partitions returns the number of partitions of a topic, or 0 if it does not exist.
func (s *Stage) Partitions(topic string) int32 { return s.run.Partitions(topic) }

// KnownPartitions is Stage.Partitions, but it also knows a topic while all brokers are down or replay their metadata.
func KnownPartitions(s *Stage, topic string) int { return s.run.KnownPartitions(topic) }

// Ends returns the high watermark and the log end offset of a broker's replica.
func (s *Stage) Ends(node, topic string, partition int32) (hw, leo int64, ok bool) {
	if slices.Contains(s.brokers(), node) {
		if b := s.run.State(int32(s.run.NodeID(node))); b != nil {
			r, _ := b.Replica(topic, partition)
			return r.HW, r.LEO, r.Phase == "online"
		}
	}
	return 0, 0, false
}

// Written returns the number of records in the topics that are not internal: the sum of the log end
// offsets of all partitions.
func (s *Stage) Written() (sum int64) {
	ends := map[partitionName]int64{}
	s.run.Replicas(func(_ int32, r *view.Replica) {
		if p := (partitionName{r.Topic, r.Partition}); !strings.HasPrefix(r.Topic, "__") && r.LEO > ends[p] {
			sum += r.LEO - ends[p]
			ends[p] = r.LEO
		}
	})
	return sum
}

// Controller returns the active controller. If running brokers disagree, the newest quorum epoch
// counts. ok is false if there is none.
func (s *Stage) Controller() (node string, ok bool) {
	if node, ok = s.targets().ActiveController(); !ok {
		node = ""
	}
	return node, ok
}

// Up reports whether the process of a node is running, also if it is paused. It returns false for
// an unknown name.
func (s *Stage) Up(node string) bool { return s.run.HasNode(node) && s.targets().Up(node) }

// ClientName returns the name of a client that reports of checkers name by its number, or "".
func (s *Stage) ClientName(number int32) string {
	id := engine.NodeID(number)
	for _, c := range s.clients() {
		if s.run.NodeID(c) == id {
			return c
		}
	}
	return ""
}

// GroupName returns the group.id of a consumer group that reports of checkers name by its number, or "".
func (s *Stage) GroupName(number int32) string { return s.run.Workload.GroupID(number) }

// Ready reports whether the topics of the plan exist, all brokers are unfenced, and all partitions
// have a leader and all replicas in sync.
func (s *Stage) Ready() bool {
	r := s.run
	if !r.Setup.Finished() {
		return false
	}
	im := r.NewestImage()
	if slices.ContainsFunc(r.Plan.Hosts(), func(k int32) bool { return !r.Serves(im, k) }) {
		return false
	}
	topics := im.Topics()
	return s.unready.All(len(topics), func(t int) int { return len(topics[t].Partitions) }, func(t int, i int32) bool {
		if p := topics[t].Partitions[i]; len(p.ISR) != len(p.Replicas) {
			return false
		}
		leader, _ := r.Leader(topics[t].Name, i)
		return leader >= 0
	})
}

// AwaitReady runs until Ready.
func (s *Stage) AwaitReady(limit clock.Duration) error {
	return s.Await("every partition led and in sync", limit, s.Ready)
}

// Machines returns the nodes that the target "service K" can mean.
func Machines(s *Stage) []string { return s.targets().Services() }

// Clients returns those and all other client nodes.
func Clients(s *Stage) []string { return s.targets().Clients() }
