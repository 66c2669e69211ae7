package promise

import (
	"slices"
	"time"

	"trial/faults/catalog"
	"trial/internal/xslices"
)

// If a process commits past a record and is killed a moment later, the run cannot show whether it had dropped the record or was still
// working on it. The executor then repeats the run without the kill, and explains the original run again with that result.

// Rerun is the result of a failed run without its Failure.Interruption.
type Rerun int

// The results. The zero value means that there is none.
const (
	RerunPassed Rerun = iota + 1 // so the service was still working on the record
	RerunFailed                  // in the same way, so the service loses records without the kill
)

// Interruption returns the kill or the shutdown that hides the cause of a lost record, or nil. See Witness.Rerun.
func (f *Failure) Interruption() *Fault {
	if f.Code != "" {
		return nil
	}
	return f.interruption
}

// NeedsCrashWindow reports whether the proven cause needs a process to end between two steps of its work on a record.
func (f *Failure) NeedsCrashWindow() bool {
	return f.trail.Ended > 0 && slices.Contains([]Code{whyEarlyCommit, whyMarkedEarly, whyOffsetsOutside, whyRestartedPast, whyUncommitted}, f.Code)
}

// findInterruption returns the fault that ended a process soon after it had released the lost record, or had last attempted it.
func (s *recordStory) findInterruption() *Fault {
	t := &s.trail
	if t.Release == nil || t.Ended < t.Release.At || t.Ended > max(t.Release.At, t.Tried)+lingering {
		return nil
	}
	return xslices.Find(s.faults, func(f *Fault) bool { return time.Duration(f.At) == t.Ended && catalog.Of(f.Action()).EndsProcess() })
}

// isCutShort reports whether a fault may have prevented a further attempt.
func (s *recordStory) isCutShort() bool { return s.interruption != nil && s.w.Rerun != RerunFailed }
