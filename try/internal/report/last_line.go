package report

import (
	"fmt"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/spec"
)

// End says that the report is that of a whole trial, which has taken so long. Its text then ends with the verdict.
func (r *Report) End(took time.Duration) { r.took = &took }

// resultText has the verdict, the counts and the time. Its line has a label, so that scripts find one line PASS or FAIL for each result.
func (r *Report) resultText(verbose bool) string {
	precision := time.Second
	if *r.took < 10*time.Second {
		precision /= 10
	}
	parts := r.counts(verbose)
	if r.hasFailedRun() && !r.KeptGoing {
		parts = []string{r.originText()}
	}
	if r.NotRun != 0 {
		parts = append(parts, r.notRunText())
	}
	if *r.took > 0 || r.Verdict == Interrupted {
		parts = append(parts, fmt.Sprint("took ", r.took.Round(precision)))
	}
	return r.verdictWords() + "; " + strings.Join(parts, ", ")
}

// notRunText says that a failure has ended the trial early, so that nobody takes it for the only one.
func (r *Report) notRunText() string {
	text := "the other fault scenarios not run"
	if r.NotRun > 0 {
		text = fmt.Sprintf("%d of %s not run", r.NotRun, phrase.Count(r.NotRun+r.Situations.Tried(), "fault scenario"))
	} else if len(r.Faults) == 0 { // all start from the fault-free run, so --keep-going doesn't help
		return "no fault scenario run"
	}
	if r.KeptGoing {
		return text
	}
	return text + " (--keep-going runs them)"
}

// incomplete returns the words that follow a pass with coverage gaps, or "".
func (r *Report) incomplete() string {
	if len(r.Shortfalls) == 0 {
		return ""
	}
	return " (INCOMPLETE: " + phrase.Count(len(r.Shortfalls), "coverage gap") + ")"
}

func (r *Report) verdictWords() string {
	text := r.Word()
	switch {
	case r.Verdict == Broken:
		text = "FAIL without faults"
	case r.Strict:
		text += " because of --strict"
	case len(r.Others) > 0:
		text += " with " + phrase.Count(len(r.Others)+1, "failure")
	case r.Broken != nil && len(r.Broken.Caveats) > 0:
		text += " [" + strings.Join(r.Broken.Caveats, "; ") + "]"
	case len(r.Shortfalls) > 0:
		text += " (INCOMPLETE)"
	}
	return text
}

// scenarioCounts says how many scenarios passed, and accounts for each of the others.
func scenarioCounts(all service.Coverage) string {
	var others []string
	count := func(n int, what string) {
		if n > 0 {
			others = append(others, fmt.Sprint(n, " ", what))
		}
	}
	warned := xslices.Count(all.With(service.Failed), service.Result.Apart)
	count(len(all.With(service.Failed))-warned, "failed")
	count(warned, "gave a warning")
	count(len(all.With(service.Accepted)), "hit an accepted bug")
	count(len(all.With(service.NotReached)), "had no chance to inject the fault")
	count(len(all.With(service.Unchecked)), "could check no guarantee")
	text := fmt.Sprintf("%d of %s passed", len(all.With(service.Occurred)), phrase.Count(all.Tried(), "fault scenario"))
	if others == nil {
		return text
	}
	return text + " (" + strings.Join(others, ", ") + ")"
}

// countsScenarios reports whether the trial has tried a list of scenarios.
func (r *Report) countsScenarios() bool { return r.Situations.Tried() > 0 && !r.OnlyRounds }

// counts are in situations if the trial has tried any, and else in rounds.
func (r *Report) counts(verbose bool) (list []string) {
	add := func(n int, text string) {
		if n > 0 {
			list = append(list, text)
		}
	}
	if r.countsScenarios() {
		list = append(list, scenarioCounts(r.Situations))
	} else {
		add(r.Rounds, fmt.Sprintf("%d of %s passed", r.RoundsPassed-r.acceptedRounds, phrase.Count(r.Rounds, "fault round")))
		add(r.acceptedRounds, fmt.Sprint(r.acceptedRounds, " accepted"))
	}
	add(r.Untried, phrase.Count(r.Untried, "scenario")+" skipped for lack of time")
	if r.BudgetEnded && r.Untried == 0 {
		list = append(list, "the rest skipped for lack of time")
	}
	warnings := len(report.GroupsOf(r.warnings()))
	add(warnings, phrase.Count(warnings, "warning"))
	if verbose {
		add(r.Exits.Total(), phrase.Count(r.Exits.Total(), "service exit"))
	}
	if r.Verdict == Pass {
		add(len(r.Shortfalls), phrase.Count(len(r.Shortfalls), "coverage gap"))
	}
	if r.Search != nil {
		add(r.Search.Runs, phrase.Count(r.Search.Runs, "more run"))
	}
	if r.Verdict == Pass || len(list) == 0 {
		records, unit := 0, "record"
		for _, p := range r.Account { // several promises check the same records
			if p.Records.Checked <= records {
				continue
			}
			records, unit = p.Records.Checked, "record"
			if p.Promise == spec.Name(spec.Linearizable) {
				unit = "operation"
			}
		}
		list = append(list, phrase.Count(records, unit)+" checked")
	}
	return list
}
