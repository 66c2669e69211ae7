package world

import (
	"slices"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// TriggerEvents converts facts of brokers and events of the client history into trigger events for
// the fault schedule.
type TriggerEvents struct {
	w             *Cluster
	on            bool // the schedule has triggers, or the run is recorded
	subscriptions []*subscription
	pending       []faults.Event // trigger events of the current simulation event
	timers        []*watchedTimer
	record        *Recording // nil except during shrinking
}

// subscription is a subscription of the schedule.
type subscription struct {
	event, unless faults.Event
	f             func()
	stopped       bool
}

// Holds reports whether the cluster is in the state that a trigger names.
func (t Target) Holds(e faults.Event) bool {
	switch e.What {
	case faults.Leads:
		n, ok := t.Resolve(faults.Leader, e.Of)
		return ok && n == e.On
	case faults.IsController:
		n, ok := t.ActiveController()
		return ok && n == e.On
	case faults.HWReaches:
		_, replica := t.Leader(plan.SplitPartition(e.Of))
		return replica.HW >= e.To
	}
	p := t.Committed.Partition(plan.SplitPartition(e.Of))
	if p == nil {
		return false
	}
	if e.What == faults.NoLeader {
		return p.Leader < 0
	}
	return e.What == faults.ISRIs && t.Triggers.members(p.ISR) == e.Set
}

// Watch calls f for each event e; see faults.Watcher.
func (t Target) Watch(e, unless faults.Event, f func()) (stop func()) {
	v := &subscription{event: e, unless: unless, f: f}
	t.Triggers.subscriptions = append(t.Triggers.subscriptions, v)
	endEvent, endUnless := t.Triggers.watchTimer(e), t.Triggers.watchTimer(unless)
	return func() {
		if !v.stopped {
			v.stopped = true
			endEvent()
			endUnless()
		}
	}
}

// Came writes into the trace that a condition of a trigger is met.
func (t Target) Came(f faults.Fault, step int) {
	t.Note("anchor: %s, for: %s %v", f.Steps[step], f.When(), f)
}

// Add adds a trigger event. The subscribers are called after the current simulation event.
func (h *TriggerEvents) Add(e faults.Event) {
	if !h.on {
		return
	}
	if h.record != nil {
		h.record.Events = append(h.record.Events, RecordedEvent{h.w.Now(), e})
	}
	if len(h.subscriptions) == 0 {
		return
	}
	if len(h.pending) == 0 {
		h.w.Soon(h.notify)
	}
	h.pending = append(h.pending, e)
}

// notify calls the subscribers with the trigger events of the last simulation event. New trigger
// events that they cause are reported later.
func (h *TriggerEvents) notify() {
	batch := h.pending
	h.pending = nil
	for _, v := range slices.Clone(h.subscriptions) {
		if v.unless.What != "" && slices.ContainsFunc(batch, v.unless.Is) {
			continue
		}
		for _, e := range batch {
			if !v.stopped && v.event.Is(e) {
				v.f()
			}
		}
	}
	h.subscriptions = slices.DeleteFunc(h.subscriptions, func(v *subscription) bool { return v.stopped })
}

func (h *TriggerEvents) members(ids []int32) string {
	return faults.Members(xslices.Map(ids, plan.NodeName))
}

// OnFact converts a fact of a broker into trigger events.
func (h *TriggerEvents) OnFact(node engine.NodeID, f engine.Fact) {
	h.w.onMetadataFact(f)
	if !h.on {
		return
	}
	on := h.w.NodeName(node)
	tell := func(tp view.TP, what ...faults.Happening) {
		for _, x := range what {
			h.Add(faults.Event{What: x, Of: plan.PartitionName(tp.Topic, tp.Partition), On: on})
		}
	}
	switch f := f.(type) {
	case view.ProduceAcked:
		kind := faults.AckOne
		if f.Acks < 0 {
			kind = faults.AckAll
		}
		tell(f.TP, faults.Ack, kind)
	case view.Appended:
		kind := faults.FollowerAppend
		if f.AsLeader {
			kind = faults.LeaderAppend
		}
		tell(f.TP, faults.Append, kind)
	case view.HWMoved:
		if !f.Leader {
			tell(f.TP, faults.FollowerHWMove)
			return
		}
		tell(f.TP, faults.HWMove)
		h.Add(faults.Event{What: faults.HWReaches, Of: plan.PartitionName(f.Topic, f.Partition), To: f.To})
	case view.BecameLeader:
		tell(f.TP, faults.Leadership, faults.Leads)
	case view.ISRProposed:
		tell(f.TP, faults.ISRProposal)
	case view.Truncated:
		tell(f.TP, faults.Truncation)
	case view.LogOpening:
		tell(f.TP, faults.RecoveryStart)
	case view.LogOpened:
		tell(f.TP, faults.RecoveryEnd)
	case view.QuorumRole:
		if f.Role == "leader" {
			h.Add(faults.Event{What: faults.ControllerElection, On: on})
			h.Add(faults.Event{What: faults.IsController, On: on})
		}
	case view.VoteAnswered:
		if f.Granted && !f.PreVote {
			h.Add(faults.Event{What: faults.Vote, On: on})
		}
	}
}

// OnLentFact is OnFact for a lent fact.
func (h *TriggerEvents) OnLentFact(node engine.NodeID, f *engine.LentFact) {
	if h.wanted() {
		h.OnFact(node, f.Copy())
	}
}

// wanted reports whether a trigger event would have a receiver now.
func (h *TriggerEvents) wanted() bool { return h.on && (h.record != nil || len(h.subscriptions) > 0) }

// OnMetadata converts a new change of the committed metadata into trigger events; see Committed.Add.
func (h *TriggerEvents) OnMetadata(was, now engine.Fact) {
	if !h.on {
		return
	}
	switch f := now.(type) {
	case view.PartitionRegistered:
		before, known := was.(view.PartitionRegistered)
		h.partition(&f, &before, known)
	case view.BrokerRegistered:
		before, known := was.(view.BrokerRegistered)
		e := faults.Event{Of: h.w.NodeName(engine.NodeID(f.ID))}
		tell := func(what faults.Happening) { e.What = what; h.Add(e) }
		fresh := !known || f.Epoch != before.Epoch
		if fresh && !f.Removed {
			tell(faults.Registration)
		}
		switch fenced := fresh || before.Fenced || before.Removed; {
		case f.Removed:
		case fenced && !f.Fenced:
			tell(faults.Unfencing)
		case !fenced && f.Fenced:
			tell(faults.Fencing)
		}
	}
}

func (h *TriggerEvents) partition(f, before *view.PartitionRegistered, known bool) {
	e := faults.Event{Of: plan.PartitionName(f.Topic, f.Partition)}
	tell := func(what faults.Happening) { e.What = what; h.Add(e) }
	if slices.ContainsFunc(before.ISR, func(id int32) bool { return !slices.Contains(f.ISR, id) }) {
		tell(faults.ISRShrink)
	}
	if known && slices.ContainsFunc(f.ISR, func(id int32) bool { return !slices.Contains(before.ISR, id) }) {
		tell(faults.ISRExpansion)
	}
	if f.Leader < 0 && (!known || before.Leader >= 0) {
		tell(faults.NoLeader)
	}
	if set := h.members(f.ISR); !known || set != h.members(before.ISR) {
		e.Set = set
		tell(faults.ISRIs)
	}
}

// onClientEvent converts an event of the client history into a trigger event.
func (h *TriggerEvents) onClientEvent(e *history.Event) {
	if !h.wanted() {
		return
	}
	var what faults.Happening
	switch {
	case e.Kind == history.SendInvoked:
		what = faults.Send
	case e.Kind == history.Delivered:
		what = faults.Delivery
	case e.Kind == history.SendDone && e.Outcome == history.OK:
		what = faults.ConfirmedSend
	default:
		return
	}
	h.Add(faults.Event{What: what, Of: h.w.NodeName(engine.NodeID(e.Client))})
}

// Record starts to record trigger events and faults.
func (h *TriggerEvents) Record() *Recording {
	h.on, h.record = true, &Recording{}
	return h.record
}

// OnFault records an injected fault.
func (h *TriggerEvents) OnFault(f faults.Fault, nodes []string) {
	if h.record != nil {
		h.record.Faults = append(h.record.Faults, RecordedFault{f.String(), f.Steps, h.w.Now(), nodes, len(h.record.Events)})
	}
}

// Recording contains the trigger events and faults of a run. Shrinking uses it to find triggers.
type Recording struct {
	Events []RecordedEvent
	Faults []RecordedFault
	Hash   uint64 // trace hash
}

// RecordedEvent is a trigger event with its time.
type RecordedEvent struct {
	At clock.Instant
	faults.Event
}

// RecordedFault is an injected fault with its target nodes.
type RecordedFault struct {
	Text   string
	Steps  []faults.Step
	At     clock.Instant
	Nodes  []string
	Before int // number of trigger events before it
}
