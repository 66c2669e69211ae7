package runner

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"runtime"
	"slices"

	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/digest"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// On another computer a seed may have another run: programs make other system calls with another processor, runtime or environment.
// Shrinking may have left faults that suffice only with the timing of the first run. So a replay that passes in another run than the
// recorded one goes back to the situation that has found the failure.

// foreignSeeds is the number of seeds with which it tries that situation. A fault may need the one of two instances that has a partition.
const foreignSeeds = 8

// digestOf returns the code, libraries and flags of a run.
func (t *trial) digestOf(o *report.Run) *digest.Digest {
	s := t.spec.WithoutFaults()
	r := s.NewDigest(t.hidden)
	t.digestFlags(r)
	s.DigestFiles(r, o.Files)
	return &r.Digest
}

// foreignReplay is a replay that is not the recorded run, for a reason that need not be a fix.
type foreignReplay struct {
	report.Origin
	// unchanged says that the code, libraries and flags are certainly the recorded ones.
	unchanged bool
}

func (f foreignReplay) isOtherArchitecture() bool { return f.Architecture != runtime.GOARCH }

// foreign reports whether the run of a replay line is such a replay.
func (t *trial) foreign(o *outcome) (_ foreignReplay, ok bool) {
	given, passed := spec.FaultsText(t.spec.Schedule, t.spec.Brief), o.Verdict() == report.Pass && o.AcceptedRounds == 0
	was, err := report.ReadRecord(t.o.Recorded)
	if errors.Is(err, fs.ErrNotExist) { // only the replay line was copied
		return foreignReplay{Origin: report.Origin{Architecture: runtime.GOARCH, Faults: given}}, passed
	} else if err != nil || was.Seed != t.o.FirstSeed || was.Faults != given {
		return foreignReplay{}, false
	}
	f := foreignReplay{Origin: cmp.Or(was.Origin, report.Origin{Architecture: "amd64", Faults: given})}
	if !f.isOtherArchitecture() && (!passed || was.IsOf(&o.Run)) {
		return f, false
	}
	f.unchanged = was.Digest != nil && len(was.Digest.Differences(t.digestOf(&o.Run))) == 0
	// In the recorded checkout a changed file is an edit. In another one it may be a second build of the same sources.
	return f, f.unchanged || f.isOtherArchitecture() || was.Root != t.spec.Root()
}

// seekRecorded continues a foreign replay, and reports whether its failure has occurred again. In any other trial it does nothing.
func (x *executor) seekRecorded() {
	last := x.search.Last
	if x.o.Recorded == "" || x.o.RealTime || last == nil || last.Result == search.Interrupted || len(x.search.Found) > 0 {
		return
	}
	from, ok := x.foreign(runOf(last))
	if !ok {
		return
	}
	x.rep.CompareNow(&runOf(last).Run)
	how := "with the given faults"
	if attempts := x.attemptsLike(from.Origin); !last.Failed() && len(attempts) > 0 {
		x.progress(0, "the given faults passed here; looking for the recorded failure")
		if i := slices.IndexFunc(attempts, func(a search.Attempt) bool { return x.reproduces(from, a) }); i >= 0 {
			x.rep.Rounds += len(attempts[i].Schedule)
			x.search.Try(attempts[i])
			how = fmt.Sprintf("%s with seed %d", whereFound(from.Origin), attempts[i].Seed)
		} else {
			how += fmt.Sprintf(", or %s with %s", whereFound(from.Origin), phrase.Count(foreignSeeds, "seed"))
		}
	}
	x.noteRecurrence(from, runOf(x.search.Last), how)
}

// reproduces makes a run that the report does not count. After a fix, another bug that it meets is no matter of the replay.
func (x *executor) reproduces(from foreignReplay, a search.Attempt) bool {
	a.Purpose = search.Shrinking
	o := x.execute(x.ctx, attempt{Attempt: a})
	return o.Interrupted || o.Failed() && (from.unchanged || from.Kind == "" || from.Kind == report.OriginOf(x.spec, &o.Run).Kind)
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

func (x *executor) noteRecurrence(from foreignReplay, last *outcome, how string) {
	rep, note := x.rep, verdict.Note{Code: "replay-searched", Text: "Trial looked for the recorded failure, because the same seed may give a different run here"}
	if from.isOtherArchitecture() {
		rep.RecordedOn = from.Architecture
		note = verdict.Notef("other-architecture", "the failure was recorded on %s, and the same seed gives a different run on %s", from.Architecture, runtime.GOARCH)
	}
	switch {
	case last.Interrupted:
	case !last.Failed():
		rep.OccurredAgain = new(false)
		note.Text += "; it did not reproduce " + how
		if from.unchanged {
			rep.LeaveUndone(report.NotReproduced)
		} else if from.isOtherArchitecture() {
			rep.LeaveOut(verdict.Shortfall{Code: note.Code, Subject: "replay from " + from.Architecture, Text: "the run from " + from.Architecture + " cannot be reproduced exactly"})
		}
	case from.Kind == "":
		note.Text += "; the run " + how + " failed, and no record tells whether that is the same failure"
	case from.Kind == report.OriginOf(x.spec, &last.Run).Kind:
		rep.OccurredAgain = new(true)
		note.Text += "; it reproduced " + how
	default:
		rep.OccurredAgain = new(false)
		note.Text += "; it did not reproduce, but the run " + how + " failed differently"
	}
	rep.Notes = slices.Insert(rep.Notes, 0, note)
}
