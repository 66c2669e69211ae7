package scripted

import (
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/internal/data/xslices"
)

// memberCallbacks returns the configuration of the member, with the callbacks of the program. These call those of the caller.
func (l *groupProgram) memberCallbacks() client.GroupConfig {
	cfg := l.g.cfg.GroupConfig
	cfg.OnAssigned, cfg.OnError = l.onAssigned, l.onGroupError
	cfg.OnRevoked = func(parts []client.TopicPartition, then func()) { l.giveBack(parts, history.Revoked, then) }
	cfg.OnLost = func(parts []client.TopicPartition, then func()) { l.giveBack(parts, history.Lost, then) }
	if cfg.OnAssigning != nil {
		cfg.OnAssigning = func(then func()) { tellUser("OnAssigning", l.g.cfg.OnAssigning, l.continuation(then)) }
	}
	if cfg.Assign != nil {
		cfg.Assign = l.assign
	}
	return cfg
}

// continuation returns the argument "then" of a callback, which the caller may call at any time. f runs once, as an event
// of this process. So it comes after a Commit that the callback has begun.
func (l *groupProgram) continuation(f func()) func() {
	called := false
	return func() {
		if !called && l.g.program() == l {
			called = true
			l.node.Call(f)
		}
	}
}

// tellRevocation calls OnRevoked or OnLost of the caller, once. The revocation waits until the caller continues it.
func (l *groupProgram) tellRevocation(r *revocation) {
	lost := r.kind == history.Lost || l.expired || l.m != nil && (l.m.Expelled() || l.closing && l.m.Rebalancing())
	name, callback := l.revocationCallback(lost)
	if r.told || l.toldClose {
		return
	}
	if lost && l.g.inService && l.poll == nil && !l.closing {
		r.told = true
		l.lost = append(l.lost, xslices.Filter(l.parts, func(p groupPart) bool { return slices.Contains(r.parts, p.TopicPartition) })...)
		return
	}
	if callback == nil {
		return
	}
	parts := slices.Clone(r.parts)
	if l.closing { // one call covers a revocation in progress and the other partitions
		parts, l.toldClose = slices.SortedFunc(slices.Values(l.names()), client.ByTopic), true
	}
	r.told, r.waits = true, true
	then := l.continuation(func() {
		r.waits = false
		if l.gone == r {
			l.continueRevocation()
		}
	})
	l.tell(name, func() { callback(parts, then) })
}

// tellLost calls OnLost for the partitions that a service's consumer has lost between polls. The member has already
// given them up, so there is nothing to hold up.
func (l *groupProgram) tellLost() {
	lost := namesOf(l.lost)
	l.lost = nil
	if name, callback := l.revocationCallback(true); callback != nil && len(lost) > 0 {
		l.tell(name, func() { callback(lost, func() {}) })
	}
}

// revocationCallback returns OnRevoked or OnLost of the caller. With the consumer protocol, Java's application thread
// learns only in poll() that it has lost partitions, so close() calls onPartitionsRevoked for them.
func (l *groupProgram) revocationCallback(lost bool) (name string, callback func([]client.TopicPartition, func())) {
	if l.g.inService && l.g.s.machinesEnded { // the service may never wait in Poll or Close again
		return "", nil
	}
	if !lost || l.ending && l.g.inService && l.g.cfg.Protocol == client.ConsumerProtocol {
		return "OnRevoked", l.g.cfg.OnRevoked
	}
	return "OnLost", l.g.cfg.OnLost
}

func (l *groupProgram) tellAssignments() {
	untold := l.untold
	l.untold = nil
	for _, parts := range untold {
		if callback := l.g.cfg.OnAssigned; callback != nil {
			l.tell("OnAssigned", func() { callback(parts) })
		}
	}
}

// tell calls a rebalance callback of the caller. In Java it runs on the application's thread, and may block. So the poll
// of a service ends without records, and the service calls TakeCallback and polls again.
func (l *groupProgram) tell(name string, callback func()) {
	if !l.g.inService {
		callUser(name, callback)
		return
	}
	l.g.callbacks = append(l.g.callbacks, callback)
	l.awaitRecords()
}

// HasCallback reports whether a rebalance callback waits for the service of a consumer.
func HasCallback(g *GroupConsumer) bool { return len(g.callbacks) > 0 }

// TakeCallback removes the first of these callbacks. The service must call it.
func TakeCallback(g *GroupConsumer) func() {
	first := g.callbacks[0]
	g.callbacks = g.callbacks[1:]
	return first
}
