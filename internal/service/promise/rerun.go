package promise

import (
	"time"

	"trial/faults/catalog"
	"trial/internal/xslices"
)

// If a process commits past a record and is killed a moment later, the run cannot show whether it had dropped the record or was still
// working on it. The executor then repeats the run without the kill, and explains the original run again with that result.

// Rerun says what became of a lost record in a run without its kill.
type Rerun int

// The results. The zero value means that it is not known.
const (
	RerunProcessed Rerun = iota + 1 // so the service was still working on it
	RerunLost                       // so the service had dropped it
)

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
		return FirstLoss{Kill: f.interruption, HasCause: f.Code != ""}
	}
	return FirstLoss{f.check.record.place(), f.check.record.At, f.interruption, f.Code != ""}
}

// NeedsRerun reports whether a run without the kill may show the cause.
func (l FirstLoss) NeedsRerun() bool { return l.Kill != nil && !l.HasCause }

// After returns the result of such a run, which has failed in the same way. Its other faults may have lost later records.
func (l FirstLoss) After(control FirstLoss) Rerun {
	switch {
	case l.Place == "": // a wrong result
	case control.Acked > l.Acked:
		return RerunProcessed
	case control.Place == l.Place && control.Kill == nil:
		return RerunLost
	}
	return 0
}

// findInterruption returns the fault that ended the process which released the lost record, unless it had the time to finish that
// record. It had none during a shutdown, or while another fault held it up.
func (s *recordStory) findInterruption() *Fault {
	t := &s.trail
	ended, worked := s.processEnd(t.Machine, t.From), max(t.Release.At, t.Tried)
	free := worked
	for _, x := range s.w.spans {
		if x.from < min(worked+recently, ended) {
			free = max(free, x.to)
		}
	}
	if ended > free+lingering || !s.isSameProcess(t.Machine, t.From, t.Release.At) {
		return nil
	}
	return xslices.Find(s.faults, func(f *Fault) bool { return time.Duration(f.At) == ended && catalog.Of(f.Action()).EndsProcess() })
}

// isCutShort reports whether a fault may have prevented a further attempt.
func (s *recordStory) isCutShort() bool { return s.interruption != nil && s.w.Rerun != RerunLost }
