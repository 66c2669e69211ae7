package report

import (
	"fmt"
	"strings"
	"time"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/service"
)

// Text returns the report for people. It is short, unless the trial is verbose.
func (r *Report) Text() string {
	switch {
	case r.options.Verbose:
		return r.FullText()
	case r.Verdict == Pass:
		return r.passText() + r.confirmationsText() + r.lastLine()
	}
	text := r.outcomeText(true)
	remarks := r.remarks()
	if all := r.warnings(); r.Strict && len(all) > 0 { // the worst warning is the failure
		remarks[0].text += all[0].details
	}
	for _, x := range remarks {
		text += labelled(x.label, x.text)
	}
	short := func(flags []Flag, whole string) string {
		if flags == nil { // a merged report has only the whole commands
			return whole
		}
		return r.short(flags...)
	}
	text += r.nextSteps(short(r.look, r.Look), short(r.debug, r.Debug), short(r.confirm, r.Confirm)) + r.filesText(true)
	return text + r.confirmationsText() + r.othersText((*Report).Text) + r.lastLine()
}

// FullText returns the report with all details, and with commands that need no saved run.
func (r *Report) FullText() string {
	text := ""
	for _, s := range r.Runs {
		if !s.Failed && !s.Interrupted && s.Situation == "" {
			text += s.String() + "\n"
		}
	}
	text += r.outcomeText(false) + r.details()
	if r.Verdict == Pass || r.RealTime {
		text += labelled("assumed", strings.Join(r.Assumptions, "; "))
	}
	text += r.nextSteps(r.Look, r.Debug, r.Confirm) + r.filesText(false)
	return text + r.confirmationsText() + r.othersText((*Report).FullText) + r.lastLine()
}

// outcomeText returns the line of the verdict, and for a failure its cause, its code, its story and its faults.
func (r *Report) outcomeText(isShort bool) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	failure, output, stacks := r.failureText(isShort), r.Output, r.Stacks
	if isShort && r.Verdict == Fail {
		output, stacks = shortOutput(output), firstThreads(stacks)
	}
	switch r.Verdict {
	case Pass:
		line("PASS: %s%s", strings.Join(r.Promises, "; "), r.but())
	case Interrupted:
		line("INTERRUPTED: %s", failure)
	case Broken:
		line("FAIL: the service does not work even without faults: %s", failure)
	case Stuck:
		line("%s: %s", r.Word(), failure)
	default:
		line("FAIL: %s", failure)
	}
	if r.hasFailedRun() || len(r.Faults) > 0 {
		line("%s", r.faultsHead())
	}
	for _, f := range r.Faults {
		line("  %s", f)
	}
	if len(output) > 0 {
		line("from the output:\n%s", strings.Join(output, "\n"))
	}
	for _, text := range stacks {
		line("%s", text)
	}
	found := r.FoundBy
	if found == nil && !r.KeptGoing {
		found = r.Situations.With(service.Failed)
	}
	found = xslices.Filter(found, func(x service.Result) bool { return !x.Apart() })
	for i, x := range found {
		if isShort && i == mostFinders && len(found) > i+1 {
			line("          and %d more situations", len(found)-i)
			break
		}
		line("found by: %s (%s)", x.Name, x.Family)
	}
	return b.String()
}

// details returns what was covered, the whole warnings, and the notes.
func (r *Report) details() string {
	text := r.comparedText() + r.coverageText() + r.Code.text() + r.Remarks()
	for _, x := range r.memoryRemarks() {
		text += labelled(x.label, x.text)
	}
	if longest := r.standstillText(); longest != "" {
		text += labelled("waited", longest)
	}
	if counts := r.windowsText(); counts != "" {
		text += labelled("windows", counts)
	}
	if len(r.Undescribed) > 0 {
		text += labelled("not described", strings.Join(r.Undescribed, ", "))
	}
	return text
}

// nextSteps returns the commands.
func (r *Report) nextSteps(look, debug, confirm string) string {
	return r.offersText() + fieldsText([][2]string{{"rerun", r.Rerun}, {"replay", r.Replay}, {"look", look}, {"debug", debug}, {"confirm", confirm}})
}

