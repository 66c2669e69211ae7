package client

import (
	"trial/clock"
	"trial/engine"
)

// RecoveryStrategy tells what a client does when it gets no metadata from the brokers that it knows
// (KIP-899, KIP-1102).
type RecoveryStrategy int8

// The values of metadata.recovery.strategy.
const (
	RecoverRebootstrap RecoveryStrategy = iota // delete the metadata and use bootstrap.servers again
	RecoverNone                                // continue with the known brokers
)

// nodes returns the nodes that can get a request for any broker: the brokers of the metadata, or
// the bootstrap servers if there is no metadata.
func (c *Cluster) nodes() []*node {
	if c.bootstrapping {
		return c.seeds
	}
	return c.brokers
}

// rebootstrap replaces the metadata by the bootstrap servers (Metadata.rebootstrap). Connections
// stay open, and are used again if new metadata has the same brokers.
func (c *Cluster) rebootstrap() {
	c.meta.wanted, c.meta.since = true, c.h.Now()
	c.meta.changed()
	if c.bootstrapping {
		return
	}
	c.h.Probe("client.rebootstrap")
	c.h.Logf(engine.Info, "client %s: no metadata from the known brokers, using bootstrap.servers again", c.cfg.ClientID)
	c.bootstrapping = true
	c.version++
	for _, n := range c.brokers {
		n.removed = true
	}
	for _, t := range c.topics {
		t.clear()
	}
	c.later(c.sendAny)
}

// disconnectAndRebootstrap also closes the connections to all nodes of the metadata
// (NetworkClient.handleRebootstrap). Their requests fail after the metadata is replaced.
func (c *Cluster) disconnectAndRebootstrap() {
	var ended []*conn
	for _, n := range c.nodes() {
		if n.conn != nil && !n.removed {
			ended = append(ended, n.conn)
			c.h.Close(n.conn.id)
			n.conn.detach()
		}
	}
	c.rebootstrap()
	for _, k := range ended {
		k.failCalls(engine.ErrClosed)
	}
	c.notify()
}

// clear deletes the metadata of a topic. Like Java's client it keeps the leader epochs, but they
// limit a later response only if that has no topic id.
func (t *topicMeta) clear() {
	if t.id != (TopicID{}) {
		t.last = t.id
	}
	t.id, t.retired, t.known, t.err = TopicID{}, nil, false, codeUnknownTopic
	for i := range t.parts {
		t.parts[i].leader = -1
	}
}

// overdueAt returns the time at which the client has tried for too long to get metadata: more than
// metadata.recovery.rebootstrap.trigger.ms, in whole milliseconds.
func (r *metadataUpdater) overdueAt() clock.Instant {
	if r.since == clock.Never || r.c.cfg.MetadataRecoveryStrategy != RecoverRebootstrap {
		return clock.Never
	}
	return r.since.Add(r.c.cfg.MetadataRecoveryRebootstrapTrigger + clock.Millisecond)
}
