package baseline

import (
	"cmp"

	"trial/internal/verdict"
)

// version returns the service.Version that wrote an entry.
func (e Entry) version() int { return cmp.Or(e.Version, e.guessedVersion()) }

// predates reports whether the search that wrote an entry lacked the scenario or the timing of a run.
func (e Entry) predates(seen Entry) bool { return seen.Since > e.version() }

// OldBaseline is the code of the notes about an old entry that may hide a new bug.
const OldBaseline = "old-baseline"

const howToRefresh = "remove the entry, rerun with --keep-going (Config.KeepGoing in a Go test), and run the last accept command in the report"

// RefreshNote is for a search in which an Occurrence is Later.
func RefreshNote() verdict.Note {
	return verdict.Notef(OldBaseline, "an accepted bug also occurs in scenarios that are newer than its entry in %s; it stays accepted there, "+
		"but may hide a new bug; to refresh the file, %s", FileName, howToRefresh)
}
