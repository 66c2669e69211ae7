package baseline

import (
	"slices"

	"trial/internal/service"
	"trial/internal/service/promise"
	"trial/internal/xslices"
)

// An accepted entry matches what a run has observed. No match may depend on a cause, a step or a reason.

// Covers reports whether e matches the mistake seen in a run.
func (e Entry) Covers(seen Entry) bool {
	if seen.NewlyOdd && e.IsSilentLoss() {
		seen.Harm = e.Harm
	}
	if e.IsWeakness() { // a bug of the service can have the same facts, and must not hide behind it
		return e.Known == seen.Known && e.hasSymptomOf(seen)
	} else if seen.Kind == promise.Looping && e.Kind != promise.Looping {
		return e.coversLoop(seen)
	} else if !e.matchesFacts() {
		return e.coversByCause(seen)
	}
	isKnown := e.Known != "" && e.Known == seen.Known && e.hasSymptomOf(seen) // a library's bug has its own evidence
	return isKnown || e.hasFactsOf(seen) && e.allowsScenario(seen)
}

// coversLoop is for an entry with the symptom that a loop has when the run goes on: a stall, crashes, rebalances, or a Go test whose wait
// times out. Which limit comes first is chance, and earlier releases had none for loops.
func (e Entry) coversLoop(seen Entry) bool {
	isStall := e.Kind == promise.Lost && (e.Harm == promise.Standstill.Name() || e.Harm == "" && e.Cause == "" && (e.Step == "" || e.Step == "delivery"))
	if !isStall && !slices.Contains([]promise.Symptom{promise.Crashing, promise.Rebalancing, promise.Stopped, promise.NotWorking}, e.Kind) || !agree(e.Service, seen.Service) {
		return false
	} else if !e.IsExact() {
		return includes(seen.Needs, e.Needs) && (len(e.Only) == 0 || slices.Contains(e.Only, seen.Situation))
	}
	return e.allowsScenario(seen)
}

// matchesFacts is false for warnings, regression cases, and the entries of earlier releases.
func (e Entry) matchesFacts() bool { return e.Version > 0 && e.Accepted != "" && e.IsExact() }

func (e Entry) hasSymptomOf(seen Entry) bool {
	return e.Kind == seen.Kind && e.Promise == seen.Promise && e.Subject == seen.Subject && agree(e.Service, seen.Service)
}

// hasFactsOf compares all but the scenario.
func (e Entry) hasFactsOf(seen Entry) bool {
	seen.Cause = ""
	isOdd := func(x Entry) bool { return x.Harm == promise.OddLoss.Name() } // the workload has made that record unusual
	return e.hasSymptomOf(seen) && includes(e.Observed, seen.Observed) && isOdd(e) == isOdd(seen) && !e.isElsewhere(seen)
}

func (e Entry) allowsScenario(seen Entry) bool {
	switch {
	case slices.ContainsFunc(seen.Situations, e.Lists), e.predates(seen), e.hasLineOf(seen):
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
var specificSigns = []promise.Sign{promise.Reset, promise.Unread, promise.Failed, promise.Unreplicated, promise.Redelivered, promise.DeliveredOnce}

func (e Entry) isSpecific() bool {
	return e.Kind == promise.Uncommitted || len(e.Observed) > 0 && includes(specificSigns, e.Observed)
}

// hasLineOf reports whether a run went wrong in a specific way at the entry's line. A commit locates no loss, because one commit
// serves all work that the code defers.
func (e Entry) hasLineOf(seen Entry) bool {
	lines := xslices.Filter(e.At, func(p Place) bool {
		return p.File != "" && (e.Kind != promise.Lost || p.Role != "commit" && p.Role != "acknowledgement")
	})
	return seen.Located && seen.isSpecific() && hasPlaces(lines, seen.At)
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
	if !e.matchesFacts() {
		return l.overrulesByCause(e, seen)
	}
	return !e.hasLineOf(seen) && slices.ContainsFunc(l.Kept(), func(k Entry) bool {
		if k.Version == 0 { // it records no signs
			k.Observed = seen.Observed
		}
		return k.hasFactsOf(seen) && (k.Situation == seen.Situation && k.Situation != "" || slices.ContainsFunc(seen.Situations, k.Lists))
	})
}

// WhyNew says how the mistake of a run differs from a related accepted one. It is "" if there is none.
func (l List) WhyNew(seen Entry) (why string) {
	for _, e := range l.Accepted() {
		var difference string
		switch isListed := slices.ContainsFunc(seen.Situations, e.Lists); {
		case !e.matchesFacts():
			difference = e.differenceByCause(seen)
		case e.hasFactsOf(seen) && e.isLimited():
			difference = defersMore
		case e.hasFactsOf(seen):
			difference = ", but not in this scenario"
		case e.hasSymptomOf(seen) && isListed:
			difference = otherFacts
		}
		if difference != "" && (why == "" || difference != otherFacts && difference != otherCause) {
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
