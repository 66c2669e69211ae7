package baseline

import (
	"slices"

	"trial/internal/service"
	"trial/internal/service/exits"
	"trial/internal/service/known"
	"trial/internal/service/promise"
	"trial/internal/xslices"
)

// This is the matcher of the entries without a version, which compares causes. Warnings and regression cases use its simplest rule.

// Diagnosis has what only this matcher needs of a run.
type Diagnosis struct {
	// At and Located are those that the cause selects.
	At      []Place
	Located bool
}

// unnamedProblems were plain failures in some releases, so their entries lack the id.
var unnamedProblems = []string{"librdkafka-static-fenced", "kafka-go-frozen-broker", "kafkajs-frozen-broker"}

// guessedVersion is 2 for an entry with something that version 1 never wrote. Other entries of the two versions look alike.
func (e Entry) guessedVersion() int {
	kinds := []promise.Symptom{Incomplete, promise.Symptom(exits.NeedlessExit), promise.Symptom(exits.DataRace)}
	if len(e.Under) > 0 || slices.ContainsFunc(e.Situations, service.NamesWindow) || slices.Contains(kinds, e.Kind) {
		return 2
	}
	return 1
}

// diagnosed returns the mistake of a run as those releases saw it.
func (e Entry) diagnosed() Entry {
	if d := e.Diagnosis; d != nil {
		e.At, e.Located, e.Diagnosis = d.At, d.Located, nil
	}
	e.Observed = nil
	return e
}

// coversByCause is Covers for these entries. One without a cause matches no mistake that has one, unless its release could not find it.
func (e Entry) coversByCause(seen Entry) bool {
	seen = seen.diagnosed()
	if e.Known == "" && slices.Contains(unnamedProblems, seen.Known) {
		seen.Known = ""
	}
	isExpected := slices.ContainsFunc(seen.Situations, e.Lists) || includes(seen.Needs, e.Needs) && (seen.Drawn != 0 || e.predates(seen))
	if e.Cause == "" && (seen.NewlyExplained || seen.Kind == promise.Repeated) && (!e.IsExact() || isExpected) {
		if seen.NewlyExplained || seen.Cause == "offsets-outside-transaction" {
			seen.At, seen.Code = nil, nil
		}
		seen.Cause, seen.Step, seen.Harm = "", e.Step, e.Harm
	}
	if e.Accepted != "" && seen.Window != nil {
		return e.acceptsWindow(seen)
	} else if e.Accepted != "" && e.IsExact() {
		return e.accepts(seen) || e.acceptsLater(seen)
	}
	seen = e.inOwnTerms(seen)
	switch {
	case e.Known != seen.Known, e.Cause == "" && seen.Cause != "":
		return false
	case e.Accepted != "" && !e.Code.covers(seen.Code):
		return false
	case len(e.Only) > 0 && !slices.Contains(e.Only, seen.Situation):
		return false
	case e.Known != "": // its evidence is the same under all faults
		e.Step, e.Needs = seen.Step, nil
	}
	return e.mistake().Explains(seen.mistake())
}

func (e Entry) accepts(seen Entry) bool {
	switch {
	case !e.fits(seen), e.Cause != seen.Cause && !e.Unproven:
		return false
	case slices.ContainsFunc(seen.Situations, e.Lists), e.hasCauseAndLineOf(seen):
		return true
	case seen.Cause == "":
		return e.cannotList(seen) && includes(seen.Needs, e.Needs)
	}
	return e.cannotList(seen) && (!e.isLimited() || e.MayOccurUnder(seen.Needs))
}

// acceptsLater is for a scenario or a timing that the entry's release lacked. There the same bug may get another diagnosis.
func (e Entry) acceptsLater(seen Entry) bool {
	if !e.predates(seen) {
		return false
	} else if seen.Cause == "" || seen.Cause == e.Cause { // the service may have exited, so the faults tell little
		return e.fits(seen)
	}
	seen.Cause = ""
	return e.fits(seen) && e.MayOccurUnder(seen.Needs)
}

