package faults

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
)

// Change is what happens before a late message arrives. Most are changes of a node's role or incarnation: "kill of
// receiver". The zero value is none.
type Change struct {
	Kind ChangeKind
	Of   Target // zero if the kind takes no node
}

func (c Change) String() string {
	if !c.Kind.ofNode() {
		return string(c.Kind)
	}
	return string(c.Kind) + " of " + c.Of.String()
}

// ChangeKind is a kind of change.
type ChangeKind string

// The changes of a node. Connections survive the last five.
const (
	Killed     ChangeKind = "kill"         // the process is killed and starts again
	PoweredOff ChangeKind = "power"        // the same with a power failure
	Restarted  ChangeKind = "stop"         // the same with a clean shutdown
	Broken     ChangeKind = "reset"        // its connections to the other end of the message are reset
	Deposed    ChangeKind = "election"     // other replicas become leaders of its partitions
	Reelected  ChangeKind = "reelection"   // the same, and then it becomes their leader again
	Resigned   ChangeKind = "resignation"  // another controller becomes active
	Fenced     ChangeKind = "fencing"      // the controller fences the broker, which continues to run
	Reassigned ChangeKind = "reassignment" // it loses replicas, and gets them back later
)

var changeKinds = [...]ChangeKind{Killed, PoweredOff, Restarted, Broken, Deposed, Reelected, Resigned, Fenced, Reassigned}

// DirLost is the fault LoseDisk as a change. Its target can name a volume. It lasts as long as the late fault may wait.
const DirLost ChangeKind = "losedisk"

// The changes that take no node. All but the first are made by an administrator.
const (
	Retried         ChangeKind = "retry"             // the sender of a request loses its connection, and sends the next one of this class
	PartitionsAdded ChangeKind = "create-partitions" // topics get more partitions
	TopicCreated    ChangeKind = "create-topics"     // there is one more topic
	ConfigAltered   ChangeKind = "alter-configs"     // a config of topics changes
)

var otherKinds = [...]ChangeKind{Retried, PartitionsAdded, TopicCreated, ConfigAltered}

// ofNode reports whether the change takes a node.
func (k ChangeKind) ofNode() bool { return !slices.Contains(otherKinds[:], k) }

// ChangeKinds returns all kinds of changes of a node, in a fixed order.
func ChangeKinds() []ChangeKind { return slices.Clone(changeKinds[:]) }

// action returns the action whose fault budget applies to a change. Role changes delay or reorder requests, like Hold.
func (k ChangeKind) action() Action {
	switch k {
	case Killed, PoweredOff, Restarted, DirLost:
		return Action(k)
	}
	return Hold
}

// Ends of a message. A Change can name them, and so can a fault whose trigger has a Message.
const (
	Sender   = "sender"   // the node that sent the delayed message
	Receiver = "receiver" // the node to which it was sent
)

// Changer is an optional interface of a World that can delay messages until an event, and change the roles of nodes.
// Without it, late faults are skipped.
type Changer interface {
	Now() clock.Instant
	// Capture keeps messages of a class that the nodes send in flight. Between two events it calls first once, with
	// both ends of the first message. It returns false for an unknown class.
	Capture(nodes []string, class string, first func(from, to string)) (Captured, bool)
	// Change starts a change of a node. It calls visible when the committed metadata contain the change. undo ends
	// the change as far as it can be ended. If the change is impossible now, why is the reason.
	Change(kind ChangeKind, node, peer string, visible func()) (undo func(), why string)
	// Note writes a line into the trace.
	Note(format string, args ...any)
}

// Captured are the messages that a Capture keeps in flight.
type Captured interface {
	// Seal ends the capture of further messages.
	Seal()
	// Release lets the messages arrive. It returns their number. after is the change that was visible before, or "".
	Release(after ChangeKind) int
}

// Abandoner is an optional interface of Captured, for the change Retried.
type Abandoner interface {
	// Abandon makes the connection of the first message fail for its sender only, so that the message can still arrive.
	// It calls retried when the sender has sent another request of the class. If that is impossible, why is the reason.
	Abandon(retried func()) (why string)
}

// late is a late fault in progress.
type late struct {
	in       *Injector
	w        Changer
	f        Fault
	budget   Budget
	log      Log
	slot     int // in Injector.ends
	messages Captured
	ends     []string // sender and receiver of the first message
	undo     func()
	started  clock.Instant // of the change
	changed  ChangeKind    // the change that is visible
	over     bool

	impossible string // why there was no change
}

// late waits for a message of the fault's class.
func (in *Injector) late(f Fault, from []string) {
	w, ok := in.world.(Changer)
	if !ok {
		in.skip(f, from, "this simulation cannot change the roles of nodes")
		return
	}
	l := &late{in: in, w: w, f: f, budget: in.budget, log: in.log, slot: len(in.ends)}
	l.messages, ok = w.Capture(from, f.Class, l.begin)
	if !ok {
		in.skip(f, from, "this simulation has no requests of class "+f.Class)
		return
	}
	in.ends = append(in.ends, l.heal)
}

