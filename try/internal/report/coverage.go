package report

import (
	"fmt"
	"path/filepath"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service/coverage"
	"trial/sim/verdict"
	"trial/try/internal/debugger"
	"trial/try/internal/load"
	"trial/try/internal/world"
)

// omissions collects what the runs of a trial have left out or not simulated, so that the verdict claims no more than was tried.
type omissions struct {
	notes      coverage.Notes
	exits      exits.Tally
	limits     []linux.Note
	hasStrays  bool // the first run with some has left its notes about them
	skipped    []world.SkippedFault
	faults     int              // of the rounds that have begun
	loads      []load.LoadCount // the most of any run that has passed
	results    comparisons
	code       linux.Coverage
	leftOut    []linux.Uninstrumented
	hasRuntime bool                // a run has started a JVM, Node or Python
	refused    []verdict.Shortfall // about a run without faults whose load was not all accepted
}

// LoadFile says how much of a file was sent.
type LoadFile struct {
	File  string `json:"file"`
	Lines int    `json:"lines"`
	Sent  int    `json:"sent"` // in one run
	// InRounds counts the lines that were sent before the last round had ended.
	InRounds int `json:"inRounds,omitempty"`
}

func (c *omissions) add(o *Run) {
	c.addLimits(o.Limits)
	c.addCode(o)
	c.skipped, c.faults = append(c.skipped, o.Skipped...), c.faults+o.Schedule[:o.Rounds].Count()
	c.exits.Add(o.name(), o.Exits)
	if o.Failed() || o.Interrupted { // conclude adds the notes of the run that it reports
		return
	}
	notes := o.notes()
	if !c.hasStrays {
		notes, c.hasStrays = slices.Concat(o.strayNotes(), notes), len(o.Effects.StrayNotes) > 0
	}
	c.notes.Add(o.name(), notes)
	c.results.add(o.Result)
	if len(c.loads) == 0 {
		c.loads = make([]load.LoadCount, len(o.Load.Loads))
	}
	for k, n := range o.Load.Loads {
		c.loads[k] = load.LoadCount{Sent: max(c.loads[k].Sent, n.Sent), InRounds: max(c.loads[k].InRounds, n.InRounds)}
	}
	if o.Load.Refused > 0 && len(o.Faults) == 0 && c.refused == nil {
		text := fmt.Sprintf("%d of %s were rejected even without faults, so no guarantee covers them; the last response: %s",
			o.Load.Refused, phrase.Count(o.Load.Records, "record"), o.Load.Refusal)
		c.refused = xslices.Map(o.Load.RefusedBy, func(name string) verdict.Shortfall {
			return verdict.Shortfall{Code: "input-rejected", Subject: "load of " + name + ", refused without faults", Text: text}
		})
	}
}

func (c *omissions) addCode(o *Run) {
	c.code.Add(o.Code)
	for _, x := range o.Uninstrumented {
		c.leftOut = xslices.AppendNew(c.leftOut, x)
	}
	c.hasRuntime = c.hasRuntime || slices.ContainsFunc(o.Files, debugger.Supports)
}

// addLimits adds notes of a World, and joins the items of those with the same text.
func (c *omissions) addLimits(notes []linux.Note) {
	for _, note := range notes {
		known := xslices.FindOrAdd(&c.limits, linux.Note{Text: note.Text}, func(n *linux.Note) bool { return n.Text == note.Text })
		for _, item := range note.Items {
			known.Items = xslices.AppendNew(known.Items, item)
		}
	}
}

// notesWith returns the notes of a report that ends with a run. A failure is about that run alone.
func (c *omissions) notesWith(last *Run) []verdict.Note {
	c.addLimits(last.Limits)
	c.addCode(last)
	limit := verdict.Note{Code: "not-simulated"}
	if last.Verdict() == Pass {
		return slices.Concat(c.notes.OfAll(), limit.Each(xslices.Map(c.limits, linux.Note.String)...))
	}
	return slices.Concat(c.notes.Beside(slices.Concat(last.strayNotes(), last.notes())), limit.Each(xslices.Map(last.Limits, linux.Note.String)...))
}

