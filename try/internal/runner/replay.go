package runner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	clusterrun "trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/why"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/look"
	"trial/try/internal/report"
	"trial/try/internal/world"
)

// checkReplay returns an error unless a trial is one run that repeats. who needs that.
func checkReplay(s *spec.Spec, o Options, who string) error {
	if o.RealTime {
		return input.Errorf("%s needs virtual time: a run in real time is not reproducible", who)
	} else if s.Schedule == nil && len(s.Kinds) > 0 {
		return input.Errorf("%s works on a single run, but these flags select many: use a report's replay line, --faults none, or exact faults such as --faults '3s kill %s for 1s'",
			who, s.MachineNames()[0])
	}
	return nil
}

// replayed returns the attempt of a replay line.
func (t *trial) replayed() attempt {
	return attempt{Attempt: search.Attempt{Seed: t.o.FirstSeed, Schedule: t.spec.Schedule, Branch: true}}
}

// replayWith returns that attempt with a detour. One before the branch point needs a cold run.
func (t *trial) replayWith(d world.Detour) attempt {
	a := t.replayed()
	a.detour, a.Branch = &d, t.branches() && d.At > time.Duration(t.warm.point.Load())
	return a
}

// replay runs the attempt of a replay line, and chooses the day as Run does.
func (t *trial) replay(ctx context.Context) outcome {
	return t.onValidDay(ctx, func() outcome {
		t.prepare(ctx)
		return t.execute(ctx, t.replayed())
	})
}

// errAnswered ends a run after its question.
var errAnswered = errors.New("the question is answered")

// Ask runs a command at moments of the run that a replay line describes. Each moment has a run of its own, which ends there.
// It returns the first status of a command that is not 0.
func Ask(ctx context.Context, s *spec.Spec, o Options, q look.Question) (status int, err error) {
	machines, err := q.Machines(s)
	if err := cmp.Or(checkReplay(s, o, "--at"), err); err != nil {
		return 0, err
	}
	t := newTrial(ctx, s, o)
	defer t.keepTelling()()
	defer t.warm.release()
	t.aloneAsInSearch(ctx)
	t.prepare(ctx)
	machines = xslices.Filter(machines, func(name string) bool { return slices.Contains(t.spec.MachineNames(), name) })
	if len(machines) == 0 {
		return 0, input.Errorf("--on: this service runs as a single instance; name that one")
	}
	a := &asker{trial: t, q: q, machines: machines, dated: !o.Date.IsZero()}
	for _, at := range q.At {
		err := a.askAt(ctx, at)
		if err != nil {
			return 0, err
		}
	}
	return a.status, nil
}

// asker asks one question at several moments.
type asker struct {
	*trial
	q        look.Question
	machines []string
	dated    bool // it is known on which day the clock starts
	compared bool // with the record
	status   int
}

func (a *asker) askAt(ctx context.Context, at look.Moment) error {
	answered, undated := false, false
	x := a.replayWith(world.Detour{At: time.Duration(at), Take: func(w *world.World) {
		undated = a.mayBePostponed(w.Programs.HostFiles())
		if !undated {
			a.answer(w, at)
			answered = true
		}
		w.Abort(errAnswered)
	}})
	if !a.branches() { // this run leaves a warm state for the other moments, unless it ends before
		x.Branch = len(a.q.At) > 1
	}
	before := a.status
	x.onVoid = func() {
		if answered {
			a.q.Note("the snapshot of the services was inexact, so the command runs again")
		}
		a.status, answered = before, false
	}
	o := a.execute(ctx, x)
	switch {
	case answered || ctx.Err() != nil:
		return ctx.Err()
	case undated || a.mayBePostponed(o.Files):
		a.replay(ctx)
		a.dated = true
		return a.askAt(ctx, at)
	case errors.As(o.Err, new(input.Error)):
		return o.Err
	case o.Err != nil:
		return input.Errorf("--at %v: give a time before %s, where the simulation cannot continue: %s", at, promise.When(o.Virtual), a.spec.Hide(o.Err.Error()))
	case at == look.End:
		return input.Errorf("--at %v: give a time before %s, where a violated broker invariant ended the run", at, promise.When(o.Virtual))
	}
	return input.Errorf("--at %v: the run ends at %s; give an earlier time, or %v", at, promise.When(o.Virtual), look.End)
}

// mayBePostponed reports whether only a whole run tells the day of the replay; see onValidDay.
func (a *asker) mayBePostponed(files []string) bool {
	_, certificate := firstValidDay(a.epoch, files)
	return !a.dated && certificate != ""
}

func (a *asker) answer(w *world.World, at look.Moment) {
	var notes []string
	if !a.compared {
		notes, a.compared = report.ChangesSinceRecord(a.spec, a.o.Recorded, w.Programs.HostFiles()), true
	}
	a.status = cmp.Or(a.status, a.q.Ask(w, at, a.machines, notes))
}

// Cause says when the failure of a service became inevitable.
type Cause struct {
	// Report is that of the run itself, and its Look is for the turn. The other fields are empty unless its verdict is Fail or Broken.
	Report *report.Report
	Turn   why.Turn
	// Events are those of the story, the faults and the output at the turn, or else the last ones before it.
	Events []explain.Step
}

// Why gives the run of a replay line other futures, and finds the moment after which all of them fail in the same way.
func Why(ctx context.Context, s *spec.Spec, o Options, options why.Options) (*Cause, error) {
	if err := checkReplay(s, o, "why"); err != nil {
		return nil, err
	}
	t := newTrial(ctx, s, o)
	defer t.keepTelling()()
	defer t.warm.release()
	t.o.Artifacts = "" // the files of the failure stay
	t.aloneAsInSearch(ctx)
	found := t.replay(ctx)
	c := &Cause{Report: t.newReport()}
	c.Report.Add(&found.Run)
	err := t.conclude(c.Report, found)
	if v := c.Report.Verdict; err != nil || v != report.Fail && v != report.Broken {
		return c, err
	}
	t.progress(0, "")
	times := xslices.Map(look.Story(&found.Outcome), func(s explain.Step) clock.Instant { return s.At })
	c.Turn = why.SearchRuns(append(times, clock.Instant(found.Virtual)), func(b clusterrun.Branch) bool {
		other := t.execute(ctx, t.replayWith(look.Future(b)))
		return found.FailsLike(&other.Outcome)
	}, options)
	if ctx.Err() != nil {
		return c, nil
	}
	for _, e := range look.EventsAt(&found.Outcome, c.Turn) {
		e.Text = s.Hide(e.Text)
		c.Events = append(c.Events, e)
	}
	c.Report.LookAt(time.Duration(c.Turn.After.At), &found.Run)
	return c, nil
}
