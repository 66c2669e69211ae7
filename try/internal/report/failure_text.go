package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/service/blame"
	"trial/internal/service/promise"
	"trial/internal/xslices"
)

// A short report of a failure has at most so many lines of output, and bytes in each of these.
const mostOutput, longestOutput = 5, 300

// printFailure prints what has broken, the cause, the code and the events, each once. The first line begins with a prefix.
func (r *Report) printFailure(p *printer, prefix string, isShort bool) {
	headline, story := promise.Lines(r.Failure)
	b := cmp.Or(r.Broken, &Breach{})
	if b.Why != "" || len(b.Story) > 0 { // an error, and the failure of an older shard, have only their text
		headline, story = r.Headline, b.Story
		if isShort {
			story = b.ShortStory
		}
	}
	p.wrap(len("FAIL: "), prefix+headline)
	p.prose("expected", b.Expected)
	p.prose("actual", b.Actual)
	p.prose("cause", b.Why)
	p.prose("fix", r.Should)
	for _, f := range xslices.Filter(r.InCode, func(f Finding) bool { return f.Situation == "" && !(isShort && f.Aside) }) {
		printFinding(p, f)
	}
	p.history(story...)
	if hasFaultEvents := len(b.Events) > 0; len(r.Faults) > 0 && !(isShort && (hasFaultEvents || len(r.Faults) > promise.MostNeeded && r.ShrinkRuns == 0)) {
		p.verbatim("faults:")
		p.history(r.faultLines()...)
	}
	output := r.Output
	if isShort && r.Verdict == Fail {
		output = shortOutput(output)
	}
	if len(output) > 0 {
		p.verbatim("last output:")
	}
	p.verbatim(slices.Concat(output, r.Stacks)...)
	if found := r.foundBy(); !isShort {
		p.prose("found by", xslices.Map(found, func(x service.Result) string { return fmt.Sprintf("%s (%s)", service.Title(x.Name), x.Family) })...)
	} else if r.hasFailedRun() && (r.took == nil || r.KeptGoing) { // otherwise the result says it
		p.prose("found by", r.originText())
	}
}

// faultLines returns the faults in English. The shards of earlier releases have only their syntax.
func (r *Report) faultLines() []string {
	if r.FaultSentences == nil {
		return r.Faults
	}
	return r.FaultSentences
}

// printFinding says what a finding is, and then prints its lines, the one to change first.
func printFinding(p *printer, f Finding) {
	if f.Code != blame.CommitLine || len(f.Places) == 0 { // that line speaks for itself
		p.prose("code", f.Text)
	}
	indent, label := strings.Repeat(" ", labelWidth), "at"
	if f.Aside {
		label = "near"
	}
	for i, place := range f.Places {
		if text := strings.TrimSuffix(place.title()+": "+place.Source, ": "); i == 0 {
			p.command(label, strings.TrimPrefix(text, roleWords[blame.Setting]))
		} else {
			p.verbatim(indent + text)
		}
	}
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
	return lines[max(len(lines)-mostOutput, 0):]
}
