package blame

import (
	"slices"

	"trial/sim/service/causes"
	"trial/sim/service/promise"
)

// endlessRetry is the code of the finding that a handler still catches one error for one record.
const endlessRetry = "endless-retry"

// uncaughtException is the code of the finding that an exception has left the user's code.
const uncaughtException = "uncaught-exception"

// Explain returns the findings for a failure, and corrects its cause by what they show.
func (r *Run) Explain(failure *promise.Failure) []Finding {
	shown := r.Story(failure.Trail())
	if !failure.Traced() { // a loop has its own cause
		return shown
	}
	refine(failure, shown)
	shown = r.withMarker(failure, shown)
	for i, f := range shown {
		// A library may swallow such an exception, so that nothing else tells why the work has stopped.
		mayStall := f.Code == uncaughtException && failure.Explanation().Waits
		shown[i].Aside = f.Weak || !mayStall && !failure.Explanation().Involves(f.Machine, f.line())
	}
	return shown
}

func refine(failure *promise.Failure, all []Finding) {
	has := func(is func(Finding) bool) bool { return slices.ContainsFunc(all, is) }
	failure.Refine(func(x *causes.Explanation) {
		switch dropped := has(func(f Finding) bool { return f.Dropped }); {
		case dropped || has(func(f Finding) bool { return f.Failed }):
			x.MetError(dropped)
		case has(func(f Finding) bool { return f.Code == endlessRetry }):
			x.KeepsRetrying()
		case has(func(f Finding) bool { return f.ForRecord && !f.Weak }):
			x.LeftPath()
		}
		if x.Cause.Code == causes.ErrorThenCommit && has(func(f Finding) bool { return f.Dropped && f.Weak }) {
			x.Withdraw()
		}
	})
}

// line returns what kind of line a finding is about. It is 0 for a line that only ran while the process had the record.
func (f Finding) line() (kinds causes.Line) {
	if f.Behaviour != nil {
		kinds = causes.SettingLine
	}
	if len(f.Places) == 0 {
		return kinds | causes.ReleaseLine // it says that a library committed
	}
	switch f.Places[0].Role {
	case Handler, Exception:
		kinds |= causes.ErrorLine
	case Commit, Acknowledgement:
		kinds |= causes.ReleaseLine
	case Send, Call, Statement:
		kinds |= causes.AttemptLine
	case Unusual:
		if f.ForRecord {
			kinds |= causes.RecordLine
		}
	}
	return kinds
}
