package runner

import (
	"context"
	"errors"
	"slices"

	"trial/internal/program"
	"trial/internal/service/search"
	"trial/internal/verdict"
	"trial/try/internal/report"
)

// unwatchedIfBroken calls play. If the services work only without the agents that watch their code, it calls play again without these.
// Such a trial can fail, but not pass. An agent that has reported its own failure ends the trial at once.
func (t *trial) unwatchedIfBroken(ctx context.Context, play func() outcome) outcome {
	o := play()
	if v := o.Verdict(); v != report.Broken && v != report.Stuck || o.Rounds > 0 || len(o.Code) == 0 || ctx.Err() != nil {
		return o
	}
	if _, hasFailed := errors.AsType[*program.AgentError](o.Err); hasFailed {
		return o
	}
	t.progress(0, "repeating the first run without instrumentation")
	plain := t.execute(ctx, attempt{Attempt: search.Attempt{Seed: t.o.FirstSeed}, without: agents})
	if plain.Verdict() != report.Pass {
		return o
	}
	t.warm.release()
	t.unwatched = true
	t.o.Line.Flags = append(slices.DeleteFunc(slices.Clone(t.o.Line.Flags), func(f report.Flag) bool { return f.Name == "code" }), report.Flag{Name: "code", Value: "off"})
	t.notes = append(t.notes, verdict.Notef("not-instrumented", "no code is instrumented, because Trial's instrumentation breaks the services; --code off skips that attempt"))
	return play()
}
