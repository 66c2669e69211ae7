package explain

import (
	"slices"

	"trial/checks"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
)

// A late fault holds a message, may end the process of a node, and then releases the message. A story that has one of these steps
// gets the others, too.

// crashKinds are the entries of the fault log for the changes of a late fault that end a process.
var crashKinds = map[faults.ChangeKind]checks.FaultKind{faults.Killed: checks.Kill, faults.PoweredOff: checks.PowerFail, faults.Restarted: checks.Stop}

// lateFault returns the late fault to which an entry of the fault log belongs, or nil.
func (t *teller) lateFault(e *checks.FaultEvent) *run.Struck {
	return xslices.Find(t.r.Faults, func(s *run.Struck) bool {
		if s.At != e.At || s.Fault.Action != faults.Late || s.Skipped != "" || s.Ended {
			return false
		}
		return e.Kind == checks.Slow && e.Peer == 0 && t.node(e.Node) == s.Nodes[0] || t.isCrashOf(s, e)
	})
}

func (t *teller) isCrashOf(late *run.Struck, e *checks.FaultEvent) bool {
	if e.At != late.At || e.Kind != crashKinds[late.Fault.After.Kind] {
		return false
	}
	switch of := late.Fault.After.Of.Node; of {
	case faults.Sender:
		return t.node(e.Node) == late.Nodes[0]
	case faults.Receiver:
		return t.node(e.Node) == late.Nodes[1]
	case faults.Leader, faults.Follower, faults.Controller:
		return true
	default:
		return t.node(e.Node) == of
	}
}

// crashOf returns the end of a process that a late fault caused, as an index of Changes, or -1.
func (t *teller) crashOf(late *run.Struck) int {
	return slices.IndexFunc(t.r.Changes, func(e checks.FaultEvent) bool { return t.isCrashOf(late, &e) })
}

// heldMessage names the message of a late fault. The text follows the name of its sender.
func heldMessage(late *run.Struck) string {
	return "'s " + recording.MessageName(late.Fault.Class) + " to " + late.Nodes[1]
}

func (t *teller) tellHeld(weight int, late *run.Struck) {
	t.tellOfSender(weight, late, late, " was held")
}

// tellAfterHold adds the crash and the release that followed a held message.
func (t *teller) tellAfterHold(weight int, late *run.Struck) {
	if i := t.crashOf(late); i >= 0 {
		e := &t.r.Changes[i]
		t.tellFault(weight, i, e.Node, t.words(e, e.Node))
	}
	if end := xslices.Find(t.r.Faults, func(s *run.Struck) bool {
		return s.Ended && late.At <= s.At && s.At <= t.at && s.Fault.String() == late.Fault.String() && slices.Equal(s.Nodes, late.Nodes)
	}); end != nil {
		t.tellOfSender(weight-2, late, end, " was released")
	}
}

// tellOfSender adds a step about the message of a late fault, at the time of an event of that fault.
func (t *teller) tellOfSender(weight int, late, event *run.Struck, what string) {
	if e := xslices.Find(t.r.Changes, func(e *checks.FaultEvent) bool {
		return e.At == late.At && e.Kind == checks.Slow && t.node(e.Node) == late.Nodes[0]
	}); e != nil {
		t.tell(weight, event.At, e.Node, "%s%s%s", late.Nodes[0], heldMessage(late), what)
	}
}
