package client

import "trial/clock"

// preferredReplica is a follower near the consumer, to which the leader has
// redirected it (KIP-392). It is used for metadata.max.age.ms; then the next fetch goes to the
// leader again.
type preferredReplica struct {
	node  int32 // preferred read replica, if until is set
	until clock.Instant
}

// readFrom returns the broker from which a partition is fetched.
func (k *Consumer) readFrom(a *assignment, leader int32) int32 {
	if a.preferred.until == 0 {
		return leader
	}
	if k.h.Now() > a.preferred.until {
		a.preferred = preferredReplica{}
		return leader
	}
	if k.c.broker(a.preferred.node) == nil {
		k.c.meta.request()
		a.preferred = preferredReplica{}
		return leader
	}
	return a.preferred.node
}

// preferred sets the preferred read replica from a response of the leader.
func (k *Consumer) preferred(a *assignment, node int32) {
	if a.preferred.until == 0 || a.preferred.node != node {
		a.preferred = preferredReplica{node, k.h.Now().Add(k.cfg.MetadataMaxAge)}
		k.changes++
		k.h.Probe("client.fetch.preferred-replica")
	}
}

// backToLeader clears the preferred read replica, and reports whether there was one.
func (a *assignment) backToLeader() bool {
	was := a.preferred.until != 0
	a.preferred = preferredReplica{}
	return was
}
