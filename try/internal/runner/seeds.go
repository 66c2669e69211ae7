package runner

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// Seeds makes the runs of a hunt. They are those of the search that simrun try makes with time left. If the spec has rounds or faults
// of its own, each seed is a run of these. One goroutine calls the methods, and several may run what Choose returns.
type Seeds struct {
	t           *executor
	stopTelling func()
	// running is held for reading by each run. Shrinking holds it alone, so that it has all processors and the memory of all jobs.
	running sync.RWMutex
	calm    *search.Outcome // the run without faults; nil before the first choice
	further *search.Hunt    // nil without situations

	found  findings
	kinds  map[*finding]string // as they were printed
	others []report.Verdict    // of the reported runs that have broken no promise

	all         *report.Report
	interrupted outcome // the first run that has not ended
}

// SeedRun is the run of a seed.
type SeedRun struct {
	report.Summary
	Verdict report.Verdict
	// Final says that the services fail without faults, so each seed would have this result.
	Final bool

	o      outcome
	judged *search.Outcome
}

// huntVerdict returns the verdict of a run. A hunt counts a service that does not work as broken, also after a fault.
func huntVerdict(o *outcome) report.Verdict {
	if o.Verdict() == report.Fail && o.Failure.Promise == "" {
		return report.Broken
	}
	return o.Verdict()
}

// OpenSeeds takes a spec that was completed and prepared. The caller ends with Close.
func OpenSeeds(ctx context.Context, described *spec.Spec, o Options) *Seeds {
	t := newTrial(ctx, described, o).newExecutor(ctx)
	s := &Seeds{t: t, stopTelling: t.keepTelling(), all: t.newReport(), kinds: map[*finding]string{}}
	s.all.Rounds = 0 // there is no number of them
	return s
}

func (s *Seeds) prepare(ctx context.Context) {
	t := s.t
	play := func() outcome {
		t.prepare(ctx)
		return t.verified(ctx, attempt{Attempt: t.calm()})
	}
	s.calm = t.judged(t.adapted(ctx, play))
	t.search.History = t.perSeed
	t.search.Begin(s.calm)
	if len(t.spec.Situations) > 0 && t.search.Situations != nil {
		s.further = t.search.Hunt()
	}
	s.all.Cover(&runOf(s.calm).Run)
	t.progress(0, "")
}

// Choose returns the next run, which ends soon after the end of its context. The runs of a search all start from the first seed, and
// the given one only counts them.
func (s *Seeds) Choose(ctx context.Context, seed uint64) func(context.Context) SeedRun {
	if s.calm == nil {
		s.prepare(ctx)
	}
	t, a := s.t, search.Attempt{Seed: seed, Schedule: s.t.spec.Schedule}
	switch o := *runOf(s.calm); {
	case o.Failed() || o.Interrupted:
		return func(context.Context) SeedRun { return SeedRun{o.Summary(), huntVerdict(&o), true, o, s.calm} }
	case s.further != nil:
		a = s.further.Next()
	case a.Schedule == nil:
		a.Schedule = t.paced(t.setting().Draw(seed, min(t.perSeed, t.spec.Rounds)))
	}
	return func(ctx context.Context) SeedRun {
		s.running.RLock()
		defer s.running.RUnlock()
		judged := t.search.Confirmed(ctx, a)
		if judged.Result == search.Interrupted && judged.Unconfirmed { // the time of a hunt does not limit the confirmation of a failure
			judged = t.search.Confirmed(t.ctx, judged.Attempt)
		}
		o := *runOf(judged)
		if judged.EndAccepted {
			o.Notes, o.Failure = append(o.Notes, verdict.Notef("ended-at-accepted", "some runs stopped early at an accepted failure")), nil
		} else if judged.Excused { // a hunt has no warnings
			o.Notes, o.Failure = append(o.Notes, verdict.Notef("ended-at-known-problem", "some runs stopped early at %s; simrun try --for shows such runs", o.Failure.Known.Name)), nil
		}
		x := SeedRun{o.Summary(), huntVerdict(&o), false, o, judged}
		x.Seed = seed
		return x
	}
}

// Add adds a run to the report of Close.
func (s *Seeds) Add(x SeedRun) {
	if s.further != nil {
		s.further.Learn(x.judged)
	}
	if !x.Final {
		s.all.Cover(&x.o.Run)
	}
	if x.o.Interrupted && !s.interrupted.Interrupted {
		s.interrupted = x.o
	}
}

// Found describes the failure of a run of a hunt.
type Found struct {
	// Kind is equal for runs with the same mistake. Its first word is the verdict. It is "" for a run that has passed.
	Kind string

	// Only the first run of a kind has the other fields.
	Report  *report.Report
	Mistake *promise.Mistake // nil unless a promise is broken
	Faults  string           // the value of --faults that repeats it
}

// Examine finds the kind of a failed run. It shrinks the first one of each kind, and writes its files to a folder below
// Options.Artifacts.
func (s *Seeds) Examine(ctx context.Context, x SeedRun) (Found, error) {
	if !x.Failed {
		return Found{}, nil
	}
	t, found := s.t, Found{Kind: string(x.Verdict)}
	breaksPromise := x.Verdict == report.Fail
	if breaksPromise {
		known := s.found.absorb(t.likelyMistake(&x.o)) // without waiting for the other runs
		if known != nil {
			return Found{Kind: s.kinds[known]}, nil
		}
	} else if slices.Contains(s.others, x.Verdict) {
		return found, nil
	}
	s.running.Lock()
	defer s.running.Unlock()
	defer t.progress(0, "")
	o := t.o.Options
	o.Artifacts = filepath.Join(o.Artifacts, fmt.Sprintf("%.4x-%d", sha256.Sum256([]byte(x.Hash)), x.Seed))
	found.Report = report.New(t.spec, o)
	found.Report.Cover(&x.o.Run)
	var small outcome
	if breaksPromise {
		f, isNew := t.classify(ctx, s.found, x.judged, found.Report)
		if !isNew {
			return Found{Kind: s.kinds[f]}, nil
		}
		small, found.Kind, found.Mistake = f.outcome, found.Kind+" "+f.mistake.String(), new(f.mistake)
		s.found, s.kinds[f] = append(s.found, f), found.Kind
	} else {
		small, s.others = *runOf(t.shrink(ctx, found.Report, x.judged)), append(s.others, x.Verdict)
	}
	found.Faults = small.FaultsText()
	return found, t.conclude(found.Report, small)
}

// Close returns a report with the notes of all runs. If ctx has ended, it also describes a run that was in progress.
func (s *Seeds) Close(ctx context.Context) (*report.Report, error) {
	defer s.stopTelling()
	defer s.t.warm.release()
	if s.further != nil {
		s.all.Notes = append(s.all.Notes, s.further.Notes()...)
	}
	if ctx.Err() == nil {
		return s.all, s.t.conclude(s.all, outcome{})
	}
	return s.all, s.t.conclude(s.all, s.interrupted)
}
