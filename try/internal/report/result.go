package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report"
	"trial/sim/service/baseline"
)

// Text returns the report for people: the verdict, one line for each finding, and what to do next.
func (r *Report) Text() string { return r.text(r.options.Verbose) }

// VerboseText is Text with all details and commands.
func (r *Report) VerboseText() string { return r.text(true) }

func (r *Report) text(verbose bool) string { return r.result(verbose).Lines(verbose).Text(r.layout()) }

// layout wraps prose on a terminal. In a file or a pipe each finding stays on one line.
func (r *Report) layout() report.Layout {
	const narrowest = 40
	layout := report.Layout{Column: labelWidth}
	if r.columns > 0 {
		layout.Wrap = func(text string, indent int) string { return cli.Fill(text, max(r.columns, narrowest), indent) }
	}
	return layout
}

// labelWidth is the column at which the text of a labelled line begins.
const labelWidth = 10

// RemarksText returns only the warnings, the accepted failures that occurred, the skipped faults and the notes.
func (r *Report) RemarksText() string {
	res := report.Result{Warnings: r.warnings(), Accepted: r.Accepted}
	res.Notes.Add("skipped", r.skippedGiven()...)
	res.Notes.AddNotes(r.Notes, true)
	return res.Lines(true).Text(r.layout())
}

// result returns what the text and the page show.
func (r *Report) result(verbose bool) report.Result {
	accepted := xslices.Map(r.Accepted, func(a report.Accepted) report.Accepted {
		a.Passed = a.Passed && r.Part == nil // another shard may have it
		return a
	})
	return report.Result{Verdict: string(r.Verdict), Words: r.verdictWords(), Headline: r.Headline, Opening: r.opening(verbose),
		Warnings: r.warnings(), Strict: r.Strict, Gaps: r.Shortfalls, Accepted: accepted, Notes: r.notes(verbose), Closing: r.closing(verbose)}
}

func (r *Report) opening(verbose bool) (l report.Lines) {
	isSingle := r.Verdict == Pass && r.Map == nil && len(r.Runs) == 1 // users compare the hashes of single runs
	for _, s := range r.Runs {
		if (verbose || isSingle) && !s.Failed && !s.Interrupted && s.Situation == "" {
			l.Add("", s.String())
		}
	}
	switch r.Verdict {
	case Pass:
		l.Add("", "PASS: "+strings.Join(xslices.Map(r.Promises, r.passWords), "; ")+r.incomplete())
		return l
	case Broken:
		return append(l, r.failureLines("FAIL: the service does not work even without faults: ", verbose)...)
	}
	return append(l, r.failureLines(r.Word()+": ", verbose)...)
}

// passWords says what a guarantee that held means, if its name does not.
func (r *Report) passWords(guarantee string) string {
	if !strings.HasPrefix(guarantee, "same-result") || len(r.Compared) == 0 {
		return guarantee
	}
	return guarantee + ": the final content of " + phrase.List(r.Compared, "and") + " is the same with and without faults"
}

// notes returns what limits the verdict or casts doubt on it, the most important first.
func (r *Report) notes(verbose bool) (l report.Lines) {
	l.Add("skipped", r.skippedGiven()...)
	l.Add("kept", keptText(r.Kept))
	l.Add("ran", r.triedTexts()...)
	l.Add("not compared", r.LeftOut...)
	l.AddNotes(r.Notes, verbose)
	if verbose {
		l = append(l, r.coverageLines()...)
	}
	if r.Verdict == Pass || r.RealTime {
		l.Add("assumed", xslices.Filter(r.Assumptions, func(text string) bool { return verbose || !slices.Contains(r.quiet, text) })...)
	}
	return l
}

