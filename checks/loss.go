package checks

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine/kafka/weakness"
)

// Loss is the decision that a new leader may lack committed records. It is made once, when the leader takes over.
// Rules, the list of allowed losses and explanations read it. Case M has no leader and no copies.
type Loss struct {
	EraEnd
	Name   string // of the partition
	At     clock.Instant
	Leader int32
	// Unclean means that unclean.leader.election.enable elected the leader. The last known leader (KIP-966) needs no
	// such setting.
	Unclean   bool
	Committed int64  // end of the committed log before the election
	Copies    []Copy // of the committed log, by node id
	// Holders is the smallest number of replicas that have had one of the lost batches; 0 if it is not known.
	Holders  int
	Cause    string
	Settings string // the settings that are to blame; "" if the faults defeat a safe configuration, too
}

// Copy is what one replica has of the committed log at an election.
type Copy struct {
	Node int32
	End  int64 // the replica has the committed records below this offset
	// Lost are the offsets that the replica has lost, and By is the fault that removed the first of them: PowerFail,
	// Corrupt or Wipe. Both are zero if it has lost none.
	Lost Range
	By   FaultKind
	// Left is why the replica was not eligible as leader.
	Left Departure
}

// String returns the loss in one line.
func (l Loss) String() string {
	what := fmt.Sprintf("all offsets from %d", l.Offset)
	if l.Ranges != nil {
		what = "offsets"
		for _, r := range l.Ranges {
			what += fmt.Sprintf(" [%d,%d)", r.From, r.To)
		}
	}
	text := fmt.Sprintf("case %s: %s can miss %s since leader epoch %d: %s", l.Case, l.Name, what, l.Epoch, l.Explanation())
	if l.Settings != "" {
		text += " (" + l.Settings + ")"
	}
	return text
}

// Explanation returns the cause, and why no other replica was elected.
func (l Loss) Explanation() string {
	if others := l.Others(); others != "" {
		return l.Cause + ". " + others
	}
	return l.Cause
}

// Others tells why each of the other replicas had left the eligible leaders. It is empty without ELR.
func (l Loss) Others() string {
	var list []string
	for _, c := range l.Copies {
		if c.Node != l.Leader && c.Left.Why != 0 {
			list = append(list, fmt.Sprintf("n%d %v", c.Node, c.Left))
		}
	}
	if list == nil {
		return ""
	}
	if len(list) < len(l.Copies)-1 {
		return "Among the other replicas, " + strings.Join(list, "; ")
	}
	return "No other replica was eligible: " + strings.Join(list, "; ")
}

// Weakness returns the weakness of Kafka without which the faults would not have been enough for the loss, or "".
func (l Loss) Weakness() weakness.Kind {
	switch {
	case l.Case == CaseRemovedReplica:
		return weakness.RemovedELRMember
	case l.Case == CaseOfflineLog:
		return weakness.StaleLogDirectory
	case l.Case == CaseLastKnownLeader && l.Settings == "" && slices.ContainsFunc(l.Copies, func(c Copy) bool { return c.Left.Why == StoppedDuringStart }):
		return weakness.InterruptedStart
	}
	return ""
}

// Advice returns what an operator can do differently to avoid the loss, or "".
func (l Loss) Advice() string { return l.Weakness().Row().Helps }
