package report

import (
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/verdict"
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

// replayLabel begins the last line of each text in Report.Warnings.
const replayLabel = "Replay: "

// Published returns a copy of the report with the fields that only its JSON has.
func (r Report) Published() *Report {
	r.NoteTexts, r.Remarks = noteTexts(r.Notes), nil
	r.Warnings = xslices.Map(r.repairs, func(x exits.Warning) string {
		w := search.WarningOf(x)
		return strings.Join(slices.Concat([]string{w.Headline}, w.Details, []string{replayLabel + w.Replay}), "\n  ")
	})
	for i, group := range report.GroupsOf(r.warnings()) {
		for _, w := range group {
			x := Remark{Level: WarningLevel, Note: verdict.Note{Code: w.Code, Text: w.Headline}, Subject: w.Subject, Service: w.Service, Cause: identity.Cause(w.Proven),
				Harm: promise.Harm(w.Harm).Name(), At: w.Raised, Scenario: w.Scenario, Group: i + 1, Details: w.Details, Replay: w.Replay}
			if w.Hint != "" {
				x.Facts = r.causes[w.Scenario].Facts
			}
			r.Remarks = append(r.Remarks, x)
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

// readNotes undoes Published for a shard and its other failures.
func (r *Report) readNotes() {
	for _, own := range append([]*Report{r}, r.Others...) {
		own.Notes = xslices.Map(xslices.Filter(own.Remarks, func(x Remark) bool { return x.Level == NoteLevel }), func(x Remark) verdict.Note { return x.Note })
	}
}

func noteTexts(notes []verdict.Note) []string {
	return xslices.Map(notes, func(n verdict.Note) string { return n.Text })
}

func (r *Report) skippedGiven() (list []string) {
	for _, f := range r.SkippedFaults {
		if f.Given {
			list = xslices.AppendNew(list, f.String()) // each seed of a hunt has the same faults
		}
	}
	return list
}