func (e Entry) hasCauseAndLineOf(seen Entry) bool {
	inFiles := xslices.Filter(e.At, func(p Place) bool { return p.File != "" })
	return known.NameOf(seen.Known) != "" || !e.isLimited() && seen.Located && seen.Cause != "" && hasPlaces(inFiles, seen.At)
}

// acceptsWindow is for a run with a kill in a window.
func (e Entry) acceptsWindow(seen Entry) bool {
	if seen.Source != nil && e.coversByCause(seen.withoutKill()) {
		return true
	}
	isLonger := e.hasOnlyShorterWindows(seen)
	seen.Window, seen.Source = nil, nil
	if e.coversByCause(seen) {
		return true
	}
	needsEnd := slices.Contains(e.Needs, service.Ends)
	if e.Cause == "" && needsEnd && !slices.ContainsFunc(e.Situations, service.NamesWindow) { // a window proves more than its runs could
		seen.Cause = ""
	}
	if !e.IsExact() {
		seen.Needs = slices.Concat(seen.Needs, e.Needs)
		return needsEnd && e.coversByCause(seen)
	}
	return e.fits(seen) && (seen.Cause != "" || needsEnd || e.Cause.IsEarlyRelease()) && !isLonger
}

// inOwnTerms returns the mistake of a run as the release that has written e would name it.
func (e Entry) inOwnTerms(seen Entry) Entry {
	if seen.Cause == Dropped && !e.IsExact() {
		seen.Cause = ""
	}
	if e.Known != "" && e.Known == known.NameOf(seen.Known) {
		seen.Known = e.Known
	}
	return seen
}

// CoversFurther reports whether an entry that is not exact covers a further record, after it has covered one in the same round. Not each
// story proves its cause, so such a record is another mistake only with another symptom, a cause, or other files.
func (e Entry) CoversFurther(seen Entry) bool {
	return !e.IsExact() && e.Kind == seen.Kind && e.Promise == seen.Promise && e.Subject == seen.Subject && e.inOwnTerms(seen).Cause == "" && e.Code.covers(seen.Code)
}

// overrulesByCause reports whether a regression case fits a run better than e.
func (l List) overrulesByCause(e, seen Entry) bool {
	hasCause := func(e Entry) bool { return e.Cause == e.inOwnTerms(seen).Cause }
	return !hasCause(e) && slices.ContainsFunc(l.Kept(), func(k Entry) bool { return hasCause(k) && k.Covers(seen) })
}

const otherCause = ", but this run shows a different impact, cause or line"

// differenceByCause returns the end of a sentence for WhyNew, or "".
func (e Entry) differenceByCause(seen Entry) string {
	seen = seen.diagnosed()
	anywhere := seen
	anywhere.Code = nil
	switch {
	case !e.IsExact() && e.Covers(anywhere) && !e.Covers(seen):
		return " only in the files after code:"
	case !e.IsExact() || !e.isRelated(seen):
		return ""
	case e.fits(seen) && slices.ContainsFunc(seen.Situations, e.Lists):
		return ", but this run does not show that cause"
	case e.fits(seen) && e.isLimited():
		return defersMore
	case e.fits(seen):
		return ", but not in this scenario, and this run does not prove the same cause at the same line"
	}
	return otherCause
}

// isRelated reports whether a user may take the mistake of a run for that of an exact entry. The same symptom is not enough, and
// neither is the same commit, which serves all records.
func (e Entry) isRelated(seen Entry) bool {
	isListed := slices.ContainsFunc(seen.Situations, e.Lists)
	switch {
	case !e.Resembles(seen):
		return false
	case seen.hasDecidingPlace() && hasPlaces(e.At, seen.At), isListed && e.fits(seen):
		return true
	case e.Cause == "":
		return e.fits(seen) && e.MayOccurUnder(seen.Needs)
	}
	return e.Cause == seen.Cause && (isListed || e.fits(seen))
}
