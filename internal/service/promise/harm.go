package promise

import "slices"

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

// Harm returns what the run proves.
func (f *Failure) Harm() Harm {
	switch gone := f.isGone(); {
	case gone && (f.ofVaried || f.BelongsToOdd):
		return OddLoss
	case gone:
		return SilentLoss
	case f.Missing(), f.Kind == Lost, f.Kind == Stopped, f.Kind == Looping, f.Kind == NotWorking:
		return Standstill
	case f.Kind == Crashing, f.Kind == Rebalancing, f.Kind == OutOfMemory:
		return Restarts
	case f.Kind == BrokenRule:
		return NoHarmShown
	}
	return WrongEffect
}

// IsNewlyOdd reports whether the harm is OddLoss, and earlier releases called it SilentLoss.
func (f *Failure) IsNewlyOdd() bool { return f.Harm() == OddLoss && !f.ofVaried }

// isGone reports whether the record has no effect, and nothing will deliver it again.
func (f *Failure) isGone() bool {
	onlyLate := f.check != nil && f.check.Kind == Within
	step := f.step()
	destroyed := step != "" && step != atDelivery
	return f.Missing() && !onlyLate && !f.trail.Kept && (f.trail.Release != nil || f.trail.skipped || destroyed)
}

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
