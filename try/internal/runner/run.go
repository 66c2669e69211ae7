package runner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/look"
	"trial/try/internal/operations"
	"trial/try/internal/report"
	"trial/try/internal/result"
	"trial/try/internal/world"
)

// outcome is the result of one run.
type outcome struct {
	report.Run
	attempt     attempt
	observed    any           // by attempt.instead
	took        time.Duration // of real time
	branched    bool          // its rounds have run in a copy
	spareFailed bool          // see linux.World.SpareFailed
	void        error         // the branch was not exact, so nothing else counts

	met    search.Met
	found  search.Observed
	reused bool // it is from the journal
}

func (a attempt) outcome() outcome {
	return outcome{attempt: a, Run: report.Run{Seed: a.Seed, Schedule: a.Schedule, Situation: a.Situation, Brief: a.Length == search.BriefRounds}}
}

// run is an opened world with its loads and its checks. Each kind of run is a function over it.
type run struct {
	w       *world.World
	traffic *load.Traffic
	effects *effect.Tracker
	results *result.Reader
	history *operations.Checker

	trial       *trial
	a           attempt
	branched    bool
	proof       proof
	recovered   time.Duration // the end of the last sudden kill for which settle has waited
	observer    service.Observer
	newLines    map[string][]promise.Printed // see promise.Exposure
	atStart     map[string]usage             // before the first record of the release
	warm        map[string]usage             // after the first records; a cluster may still be starting before them
	sentAtStart int
	firstSent   time.Duration            // when the first record of the release was sent
	archives    map[string]world.Archive // of the previous releases, in the run that makes them
	roles       service.Roles
	owners      []service.Roles
	standIns    []service.StandIn
	met         search.Met
	killed      []string
	sources     *report.Sources // nil if each failure ends the run
}

// observe runs a function in place of the rounds of an attempt, and returns its value. That is zero if the run has not got so far.
func observe[T any](ctx context.Context, t *trial, a attempt, play func(*run) T) (T, outcome) {
	a.instead = func(r *run) any { return play(r) }
	o := t.execute(ctx, a)
	value, _ := o.observed.(T)
	return value, o
}

// abandonAfter is how long a run may take to end after an interrupt. The start of another engine cannot be interrupted. Its
// processes then end with this one.
const abandonAfter = 1500 * time.Millisecond

// executeFrom runs an attempt in a goroutine of its own, because the supervisor keeps its thread. A nil snapshot makes it cold.
func (t *trial) executeFrom(ctx context.Context, a attempt, snapshot *warmState) outcome {
	if t.spec.Brief {
		a.Length = search.BriefRounds
	}
	o := a.outcome()
	if ctx.Err() != nil {
		o.Interrupted = true
		return o
	}
	r, begun := t.newRun(ctx, a), time.Now()
	t.reporter.change(func(p *reporter) { p.active = append(p.active, r.w) })
	defer t.reporter.change(func(p *reporter) {
		p.active = slices.DeleteFunc(p.active, func(w *world.World) bool { return w == r.w })
	})
	done := make(chan outcome, 1)
	go func() { done <- r.allFrom(snapshot) }()
	select {
	case o = <-done:
	case <-t.interrupt:
		select {
		case o = <-done:
		case <-time.After(abandonAfter):
			o.Outcome = r.w.Abandoned()
		}
	}
	o.took = time.Since(begun)
	if o.Interrupted {
		o.Where, o.Busy = r.w.Doing()
	}
	return o
}

func (t *trial) newRun(ctx context.Context, a attempt) *run {
	c := world.Config{Spec: t.spec.Shaped(a.Schedule.Shape()), Seed: a.Seed, Epoch: t.epoch, RealTime: t.o.RealTime, Waiting: a.waits(), Patience: t.o.Patience, Hidden: t.hidden,
		Archives: t.archives, MakesArchives: a.Purpose == archiving, Recorded: t.isRecorded(a), Detour: a.detour, Trace: a.trace, Debugger: a.debugger,
		NoShortcuts: a.without&shortcuts != 0 || t.o.NoShortcuts, Unwatched: a.without&agents != 0 || t.unwatched, RealPaths: a.without&fixedPaths != 0}
	r := &run{w: world.New(ctx, c), trial: t, a: a}
	r.w.NoDeadline = a.Length == search.BriefRounds && a.Schedule.Shape().LiftsDeadline() // a shape also applies to the first records
	if len(t.o.Mistakes.Accepted()) > 0 || a.Surveys || a.Seeks != nil {
		r.w.Tolerates, r.sources = r.accepts, report.NewSources(t.spec)
	}
	if t.onRun != nil {
		t.onRun(r)
	}
	return r
}

