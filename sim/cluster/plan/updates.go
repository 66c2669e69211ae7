package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka"
	"trial/faults"
)

// Update is a config change during the run, for one topic or for all brokers. Dynamic broker
// configs are set for the whole cluster. Nodes that start later have the new value in any case. The
// key partitions sets the number of partitions of a topic.
type Update struct {
	At    clock.Instant
	Topic string // "" for a broker config
	Setting
}

// String returns the line of the update in a plan, without its key.
func (u Update) String() string {
	if u.Topic != "" {
		return fmt.Sprintf("%v %s %s=%s", u.At, u.Topic, u.Key, u.Value)
	}
	return fmt.Sprintf("%v %s=%s", u.At, u.Key, u.Value)
}

func (p *Plan) parseUpdate(words []string) error {
	if n := len(words); n == 2 || n == 3 {
		at, err := clock.Parse(words[0])
		k, v, ok := strings.Cut(words[n-1], "=")
		if err == nil && ok {
			p.Updates = append(p.Updates, Update{clock.Instant(at), strings.Join(words[1:n-1], ""), Setting{k, v}})
			return nil
		}
	}
	return fmt.Errorf("write the time and the config, as in: update 12s num.replica.fetchers=2, or for a topic: update 12s orders partitions=12")
}

// SettingsAt returns the broker configs of a node that starts at a given time.
func (p *Plan) SettingsAt(at clock.Instant) map[string]string {
	m := p.BrokerSettings()
	for _, u := range p.Updates {
		if u.Topic != "" {
			continue
		}
		if u.At <= at {
			m[u.Key] = u.Value
		}
		if m[u.Key] == "" {
			delete(m, u.Key) // the config has its default value again
		}
	}
	return m
}

// Updated returns the plan with the configs after all updates.
func (p *Plan) Updated() Plan { return p.with(p.Updates) }

func (p *Plan) with(updates []Update) Plan {
	q := p.Clone()
	q.Updates = nil
	for _, u := range updates {
		if i := q.topic(u.Topic); i >= 0 {
			q.Topics[i].update(u.Setting)
		}
		if u.Topic != "" { // an action may have created it
			continue
		}
		if q.Set(u.Key, u.Value); u.Value == "" {
			q.Settings = slices.DeleteFunc(q.Settings, func(s Setting) bool { return s.Key == u.Key })
		}
	}
	return q
}

// mergeUpdated changes the checkers' configuration of a topic so that it is valid before and after the
// updates.
func (p *Plan) mergeUpdated(t *Topic, c checks.Topic) checks.Topic {
	all := p.allUpdates()
	if len(all) == 0 {
		return c
	}
	q := p.with(all)
	after := q.CheckerTopic(&q.Topics[p.topic(t.Name)])
	c.Partitions, c.Retention = after.Partitions, combineRetention(c.Retention, after.Retention)
	c.MinISRChanges = c.MinISRChanges || c.MinISR != after.MinISR
	c.MinISR = min(c.MinISR, after.MinISR)
	c.CompressionChanges = c.CompressionChanges || slices.ContainsFunc(all, func(u Update) bool { return strings.HasPrefix(u.Key, "compression.") })
	c.Unclean, c.FlushEach = c.Unclean || after.Unclean, c.FlushEach && after.FlushEach
	return c
}

// validateUpdates rejects updates that brokers would reject, and those that the checkers do not
// support.
func (p *Plan) validateUpdates() error {
	if err := p.validateTopicUpdates(); err != nil || len(p.Updates) == 0 {
		return err
	}
	q := p.Updated()
	if err := kafka.Validate(q.checkedSettings()); err != nil {
		return fmt.Errorf("update: %w", err)
	}
	for i := range p.Topics {
		t, later := &p.Topics[i], &q.Topics[i]
		if now, then := p.CheckerTopic(t), q.CheckerTopic(later); p.Mode == Budget && (then.MinISR < now.MinISR || then.Unclean && !now.Unclean) {
			return fmt.Errorf("update: topic %s would guarantee less than before, which needs mode %s", t.Name, Unbounded)
		}
		was, will := p.mergeUpdated(t, p.CheckerTopic(t)), q.CheckerTopic(later)
		will.MinISR, will.MinISRChanges, will.Unclean, will.FlushEach, will.Retention = was.MinISR, was.MinISRChanges, was.Unclean, was.FlushEach, was.Retention
		will.CompressionChanges = was.CompressionChanges
		if was != will {
			return fmt.Errorf("update: compaction and the timestamp type of topic %s cannot change during a run, because the checkers do not support it", t.Name)
		}
	}
	return nil
}

// validateSpan checks the times of a node that joins or leaves the cluster during the run.
func (p *Plan) validateSpan(n *Node) error {
	if (n.From != 0 || n.Until != 0) && (n.Roles != BrokerOnly || n.From < 0 || n.Until < 0) {
		return fmt.Errorf("node n%d: from and until are for nodes with roles=broker", n.ID)
	}
	return nil
}

// FirstChange returns the time of the first fault or of the first change of the cluster.
func (p *Plan) FirstChange() clock.Instant {
	var all []clock.Instant
	if len(p.Faults) > 0 {
		all = append(all, firstFault(p.Faults))
	}
	for _, u := range p.Updates {
		all = append(all, u.At)
	}
	if at, ok := p.firstDisturbance(); ok {
		all = append(all, at)
	}
	for _, n := range p.Nodes {
		if at := max(n.From, n.Until); at > 0 {
			all = append(all, at)
		}
	}
	for _, t := range p.Topics {
		if at := max(t.From, t.Until); at > 0 {
			all = append(all, at)
		}
	}
	if len(all) == 0 {
		return 0
	}
	return slices.Min(all)
}

// firstFault returns the earliest time of the faults of a schedule.
func firstFault(s faults.Schedule) clock.Instant {
	var first clock.Instant
	for i, f := range s {
		if i == 0 || f.At < first {
			first = f.At
		}
	}
	return first
}
