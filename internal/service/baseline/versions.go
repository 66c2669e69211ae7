package baseline

import (
	"cmp"
	"slices"

	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/verdict"
	"trial/internal/xslices"
)

// laterChecks has the service.Version that added a kind of failure or warning. The other kinds are from version 1, or
// belong to a guarantee that the user must ask for.
var laterChecks = map[promise.Symptom]int{
	Incomplete: 2, promise.Symptom(exits.NeedlessExit): 2, promise.Symptom(exits.DataRace): 2,
	promise.Symptom(exits.Duplicates): 3, promise.Symptom(exits.SideLoss): 3,
	promise.Symptom(exits.MissingOutput): 4, promise.Symptom(exits.PhantomInput): 4, promise.Symptom(exits.StuckCommit): 4,
}

func checkVersion(kind promise.Symptom) int { return max(laterChecks[kind], 1) }

// version returns the service.Version that wrote an entry.
func (e Entry) version() int { return cmp.Or(e.Version, e.guessedVersion()) }

// predates reports whether the search that wrote an entry lacked the scenario or the timing of a run.
func (e Entry) predates(seen Entry) bool { return seen.Since > e.version() }

// The codes of the notes about versions.
const OldBaseline, NewCheck = "old-baseline", "new-check"

const howToRefresh = "remove the entry, rerun with --keep-going (Config.KeepGoing in a Go test), and run the last accept command in the report"

// RefreshNote is for a search in which an Occurrence is Later.
func RefreshNote() verdict.Note {
	return verdict.Notef(OldBaseline, "an accepted bug also occurs in scenarios that are newer than its entry in %s; it stays accepted there, "+
		"but may hide a new bug; to refresh the file, %s", FileName, howToRefresh)
}

// Newer returns notes for those new mistakes of a search that an upgrade of Trial may have brought to light.
func (l List) Newer(found List) (notes []verdict.Note) {
	baseline := 0 // the oldest version
	for _, e := range l.Accepted() {
		if e.Kind != Incomplete && !e.isOfBroker() {
			baseline = min(cmp.Or(baseline, e.version()), e.version())
		}
	}
	const remedy = "so the service may not have changed; fix the bug, or add it to the baseline with the report's accept: command"
	for _, e := range found {
		isInOldScenario := func(other Entry) bool { return other.Since <= baseline && other.ID() == e.ID() }
		if checkVersion(e.Kind) > max(baseline, 1) {
			notes = xslices.AppendNew(notes, verdict.Notef(NewCheck, "earlier releases of Trial did not check whether a service %s, %s", kindWords[e.Kind], remedy))
		} else if baseline > 0 && e.Since > baseline && !slices.ContainsFunc(found, isInOldScenario) {
			notes = xslices.AppendNew(notes, verdict.Notef(NewCheck, "%s is from an earlier release of Trial, which may not have run the scenario that found this, %s", FileName, remedy))
		}
	}
	return notes
}