// begin is called when the first message is in flight.
func (l *late) begin(from, to string) {
	if l.over || l.in.stopped {
		return
	}
	l.ends, l.started = []string{from, to}, l.w.Now()
	if k := l.f.After.Kind; k.ofNode() || k == Retried || !slices.Contains(l.in.world.Clients(), from) {
		l.messages.Seal() // else all clients are in the same step when they learn of the change
	}
	node, why := l.target()
	if why == "" {
		why = l.forbidden(node)
	}
	if why != "" {
		l.in.skipped++
		l.log(l.f, l.ends, why, false)
		l.finish()
		return
	}
	l.in.injected++
	l.log(l.f, l.ends, "", false)
	l.in.world.At(l.started.Add(l.f.For), l.timeout)
	if l.f.After.Kind == "" {
		return
	}
	if l.f.After.Kind == DirLost {
		l.in.inject(Fault{At: l.started, Action: LoseDisk, Left: []Target{{Node: node, Volumes: l.f.After.Of.Volumes}}, For: l.f.For})
		l.visible()
		return
	}
	if a, ok := l.messages.(Abandoner); ok && l.f.After.Kind == Retried {
		l.impossible = a.Abandon(l.visible)
	} else {
		l.undo, l.impossible = l.w.Change(l.f.After.Kind, node, l.peer(node), l.visible)
	}
	if l.impossible != "" {
		l.release()
	}
}

// target returns the node that changes.
func (l *late) target() (node, why string) {
	switch t := l.f.After.Of; t.Node {
	case "", Receiver:
		return l.ends[1], ""
	case Sender:
		return l.ends[0], ""
	default:
		nodes, ok := l.in.group([]Target{t}, nil)
		if !ok {
			return "", ErrNobody.Error()
		}
		return nodes[0], ""
	}
}

// peer returns the end of the message that does not change.
func (l *late) peer(node string) string {
	if node == l.ends[0] {
		return l.ends[1]
	}
	return l.ends[0]
}

// forbidden returns why the budget does not allow the fault, or "".
func (l *late) forbidden(node string) string {
	if l.budget == nil {
		return ""
	}
	_, mayOverlap := l.budget.(Model)
	if clients := l.in.world.Clients(); !mayOverlap && l.f.After.Kind == PoweredOff && !slices.Contains(clients, l.ends[0]) && !slices.Contains(clients, l.ends[1]) {
		return refusal(l.budget, "the delay could remove the other replicas from the ISR")
	}
	ok, why := l.budget.Allow(l.f.After.Kind.action(), node)
	if ok {
		ok, why = l.budget.Allow(Hold, l.ends[0])
	}
	if ok {
		return ""
	}
	return refusal(l.budget, why)
}

// visible is called when the committed metadata contain the change.
func (l *late) visible() {
	if l.over {
		return
	}
	l.changed = l.f.After.Kind
	if l.f.By > 0 {
		l.in.world.At(l.w.Now().Add(l.f.By), l.release)
		return
	}
	l.release()
}

// timeout releases the messages although the change is not visible yet.
func (l *late) timeout() {
	if !l.over {
		l.release()
	}
}

// release lets the messages arrive and ends the fault.
func (l *late) release() {
	if l.over {
		return
	}
	n := l.finish()
	when := fmt.Sprintf(", %v late", l.w.Now().Sub(l.started))
	switch {
	case l.impossible != "":
		when = fmt.Sprintf(" without %s: %s", l.f.After, l.impossible)
	case l.changed != "":
		when = fmt.Sprintf(" after %s%s", l.f.After, when)
	case l.f.After.Kind != "":
		when = fmt.Sprintf(" before the end of %s%s", l.f.After, when)
	}
	l.w.Note("late: %d %s from %s to %s released%s", n, l.f.Class, l.ends[0], l.ends[1], when)
	l.log(l.f, l.ends, "", true)
}

func (l *late) finish() int {
	l.over = true
	l.in.ends[l.slot] = nil
	n := l.messages.Release(l.changed)
	if l.undo != nil {
		l.undo()
	}
	return n
}

// heal ends the fault early.
func (l *late) heal() {
	if l.over {
		return
	}
	if l.ends == nil {
		l.finish()
		l.in.skipped++
		l.log(l.f, nil, "no message of this class was sent", false)
		return
	}
	l.release()
}

// change parses "after kill of receiver".
func (p *parser) change(f *Fault) error {
	if p.peek() != "after" {
		return nil
	}
	p.next()
	f.After.Kind = ChangeKind(p.next())
	if !f.After.Kind.ofNode() {
		return nil
	}
	if !slices.Contains(changeKinds[:], f.After.Kind) && f.After.Kind != DirLost {
		known := xslices.Map(slices.Concat(changeKinds[:], []ChangeKind{DirLost}, otherKinds[:]), func(k ChangeKind) string { return string(k) })
		return fmt.Errorf("unknown change %q; known are %s", f.After.Kind, strings.Join(known, ", "))
	}
	if p.next() != "of" {
		return fmt.Errorf("%s needs a node, as in: after %s of receiver", f.After.Kind, f.After.Kind)
	}
	volumes, err := p.volume()
	if err != nil {
		return err
	}
	t, err := p.target()
	t.Volumes = volumes
	if err == nil && slices.Contains([]string{Rest, Everyone, Zone}, t.Node) {
		err = fmt.Errorf("%s names several nodes; name one, as in: after %s of receiver", t, f.After.Kind)
	}
	if err == nil && f.After.Kind != DirLost {
		err = noVolumes([]Target{t}, string(f.After.Kind))
	}
	f.After.Of = t
	return err
}
