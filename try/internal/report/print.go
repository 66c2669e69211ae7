package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/xslices"
)

// Text returns the report for people: the verdict, one line for each finding, and what to do next. A verbose trial gets fullText.
func (r *Report) Text() string {
	if r.options.Verbose {
		return r.fullText()
	}
	p := &printer{columns: r.columns}
	if r.Verdict == Pass && r.Map == nil && len(r.Runs) == 1 { // users compare the hashes of single runs
		p.wrap(labelWidth, r.Runs[0].String())
	}
	r.printOutcome(p, true)
	r.printRemarks(p, true)
	p.command("rerun", r.Rerun)
	p.command("replay", r.Replay)
	if r.Map == nil && r.Hash != "" {
		p.command("hash", r.Hash+"  # identifies this run; an exact replay has the same hash")
	}
	r.printOffers(p, true)
	r.printPointer(p)
	r.printEnd(p, true)
	return p.String()
}

// fullText returns the report with all details, and with all commands.
func (r *Report) fullText() string {
	p := &printer{columns: r.columns}
	for _, s := range r.Runs {
		if !s.Failed && !s.Interrupted && s.Situation == "" {
			p.wrap(labelWidth, s.String())
		}
	}
	r.printOutcome(p, false)
	r.printRemarks(p, false)
	r.printCoverage(p)
	p.command("rerun", r.Rerun)
	p.command("replay", r.Replay)
	r.printOffers(p, false)
	p.command("look", r.shortest(r.look, r.Look))
	p.command("debug", r.shortest(r.debug, r.Debug))
	p.command("confirm", r.shortest(r.confirm, r.Confirm))
	p.command("hash", r.Hash)
	for _, file := range [][2]string{{"timeline", "timeline"}, {"output", "output"}, {"stacks", "stacks"}, {"coverage", "lcov"}, {"report", "situations"}} {
		p.command(file[0], r.Artifacts[file[1]])
	}
	r.printEnd(p, false)
	return p.String()
}

// printOutcome prints the verdict, and what the run shows about a failure.
func (r *Report) printOutcome(p *printer, isShort bool) {
	switch r.Verdict {
	case Pass:
		p.wrap(len("PASS: "), "PASS: "+strings.Join(xslices.Map(r.Promises, r.passWords), "; ")+r.incomplete())
	case Broken:
		r.printFailure(p, "FAIL: the service does not work even without faults: ", isShort)
	default:
		r.printFailure(p, r.Word()+": ", isShort)
	}
}

// passWords says what a guarantee that held means, if its name does not.
func (r *Report) passWords(guarantee string) string {
	if !strings.HasPrefix(guarantee, "same-result") || len(r.Compared) == 0 {
		return guarantee
	}
	return guarantee + ": the final content of " + phrase.List(r.Compared, "and") + " is the same with and without faults"
}

// printPointer says where a short report has its details. The page of a failure has its timeline, output and stacks, too.
func (r *Report) printPointer(p *printer) {
	flag := "-v"
	if r.options.Rerun != nil { // the command of a test has a -v of its own
		flag = "Trial's flag -v"
	}
	more := flag + " prints more details"
	if r.Look != "" {
		more = flag + " prints more events, and the commands to debug this failure"
	}
	if file := cmp.Or(r.Artifacts["situations"], r.Artifacts["timeline"], r.Artifacts["output"]); file != "" {
		p.command("report", file+" ("+more+")")
	}
}

// printEnd prints the confirmations, the further failures and the result.
func (r *Report) printEnd(p *printer, isShort bool) {
	textOf := (*Report).fullText
	if isShort {
		textOf = (*Report).Text
	}
	p.WriteString(r.confirmationsText())
	for i, other := range r.Others {
		fmt.Fprintf(p, "\nFailure %d of %d:\n%s", i+2, len(r.Others)+1, textOf(other))
	}
	if r.took == nil {
		return
	}
	if r.AcceptAll != "" {
		p.command("accept", r.AcceptAll+"  # all failures and warnings above")
	}
	p.prose("result", r.resultText(isShort))
}

// printCoverage prints what a verbose report says about the extent of the trial.
func (r *Report) printCoverage(p *printer) {
	p.prose("compared", strings.Join(r.Compared, ", "))
	if r.Map != nil && (r.HasPassedRuns() || r.KeptGoing) {
		for line := range strings.Lines(r.Situations.Text(r.Map, func(name string) string { return "--situations " + name })) {
			p.wrap(labelWidth, strings.TrimSuffix(line, "\n"))
		}
	}
	if s := r.Search; s != nil && r.Map != nil {
		p.prose("searched", fmt.Sprintf("%s in %v, which showed %s", phrase.Count(s.Runs, "more run"), time.Duration(s.Seconds)*time.Second,
			phrase.Count(s.NewReactions, "new behaviour")))
		if s.Triples != nil {
			p.prose("combined", fmt.Sprintf("%v three-way combinations of conditions passed", s.Triples))
		}
	}
	p.prose("code", r.Code.text())
	p.prose("stall", r.standstillText())
	if r.Verdict == Pass {
		p.prose("commits", r.Windows.String())
	}
	p.prose("not configured", strings.Join(r.Undescribed, ", "))
	if r.Verdict == Pass || r.RealTime {
		p.prose("assumed", xslices.Filter(r.Assumptions, func(text string) bool { return slices.Contains(r.quiet, text) })...)
	}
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

// foundBy returns the situations that have shown the failure of the report.
func (r *Report) foundBy() service.Coverage {
	found := r.FoundBy
	if found == nil && !r.KeptGoing {
		found = r.Situations.With(service.Failed)
	}
	return xslices.Filter(found, func(x service.Result) bool { return !x.Apart() })
}
