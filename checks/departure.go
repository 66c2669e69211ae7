package checks

import (
	"fmt"

	"trial/clock"
)

// Departure tells why a replica is in neither the ISR nor the eligible leader replicas (ELR, KIP-966). It is zero for a
// replica that is.
type Departure struct {
	Why Reason
	At  clock.Instant // of the fault, or else of the change in the metadata
	// After is the crash that took a replica out of an ISR that didn't need it, or nil.
	After *Departure
}

// Reason is the cause of a Departure.
type Reason uint8

// The reasons. From RegisteredLate on, the broker registered as unclean; a worse crash has a higher value.
const (
	NotNeeded     Reason = iota + 1 // the ISR had min.insync.replicas members without it
	Reassigned                      // a reassignment removed it
	MinISRChanged                   // a change of min.insync.replicas cleared the ELR
	PassedOver                      // an unclean election chose another replica, and cleared the ELR
	Unexplained                     // a bug of the broker or the controller
	RegisteredLate
	DiskFailed
	StoppedDuringStart
	Crashed
	LostPower
	LostDisk
)

// Unclean reports whether the controller dropped the replica because its broker registered after an unclean shutdown.
func (r Reason) Unclean() bool { return r >= RegisteredLate }

var reasonTexts = [...]string{
	NotNeeded:          "stopped being eligible at %v, because it was out of sync while min.insync.replicas other replicas were in sync",
	Reassigned:         "was removed by a reassignment at %v",
	MinISRChanged:      "left the ELR at %v, when a change of min.insync.replicas cleared it",
	PassedOver:         "was unavailable for the unclean election at %v",
	Unexplained:        "was dropped from the eligible leaders at %v, although it had no unclean shutdown",
	RegisteredLate:     "registered as unclean at %v, because a delayed registration of an earlier process arrived",
	DiskFailed:         "had a disk fault at %v, and then no valid clean-shutdown file",
	StoppedDuringStart: "was stopped during its start at %v, which Kafka treats as a crash",
	Crashed:            "crashed at %v",
	LostPower:          "lost power at %v",
	LostDisk:           "came back with an empty disk at %v",
}

// String continues a sentence that begins with the broker's name.
func (d Departure) String() string {
	if d.Why == 0 {
		return "was eligible"
	}
	if d.After != nil {
		return fmt.Sprintf("%v and %v", d.After, Departure{Why: d.Why, At: d.At})
	}
	return fmt.Sprintf(reasonTexts[d.Why], clock.Ms(d.At.Ms()))
}
