// Package report (internal) defines the result of a test. A front end, such as simrun try or a Go test, fills a [Result]. Its text and its
// HTML page (package overview) are functions of that value. The subpackages record, explain and draw single runs.
//
// Not here: the rule for a verdict (sim/verdict), and the JSON formats, which each command keeps.
package report

import (
	"strings"

	"trial/internal/text/phrase"
	"trial/sim/verdict"
)

// Result is what a test has shown. It contains no secrets.
type Result struct {
	Verdict string // pass, fail, broken, stuck or interrupted
	Words   string // the verdict for people, as in "PASS (INCOMPLETE)"
	// Headline says in one line what has failed. It is "" for a pass.
	Headline string
	// Opening states the verdict. For a failure it also has the cause, the code, the events and the faults.
	Opening  Lines
	Warnings []Warning
	// Strict says that the test fails only because of its warnings or gaps.
	Strict   bool
	Gaps     []string
	Accepted []Accepted
	// Notes say what was checked and assumed, and what else the user should know.
	Notes Lines
	// Closing has the commands, the files and the counts.
	Closing Lines
}

// Line is an item of a report, as in "cause: app-1 committed too early". Its label may be "".
type Line struct {
	Label, Text string
	Code        string // of a verdict.Note
	Style       Style
}

// Style says how a line is printed.
type Style int

// The styles.
const (
	Prose    Style = iota // wraps on a terminal
	Verbatim              // a command, a path or a program's output, which users copy
	Indented              // an event or a detail of the line above; it wraps beside its time
)

// Lines is a part of a report. Its methods skip empty texts, and drop the line break at the end of one.
type Lines []Line

func (l *Lines) add(style Style, label string, texts []string) {
	for _, text := range texts {
		if text != "" {
			*l = append(*l, Line{Label: label, Text: strings.TrimSuffix(text, "\n"), Style: style})
		}
	}
}

// Add adds a line of prose for each text.
func (l *Lines) Add(label string, texts ...string) { l.add(Prose, label, texts) }

// AddVerbatim adds lines that must not wrap.
func (l *Lines) AddVerbatim(label string, texts ...string) { l.add(Verbatim, label, texts) }

// AddIndented adds events, or other details of the previous line.
func (l *Lines) AddIndented(texts ...string) { l.add(Indented, "", texts) }

// AddNotes adds the notes that the user can act on, or all of them.
func (l *Lines) AddNotes(notes []verdict.Note, verbose bool) {
	for _, n := range notes {
		if verbose || !n.Verbose {
			*l = append(*l, Line{Label: "note", Text: n.Text, Code: n.Code})
		}
	}
}

// Accepted says how often the failure of a baseline entry has occurred. Its JSON keys must not change.
type Accepted struct {
	ID      string `json:"id"`
	Mistake string `json:"mistake"`
	Reason  string `json:"reason"`
	Runs    int    `json:"runs"`
	// Sentence describes the failure in plain words, and Place names its code if that is known.
	Sentence string `json:"sentence,omitempty"`
	Place    string `json:"place,omitempty"`
	// Scenarios are those in which it has occurred in this test.
	Scenarios []string `json:"situations,omitempty"`
	// Origin is the scenario that first found it. Passed says that this scenario has run to its end.
	Origin string `json:"-"`
	Passed bool   `json:"passed,omitempty"`
	// Gap is the subject of an accepted coverage gap.
	Gap string `json:"shortfall,omitempty"`
}

func (a Accepted) String() string {
	text := strings.TrimSuffix(a.Sentence+" at "+a.Place, " at ")
	switch {
	case a.Runs > 0 && a.Gap != "":
	case a.Runs > 0:
		text += " (seen in " + phrase.Count(a.Runs, "run") + ")"
	case a.Passed:
		text += " (did not occur, even in the scenario that first found it)"
	default:
		text += " (did not occur in these runs)"
	}
	return text + "; reason: " + strings.Join(strings.Fields(a.Reason), " ")
}
