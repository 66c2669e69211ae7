package runner

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"trial/sim/linux"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// unaidedIfBroken calls play. If the services don't work because of Trial's instrumentation or its fixed paths, it calls play again
// without that aid. A trial without instrumentation can fail, but not pass. An agent that has reported its own failure ends the trial.
func (t *trial) unaidedIfBroken(ctx context.Context, play func() outcome) outcome {
	o := play()
	isWatched, isMoved := len(o.Code) > 0, o.Verdict() == report.Broken && t.movesPaths()
	_, agentFailed := errors.AsType[*linux.AgentError](o.Err)
	if v := o.Verdict(); v != report.Broken && v != report.Stuck || o.Rounds > 0 || !isWatched && !isMoved || agentFailed || ctx.Err() != nil {
		return o
	}
	t.progress(0, "the first run failed; checking that the simulation did not cause it")
	again := func(seed uint64, without aids) *outcome {
		return new(t.execute(ctx, attempt{Attempt: search.Attempt{Seed: seed}, without: without}))
	}
	switch {
	case breaksAlike(&o, again(t.o.FirstSeed, agents|fixedPaths|longFirstWait)): // a mistake in the set-up costs only this short run
		return o
	case isWatched && again(t.o.FirstSeed, agents).Verdict() == report.Pass:
		t.unwatched = true
		t.o.Line.Flags = append(slices.DeleteFunc(slices.Clone(t.o.Line.Flags), func(f report.Flag) bool { return f.Name == "code" }), report.Flag{Name: "code", Value: "off"})
		t.notes = append(t.notes, verdict.Notef("not-instrumented", "no code is instrumented, because Trial's instrumentation breaks the services; --code off skips that attempt"))
	case isMoved && breaksAlike(&o, again(t.o.FirstSeed+1, agents|longFirstWait)): // the other seed rules out a race
		t.spec.UseRealPaths()
		t.archives, t.o.Line.Flags = nil, append(slices.Clone(t.o.Line.Flags), report.Flag{Name: "real-paths", Form: report.Bare})
		t.notes = append(t.notes, verdict.Notef("real-paths", "the services failed because Trial moved their working directory and HOME to fixed paths, "+
			"so the test started over at the real paths, and its runs may not replay in another checkout; --real-paths skips that attempt"))
	default:
		return o
	}
	t.warm.release()
	return play()
}

// movesPaths reports whether some service sees the project at a fixed path.
func (t *trial) movesPaths() bool {
	return !t.o.RealTime && t.spec.FixedPaths() != nil && slices.ContainsFunc(t.spec.Services, func(v *spec.Service) bool { return v.Container == nil })
}

var numbers = regexp.MustCompile(`\d+`)

// breaksAlike reports whether the services of a second run get exactly as far as in a run in which they don't work: both have the
// same kind of failure, error and last words before their first crash, apart from times and counts.
func breaksAlike(first, second *outcome) bool {
	describe := func(o *outcome) string {
		text := fmt.Sprint(o.Verdict(), o.Err, o.FirstCrash)
		if f := o.Failure; f != nil {
			text += fmt.Sprintln(f.Kind, f.Key(), f.Service, f.Code)
		}
		return numbers.ReplaceAllString(text, "")
	}
	return describe(first) == describe(second)
}
