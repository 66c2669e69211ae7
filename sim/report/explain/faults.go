package explain

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// fault adds the last fault that hit a node in [since, until], with its duration if it has ended by then. It
// returns false if there was none.
func (t *teller) fault(weight int, node int32, since, until clock.Instant, format string, args ...any) bool {
	if node == 0 {
		return false
	}
	if i, text := t.lastFault(node, since, until); i >= 0 {
		t.tellFault(weight, i, node, text+fmt.Sprintf(format, args...))
		return true
	}
	for _, x := range slices.Backward(t.r.Exits) {
		if int32(x.Node) == node && x.Err != nil && x.At <= until && x.At >= since {
			t.tell(weight, x.At, node, "%s stopped after an error%s", t.client(node), fmt.Sprintf(format, args...))
			return true
		}
	}
	return false
}

// tellFault adds the change with an index once. text follows the name of the node.
func (t *teller) tellFault(weight, i int, node int32, text string) {
	if slices.Contains(t.faults, i) {
		return
	}
	t.faults = append(t.faults, i)
	e := &t.r.Changes[i]
	late := t.lateFault(e)
	if late != nil && e.Kind != checks.Slow {
		t.tellHeld(weight-1, late)
	}
	told := len(t.found)
	if t.tell(weight, e.At, node, "%s%s", t.client(node), text); len(t.found) > told {
		t.found[told].fault = true
	}
	if late != nil {
		t.tellAfterHold(weight, late)
	}
}

// lastFault returns the last fault that hit a node in [since, until], as an index of Changes and in words, or -1.
func (t *teller) lastFault(node int32, since, until clock.Instant) (int, string) {
	for i := len(t.r.Changes) - 1; i >= 0; i-- {
		e := &t.r.Changes[i]
		if e.At > until || e.At < since || e.Node != node && (e.Kind != checks.Cut || e.Peer != node) {
			continue
		}
		if late := t.lateFault(e); late != nil && e.Kind == checks.Slow {
			if k := t.crashOf(late); k >= 0 && t.r.Changes[k].Node == node { // that explains more than the held message
				return k, t.words(&t.r.Changes[k], node)
			}
		}
		if text := t.words(e, node); text != "" {
			return i, text
		}
	}
	return -1, ""
}

// leaderFault adds the last fault that hit a leader of the partition. A broker can be elected after it has failed,
// while the controller does not know that yet.
func (t *teller) leaderFault(weight int, node int32, since, until clock.Instant) {
	if i, _ := t.lastFault(node, since, until); i >= 0 {
		if _, _, leader := t.r.Facts.Until(t.r.Changes[i].At).Of(t.part.name).Last[view.BecameLeader](); leader != node {
			t.fault(weight, node, since, until, "")
			return
		}
	}
	t.fault(weight, node, since, until, ". It was the leader of %s", t.part.name)
}

// words says what a fault did to a node, or "" if it ended another fault.
func (t *teller) words(e *checks.FaultEvent, node int32) string {
	switch e.Kind {
	case checks.Kill:
		for _, x := range t.r.Exits {
			if int32(x.Node) == node && x.At == e.At && x.Err != nil {
				return fmt.Sprintf(" ended by itself after an error (%v)%s", x.Err, t.until(e, node, checks.Restart, " and restarted %v later"))
			}
		}
		return " was killed" + moment(e) + t.until(e, node, checks.Restart, " and restarted %v later")
	case checks.PowerFail:
		return " lost power" + moment(e) + t.until(e, node, checks.Restart, " and restarted %v later")
	case checks.Stop:
		return " was shut down" + t.until(e, node, checks.Restart, " and restarted %v later")
	case checks.Pause:
		return " was paused" + t.until(e, node, checks.Resume, " for %v")
	case checks.Cut:
		return " was cut off from " + t.others(e, node)
	case checks.Reset:
		return " lost its connections to " + t.client(e.Peer)
	case checks.DiskFail:
		if e.Hit != "" {
			return " had a disk error during " + e.Hit
		}
		return " had a disk error"
	case checks.Slow:
		if e.Hit != "" {
			return " had slow disk operations, first " + e.Hit
		}
		if late := t.lateFault(e); late != nil {
			return heldMessage(late) + " was held"
		}
		if e.Late || e.Timer != 0 {
			return " " + e.Text
		}
	case checks.Corrupt:
		return " got corrupt data on its disk"
	case checks.Wipe:
		return " came back with an empty disk"
	case checks.Skew:
		return " got another wall clock"
	}
	return ""
}

// moment returns the operation on a file at which a process ended, if a fault has chosen it.
func moment(e *checks.FaultEvent) string { return chosen(e.Hit == "", "", " "+e.Hit) }

// until returns how long a fault lasted, if it ended before the violation.
func (t *teller) until(e *checks.FaultEvent, node int32, end checks.FaultKind, format string) string {
	for i := range t.r.Changes {
		x := &t.r.Changes[i]
		if x.Kind == end && x.Node == node && x.At >= e.At && x.At <= t.at {
			return fmt.Sprintf(format, seconds(x.At.Sub(e.At)))
		}
	}
	return ""
}

// others lists the nodes that cannot reach a node, because of cuts at the same time.
func (t *teller) others(e *checks.FaultEvent, node int32) string {
	var list []string
	for i := range t.r.Changes {
		x := &t.r.Changes[i]
		if x.At != e.At || x.Kind != checks.Cut || x.Node != node && x.Peer != node {
			continue
		}
		other := x.Node + x.Peer - node
		if other == 0 {
			return "all other nodes"
		}
		list = xslices.AppendNew(list, t.client(other))
	}
	return enumerate(list)
}

// seconds prints a duration as people say it: 0.1s, 12.5s, 3m20s. Short ones are in milliseconds.
func seconds(d clock.Duration) string {
	unit := 100 * clock.Millisecond
	if d < unit {
		unit = clock.Millisecond
	}
	return fmt.Sprint((d + unit/2) / unit * unit)
}
