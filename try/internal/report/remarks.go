package report

import (
	"slices"

	"trial/internal/service/identity"
	"trial/internal/service/promise"
	"trial/internal/verdict"
	"trial/internal/xslices"
)

// writeFailed is the code of the notes about a file that Trial could not write.
const writeFailed = "write-failed"

// Level says how a remark affects the verdict. It is also the label of its line.
type Level string

// The levels. With --strict, a warning or a gap fails the trial.
const (
	WarningLevel Level = "warning"
	GapLevel     Level = "gap"
	NoteLevel    Level = "note"
)

// Remark is a warning, a coverage gap or a note, as JSON has it. Programs decide by its level and code, because its text may change.
type Remark struct {
	Level Level `json:"level"`
	verdict.Note
	// Subject tells the gaps or the warnings with one code apart, as in the baseline file.
	Subject string `json:"subject,omitempty"`

	// Only a warning has the other fields, and only if its run shows them.
	Service  string         `json:"service,omitempty"`
	Cause    identity.Cause `json:"cause,omitempty"`
	Harm     string         `json:"harm,omitempty"`
	At       string         `json:"at,omitempty"` // the line that has raised an error, as in billing.py:12
	Scenario string         `json:"scenario,omitempty"`
	// Facts has the cause and the facts of a failed advisory scenario, with the same codes as in Breach.
	Facts []promise.Remark `json:"facts,omitempty"`
	// Group is equal for the warnings that share a line in a short report. It counts from 1.
	Group   int      `json:"group,omitempty"`
	Details []string `json:"details,omitempty"`
	Replay  string   `json:"replay,omitempty"`
}

// Published returns a copy of the report with the fields that only its JSON has.
func (r Report) Published() *Report {
	r.NoteTexts, r.Remarks = noteTexts(r.Notes), nil
	for i, group := range r.warningGroups() {
		for _, w := range group {
			r.Remarks = append(r.Remarks, w.remark(i+1))
		}
	}
	for _, s := range r.unaccepted {
		r.Remarks = append(r.Remarks, Remark{Level: GapLevel, Note: verdict.Note{Code: s.Code, Text: s.Text}, Subject: s.Subject})
	}
	for _, n := range r.Notes {
		r.Remarks = append(r.Remarks, Remark{Level: NoteLevel, Note: n})
	}
	r.Others, r.Confirmations = xslices.Map(r.Others, (*Report).Published), slices.Clone(r.Confirmations)
	for i, c := range r.Confirmations {
		if c.Report != nil {
			r.Confirmations[i].Report = c.Report.Published()
		}
	}
	return &r
}

// readNotes undoes Published for a shard and its other failures. The notes of earlier releases get no code.
func (r *Report) readNotes() {
	for _, own := range append([]*Report{r}, r.Others...) {
		own.Notes = xslices.Map(own.NoteTexts, func(text string) verdict.Note {
			if x := xslices.Find(own.Remarks, func(x *Remark) bool { return x.Level == NoteLevel && x.Text == text }); x != nil {
				return x.Note
			}
			return verdict.Note{Text: text, Verbose: slices.Contains(r.Part.Values.MinorNotes, text)}
		})
	}
}

func noteTexts(notes []verdict.Note) []string {
	return xslices.Map(notes, func(n verdict.Note) string { return n.Text })
}

// printRemarks prints what limits the verdict or casts doubt on it, the most important first.
func (r *Report) printRemarks(p *printer, isShort bool) {
	r.printWarnings(p, isShort)
	p.prose(string(GapLevel), r.Shortfalls...)
	p.prose("skipped", r.skippedGiven()...)
	r.printMemory(p)
	p.prose("not compared", r.LeftOut...)
	r.printNotes(p, isShort)
	if r.Verdict == Pass || r.RealTime {
		p.prose("assumed", xslices.Filter(r.Assumptions, func(text string) bool { return !slices.Contains(r.quiet, text) })...)
	}
}

func (r *Report) printNotes(p *printer, isShort bool) {
	p.prose(string(NoteLevel), noteTexts(xslices.Filter(r.Notes, func(n verdict.Note) bool { return !isShort || !n.Verbose }))...)
}

// RemarksText returns the lines of fullText with the warnings, the given faults that were skipped, and the notes.
func (r *Report) RemarksText() string {
	p := &printer{columns: r.columns}
	r.printWarnings(p, false)
	p.prose("skipped", r.skippedGiven()...)
	r.printNotes(p, false)
	return p.String()
}

func (r *Report) skippedGiven() (list []string) {
	for _, f := range r.SkippedFaults {
		if f.Given {
			list = xslices.AppendNew(list, f.String()) // each seed of a hunt has the same faults
		}
	}
	return list
}
