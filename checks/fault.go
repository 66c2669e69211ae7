package checks

import (
	"fmt"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
)

// FaultKind is the type of a fault, or of its end.
type FaultKind uint8

// The kinds. Node and Peer of the event are node ids, or 0 if the kind does not need them.
const (
	Kill      FaultKind = iota + 1 // Node's process died; data that the OS had accepted stays
	PowerFail                      // Node lost power and unsynced data: Lost
	Stop                           // Node's process got the signal for a clean shutdown
	Restart                        // Node started a new incarnation
	Pause                          // Node's process was suspended
	Resume                         // Node's process continues
	Cut                            // no packet passes from Node to Peer (0: to any node)
	Mend                           // ends Cut
	Slow                           // a link, a disk or a node became slow or stalled
	Reset                          // connections between Node and Peer were reset
	DiskFail                       // an append, sync or read of Node failed or was incomplete
	Corrupt                        // stored bytes of Node were corrupted: Lost
	Skew                           // Node's clock was changed; without a node, all wall clocks have jumped by By
	Operate                        // an administrative operation: preferred leader election, reassignment, topic change
	HealAll                        // the fault phase ended
	Wipe                           // volumes of Node were replaced by empty ones: Lost
	Recovered                      // ends Slow
)

var faultNames = [...]string{"none", "kill", "power failure", "stop", "restart", "pause", "resume", "cut", "mend",
	"slow", "reset", "disk failure", "corruption", "clock skew", "operation", "heal", "emptied volume", "recovered"}

func (k FaultKind) String() string {
	if int(k) < len(faultNames) {
		return faultNames[k]
	}
	return fmt.Sprintf("fault kind %d", uint8(k))
}

// Crash reports whether the process ended without a clean shutdown. It is also true for Wipe, which
// deletes the files of a clean shutdown.
func (k FaultKind) Crash() bool { return k == Kill || k == PowerFail || k == Wipe }

// FaultEvent is one fault, or the end of one, as the simulation logged it.
type FaultEvent struct {
	At   clock.Instant
	Seq  int64 // number of history events before it
	Kind FaultKind
	Node int32
	Peer int32
	Text string // as in the plan
	// Hit is the operation on a file with which the fault began, such as "the rename of quorum-state"; "" for
	// most faults.
	Hit string
	// Timer and By say that timers of a class fire up to By later, for Slow and Recovered. Skew has By, too.
	Timer engine.TimerClass
	By    clock.Duration
	// Late says that one message has arrived late, for Slow.
	Late bool
	// Damaged says that the process has ended by itself because of a corrupt log, for Kill.
	Damaged bool
	// Starting says that the broker had not finished its start, for Stop: it did not accept clients yet.
	Starting bool
	// Lost lists the files that the event changed, for PowerFail, Corrupt and Wipe.
	Lost []FileLoss
}

// Crash reports whether the broker may register as unclean after the event, and so leave every ELR. Kafka treats a stop during
// a start like a kill.
func (e *FaultEvent) Crash() bool { return e.Kind.Crash() || e.Starting }

// Disturbs reports whether the event belongs to a fault. Every run starts its nodes and ends its fault phase.
func (e *FaultEvent) Disturbs() bool { return e.Kind != HealAll && e.Kind != Restart }

// LateRequest is a produce request that reached a broker late: the broker's process was suspended, and
// the client had already closed the connection.
type LateRequest struct {
	Seq     int64 // number of history events before it
	Records []history.RecordID
}

// FileLoss is one file that a power failure or a corruption changed.
type FileLoss struct {
	Volume int32
	Path   string // relative to the volume, with slashes
	// Before is the content that a reader would have got just before the fault, with all data that the
	// operating system had accepted. After is the remaining content. Gone means that the directory
	// entry itself was lost. For PowerFail and Wipe both are without the damage of earlier corruptions.
	Before, After []byte
	Gone          bool
}
