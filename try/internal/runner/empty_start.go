package runner

import (
	"context"
	"sync"

	"trial/sim/service/promise"
	"trial/sim/service/search"
)

// profile is what a run learns about the services from its first records. A run that starts without records takes it from
// another one. Otherwise it would mistake a second output for a duplicate, and a slow sink for one that loses records.
type profile struct {
	fanouts []promise.Fanout
	pace    promise.Pace
}

// keptProfile has the profile for a trial.
type keptProfile struct {
	mu sync.Mutex
	*profile
}

// usualProfile returns that of a run with a fixed seed, so that replays get the same. It must precede the run that needs it,
// because in real time both would use the same ports.
func (t *trial) usualProfile(ctx context.Context, mayBranch bool) profile {
	kept := &t.profile
	kept.mu.Lock()
	defer kept.mu.Unlock()
	if kept.profile != nil {
		return *kept.profile
	}
	const seed = 1
	a := attempt{Attempt: search.Attempt{Purpose: pacing, Seed: seed, Branch: mayBranch && t.o.FirstSeed == seed}}
	h, _ := observe(ctx, t, a, func(r *run) profile {
		r.warmUp()
		r.adoptPace()
		return profile{r.effects.Fanouts(), r.w.Witness.Pace}
	})
	if ctx.Err() == nil {
		kept.profile = &h
	}
	return h
}
