package mistakes

import (
	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/green"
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
func (l List) Notes() (notes []green.Note) {
	add := func(isOld func(Entry) bool, noun, risk string) {
		if n := xslices.Count(l, isOld); n > 0 {
			notes = append(notes, green.Notef("old-baseline", "%s accepts %s %s; to tighten such an entry, remove it, rerun with --keep-going, "+
				"and run the last accept command in the report", FileName, phrase.Count(n, noun), risk))
		}
	}
	add(Entry.IsWide, "failure", "without a situations: list, which may hide new bugs")
	add(Entry.isWideEarlyCommit, "early commit", "without an under: list, which may hide new losses in other scenarios")
	return notes
}
