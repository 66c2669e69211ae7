package plan

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/faults"
	"trial/faults/catalog"
)

// Durability says where a record is when an Engine acknowledges it with acks=all.
type Durability string

// The promises.
const (
	InISR    Durability = "isr"    // all in-sync replicas have it, perhaps only in memory, as in Kafka
	Synced   Durability = "sync"   // one node has synced it
	InQuorum Durability = "quorum" // a majority of the replicas has synced it
	InStore  Durability = "store"  // a store outside the brokers has it
	InMemory Durability = "memory" // one process has it, until it ends
)

// Durabilities lists the promises.
var Durabilities = []Durability{InISR, Synced, InQuorum, InStore, InMemory}

// OnOneNode reports whether a record has no second copy, so that no other node can take over.
func (d Durability) OnOneNode() bool { return d == Synced || d == InMemory }

// Promise returns the durability of any engine, also of Trial's own.
func (e *Engine) Promise() Durability {
	if e == nil {
		return InISR
	}
	return cmp.Or(e.Durability, InISR)
}

// SurvivesBlackout reports whether acknowledged records must survive a power failure of all brokers of a described engine.
func SurvivesBlackout(p *Plan) bool {
	if p.Engine.Promise() != InISR {
		return p.Engine.Promise() != InMemory
	}
	unsynced := func(t Topic) bool { return !p.CheckerTopic(&t).FlushEach }
	return p.Engine != nil && p.Engine.Described && p.Brokers == 1 && !slices.ContainsFunc(p.Topics, unsynced)
}

// BeyondPromise returns why a described engine never has to survive an action on a broker; "" if it may have to.
func BeyondPromise(p *Plan, a faults.Action) (why string) {
	e := p.Engine
	switch {
	case e.Promise() == InMemory && a.Downs():
		return "with durability: memory, a broker loses all data when its process ends"
	case e == nil || !e.Described || e.Promise() == InStore || !a.Loses() || a == faults.Replace:
	case catalog.Of(a).Harm.Has(catalog.Wipes) && (e.OwnDesign() || e.Promise() != InISR):
		return "only durability: store guarantees that records survive them"
	case !SurvivesBlackout(p) && slices.ContainsFunc(p.Topics, func(t Topic) bool { return t.Replicas == 1 }):
		return "with durability: isr, a single replica may lose what it has not synced; write durability: sync if the broker syncs before it acknowledges"
	}
	return ""
}

// addPromise tells the checkers what the engine promises for a topic, whatever its configs are.
func (p *Plan) addPromise(t *checks.Topic) {
	e := p.Engine
	t.FlushEach = t.FlushEach || e.Promise() != InISR
	// The budget allows no fault that could explain a loss. Only actions and the caller of a plan without clients can exceed it.
	withinBudget := p.Mode != Unbounded && len(p.Clients) > 0 && len(p.Actions) == 0 && !t.Unclean && !t.MinISRChanges
	t.Lossless = e.Promise() == InStore || e.OwnDesign() && withinBudget
	t.TimeTypeChanges = t.TimeTypeChanges || e.Lacks(CreateTimes) != "" || t.AppendTime && e.OwnDesign()
}
