package runner

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"sync"

	"trial/try/internal/report"
	"trial/try/internal/spec"
)

// Seeds makes the runs of a hunt. They are those of the search that simrun try makes with time left. If the spec has rounds or faults
// of its own, each seed is a run of these. One goroutine calls the methods, and several may run what Choose returns.
type Seeds struct {
	t           *trial
	stopTelling func()
	// running is held for reading by each run. Shrinking holds it alone, so that it has all processors and the memory of all jobs.
	running sync.RWMutex
	calm    *outcome // the run without faults; nil before the first choice
	further *further // nil without situations

	all         *report.Report
	interrupted outcome // the first run that has not ended
}

// SeedRun is the run of a seed.
type SeedRun struct {
	report.Summary
	Kind string // of its failure; "" if it has passed
	// Final says that the services fail without faults, so each seed would have this result.
	Final bool

	o outcome
}

// OpenSeeds takes a spec that was completed and prepared. The caller ends with Close.
func OpenSeeds(ctx context.Context, described *spec.Spec, o Options) *Seeds {
	t := newTrial(ctx, described, o)
	s := &Seeds{t: t, stopTelling: t.keepTelling(), all: t.newReport()}
	s.all.Rounds = 0 // there is no number of them
	return s
}

func (s *Seeds) prepare(ctx context.Context) {
	t := s.t
	play := func() outcome { return t.prepare(ctx, false) }
	s.calm = new(t.unwatchedIfBroken(ctx, func() outcome { return t.onValidDay(ctx, play) }))
	if len(t.spec.Situations) > 0 && !s.calm.Failed() && !s.calm.Interrupted {
		s.further = t.openFurther(t.newSituations(s.calm))
	}
	s.all.Cover(&s.calm.Run)
	t.progress(0, "")
}

// Choose returns the next run, which ends soon after the end of its context. The runs of a search all start from the first seed, and
// the given one only counts them.
func (s *Seeds) Choose(ctx context.Context, seed uint64) func(context.Context) SeedRun {
	if s.calm == nil {
		s.prepare(ctx)
	}
	t, a := s.t, attempt{seed: seed, schedule: s.t.spec.Schedule}
	switch o := *s.calm; {
	case o.Failed() || o.Interrupted:
		return func(context.Context) SeedRun { return SeedRun{o.Summary(), o.Kind(), true, o} }
	case s.further != nil:
		a = s.further.next()
	case a.schedule == nil:
		a.schedule = t.spec.Setting(false).Draw(seed, min(t.perSeed, t.spec.Rounds))
	}
	return func(ctx context.Context) SeedRun {
		s.running.RLock()
		defer s.running.RUnlock()
		o := t.confirmed(ctx, a)
		x := SeedRun{o.Summary(), o.Kind(), false, o}
		x.Seed = seed
		return x
	}
}

// Add adds a run to the report of Close.
func (s *Seeds) Add(x SeedRun) {
	if s.further != nil {
		s.further.learn(&x.o)
	}
	if !x.Final {
		s.all.Cover(&x.o.Run)
		s.all.RoundsPassed += x.o.Passed
	}
	if x.o.Interrupted && !s.interrupted.Interrupted {
		s.interrupted = x.o
	}
}

// Shrink shrinks a failure, and writes its files to a folder below Options.Artifacts. It also returns the value of --faults that
// repeats the failure.
func (s *Seeds) Shrink(ctx context.Context, x SeedRun) (rep *report.Report, faults string, err error) {
	s.running.Lock()
	defer s.running.Unlock()
	t, o := s.t, s.t.o.Options
	o.Artifacts = filepath.Join(o.Artifacts, fmt.Sprintf("%.4x-%d", sha256.Sum256([]byte(x.Kind)), x.Seed))
	rep = report.New(t.spec, o)
	rep.Cover(&x.o.Run)
	small := t.shrink(ctx, rep, x.o)
	t.progress(0, "")
	return rep, small.FaultsText(), t.conclude(rep, small)
}

// Close returns a report with the notes of all runs. If ctx has ended, it also describes a run that was in progress.
func (s *Seeds) Close(ctx context.Context) (*report.Report, error) {
	defer s.stopTelling()
	defer s.t.warm.release()
	if s.further != nil {
		s.all.Notes = append(s.all.Notes, s.further.corpus.notes()...)
	}
	if ctx.Err() == nil {
		return s.all, s.t.conclude(s.all, outcome{})
	}
	return s.all, s.t.conclude(s.all, s.interrupted)
}
