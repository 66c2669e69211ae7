package report

import (
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
)

// LeaveUndone says that a part of the least work has not run to its end, so runs that have passed give no verdict. The text is a
// sentence without the remedy. A failure and an interrupt keep their verdicts.
func (r *Report) LeaveUndone(text string) {
	if !r.HasPassedRuns() {
		return
	}
	r.Undone = xslices.AppendNew(r.Undone, r.hide(text))
	if r.last != nil {
		r.decide()
	}
}

// HasPassedRuns reports whether the verdict is Pass, or would be that without --strict and without undone work.
func (r *Report) HasPassedRuns() bool { return r.Verdict == Pass || r.Strict || r.isUndone() }

func (r *Report) isUndone() bool { return r.Verdict == Stuck && len(r.Undone) > 0 }

// ApplyStrict makes a pass with a warning or a shortfall a failure. Nothing may be added to the report after it.
func (r *Report) ApplyStrict() {
	r.isStrict = true
	r.decide()
}

// Facts returns all that the verdict and the exit status depend on.
func (r *Report) Facts() verdict.Facts {
	switch {
	case r.HasPassedRuns():
	case r.Verdict == Fail || r.Verdict == Broken:
		return verdict.Facts{Failed: true}
	default:
		return verdict.Facts{Undone: []string{r.Headline}}
	}
	f := verdict.Facts{Undone: r.Undone, Warnings: len(r.warnings()), Strict: r.isStrict}
	if r.Part == nil { // only all shards together can be complete
		f.Shortfalls = r.unaccepted
	}
	return f
}

// decide gives runs that have passed the verdict of verdict.Decide. Any other report has the verdict and the words of its last run.
func (r *Report) decide() {
	if !r.HasPassedRuns() {
		return
	}
	if len(r.Undone) == 0 && r.Part == nil && !r.checkedAnything() {
		r.Undone = coverage.Texts(r.guaranteeGaps())
		r.checkedNothing = len(r.Undone) > 0
	}
	switch f := r.Facts(); verdict.Decide(f) {
	case verdict.None:
		r.Verdict, r.Headline, r.Shortfalls = Stuck, f.Undone[0], nil
		r.Failure = strings.Join(slices.Concat(f.Undone, []string{"to get a verdict: " + r.remedy()}), "\n  ")
	case verdict.FailStrict:
		var reasons []string
		if f.Warnings > 0 {
			reasons = append(reasons, phrase.Count(len(report.GroupsOf(r.warnings())), "new warning"))
		}
		if len(f.Shortfalls) > 0 {
			reasons = append(reasons, "INCOMPLETE: "+phrase.Count(len(r.Shortfalls), "coverage gap"))
		}
		r.Verdict, r.Strict, r.Headline = Fail, true, "--strict: "+strings.Join(reasons, "; ")
		if !slices.ContainsFunc(r.Situations, service.Result.Apart) && len(r.Accepted) == 0 {
			r.Headline += "; no guarantee was violated"
		}
		r.Failure, r.Broken = r.Headline, &Breach{Kind: "strict", Headline: r.Headline, Events: []Event{}}
	}
}

// checkedAnything reports whether a guarantee about records has held in some run, or a part of a result was compared.
func (r *Report) checkedAnything() bool {
	ofHealth := []string{spec.Name(promise.NoCrashLoop), spec.Name(promise.NoEndlessRebalancing)}
	hasHeld := func(p coverage.PromiseAccount) bool { return p.Shown(0) && !slices.Contains(ofHealth, p.Promise) }
	return len(r.Compared) > 0 || slices.ContainsFunc(r.Account, hasHeld)
}

// guaranteeGaps returns the gaps about guarantees that had nothing to check, unless the baseline accepts them.
func (r *Report) guaranteeGaps() []verdict.Shortfall {
	return xslices.Filter(r.unaccepted, func(s verdict.Shortfall) bool {
		return s.Code == coverage.Empty.GapCode() || s.Code == coverage.Unreadable.GapCode()
	})
}

// BrokenByAgents is the undone work of a trial that had to run without instrumentation.
const BrokenByAgents = "the services start only with --code off, so no fault was aimed at their code"

// NotReproduced is the undone work of a replay that has passed only because it is another run than the recorded one.
const NotReproduced = "the recorded failure did not reproduce, although its code, libraries and flags are unchanged"

// remedy says how a trial with undone work gets a verdict.
func (r *Report) remedy() string {
	switch isMerged := r.spec == nil; {
	case r.checkedNothing:
		return "change the workload or the guarantees, so that at least one guarantee has records to check"
	case r.lacksVirtualTime:
		return "remove that obstacle, or pass --real-time, which lets the service change your files and reach your network"
	case isMerged && r.lacksTime:
		return "rerun the shards with a larger --budget, or use more shards"
	case isMerged:
		return "rerun these shards, and let them finish"
	case slices.Contains(r.Undone, BrokenByAgents):
		return "pass --code off to test them without instrumentation"
	case slices.Contains(r.Undone, NotReproduced):
		return "remove the differences that the notes name, or run the whole test here"
	case r.BudgetEnded:
		return "raise --budget"
	}
	return "run the test again, and let it finish"
}

// Word returns the verdict as a text has it.
func (r *Report) Word() string {
	if r.isUndone() {
		return NoVerdict
	}
	return strings.ToUpper(string(r.Verdict))
}

// NoVerdict is the Word of a trial whose least work was not done.
const NoVerdict = "NO VERDICT"
