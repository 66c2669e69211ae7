package blame

import (
	"slices"

	"trial/internal/service/promise"
)

// endlessRetry is the code of the finding that a handler still catches one error for one record.
const endlessRetry = "endless-retry"

// Refine corrects the cause of a failure by what the findings about its code show.
func Refine(failure *promise.Failure, all []Finding) {
	has := func(is func(Finding) bool) bool { return slices.ContainsFunc(all, is) }
	switch {
	case has(func(f Finding) bool { return f.Dropped }):
		failure.Dropped()
	case has(func(f Finding) bool { return f.Failed }):
		failure.MetError()
	case has(func(f Finding) bool { return f.Code == endlessRetry }):
		failure.KeepsRetrying()
	case has(func(f Finding) bool { return f.ForRecord && !f.Weak }):
		failure.LeftPath()
	}
	if failure.MixesGroups || failure.BlamesError() && has(func(f Finding) bool { return f.Dropped && f.Weak }) {
		failure.WithdrawCause()
	}
}
