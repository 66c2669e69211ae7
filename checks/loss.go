package checks

import (
	"fmt"

	"trial/clock"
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
	Settings string // the configuration that permits the loss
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
	return fmt.Sprintf("case %s: %s can miss %s since leader epoch %d: %s (%s)", l.Case, l.Name, what, l.Epoch, l.Cause, l.Settings)
}