// coverageLines returns the extent of the test.
func (r *Report) coverageLines() (l report.Lines) {
	l.Add("compared", strings.Join(r.Compared, ", "))
	if r.Map != nil && (r.HasPassedRuns() || r.KeptGoing) {
		l.Add("", strings.Split(r.Situations.Text(r.Map, func(name string) string { return "--situations " + name }), "\n")...)
	}
	if s := r.Search; s != nil && r.Map != nil {
		l.Add("searched", fmt.Sprintf("%s in %v, which showed %s", phrase.Count(s.Runs, "more run"), time.Duration(s.Seconds)*time.Second,
			phrase.Count(s.NewReactions, "new behaviour")))
		if s.Triples != nil {
			l.Add("combined", fmt.Sprintf("%v three-way combinations of conditions passed", s.Triples))
		}
	}
	l.Add("code", r.Code.text())
	if r.Verdict == Pass {
		l.Add("stall", r.Standstill.String())
		l.Add("commits", r.Windows.String())
	}
	l.Add("not configured", strings.Join(r.Undescribed, ", "))
	return l
}

// closing returns the commands, the files, the further failures and the counts.
func (r *Report) closing(verbose bool) report.Lines {
	l := r.commands(verbose)
	if r.Hash != "" && (verbose || r.Map == nil) {
		l.AddVerbatim("hash", r.Hash+"  # identifies this run; an exact replay has the same hash")
	}
	if verbose {
		for _, file := range [][2]string{{"timeline", "timeline"}, {"output", "output"}, {"stacks", "stacks"}, {"coverage", "lcov"}, {"report", "situations"}} {
			l.AddVerbatim(file[0], r.Artifacts[file[1]])
		}
	} else if file := cmp.Or(r.Artifacts["situations"], r.Artifacts["timeline"], r.Artifacts["output"]); file != "" {
		l.AddVerbatim("report", file+" ("+r.verboseHint()+")")
	}
	l.AddVerbatim("", r.confirmationsText())
	for i, other := range r.Others {
		l.AddVerbatim("", fmt.Sprintf("\nFailure %d of %d:", i+2, len(r.Others)+1))
		l = append(l, other.result(verbose).Lines(verbose)...)
	}
	if r.took == nil {
		return l
	}
	if r.AcceptAll != "" {
		l.AddVerbatim("accept", r.AcceptAll+"  # all failures and warnings above")
	}
	l.Add("result", r.resultText(verbose))
	return l
}

// commands returns those that repeat, accept and examine a failure. A short pass has only those that accept its gaps.
func (r *Report) commands(verbose bool) (l report.Lines) {
	l.AddVerbatim("rerun", r.Rerun)
	l.AddVerbatim("replay", r.Replay)
	for _, o := range r.Offers {
		switch {
		case !o.Warning && !verbose:
			l.AddVerbatim("accept", o.Accept+"  # tolerate this bug from now on, and fail only on new ones")
		case !o.Warning:
			if !slices.ContainsFunc(r.Kept, Kept.HasFailed) {
				l.AddVerbatim("keep", o.Keep)
			}
			l.AddVerbatim("accept", o.Accept)
		case !r.Strict && (r.Verdict != Pass || !verbose && o.entry.Kind != baseline.Incomplete):
		case verbose || o.together == "":
			l.AddVerbatim("accept", o.commented())
		case !slices.ContainsFunc(l, func(line report.Line) bool { return line.Text == o.together }):
			l.AddVerbatim("accept", o.together)
		}
	}
	if verbose {
		l.AddVerbatim("look", r.shortest(r.look, r.Look))
		l.AddVerbatim("debug", r.shortest(r.debug, r.Debug))
		l.AddVerbatim("confirm", r.shortest(r.confirm, r.Confirm))
	}
	return l
}

func (r *Report) verboseHint() string {
	flag := "-v"
	if r.options.Rerun != nil { // the command of a test has a -v of its own
		flag = "Trial's flag -v"
	}
	if r.Look != "" {
		return flag + " prints more events, and the commands to debug this failure"
	}
	return flag + " prints more details"
}
