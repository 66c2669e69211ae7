package overview

import (
	"cmp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/service"
)

// stateOf returns Unselected for any situation without a run.
func stateOf(x service.Result) State {
	if x.Result == service.Failed && x.Apart() {
		return Warned
	}
	states := map[string]State{service.Occurred: Passed, service.Failed: Failed, service.Accepted: Known, service.NotReached: NotReached, service.Unchecked: Unchecked}
	return cmp.Or(states[x.Result], Unselected)
}

// situationRows also returns how many of the situations that the budget has cut have no row.
func (t *Trial) situationRows() (rows []Row, unnamed int) {
	unnamed = t.Untried
	endedEarly := t.Verdict != "pass" && slices.ContainsFunc(t.Stories, func(s Story) bool { return !s.Warning })
	for _, x := range t.Situations {
		run := *cmp.Or(xslices.Find(t.Runs, func(r *Run) bool { return r.Name == x.Name }), &Run{Name: x.Name})
		run.State, run.Why = stateOf(x), cmp.Or(x.Why, run.Why)
		switch {
		case run.State != Unselected || !slices.Contains(t.Planned, x.Name):
		case unnamed > 0:
			run.State = Cut
			unnamed--
		case endedEarly:
			run.State = NotRun
		}
		run.Command = cmp.Or(x.Replay, run.Command)
		if run.Command == "" && t.Select[0] != "" {
			run.Command = strings.TrimSpace(t.Select[0] + " " + escape.ShellLine([]string{service.Title(x.Name)}) + " " + t.Select[1])
		}
		row := t.rowOf(run)
		if x.Outlasted != "" {
			row.Sentence += " Note: " + x.Outlasted + "."
		}
		row.Family, row.Planned, row.Service, row.Fault, row.Step = string(x.Family), x.Faults, x.Service, service.Title(x.Fault), x.Step
		rows = append(rows, row)
	}
	return rows, unnamed
}

func (t *Trial) runRows() []Row { return xslices.Map(t.Runs, t.rowOf) }

func (t *Trial) rowOf(run Run) Row {
	row := Row{Name: run.Name, Title: service.Title(run.Name), State: run.State, Sentence: t.sentence(run), Faults: run.Faults, Command: run.Command}
	if run.State != Failed && run.State != Warned { // a lost record may wait for ever
		row.Standstill = run.Standstill.Microseconds()
	}
	return row
}

// sentence says what has happened in a run.
func (t *Trial) sentence(run Run) string {
	switch run.State {
	case Passed:
		return run.passSentence()
	case Failed, Warned:
		if s := xslices.Find(t.Stories, func(s *Story) bool { return slices.Contains(s.Rows, run.Name) }); s != nil && (len(s.Rows) == 1 || run.Why == "") {
			return s.Headline // it is that of the shrunk run
		}
		return cmp.Or(run.Why, "A guarantee was violated.")
	case Known:
		own := xslices.Filter(t.accepted(), func(a Accepted) bool { return slices.Contains(a.Rows, run.Name) })
		what := cmp.Or(strings.Join(xslices.Map(own, func(a Accepted) string { return a.Mistake }), "; "), run.Why)
		return strings.TrimSuffix("Only accepted failures occurred: "+what, ": ") + "."
	case NotReached:
		return "The faults did not happen as planned, because " + run.Why + "."
	case Unchecked:
		return "No guarantee was checked: " + run.Why + "."
	case Cut:
		return "The time budget ran out before this scenario finished."
	case NotRun:
		if slices.ContainsFunc(t.Runs, func(other Run) bool { return other.State == Failed }) {
			return "Not run, because Trial stops at the first failure. --keep-going, or Config.KeepGoing in Go, runs the rest."
		}
		return "The test ended before this scenario finished."
	}
	return "This scenario was not selected."
}

func (run Run) passSentence() string {
	text := "No guarantee was violated"
	if run.Checked > 0 {
		text = "The guarantees held for " + phrase.Count(run.Checked, "record")
	}
	const mostNamed = 2
	names := xslices.Map(run.Faults[:min(len(run.Faults), mostNamed)], func(s Step) string { return "“" + s.Text + "”" })
	if more := len(run.Faults) - mostNamed; more > 0 {
		names = append(names, phrase.Count(more, "more fault"))
	}
	if len(names) > 0 {
		text += " after " + phrase.List(names, "and")
	}
	if run.Exits > 0 {
		text += "; a program exited on its own " + phrase.Count(run.Exits, "time")
	}
	return text + "."
}
