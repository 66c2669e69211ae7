package look

import (
	"cmp"
	"slices"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/why"
	"trial/sim/service/promise"
	"trial/try/internal/world"
)

// Future returns the detour that gives a run another future.
func Future(b run.Branch) world.Detour {
	return world.Detour{At: time.Duration(b.At), Take: func(w *world.World) {
		w.Programs.Diverge(b.Future)
		if b.Quiet {
			w.Programs.Quiet()
			w.Injector.Quiet()
		}
	}}
}

// Story returns the steps of a failure, and the faults that they leave out.
func Story(o *world.Outcome) []explain.Step {
	steps := o.Failure.Steps()
	var told []clock.Instant
	for _, f := range o.Failure.Faults() {
		told = append(told, f.At)
	}
	for _, f := range o.Faults {
		if !slices.Contains(told, f.At) {
			steps = append(steps, explain.Step{At: f.At, Text: promise.FaultEvent(f).Text})
		}
	}
	return steps
}

// The events at a turn have at most so many lines of output.
const linesAtTurn = 3

// EventsAt returns what has happened at a turn. If no step of the story has, it returns the last step and output before it.
func EventsAt(o *world.Outcome, t why.Turn) []explain.Step {
	byTime := func(a, b explain.Step) int { return cmp.Compare(a.At, b.At) }
	steps := xslices.Filter(Story(o), func(s explain.Step) bool { return s.At <= t.After.At })
	slices.SortStableFunc(steps, byTime)
	if i := slices.IndexFunc(steps, func(s explain.Step) bool { return s.At > t.Before.At }); i >= 0 {
		return steps[i:]
	}
	var lines []explain.Step
	for _, l := range o.Output {
		if at := clock.Instant(l.At); at <= t.After.At && l.Stream != 0 {
			lines = append(lines, explain.Step{At: at, Text: l.Machine + " printed: " + l.Text})
		}
	}
	steps = slices.Concat(steps[max(len(steps)-1, 0):], lines[max(len(lines)-linesAtTurn, 0):])
	slices.SortStableFunc(steps, byTime)
	return slices.CompactFunc(steps, func(a, b explain.Step) bool { return a.At == b.At && a.Text == b.Text })
}
