package runner

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"

	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/service/search"
	"trial/internal/service/spec"
	"trial/internal/verdict"
	"trial/try/internal/report"
)

// Programs make other system calls on another processor, so a seed has another run there. Shrinking may have left faults that
// suffice only with the timing of the first run. So a replay that passes goes back to the situation that has found the failure.

// foreignSeeds is the number of seeds with which it tries that situation.
const foreignSeeds = 4

// foreignOrigin returns the origin of the failure that the trial replays, if that is from another processor.
func (t *trial) foreignOrigin() (_ report.Origin, ok bool) {
	was, err := report.ReadRecord(t.o.Recorded)
	if err != nil || t.o.RealTime || was.Seed != t.o.FirstSeed || was.Faults != spec.FaultsText(t.spec.Schedule, t.spec.Brief) {
		return report.Origin{}, false
	}
	from := cmp.Or(was.Origin, report.Origin{Architecture: "amd64", Faults: was.Faults})
	return from, from.Architecture != runtime.GOARCH
}

// replayForeign continues the replay of a failure from another processor, and reports whether it has occurred again. In any other
// trial it does nothing.
func (x *executor) replayForeign() {
	from, ok := x.foreignOrigin()
	if !ok || x.search.Last == nil || x.search.Last.Result == search.Interrupted || len(x.search.Found) > 0 {
		return
	}
	x.rep.RecordedOn = from.Architecture
	how := "with the given faults"
	if attempts := x.attemptsLike(from); !x.search.Last.Failed() && len(attempts) > 0 {
		x.progress(0, "the given faults passed on this architecture; trying the original scenario")
		x.rep.Rounds += len(attempts) * len(attempts[0].Schedule)
		x.search.Try(attempts...)
		if x.search.Last.Failed() {
			how = fmt.Sprintf("%s with seed %d", whereFound(from), x.search.Last.Seed)
		} else {
			how += fmt.Sprintf(", or %s with %s", whereFound(from), phrase.Count(foreignSeeds, "seed"))
		}
	}
	x.noteRecurrence(x.rep, from, runOf(x.search.Last), how)
}

func whereFound(from report.Origin) string {
	if from.Situation == "" {
		return "with the faults that found it"
	}
	return fmt.Sprintf("in its scenario (%s)", service.Title(from.Situation))
}

// attemptsLike returns the runs with the faults of an origin, except the one that the replay line describes.
func (t *trial) attemptsLike(from report.Origin) (attempts []search.Attempt) {
	a, err := t.Parse(0, from.Faults)
	if err != nil { // there were none, or the trial has changed
		return nil
	}
	for i := range uint64(foreignSeeds) {
		if i > 0 || from.Faults != spec.FaultsText(t.spec.Schedule, t.spec.Brief) {
			a.Purpose, a.Seed = search.Showing, t.o.FirstSeed+i
			attempts = append(attempts, a)
		}
	}
	return attempts
}

func (t *trial) noteRecurrence(rep *report.Report, from report.Origin, last *outcome, how string) {
	text := fmt.Sprintf("the failure was recorded on %s, and the same seed gives a different run on %s", from.Architecture, runtime.GOARCH)
	switch {
	case last.Interrupted:
	case !last.Failed():
		rep.OccurredAgain = new(false)
		rep.LeaveOut(verdict.Shortfall{Code: "other-architecture", Subject: "replay from " + from.Architecture, Text: "the run from " + from.Architecture + " cannot be reproduced exactly"})
		text += "; it did not reproduce " + how
	case from.Kind == "":
		text += "; the recording is too old to tell whether this failure " + how + " is the same"
	case from.Kind == report.OriginOf(t.spec, &last.Run).Kind:
		rep.OccurredAgain = new(true)
		text += "; it reproduced " + how
	default:
		rep.OccurredAgain = new(false)
		text += "; it did not reproduce, but the run " + how + " failed differently"
	}
	rep.Notes = slices.Insert(rep.Notes, 0, verdict.Note{Code: "other-architecture", Text: text})
}