// filesText returns the hash and the files. The page of a failure has its timeline, output and stacks, so a short report names only that.
func (r *Report) filesText(isShort bool) string {
	hash, files := r.Hash, r.Artifacts
	if isShort && r.Verdict == Fail && files["situations"] != "" {
		files = map[string]string{"situations": files["situations"]}
	}
	if isShort && r.Map != nil { // as in a pass, users compare the hashes of single runs
		hash = ""
	}
	return fieldsText([][2]string{{"hash", hash}, {"timeline", files["timeline"]}, {"output", files["output"]}, {"stacks", files["stacks"]},
		{"page", files["situations"]}, {"coverage", files["lcov"]}})
}

func fieldsText(fields [][2]string) (text string) {
	for _, field := range fields {
		if field[1] != "" {
			text += labelled(field[0], field[1])
		}
	}
	return text
}

func (r *Report) othersText(textOf func(*Report) string) (text string) {
	for i, other := range r.Others {
		text += fmt.Sprintf("\nMistake %d of %d:\n", i+2, len(r.Others)+1) + textOf(other)
	}
	return text
}

// Remarks returns the lines of FullText with the given faults that were skipped, and with the notes.
func (r *Report) Remarks() string {
	var b strings.Builder
	for _, text := range r.skippedGiven() {
		b.WriteString("skipped:  " + text + "\n")
	}
	for _, text := range r.Warnings {
		b.WriteString("warning:  " + text + "\n")
	}
	for _, note := range r.Notes {
		b.WriteString("note:     " + note + "\n")
	}
	return b.String()
}

func (r *Report) skippedGiven() (list []string) {
	for _, f := range r.SkippedFaults {
		if f.Given {
			list = xslices.AppendNew(list, f.String()) // each seed of a hunt has the same faults
		}
	}
	return list
}

// but returns what a pass has left out, as the end of its line.
func (r *Report) but() string {
	if len(r.Shortfalls) == 0 {
		return ""
	}
	return " (INCOMPLETE: " + strings.Join(r.Shortfalls, "; ") + ")"
}

func (s Summary) String() string {
	records := phrase.Count(s.Records, "record")
	if s.NotAccepted > 0 {
		records += fmt.Sprintf(" (%d not accepted)", s.NotAccepted)
	}
	text := fmt.Sprintf("seed %d: %s, %s, %s, %v", s.Seed, phrase.Count(s.Rounds, "round"), phrase.Count(s.Faults, "fault"), records,
		(time.Duration(s.VirtualMs) * time.Millisecond).Round(time.Second))
	if s.Hash != "" {
		text += " of virtual time, hash " + s.Hash
	}
	return text
}

func (r *Report) faultsHead() string {
	switch n := len(r.Faults); {
	case n == 0:
		return "It fails without any fault."
	case r.ShrinkRuns > 0 && n < r.Before:
		return fmt.Sprintf("%s shrunk to %d in %s:", phrase.Count(r.Before, "fault"), n, phrase.Count(r.ShrinkRuns, "run"))
	case r.ShrinkRuns > 0 && n > 1:
		return fmt.Sprintf("%s; %s found no fewer that fail in the same way:", phrase.Count(n, "fault"), phrase.Count(r.ShrinkRuns, "run"))
	default:
		return phrase.Count(n, "fault") + ":"
	}
}

// coverageText returns the lines of FullText about the map and the situations.
func (r *Report) coverageText() (text string) {
	if r.Map == nil {
		return ""
	}
	if r.HasPassedRuns() || r.KeptGoing {
		text += r.byHarm().Text(r.Map, func(name string) string { return "--situations " + name })
	}
	if s := r.Search; s != nil {
		text += fmt.Sprintf("searched: %s in %v, with %s\n", phrase.Count(s.Runs, "further run"), time.Duration(s.Seconds)*time.Second, phrase.Count(s.NewReactions, "new reaction"))
		if s.Triples != nil {
			text += fmt.Sprintf("dense:    %v triples of conditions occurred and passed\n", s.Triples)
		}
	}
	return text
}

// comparedText returns the lines of FullText about the promise same-result.
func (r *Report) comparedText() string {
	var b strings.Builder
	if len(r.Compared) > 0 {
		b.WriteString("compared: " + strings.Join(r.Compared, ", ") + "\n")
	}
	for _, text := range r.LeftOut {
		b.WriteString("left out: " + text + "\n")
	}
	return b.String()
}
