package baseline

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/identity"
)

// An entry matches the identity of a failure. No match may depend on its explanation.

// Covers reports whether e matches the mistake seen in a run.
func (e Entry) Covers(seen Entry) bool {
	if seen.PartOfOdd && e.IsSilentLoss() {
		seen.Harm = e.Harm
	}
	switch {
	case e.IsWeakness(): // a bug of the service can have the same facts, and must not hide behind it
		return e.Known == seen.Known && e.hasSymptomOf(seen)
	case e.mayBlameOther(seen), !e.IsExact() && len(e.Situations) > 0 && !slices.Contains(e.Situations, seen.Situation):
		return false
	case seen.Kind == identity.Looping && e.Kind != identity.Looping:
		return e.coversLoop(seen)
	case !e.hasSymptomOf(seen) || !e.allowsProblem(seen.Known):
		return false
	case e.Known != "" && (e.Known == seen.Known || len(e.Problems) > 0): // a library's bug has its own evidence, under any faults
		return true
	case e.Accepted != "" && e.IsExact():
		return e.hasFactsOf(seen) && e.allowsScenario(seen)
	}
	return e.hasFactsOf(seen) && e.allowsFaults(seen)
}

// allowsProblem reports whether the entry can match a failure with a known problem, or with none. Accepted facts in an accepted scenario
// need no particular one.
func (e Entry) allowsProblem(id string) bool {
	if len(e.Problems) > 0 {
		return slices.Contains(e.Problems, id)
	}
	return e.Known == id || e.Accepted != "" && e.IsExact()
}

// allowsFaults is for the entries that match by their faults, and not by scenarios: regression cases, warnings, and those that aren't exact.
func (e Entry) allowsFaults(seen Entry) bool {
	showsCause := e.Cause != "" && seen.isSpecific() && !slices.Contains(seen.Observed, identity.Failed) || e.isEarly() && seen.isEarly()
	isWindow := seen.Window != nil && e.Accepted != "" && slices.Contains(e.Needs, service.Ends)
	return e.MayOccurUnder(seen.Needs) || showsCause || isWindow || e.hasLineOf(seen)
}

// isEarly reports whether the work on a lost record went on after its commit. The ledger shows that without any explanation.
func (e Entry) isEarly() bool { return e.Cause == identity.EarlyRelease }

// CoversFurther reports whether an entry that isn't exact covers a further record, after it has covered one in the same round. Only some
// records of a round prove their cause.
func (e Entry) CoversFurther(seen Entry) bool {
	return !e.IsExact() && e.hasFactsOf(seen)
}

// coversLoop is for an entry with the symptom that a loop has when the run goes on: a stall, crashes, rebalances, or a Go test whose wait
// times out. Which limit comes first is chance.
func (e Entry) coversLoop(seen Entry) bool {
	isStall := e.Kind == identity.Lost && (e.Harm == identity.Standstill.Name() || e.Harm == "" && e.Cause == "" && (e.Step == "" || e.Step == "delivery"))
	if !isStall && !slices.Contains([]identity.Symptom{identity.Crashing, identity.Rebalancing, identity.Stopped, identity.NotWorking}, e.Kind) || !agree(e.Service, seen.Service) {
		return false
	} else if !e.IsExact() {
		return includes(seen.Needs, e.Needs)
	}
	return e.allowsScenario(seen)
}

func (e Entry) hasSymptomOf(seen Entry) bool {
	return e.Kind == seen.Kind && e.Promise == seen.Promise && e.Subject == seen.Subject && agree(e.Service, seen.Service)
}

// hasFactsOf compares all but the scenario.
func (e Entry) hasFactsOf(seen Entry) bool {
	seen.Cause = ""
	isOdd := func(x Entry) bool { return x.Harm == identity.OddLoss.Name() } // the workload has made that record unusual
	return e.hasSymptomOf(seen) && includes(e.Observed, seen.Observed) && (e.Harm == "" || isOdd(e) == isOdd(seen)) && !e.isElsewhere(seen)
}

func (e Entry) allowsScenario(seen Entry) bool {
	switch {
	case slices.ContainsFunc(seen.Situations, e.Lists), e.hasLineOf(seen), e.hasCauseOf(seen):
		return true
	case e.predates(seen) && (!e.ByCause || e.isEarly() || !seen.isEarly() || e.MayOccurUnder(seen.Needs)):
		return true
	case seen.Window == nil:
		return e.cannotList(seen) && (seen.isSpecific() || e.MayOccurUnder(seen.Needs))
	case seen.Source != nil && e.allowsScenario(seen.withoutKill()):
		return true
	}
	// Each edit changes the windows of a mistake, so they belong to its entry without being listed.
	needsEnd := slices.Contains(slices.Concat(append(slices.Clip(e.Under), e.Needs)...), service.Ends)
	return (needsEnd || seen.isSpecific()) && !e.hasOnlyShorterWindows(seen)
}

