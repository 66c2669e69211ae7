package world

import (
	"slices"

	"trial/checks"
	"trial/client"
	"trial/client/workload"
	"trial/engine/kafka/control/image"
	"trial/sim/cluster/plan"
)

// ExistingTopics returns all existing topics except those that brokers write. They are read at the end of the
// run.
func (w *Cluster) ExistingTopics() []workload.Topic {
	var out []workload.Topic
	for _, t := range w.NewestImage().Topics() {
		if !w.TakesDeadLetters(t.Name) && t.Name != checks.GroupTopic && t.Name != checks.TxnTopic && t.Name != checks.ShareTopic {
			out = append(out, workload.Topic{Name: t.Name, Partitions: len(t.Partitions)})
		}
	}
	return out
}

// TakesDeadLetters reports whether brokers may write the dead letters of share groups to a topic. No client has sent those.
func (w *Cluster) TakesDeadLetters(topic string) bool {
	if v, _ := w.NewestImage().Config(image.ResourceTopic, topic, plan.TakesDeadLetters); v == "true" {
		return true
	}
	return slices.ContainsFunc(w.Plan.LetterTopics(), func(l plan.Topic) bool { return l.Name == topic })
}

// RemainingTopics returns the existing topics of the plan, with the partitions that clients write
// to.
func (w *Cluster) RemainingTopics() []workload.Topic {
	var out []workload.Topic
	im := w.NewestImage()
	for _, t := range w.Plan.Updated().Topics {
		if now := im.Topic(t.Name); now != nil {
			out = append(out, workload.Topic{Name: t.Name, Partitions: min(int(t.Partitions), len(now.Partitions))})
		}
	}
	return out
}

// allHave reports whether every running broker has a topic with this name and id.
func (w *Cluster) allHave(topic string, id client.TopicID) bool {
	for k := int32(1); k <= w.Plan.Brokers; k++ {
		if b := w.State(k); b != nil {
			if t := b.Image().Topic(topic); t == nil || client.TopicID(t.ID) != id {
				return false
			}
		}
	}
	return true
}
