package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/blame"
	"trial/sim/service/promise"
)

// A short report of a failure has at most so many lines of output, and bytes in each of these.
const mostOutput, longestOutput = 5, 300

// failureLines returns what has failed, the cause, the code and the events, each once. The first line begins with a prefix.
func (r *Report) failureLines(prefix string, verbose bool) (l report.Lines) {
	headline, story := promise.Lines(r.Failure)
	b := cmp.Or(r.Broken, &Breach{})
	if b.Why != "" || len(b.Story) > 0 { // an error has only its text
		headline, story = r.Headline, b.ShortStory
		if verbose {
			story = b.Story
		}
	}
	l = report.Failure{Headline: prefix + headline, Expected: b.Expected, Actual: b.Actual, Cause: b.Why, Should: r.Should}.Lines()
	for _, f := range xslices.Filter(r.InCode, func(f Finding) bool { return f.Situation == "" && (verbose || !f.Aside) }) {
		l = append(l, f.lines()...)
	}
	l.AddIndented(story...)
	isUnshrunk := len(r.Faults) > promise.MostNeeded && r.ShrinkRuns == 0
	if len(r.Faults) > 0 && (verbose || len(b.Events) == 0 && !isUnshrunk) { // events include their faults
		l.Add("", "faults:")
		l.AddIndented(r.FaultSentences...)
	}
	output := r.Output
	if !verbose && r.Verdict == Fail {
		output = shortOutput(output)
	}
	if len(output) > 0 {
		l.Add("", "last output:")
	}
	l.AddVerbatim("", slices.Concat(output, r.Stacks)...)
	if verbose {
		l.Add("found by", xslices.Map(r.foundBy(), func(x service.Result) string { return fmt.Sprintf("%s (%s)", service.Title(x.Name), x.Family) })...)
	} else if r.hasFailedRun() && (r.took == nil || r.KeptGoing) { // otherwise the result says it
		l.Add("found by", r.originText())
	}
	return l
}

// lines says what a finding is, and then shows its lines of code, the one to change first.
func (f Finding) lines() (l report.Lines) {
	if f.Code != blame.CommitLine || len(f.Places) == 0 { // that line speaks for itself
		l.Add("code", f.Text)
	}
	label := "at"
	if f.Aside {
		label = "near"
	}
	for i, place := range f.Places {
		if i == 0 {
			l.AddVerbatim(label, strings.TrimPrefix(place.String(), roleWords[blame.Setting]))
		} else {
			l.AddVerbatim("", strings.Repeat(" ", labelWidth)+place.String())
		}
	}
	return l
}

// originText names the scenario of a failure, and counts its faults.
func (r *Report) originText() string {
	var parts []string
	if found := r.foundBy(); len(found) > 0 {
		parts = append(parts, `scenario "`+service.Title(found[0].Name)+`"`)
		if len(found) > 1 {
			parts[0] += fmt.Sprintf(" and %d more", len(found)-1)
		}
	}
	faults := phrase.Count(len(r.Faults), "fault")
	if len(r.Faults) == 0 {
		faults = "fails without any fault"
	} else if r.ShrinkRuns > 0 && len(r.Faults) < r.Before {
		faults = fmt.Sprintf("shrunk from %d to %s", r.Before, faults)
	}
	return strings.Join(append(parts, faults), ", ")
}

var digitsAndSpace = regexp.MustCompile(`[\d\s]+`)

// continued matches a line of output that is empty, or a part of a stack or of a printed object.
var continued = regexp.MustCompile(`^[^|]*\|( [\s}]| ?$)`)

// shortOutput returns the last messages that differ in more than their numbers.
func shortOutput(all []string) (lines []string) {
	seen := map[string]bool{}
	for _, line := range all {
		kind := digitsAndSpace.ReplaceAllString(line, "")
		if len(line) > longestOutput {
			line = strings.ToValidUTF8(line[:longestOutput/2]+"..."+line[len(line)-longestOutput/2:], "")
		}
		if !seen[kind] && !continued.MatchString(line) {
			seen[kind], lines = true, append(lines, line)
		}
	}
	return phrase.LastLines(lines, mostOutput, strings.TrimSpace)
}

// foundBy returns the situations that have shown the failure of the report.
func (r *Report) foundBy() service.Coverage {
	found := r.FoundBy
	if found == nil && !r.KeptGoing {
		found = r.Situations.With(service.Failed)
	}
	return xslices.Filter(found, func(x service.Result) bool { return !x.Apart() })
}
