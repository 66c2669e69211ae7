package stories

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/cluster/world"
)

// OnZooKeeper returns the stories that run on Apache Kafka with ZooKeeper. They are not among All, and need On.
func OnZooKeeper() []*Story { return []*Story{&sessionExpiry, &noMajority, &oldConsumer} }

// On returns a story of OnZooKeeper for a loaded engine that uses ZooKeeper.
func (s *Story) On(e *plan.Engine) (*Story, error) {
	switch {
	case e == nil || e.Metadata != plan.FromZooKeeper:
		return nil, fmt.Errorf("the story %s needs Apache Kafka with ZooKeeper, such as %s", s.Name, s.Engine)
	case s.oldConsumers != nil && e.Since(2, 0):
		return nil, fmt.Errorf("the story %s needs the consumer that Kafka 2.0 has removed; use %s", s.Name, s.Engine)
	}
	on := *s
	on.loaded = e
	return &on, nil
}

// engineLines returns the lines that the plan of a story on another engine has besides its script.
func (s *Story) engineLines() string {
	name := s.Engine + ",zookeeper"
	if s.loaded != nil {
		name = s.loaded.Name
	}
	return when(s.Engine != "", "engine "+name+"\nelr false\n") +
		when(s.oldConsumers != nil, "# Only simrun story starts the old consumers. A replay of this plan has none.\n")
}

// tree has entries of ZooKeeper.
type tree []world.ZNode

// at returns an entry, or an empty one.
func (t tree) at(path string) world.ZNode {
	if n := xslices.Find(t, func(n *world.ZNode) bool { return n.Path == path }); n != nil {
		return *n
	}
	return world.ZNode{}
}

// below returns the entries below a path, with the rest of their paths.
func (t tree) below(path string) (list tree) {
	for _, n := range t {
		if rest, ok := strings.CutPrefix(n.Path, path+"/"); ok {
			n.Path = rest
			list = append(list, n)
		}
	}
	return list
}

func (t tree) names() string { return t.cell(func(n world.ZNode) string { return n.Path }) }

func (t tree) cell(text func(world.ZNode) string) string {
	return strings.Join(xslices.Map(t, text), " ") + when(len(t) == 0, "-")
}

// readTree runs the stage up to an instant, and returns what the first ZooKeeper server has shortly before. It is empty
// without an answer.
func (r *Run) readTree(stage *run.Stage, at clock.Instant) (t tree) {
	const lead = 200 * clock.Millisecond
	if tools := run.ToolsOf(stage); tools != nil && stage.RunTo(at.Add(-lead)) == nil {
		tools.ReadZooKeeper(r.Plan.Voters()[0], r.Story.znodes, func(found []world.ZNode) { t = found })
		_ = stage.RunTo(at) // the stage keeps its error
	}
	return t
}

// leaders returns the leader of each partition of a topic.
func (p phase) leaders(topic string) []string {
	return xslices.Map(p.partitions(topic), func(s run.PartitionState) string { return s.Leader + when(s.Leader == "", "-") })
}

// inSync returns the number of partitions of a topic that have a broker in their ISR.
func (p phase) inSync(topic, broker string) int {
	return xslices.Count(p.partitions(topic), func(s run.PartitionState) bool { return slices.Contains(s.ISR, broker) })
}

// ackedIn returns the records of a producer that were acknowledged after a caption and before the next one.
func (r *Run) ackedIn(producer string, caption int) int {
	const onTheirWay = 100 * clock.Millisecond // responses from before the caption
	return xslices.Count(r.acknowledged(producer), func(s *scripted.Sent) bool {
		return s.At > r.before(caption).at.Add(onTheirWay) && s.At <= r.before(caption+1).at.Add(onTheirWay)
	})
}

// electedAfter returns the time from a caption to the next change of a leader.
func (r *Run) electedAfter(caption int) (clock.Duration, bool) {
	from := r.before(caption).at
	for _, e := range r.elections() {
		if e.At > from {
			return e.At.Sub(from), true
		}
	}
	return 0, false
}
