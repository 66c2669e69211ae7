package mistakes

import (
	"fmt"

	"trial/internal/phrase"
	"trial/internal/xslices"
)

// IsWide reports whether an entry accepts a broken promise by the rules of earlier releases, which may hide other mistakes.
func (e Entry) IsWide() bool {
	return e.Accepted != "" && !e.IsExact() && !e.FailsNoRun() && !e.isOfBroker()
}

// isWideEarlyCommit reports whether an exact entry accepts an early commit by the rules of earlier releases.
func (e Entry) isWideEarlyCommit() bool {
	return e.Accepted != "" && e.IsExact() && e.Cause.IsEarlyRelease() && e.Known == "" && !e.isLimited()
}

// Notes returns a note for each kind of accepted entries that keep the wider rules of an earlier release.
func (l List) Notes() (notes []string) {
	add := func(isOld func(Entry) bool, noun, risk string) {
		if n := xslices.Count(l, isOld); n > 0 {
			notes = append(notes, fmt.Sprintf("%s accepts %s %s; to make such an entry exact, remove it, run the trial with --keep-going, "+
				"and then the accept command that it prints last", FileName, phrase.Count(n, noun), risk))
		}
	}
	add(Entry.IsWide, "mistake", "without situations:, which may hide new ones")
	add(Entry.isWideEarlyCommit, "early commit", "without under:, which may hide new losses in other situations")
	return notes
}
