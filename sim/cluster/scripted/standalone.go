package scripted

import (
	"errors"
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/internal/data/xslices"
)

// StandaloneConsumer starts a consumer that the caller polls, and that has no group. It reads the partitions of Assign.
func (s *Clients) StandaloneConsumer(name string, change ...func(*GroupConsumerConfig)) (*GroupConsumer, error) {
	g := &GroupConsumer{alone: true}
	manual := func(c *GroupConsumerConfig) { c.ManualPoll = true }
	if err := s.startGroupConsumer(g, name, client.DefaultGroupConfig(""), append(slices.Clip(change), manual)); err != nil {
		return nil, err
	}
	return g, nil
}

// IsStandalone reports whether a consumer has no group.
func IsStandalone(g *GroupConsumer) bool { return g.alone }

func (c GroupConsumerConfig) validateStandalone() error {
	hasCallback := c.OnAssigned != nil || c.OnRevoked != nil || c.OnLost != nil || c.OnAssigning != nil || c.Assign != nil
	switch {
	case c.GroupID != "" || c.InstanceID != "" || len(c.Topics) > 0 || c.AutoCommit || hasCallback:
		return errors.New("a consumer without a group has no GroupID, InstanceID, Topics, AutoCommit or rebalance callbacks: call Assign")
	case c.APITimeout <= 0:
		return errors.New("default.api.timeout.ms must be positive")
	}
	c.Consumer.OnRecord = func(*client.Record) {} // package client needs this callback, but the caller does not
	return c.Consumer.Validate()
}

// Assign replaces the partitions of a standalone consumer (KafkaConsumer.assign). Those that it keeps stay at their
// positions, and stay paused. auto.offset.reset applies to the others, unless the caller seeks.
func Assign(g *GroupConsumer, parts []client.TopicPartition) {
	l := g.program()
	if l == nil {
		return
	}
	before := l.names()
	removed := xslices.Filter(before, func(p client.TopicPartition) bool { return !slices.Contains(parts, p) })
	added := xslices.Filter(xslices.Distinct(parts), func(p client.TopicPartition) bool { return !slices.Contains(before, p) })
	l.parts = slices.DeleteFunc(l.parts, func(p groupPart) bool { return slices.Contains(removed, p.TopicPartition) })
	for _, p := range added {
		l.addPart(workload.Owned{TopicPartition: p, Session: g.node.Cluster.History.NewSession()})
	}
	g.cfg.Topics = xslices.Distinct(xslices.Map(parts, func(p client.TopicPartition) string { return p.Topic }))
	l.call(func() {
		for _, p := range removed {
			l.k.Unassign(p.Topic, p.Partition)
		}
		for _, p := range added {
			l.k.AssignByPolicy(p.Topic, p.Partition)
		}
	})
}
