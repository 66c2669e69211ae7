package report

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/report/timeline"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

// evidence is what a report collects for its page. It may still contain secrets, except in its timelines.
type evidence struct {
	overview.Evidence
	undrawn []undrawn
}

// undrawn is a story that has no timeline yet.
type undrawn struct {
	story   int
	failure *ruling.Failure
}

// Plan notes situations that the search means to try.
func (r *Report) Plan(list []service.Situation) {
	for _, x := range list {
		r.evidence.Planned = xslices.AppendNew(r.evidence.Planned, x.Name)
	}
}

// noteRun adds a run, which has the state ifFailed after a failure.
func (r *Report) noteRun(o *Run, ifFailed overview.State) {
	if o.Interrupted {
		return
	}
	x := overview.Run{Name: o.name(), State: overview.Passed, Faults: overview.StepsOf(o.Faults), Standstill: o.Effects.Stood,
		Command: r.options.Line.Of(o).Text(r.spec)}
	x.Exits = xslices.Count(o.Exits, exits.Exit.Counts)
	checked := map[string]int{} // several promises check the same records
	for _, round := range o.Account {
		if round.Number > 0 || o.Rounds == 0 {
			checked[round.Promise.String()] += round.Records.Checked
			x.Checked = max(x.Checked, checked[round.Promise.String()])
		}
	}
	switch {
	case o.Err != nil:
		x.State = overview.Unchecked
		x.Why, _ = r.tellError(o.Err)
	case o.Failure != nil:
		x.State, x.Why = ifFailed, o.Failure.Title()
	case slices.ContainsFunc(o.Account, func(x coverage.Round) bool { return x.Status == coverage.Broken }):
		x.State = overview.Known
	case o.Rounds > 0 && o.Unchecked() != "":
		x.State, x.Why = overview.Unchecked, o.Unchecked()
	}
	r.evidence.AddRun(x)
}

// ShowAccepted gives the page what a run has shown of an accepted mistake.
func (r *Report) ShowAccepted(o *Run, seen promise.Occurrence) {
	r.evidence.AddAccepted(o.name(), seen)
}

// TellWarning gives the page the story of a situation whose failure is a warning. That of a shrunk run replaces the first one.
func (r *Report) TellWarning(situation string, o *Run) { r.tellRun(situation, o, true) }

// TellFailure gives the page the story of a failed scenario. The report itself tells only one run for each bug.
func (r *Report) TellFailure(situation string, o *Run) { r.tellRun(situation, o, false) }

func (r *Report) tellRun(situation string, o *Run, isWarning bool) {
	own := &Report{spec: r.spec, last: o, Replay: r.options.Line.Of(o).Text(r.spec)}
	own.describeEnd(o)
	s, e := own.story(), &r.evidence
	s.Warning, s.Single, s.Rows = isWarning, !isWarning, []string{situation}
	e.Stories = slices.DeleteFunc(e.Stories, func(old overview.Story) bool { return old.Single == s.Single && slices.Equal(old.Rows, s.Rows) })
	if o.Failure != nil {
		e.undrawn = []undrawn{{len(e.Stories), o.Failure}}
	}
	e.Stories = append(e.Stories, s)
}

// DrawStories adds timelines to the stories of the latest run. recorded returns that run with the timeline of a failure, if it can.
func (r *Report) DrawStories(recorded func(*ruling.Failure) *Run) {
	list := r.evidence.undrawn
	r.evidence.undrawn = nil
	for _, x := range list {
		if r.options.Artifacts == "" || !r.evidence.HasRoom(r.evidence.Stories[x.story].Warning) {
			return
		}
		o := recorded(x.failure)
		if o.Timeline == nil {
			continue
		}
		html, err := o.Timeline("simrun try", r.options.Line.Of(o).Text(r.spec))
		if err == nil {
			html, err = r.safeContent(timelineFile, html)
		}
		if err == nil { // the page says so if a story has no timeline
			r.evidence.Stories[x.story].SetTimeline(html)
		}
	}
}

// story returns the story of a report that has not passed. The caller adds the timeline.
func (r *Report) story() overview.Story {
	s := overview.StoryOfText(r.Failure)
	if r.last != nil && r.last.Failure != nil && r.Broken != nil {
		s = overview.StoryOf(&r.last.Failure.Failure)
		s.Code = pageCode(r.spec, r.last.Failure)
	}
	s.Headline, s.Promise, s.Should = r.Headline, r.Promise, r.Should
	s.Rows = xslices.Map(r.foundBy(), func(x service.Result) string { return x.Name })
	for _, x := range r.evidence.Runs {
		if len(r.Situations) == 0 && !r.KeptGoing && x.State == overview.Failed {
			s.Rows = []string{x.Name}
		}
	}
	s.AddText("Faults", r.Faults...)
	s.AddText("Output", r.Output...)
	s.AddText("Stacks", r.Stacks...)
	s.Commands = overview.LabelledOf(r.commands(true))
	return s
}

// wholeEvidence returns the evidence of a concluded report, without secrets.
func (r *Report) wholeEvidence() *overview.Evidence {
	e := r.evidence.With(nil)
	for _, rep := range r.failures() {
		s := rep.story()
		s.Commands = slices.DeleteFunc(s.Commands, func(c overview.Labelled) bool { return c.Text != rep.Replay }) // the others need local files
		html, _ := os.ReadFile(rep.Artifacts["timeline"])                                                          // not each failure has one
		s.SetTimeline(html)
		e.Stories = append(e.Stories, s)
	}
	line := r.options.Line
	e.Select = [2]string{line.Command + " " + r.spec.Redaction.ShellLine(append(wordsOf(line.Flags, false), "--situations")), r.spec.Redaction.ShellLine(line.Args)}

	safe := hidden(r.spec, e)
	for i := range safe.Stories { // a short secret may be among the letters of compressed data
		safe.Stories[i].Timeline = e.Stories[i].Timeline
	}
	return safe
}

// noteHandlers keeps the source of the handlers that have not run.
func (r *Report) noteHandlers(sources *Sources, files map[string]linux.FileCoverage) {
	const most = 1000
	names := slices.Sorted(maps.Keys(files))
	for _, name := range names {
		lines, short := sources.lines(name), linux.ShortestPath(name, names)
		for _, n := range slices.Sorted(maps.Keys(files[name])) {
			if l := files[name][n]; !l.Handler || l.Handled || n > len(lines) || len(r.evidence.Handlers) == most {
				continue
			}
			first := max(n-contextLines, 1)
			shown := xslices.Map(lines[first-1:min(n+contextLines, len(lines))], func(line string) string { return safeSource(r.spec, line) })
			r.evidence.Handlers = append(r.evidence.Handlers, timeline.Excerpt{Title: fmt.Sprint(short, ":", n), File: short, Line: n, First: first, Lines: shown})
		}
	}
}
