package identity

import (
	"math/big"
	"slices"
)

// Symptom is the kind of a failure. JSON has its values.
type Symptom string

// The symptoms.
const (
	Lost        Symptom = "lost"        // a record has no effect
	Repeated    Symptom = "repeated"    // it has several
	Reordered   Symptom = "reordered"   // effects are in another order than their records
	Uncommitted Symptom = "uncommitted" // a record of an open or aborted transaction has an effect
	Stray       Symptom = "stray"       // an effect belongs to no record
	Unmatched   Symptom = "unmatched"   // no effect belongs to a record
	WrongResult Symptom = "wrong-result"
	Crashing    Symptom = "crashing"
	Rebalancing Symptom = "rebalancing"
	Looping     Symptom = "looping" // a record is redelivered without end
	OutOfMemory Symptom = "out-of-memory"
	Stopped     Symptom = "stopped"     // a replica has worked, and does so no more
	NotWorking  Symptom = "not-working" // a service does not get so far that a promise can be checked
	BrokenRule  Symptom = "broken-rule" // of the brokers
	// NotLinearizable says that no order of the clients' operations explains their results.
	NotLinearizable Symptom = "not-linearizable"
)

// Symptoms has all symptoms.
var Symptoms = []Symptom{Lost, Repeated, Reordered, Uncommitted, Stray, Unmatched, WrongResult, Crashing, Rebalancing, Looping, OutOfMemory, Stopped, NotWorking, BrokenRule,
	NotLinearizable}

// Sign refines a symptom by what the traffic or the result plainly shows. Baselines match signs, and not causes, so that a better
// explanation cannot turn a check red. Changing when a sign applies breaks stored files.
type Sign string

// The signs.
const (
	// A record without its effect:
	Pending      Sign = "pending"      // no consumer has moved past it
	Reset        Sign = "reset"        // a consumer started at the end of the partition, past it
	Unread       Sign = "unread"       // the consumers moved past it in another way, and never received it
	Consumed     Sign = "consumed"     // the service received it, and moved on
	Failed       Sign = "failed"       // the same, after its last attempt had ended with an error
	Stored       Sign = "stored"       // the service stored it for another service, which never read it
	Unreplicated Sign = "unreplicated" // the brokers lost a write that did not wait for all replicas

	// A record with several effects:
	Redelivered   Sign = "redelivered"
	DeliveredOnce Sign = "delivered-once"

	// A wrong result:
	TooHigh     Sign = "too-high"
	TooLow      Sign = "too-low"
	MissingRows Sign = "missing"
	ExtraRows   Sign = "extra"
)

// Signs has all signs.
var Signs = []Sign{Pending, Reset, Unread, Consumed, Failed, Stored, Unreplicated, Redelivered, DeliveredOnce, TooHigh, TooLow, MissingRows, ExtraRows}

// Direction returns the sign of a number that is too high by excess. It returns none if that is nil or 0.
func Direction(excess *big.Rat) []Sign {
	switch {
	case excess == nil || excess.Sign() == 0:
		return nil
	case excess.Sign() > 0:
		return []Sign{TooHigh}
	}
	return []Sign{TooLow}
}

// Step is where a record was lost. Several mistakes can lose records at the same step. JSON has its values.
type Step string

// The steps.
const (
	InLog       Step = "log"       // the brokers do not have it any more
	AtDelivery  Step = "delivery"  // the consumers have skipped it, or wait for it
	AtRelease   Step = "release"   // a commit, an acceptance or a response
	AtRejection Step = "rejection" // a share group has archived it
	AtOutput    Step = "output"
	InStore     Step = "store"
	// AtReleaseOrInStore is either step: a power failure may have destroyed the effect before a check could see it.
	AtReleaseOrInStore Step = "release-or-store"
)

// LossSteps has all steps.
var LossSteps = []Step{InLog, AtDelivery, AtRelease, AtRejection, AtOutput, InStore, AtReleaseOrInStore}

// includes reports whether a loss at another step may be one at this step.
func (s Step) includes(other Step) bool {
	return s == other || s == AtReleaseOrInStore && (other == AtRelease || other == InStore)
}

// Harm ranks failures. The lowest value is the worst.
type Harm int

// The harms. Damage that nobody sees comes before a service that stands still, since a lag or a restart raises an alarm.
const (
	SilentLoss  Harm = iota // an ordinary record has no effect, and will not come again
	WrongEffect             // it is repeated, out of order, in a wrong place, or has a wrong value
	OddLoss                 // an unusual record has no effect, and will not come again
	Standstill              // records wait, or the run does not show that they are gone
	Restarts                // a program crashes, or its group rebalances
	NoHarmShown             // the failure is not that of the service
)

// HarmNames are the values in JSON.
var HarmNames = []string{"silent-loss", "wrong-effect", "odd-loss", "standstill", "restarts", "none"}

// Name returns the value in JSON.
func (h Harm) Name() string { return HarmNames[h] }

// MarshalText implements encoding.TextMarshaler.
func (h Harm) MarshalText() ([]byte, error) { return []byte(h.Name()), nil }

// UnmarshalText implements encoding.TextUnmarshaler. A name of a later release ranks last.
func (h *Harm) UnmarshalText(text []byte) error {
	*h = NoHarmShown
	if i := slices.Index(HarmNames, string(text)); i >= 0 {
		*h = Harm(i)
	}
	return nil
}

// HarmOf ranks a failure. isMissing says that a record lacks its effect, isGone that it will never get it, and isOdd that it is unusual.
func HarmOf(kind Symptom, isMissing, isGone, isOdd bool) Harm {
	switch {
	case isGone && isOdd:
		return OddLoss
	case isGone:
		return SilentLoss
	case isMissing, kind == Lost, kind == Stopped, kind == Looping, kind == NotWorking:
		return Standstill
	case kind == Crashing, kind == Rebalancing, kind == OutOfMemory:
		return Restarts
	case kind == BrokenRule:
		return NoHarmShown
	}
	return WrongEffect
}