// specificSigns say how a record went wrong. The others, such as a consumed record without an output, fit many bugs.
var specificSigns = []identity.Sign{identity.Reset, identity.Unread, identity.Failed, identity.Unreplicated, identity.Redelivered, identity.DeliveredOnce}

func (e Entry) isSpecific() bool {
	return e.Kind == identity.Uncommitted || len(e.Observed) > 0 && includes(specificSigns, e.Observed)
}

// hasLineOf reports whether a run went wrong in a specific way at the entry's line. A commit locates no loss, because one commit
// serves all work that the code defers.
func (e Entry) hasLineOf(seen Entry) bool {
	lines := xslices.Filter(e.At, func(p Place) bool {
		return p.File != "" && !p.WholeFile && (e.Kind != identity.Lost || p.Role != "commit" && p.Role != "acknowledgement")
	})
	return seen.Located && seen.isSpecific() && hasPlaces(lines, seen.At)
}

// hasCauseOf reports whether a run proves the cause of an entry that has only that: at the entry's lines, under its faults if it matches
// any line, or by an early commit under faults that it cannot list.
func (e Entry) hasCauseOf(seen Entry) bool {
	if !e.ByCause || e.Cause == "" || e.isLimited() || e.isEarly() != seen.isEarly() {
		return false
	}
	lines := xslices.Filter(e.At, func(p Place) bool { return p.File != "" || p.WholeFile && e.MayOccurUnder(seen.Needs) })
	return seen.Located && hasPlaces(lines, seen.At) || e.isEarly() && e.cannotList(seen)
}

// predates reports whether the search that wrote an entry lacked the scenario or the timing of a run.
func (e Entry) predates(seen Entry) bool { return seen.Since > max(e.Version, 1) }

// CoversOnlyByAge reports whether an entry covers a run only because its scenario or timing is newer than the entry.
func (e Entry) CoversOnlyByAge(seen Entry) bool {
	old := seen
	old.Since = 0
	return e.predates(seen) && e.Covers(seen) && !e.Covers(old)
}

// cannotList reports whether the faults of a run were drawn anew.
func (e Entry) cannotList(seen Entry) bool {
	return seen.Drawn == AtRandom || seen.Drawn == BySeed && seen.Seed != e.Seed
}

// withoutKill returns the mistake of a run with a kill in a window as if its source had shown it: the kill may have added nothing.
func (e Entry) withoutKill() Entry {
	e.Situation, e.Situations, e.Drawn, e.Since = e.Source.Situation, e.Source.Situations, e.Source.Drawn, e.Source.Since
	e.Window, e.Source = nil, nil
	return e
}

// hasOnlyShorterWindows reports whether the service now defers work for clearly longer than when the entry was written.
func (e Entry) hasOnlyShorterWindows(seen Entry) bool {
	return slices.ContainsFunc(e.Situations, service.NamesWindow) && !slices.ContainsFunc(seen.Situations, e.Lists) &&
		seen.Window.Length >= service.ClearlyLongWindow && slices.ContainsFunc(seen.Situations, service.NamesLongWindow)
}

// Accepting returns the accepted entries that cover the mistake of a run. A regression case overrules those that do not list the
// scenario.
func (l List) Accepting(seen Entry) List {
	return xslices.Filter(l.Accepted(), func(e Entry) bool {
		return e.Covers(seen) && (slices.ContainsFunc(seen.Situations, e.Lists) || !l.overrules(e, seen))
	})
}

func (l List) overrules(e, seen Entry) bool {
	return !e.hasLineOf(seen) && slices.ContainsFunc(l.Kept(), func(k Entry) bool {
		return k.hasFactsOf(seen) && (k.Situation == seen.Situation && k.Situation != "" || slices.ContainsFunc(seen.Situations, k.Lists))
	})
}

// WhyNew says how the mistake of a run differs from a related accepted one. It is "" if there is none.
func (l List) WhyNew(seen Entry) (why string) {
	for _, e := range l.Accepted() {
		var difference string
		switch isListed := slices.ContainsFunc(seen.Situations, e.Lists); {
		case e.mayBlameOther(seen) && !e.IsWeakness() && e.Kind == seen.Kind && e.Promise == seen.Promise:
			return fmt.Sprintf("%s has an entry for %s from an earlier release, which may stand for another service of this test, "+
				"so it accepts nothing; if this is the bug that you accepted, %s", FileName, e.Title(), howToRefresh)
		case !e.IsExact():
			if e.hasSymptomOf(seen) && e.isElsewhere(seen) {
				difference = " only in the files after code:"
			}
		case e.hasFactsOf(seen) && e.isLimited():
			difference = defersMore
		case e.hasFactsOf(seen):
			difference = ", but not in this scenario"
		case e.hasSymptomOf(seen) && isListed:
			difference = otherFacts
		}
		if difference != "" && (why == "" || difference != otherFacts) {
			why = FileName + " accepts " + e.Title() + difference
		}
	}
	return why
}

// Some ends of that sentence.
const (
	defersMore = ", but not in this scenario; the code may now defer more work than before"
	otherFacts = ", but this run shows a different symptom or line"
)
