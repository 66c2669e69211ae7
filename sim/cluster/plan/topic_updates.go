package plan

import (
	"fmt"
	"slices"
	"strconv"

	"trial/checks"
	"trial/client"
	"trial/client/workload"
)

// PartitionsKey is the key of an update that adds partitions to a topic.
const PartitionsKey = "partitions"

// topic returns the index of a topic, or -1 if the plan has no topic with this name.
func (p *Plan) topic(name string) int {
	return slices.IndexFunc(p.Topics, func(t Topic) bool { return t.Name == name })
}

// TopicsChange reports whether topics are created or deleted, or get more partitions, during the
// run.
func (p *Plan) TopicsChange() bool {
	return slices.ContainsFunc(p.Topics, func(t Topic) bool { return t.From != 0 || t.Until != 0 }) ||
		slices.ContainsFunc(p.Updates, func(u Update) bool { return u.Topic != "" && u.Key == PartitionsKey })
}

// update applies an update to the topic.
func (t *Topic) update(s Setting) {
	switch n, err := strconv.ParseInt(s.Value, 10, 32); {
	case s.Key == PartitionsKey && err == nil:
		t.Partitions = int32(n)
	case s.Value == "": // the topic gets the value of the brokers again
		t.Configs = slices.DeleteFunc(t.Configs, func(c Setting) bool { return c.Key == s.Key })
	default:
		t.Configs = SetConfig(t.Configs, s.Key, s.Value)
	}
}

// Spec returns the arguments with which a client creates the topic.
func (t *Topic) Spec() client.TopicSpec {
	s := client.TopicSpec{Name: t.Name, Partitions: t.Partitions, Replicas: int16(t.Replicas)}
	for i := 0; t.Assignment != nil && i < int(t.Partitions); i++ {
		s.Assignment = append(s.Assignment, t.Assignment[i%len(t.Assignment)])
	}
	for _, c := range t.Configs {
		s.Configs = append(s.Configs, client.ConfigChange{Name: c.Key, Value: c.Value})
	}
	return s
}

// combineRetention returns a retention that permits every deletion that a or b permits. Brokers may apply a
// config change at different times, so both can be valid.
func combineRetention(a, b checks.Retention) checks.Retention {
	if !a.ByTime || b.ByTime && b.Time < a.Time {
		a.Time = b.Time
	}
	if !a.BySize || b.BySize && b.Bytes < a.Bytes {
		a.Bytes = b.Bytes
	}
	a.ByTime, a.BySize = a.ByTime || b.ByTime, a.BySize || b.BySize
	return a
}

// validateTopicUpdates rejects updates that a controller would reject.
func (p *Plan) validateTopicUpdates() error {
	for _, t := range p.Topics {
		if t.From < 0 || t.Until < 0 || t.From > 0 && t.Until > 0 {
			return fmt.Errorf("topic %s: set from (created during the run) or until (deleted during the run), not both", t.Name)
		}
	}
	now := p.Clone()
	for _, u := range p.Updates {
		if u.Topic == "" {
			continue
		}
		i := now.topic(u.Topic)
		if i < 0 {
			return fmt.Errorf("update: the plan has no topic %s", u.Topic)
		}
		t := &now.Topics[i]
		was := t.Partitions
		t.update(u.Setting)
		if u.Key == PartitionsKey {
			if t.Partitions <= was || strconv.Itoa(int(t.Partitions)) != u.Value {
				return fmt.Errorf("update: topic %s: %s=%s; it has %d partitions, and the number can only increase", u.Topic, u.Key, u.Value, was)
			}
			continue
		}
		if err := checkTopicUpdate(u.Setting); err != nil {
			return fmt.Errorf("update: topic %s: %w", u.Topic, err)
		}
	}
	return nil
}

// Recreates reports whether a client deletes topics of the plan and creates them again.
func (p *Plan) Recreates() bool {
	return slices.ContainsFunc(p.Clients, func(c Client) bool { return c.Role == workload.Operator && c.Recreate != 0 })
}
