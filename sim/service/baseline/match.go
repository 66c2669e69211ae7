package baseline

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/identity"
	"trial/sim/service/known"
)

// An entry matches the identity of a failure. No match may depend on its explanation.

// Covers reports whether e matches the mistake seen in a run.
func (e Entry) Covers(seen Entry) bool {
	if seen.NewlyOdd && e.IsSilentLoss() {
		seen.Harm = e.Harm
	}
	if e.IsWeakness() { // a bug of the service can have the same facts, and must not hide behind it
		return e.Known == seen.Known && e.hasSymptomOf(seen)
	} else if e.mayBlameOther(seen) {
		return false
	} else if seen.Kind == identity.Looping && e.Kind != identity.Looping {
		return e.coversLoop(seen)
	} else if e.Accepted == "" || !e.IsExact() {
		return e.coversAnywhere(seen)
	} else if e.Version == 0 && e.Known != "" && e.Known != seen.Known { // it has no signs of its own that could tell another problem from it
		return false
	}
	isKnown := e.Known != "" && e.Known == seen.Known && e.hasSymptomOf(seen) // a library's bug has its own evidence
	return isKnown || e.hasFactsOf(seen) && e.allowsScenario(seen)
}

// coversAnywhere is for entries that no list of scenarios limits: regression cases, warnings, and the entries of the first release.
func (e Entry) coversAnywhere(seen Entry) bool {
	isSameProblem := e.Known == seen.Known || e.Known == known.NameOf(seen.Known) && e.Known != "" || e.Known == "" && slices.Contains(unnamedProblems, seen.Known)
	switch {
	case !isSameProblem || !e.hasSymptomOf(seen) || len(e.Only) > 0 && !slices.Contains(e.Only, seen.Situation):
		return false
	case e.Known != "": // its evidence is the same under all faults
		return true
	case seen.Window != nil && e.Accepted != "" && slices.Contains(e.Needs, service.Ends):
		return e.hasFactsOf(seen)
	}
	return e.hasFactsOf(seen) && (e.MayOccurUnder(seen.Needs) || e.Cause != "" && (seen.isSpecific() && !slices.Contains(seen.Observed, identity.Failed) || e.isEarly() && seen.isEarly()) || e.hasLineOf(seen))
}

// isEarly reports whether the work on a lost record went on after its commit. The ledger shows that without any explanation.
func (e Entry) isEarly() bool { return e.Cause == identity.EarlyRelease }

// CoversFurther reports whether an entry without a list of scenarios covers a further record, after it has covered one in the same round.
func (e Entry) CoversFurther(seen Entry) bool {
	return !e.IsExact() && e.hasFactsOf(seen)
}

// coversLoop is for an entry with the symptom that a loop has when the run goes on: a stall, crashes, rebalances, or a Go test whose wait
// times out. Which limit comes first is chance, and earlier releases had none for loops.
func (e Entry) coversLoop(seen Entry) bool {
	isStall := e.Kind == identity.Lost && (e.Harm == identity.Standstill.Name() || e.Harm == "" && e.Cause == "" && (e.Step == "" || e.Step == "delivery"))
	if !isStall && !slices.Contains([]identity.Symptom{identity.Crashing, identity.Rebalancing, identity.Stopped, identity.NotWorking}, e.Kind) || !agree(e.Service, seen.Service) {
		return false
	} else if !e.IsExact() {
		return includes(seen.Needs, e.Needs) && (len(e.Only) == 0 || slices.Contains(e.Only, seen.Situation))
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
	return e.hasSymptomOf(seen) && includes(e.Observed, seen.Observed) && (e.Harm == "" || isOdd(e) == isOdd(seen)) && (e.AnyPlace || !e.isElsewhere(seen))
}

func (e Entry) allowsScenario(seen Entry) bool {
	switch {
	case slices.ContainsFunc(seen.Situations, e.Lists), e.hasLineOf(seen):
		return true
	case e.predates(seen) && (e.Version > 0 || e.isEarly() || !seen.isEarly() || e.MayOccurUnder(seen.Needs)):
		return true
	case e.ProvesLine && e.isEarly() == seen.isEarly() && (e.isEarly() && e.cannotList(seen) || seen.Located && (e.AnyPlace && e.MayOccurUnder(seen.Needs) || e.hasFilesOf(seen))):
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

// hasFilesOf reports whether a run went wrong at lines that the entry names.
func (e Entry) hasFilesOf(seen Entry) bool {
	return hasPlaces(xslices.Filter(e.At, func(p Place) bool { return p.File != "" }), seen.At)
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
			return fmt.Sprintf("%s has an entry for %s from an earlier release, which may name the wrong service of this pipeline, "+
				"so it accepts nothing; if this is the bug that you accepted, %s", FileName, e.Title(), howToRefresh)
		case !e.IsExact():
			if e.hasSymptomOf(seen) && !e.AnyPlace && e.isElsewhere(seen) {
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
