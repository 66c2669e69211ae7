package promise

import (
	"time"

	"trial/sim/service/ledger"
)

// The executor repeats a run without its kill if only that can show the cause; see ledger.Rerun.

// FirstLoss is what a rerun compares about the first lost record of a run. Other failures have no Place.
type FirstLoss struct {
	Place    string
	Acked    time.Duration
	Kill     *Fault // the kill or the shutdown that may have cut the work on it short, or nil
	HasCause bool
}

// FirstLoss returns that of the failure.
func (f *Failure) FirstLoss() FirstLoss {
	if f.Kind != Lost || !f.Missing() {
		return FirstLoss{Kill: f.why.Interruption, HasCause: f.Code != ""}
	}
	return FirstLoss{f.check.record.Place(), f.check.record.At, f.why.Interruption, f.Code != ""}
}

// NeedsRerun reports whether a run without the kill may show the cause.
func (l FirstLoss) NeedsRerun() bool { return l.Kill != nil && !l.HasCause }

// After returns the result of such a run, which has failed in the same way. Its other faults may have lost later records.
func (l FirstLoss) After(control FirstLoss) Rerun {
	switch {
	case l.Place == "": // a wrong result
	case control.Acked > l.Acked:
		return ledger.RerunProcessed
	case control.Place == l.Place && control.Kill == nil:
		return ledger.RerunLost
	}
	return 0
}
