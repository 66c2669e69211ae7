package mistakes

import (
	"slices"

	"trial/sim/service"
)

// acceptsWindow is Covers for a run with a kill in a window. Each edit changes the windows of a mistake, and earlier releases have tried
// none. So they belong to its entry without being listed. Only a long window is new beside an early commit that has had short ones.
func (e Entry) acceptsWindow(seen Entry) bool {
	w, source := seen.Window, seen.Source
	seen.Window, seen.Source = nil, nil
	if source != nil { // the kill may have added nothing to the mistakes of that run
		before := seen
		before.Situation, before.Situations, before.Drawn = source.Situation, source.Situations, source.Drawn
		if e.Covers(before) {
			return true
		}
	}
	if e.Covers(seen) {
		return true
	}
	knowsWindows, needsEnd := slices.ContainsFunc(e.Situations, service.NamesWindow), slices.Contains(e.Needs, service.Ends)
	if e.Cause == "" && needsEnd && !knowsWindows { // a window proves more than the runs of the entry could
		seen.Cause = ""
	}
	if !e.IsExact() {
		seen.Needs = slices.Concat(seen.Needs, e.Needs)
		return needsEnd && e.Covers(seen)
	}
	isLonger := knowsWindows && w.Length >= service.ClearlyLongWindow && slices.ContainsFunc(seen.Situations, service.NamesLongWindow)
	return e.Fits(seen) && (seen.Cause != "" || needsEnd || e.Cause.IsEarlyRelease()) && !isLonger
}
