package try

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"sync"

	"trial/cmd/simrun/internal/report"
	"trial/cmd/simrun/internal/spec"
)

// Seeds runs single seeds of a spec with random rounds, for a caller that chooses them. Several goroutines may call Run; one calls
// the other methods.
type Seeds struct {
	t           *trial
	stopTelling func()
	// running is held for reading by each run. Shrinking holds it alone, so that it has all processors and the memory of all jobs.
	running  sync.RWMutex
	prepared sync.Once
	calm     outcome // the run without faults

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
	s.calm = t.onValidDay(ctx, func() outcome { return t.prepare(ctx, false) })
	s.all.Cover(&s.calm.Run)
	t.progress(0, "")
}

// Run runs a seed, with at most the rounds of the spec. It returns soon after the end of ctx, with an interrupted run.
func (s *Seeds) Run(ctx context.Context, seed uint64) SeedRun {
	s.running.RLock()
	defer s.running.RUnlock()
	s.prepared.Do(func() { s.prepare(ctx) })
	t, o := s.t, s.calm
	final := o.Failed() || o.Interrupted
	if !final {
		a := attempt{seed: seed, schedule: t.spec.Schedule}
		if a.schedule == nil {
			a.schedule = t.spec.Setting(false).Draw(seed, min(t.perSeed, t.spec.Rounds))
		}
		o = t.execute(ctx, a)
	}
	return SeedRun{o.Summary(), o.Kind(), final, o}
}

// Add adds a run to the report of Close.
func (s *Seeds) Add(x SeedRun) {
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
	if ctx.Err() == nil {
		return s.all, s.t.conclude(s.all, outcome{})
	}
	return s.all, s.t.conclude(s.all, s.interrupted)
}
