package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/internal/xslices"
)

// passLines is the most lines that a trial prints for a pass, unless it is verbose.
const passLines = 8

// acceptedLabel begins the line of an accepted mistake. Each has its own, also beyond passLines.
const acceptedLabel = "accepted"

// remark is a line of a short report.
type remark struct {
	label, text string
	brief       string // replaces the text in a line that several remarks share; "" for the text
}

func labelled(label, text string) string { return fmt.Sprintf("%-9s %s\n", label+":", text) }

// remarks returns what limits the verdict or casts doubt on it, the most important first.
func (r *Report) remarks() []remark {
	list := append(xslices.Map(r.warnings(), warning.remark), r.memoryRemarks()...)
	add := func(label string, texts ...string) {
		for _, text := range texts {
			if text != "" {
				list = append(list, remark{label: label, text: text})
			}
		}
	}
	add("skipped", r.skippedGiven()...)
	add("left out", r.LeftOut...)
	add("note", xslices.Filter(r.Notes, func(text string) bool { return !slices.Contains(r.minorNotes, text) })...)
	if !r.hasFailedRun() {
		add("waited", r.standstillText())
	}
	add("windows", r.windowsText())
	if r.Verdict == Pass || r.RealTime {
		special := xslices.Filter(r.Assumptions, func(text string) bool { return !slices.Contains(usualAssumptions, text) && text != r.settings })
		add("assumed", strings.Join(special, "; "))
	}
	return list
}

// AddMinorNote adds a note that a short report leaves out.
func (r *Report) AddMinorNote(text string) {
	r.Notes, r.minorNotes = append(r.Notes, text), append(r.minorNotes, text)
}

func (r *Report) windowsText() string {
	if r.Verdict != Pass {
		return ""
	}
	return r.Windows.String()
}

// passText returns a pass without its last line. A trial of one run has the hash of that run, so that users can compare it.
func (r *Report) passText() string {
	const firstAndLast = 2
	room, list := max(passLines-firstAndLast-r.options.Printed, 1), r.remarks()
	details := "add -v"
	if r.options.Rerun != nil { // the command of a test has a -v of its own
		details += " to the flags of the trial"
	}
	if file := cmp.Or(r.Artifacts["situations"], r.Artifacts["output"]); file != "" {
		details += ", or see " + file
	}
	list = append(list, remark{label: "details", text: details})
	text := r.outcomeText(true) + fit(list, room)
	for _, command := range r.shortfallCommands() { // each must be copied, so it has its own line, also beyond passLines
		text += labelled("accept", command)
	}
	if r.Map == nil && len(r.Runs) == 1 && len(list) < room {
		return r.Runs[0].String() + "\n" + text
	}
	return text
}

// fit prints remarks in so many lines. It drops none: the last ones of a label share a line, and then those of several labels.
func fit(list []remark, room int) string {
	lines := slices.Collect(slices.Chunk(list, 1))
	isAccepted := func(line []remark) bool { return line[0].label == acceptedLabel }
	room += max(xslices.Count(lines, isAccepted)-1, 0)
	for _, mixed := range []bool{false, true} {
		for i := len(lines) - 1; i > 0 && len(lines) > room; i-- {
			if (mixed || lines[i][0].label == lines[i-1][0].label) && !slices.ContainsFunc(lines[i-1:i+1], isAccepted) {
				lines = slices.Replace(lines, i-1, i+1, slices.Concat(lines[i-1], lines[i]))
			}
		}
	}
	return strings.Join(xslices.Map(lines, sharedLine), "")
}

func sharedLine(list []remark) string {
	text := list[0].text
	for i, x := range list[1:] {
		text += " | "
		if x.label != list[i].label {
			text += x.label + ": "
		}
		text += cmp.Or(x.brief, x.text)
	}
	return labelled(list[0].label, strings.Join(xslices.Map(strings.Split(text, "\n"), strings.TrimSpace), " "))
}
