package scripted

import (
	"cmp"

	"trial/checks"
	"trial/sim/cluster/plan"
)

// expectConfig tells the checkers and the budget that a topic config is about to change, if it decides which records may be lost.
// The request may take effect at any time, or never, so both values count from now on.
func (s *Clients) expectConfig(topic, key, value string) {
	next := plan.Topic{Name: topic}
	if value != "" {
		next.Configs = []plan.Setting{{Key: key, Value: value}}
	}
	then := s.w.Plan.CheckerTopic(&next)
	var change func(*checks.Topic)
	switch key {
	case plan.MinISR:
		change = func(t *checks.Topic) { t.MinISR, t.MinISRChanges = min(t.MinISR, then.MinISR), true }
	case plan.UncleanElection:
		change = func(t *checks.Topic) { t.Unclean = t.Unclean || then.Unclean }
	case "flush.messages":
		change = func(t *checks.Topic) { t.FlushEach = t.FlushEach && then.FlushEach }
	default:
		return
	}
	s.changeTopic(topic, change)
}

// expectReplicas is expectConfig for a partition that is about to get a number of replicas. Kafka limits min.insync.replicas to that
// number.
func (s *Clients) expectReplicas(topic string, partition, n int32) {
	if p := s.w.NewestImage().Partition(topic, partition); n == 0 || p != nil && int(n) == len(p.Replicas) {
		return
	}
	s.changeTopic(topic, func(t *checks.Topic) {
		if min(max(t.MinISR, 1), n) != t.Needed() {
			t.Replication, t.MinISRChanges = min(cmp.Or(t.Replication, n), n), true
		}
	})
}

func (s *Clients) changeTopic(topic string, change func(*checks.Topic)) {
	s.panel.ChangeTopic(topic, change)
	for i := range s.createdTopics {
		if t := &s.createdTopics[i]; t.Name == topic {
			change(t)
		}
	}
	s.w.OutsideBudget = true // the budget relies on the configs of the plan
}