// report adds the coverage to a report that has its verdict.
func (c *omissions) report(rep *Report) {
	s := rep.spec
	rep.SkippedFaults, rep.Exits = c.skipped, c.exits
	switch text := c.aboutFaults(); {
	case text != "" && s.Schedule != nil:
		about := c.aboutGiven()
		for _, f := range c.skipped {
			how := map[bool]string{true: "changed", false: "skipped"}[f.Happened]
			rep.LeaveOut(verdict.Shortfall{Code: "fault-skipped", Subject: fmt.Sprintf("fault %s, %s in round %d", f.Fault, how, f.Round), Text: about})
		}
	case rep.Map != nil && rep.Verdict == Pass && rep.Part == nil:
		rep.judgeSituations()
	case rep.Map != nil: // the situations say what was not reached
	case text != "":
		rep.Notes = append(rep.Notes, verdict.Detailf("fault-skipped", "of %s, %s; the first, in seed %d: %v", phrase.Count(c.faults, "generated fault"), text, c.skipped[0].Seed, c.skipped[0]))
		if xslices.Count(c.skipped, func(f world.SkippedFault) bool { return !f.Happened }) >= c.faults {
			rep.LeaveOut(verdict.Shortfall{Code: "no-faults", Subject: "generated faults, of which none happens", Text: "none of the generated faults was injected"})
		}
	case rep.Verdict == Pass && c.faults == 0 && rep.RoundsPassed > 0 && s.Schedule == nil:
		rep.LeaveOut(verdict.Shortfall{Code: "no-faults", Subject: "generated faults", Text: "no fault was generated, because the selected kinds of faults apply to no machine"})
	}
	rep.noteUninstrumented()
	if rep.Verdict != Pass {
		return
	}
	rep.Undescribed = s.Undescribed()
	rep.noteExits(c.exits)
	rep.addCode(c.code)
	c.results.report(rep)
	c.results.reportCalls(rep, s)
	for _, s := range c.refused {
		rep.LeaveOut(s)
	}
	for k, n := range c.loads {
		if l := s.Loads[k]; l.File != "" {
			file := LoadFile{l.File, l.Lines(), min(n.Sent, l.Lines()), min(n.InRounds, l.Lines())}
			rep.LoadFiles = append(rep.LoadFiles, file)
			rep.judgeLoad(file, s.Rounds > 0)
		}
	}
}

func (c *omissions) aboutGiven() string {
	return fmt.Sprintf("of %s, %s", phrase.Count(c.faults, "given fault"), c.aboutFaults())
}

func (c *omissions) aboutFaults() string {
	var parts []string
	otherwise := xslices.Count(c.skipped, func(f world.SkippedFault) bool { return f.Happened })
	if n := len(c.skipped) - otherwise; n > 0 {
		parts = append(parts, fmt.Sprint(n, " could not be injected"))
	}
	if otherwise > 0 {
		parts = append(parts, fmt.Sprint(otherwise, " had to be injected differently"))
	}
	return phrase.List(parts, "and")
}

// judgeSituations makes the pass of a whole trial incomplete if no situation has shown anything.
func (r *Report) judgeSituations() {
	subject := "situations, of which none occurs"
	if r.Situations.Tried() == 0 {
		subject = "situations, of which none fits"
	}
	if gap := r.Situations.Gap(); gap != "" {
		r.LeaveOut(verdict.Shortfall{Code: "no-scenarios", Subject: subject, Text: gap})
	}
}

// judgeLoad says what was left out of a file. Another shard may send more of it.
func (r *Report) judgeLoad(l LoadFile, hasRounds bool) {
	if l.Sent < l.Lines && r.Part == nil {
		r.LeaveOut(verdict.Shortfall{Code: "input-unsent", Subject: "lines of " + filepath.Base(l.File), Text: l.shortfall()})
	}
	if hasRounds && l.InRounds < l.Lines {
		r.Assumptions = xslices.AppendNew(r.Assumptions, l.assumption())
	}
}

func (l LoadFile) shortfall() string {
	advice := "a higher rate sends more"
	if l.Sent-l.InRounds >= load.MostRemaining {
		advice = "split the file"
	}
	return fmt.Sprintf("only the first %d of the %d lines of %s were sent; %s", l.Sent, l.Lines, l.File, advice)
}

func (l LoadFile) assumption() string {
	return fmt.Sprintf("only the first %[2]d lines of %[1]s were sent during faults; a higher rate sends more", l.File, l.InRounds)
}

// noteExits counts the exits of the runs in a pass. Only a verbose report prints them, because an exit that needs a fix is a warning.
func (r *Report) noteExits(all exits.Tally) {
	notes := all.Notes()
	for i := range notes {
		notes[i].Verbose = true
	}
	r.Exits, r.Notes = all, slices.Concat(notes, r.Notes)
}
