package baseline

import (
	"trial/internal/phrase"
	"trial/internal/service/identity"
	"trial/internal/verdict"
	"trial/internal/xslices"
)

// isWide reports whether an entry accepts a broken promise by the rules of earlier releases, which may hide other mistakes.
func (e Entry) isWide() bool {
	return e.Accepted != "" && !e.IsExact() && !e.FailsNoRun() && !e.isOfBroker()
}

// isWideEarlyCommit reports whether an exact entry accepts an early commit by the rules of earlier releases.
func (e Entry) isWideEarlyCommit() bool {
	return e.Accepted != "" && e.IsExact() && e.isEarly() && e.Known == "" && !e.isLimited()
}

// Notes returns a note for each kind of accepted entries that keep the wider rules of an earlier release.
func (l List) Notes() (notes []verdict.Note) {
	add := func(isOld func(Entry) bool, noun, risk string) {
		if n := xslices.Count(l, isOld); n > 0 {
			notes = append(notes, verdict.Notef(OldBaseline, "%s accepts %s %s; to tighten that, %s", FileName, phrase.Count(n, noun), risk, howToRefresh))
		}
	}
	add(Entry.isWide, "failure", "without a situations: list, which may hide new bugs")
	add(Entry.isWideEarlyCommit, "early commit", "without an under: list, which may hide new losses in other scenarios")
	add(func(e Entry) bool {
		return e.Accepted != "" && e.IsExact() && e.Kind == identity.WrongResult && e.Version == 0
	}, "wrong result",
		"without an observed: list, so a value that is too high may hide one that is too low")
	return notes
}