// all opens the world, plays the attempt in it, and closes it.
func (r *run) all() outcome {
	defer r.w.Close()
	o, judged := r.a.outcome(), r.a.instead == nil
	err := r.open()
	r.w.Abort(err)
	if err == nil {
		defer context.AfterFunc(r.w.Ctx, r.w.Programs.Interrupt)()
		if judged {
			r.play()
		} else {
			o.observed = r.a.instead(r)
		}
		r.sumUp(&o)
		if judged && r.w.Detour == nil && !r.w.RealTime && r.a.Purpose.IsReported() && !r.a.Spares && !r.w.Outcome().Unconfirmed {
			o.Stacks = look.TakeStacks(r.w)
		}
		r.w.Arrive()
	}
	o.Outcome = r.w.Outcome()
	if judged && r.a.HandsOver && !r.w.Over() && len(r.met.Accepted)+len(r.met.Surveyed) == 0 {
		o.found.Handover = r.handOver(&o)
	}
	if r.w.Ctx.Err() != nil {
		o.Err, o.Interrupted = nil, o.Failure == nil
	} else if judged && o.Err == nil && !((r.w.Waiting.Hasty() || o.Unconfirmed) && o.Failure != nil) {
		r.w.CheckBrokers()
		o.Outcome = r.w.Outcome()
		if f := cmp.Or(o.Failure, r.a.depicts); f != nil && r.w.Recorded {
			o.Timeline = report.Timeline(r.w, f, r.traffic.EverySent(), r.effects.Logs(), r.usesKafka())
		}
	}
	o.blameShape()
	r.bookAccepted(&o)
	return o
}

// open starts the cluster, the nodes of Trial, and the services. The order of the nodes is a part of each run's hash.
func (r *run) open() error {
	err := r.w.Open(host{r})
	if err == nil {
		r.effects = effect.New(r.w)
		err = r.effects.Serve()
	}
	if err == nil {
		err = r.w.AddRegistry()
	}
	if err == nil {
		r.traffic, err = load.New(r.w)
	}
	if err != nil {
		return err
	}
	r.w.Witness.Aim, r.w.Witness.Rerun = r.a.Window, r.a.Rerun
	r.watchReactions()
	r.effects.Outage = r.newOutage()
	r.history = operations.NewChecker(r.w)
	r.effects.OnLine = r.history.Printed
	r.results = result.NewReader(r.w, r.traffic, r.effects, r.trial.referencesFor(r.a.Schedule.Shape()), r.playErrand)
	return cmp.Or(r.effects.Follow(r.traffic), r.w.AddServices(), r.traffic.AddCommanders(r.trial.habits))
}

// playErrand runs a reference of this run.
func (r *run) playErrand(e result.Errand) (*result.Reference, *world.Outcome) {
	isWarm := e.Seed == r.trial.o.FirstSeed || e.Seed == r.w.Seed && r.a.Branch // other seeds would push these warm states out
	a := attempt{Attempt: search.Attempt{Purpose: comparing, Seed: e.Seed, Branch: isWarm}}
	if shape := r.a.Schedule.Shape(); len(shape) > 0 {
		a.Schedule = service.Schedule{shape}
	}
	if e.Previous {
		a.Purpose = comparingPrevious
	}
	x, o := observe(r.w.Ctx, r.trial, a, func(other *run) *result.Reference {
		other.warmUp()
		other.w.Witness.Pace = r.w.Witness.Pace
		x, v := other.results.Play(e, other.playSingle)
		other.w.Accept(v)
		return x
	})
	return x, &o.Outcome
}

// sumUp completes an outcome with the state of the programs, the load and the checks.
func (r *run) sumUp(o *outcome) {
	r.w.Accept(r.traffic.Ruling())
	if f := r.w.Outcome().Failure; f != nil {
		r.traffic.TellVaried(&f.Failure)
	}
	r.w.SumUp()
	if r.trial.o.Shard.Of > 0 {
		r.trial.read.add(r.w.Programs.ReadFiles()...)
	}
	if j := r.trial.journal; j != nil {
		j.see(r.w.Programs.HostLooks())
	}
	o.Load, o.Effects, o.Result = r.traffic.Totals(), r.effects.Totals(), r.results.Comparison
	o.Load.Records += r.history.Completed()
	o.Archived, o.branched, o.spareFailed = len(r.w.Archives) > 0, r.branched, r.w.Programs.SpareFailed
	o.Alone = r.trial.alone
	o.Schedule, o.Roles, o.Owners, o.StandIns, o.found.Killed = r.a.Schedule, r.roles, r.owners, r.standIns, r.killed
	if r.a.instead == nil && r.a.Purpose.IsReported() && !r.w.Over() {
		o.found.Warnings = r.effects.Warnings()
	}
	if r.w.Round() > 0 && !r.w.Over() {
		seen := r.w.Outcome().Seen
		seen.Join(r.drawMap())
		seen.Behaviour, o.found.Blind = r.behaviour(), r.history.Blind()
		o.found.Missed, o.found.AsPlanned = r.w.Injector.Missed(append(r.effects.Work(), r.history.Work()...)), r.w.Injector.Deviation() == ""
		if r.a.instead == nil && !r.w.RealTime {
			o.found.Windows = r.effects.Windows(r.newLines)
		}
	}
}
