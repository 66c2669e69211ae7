package hunt

import (
	"context"
	"errors"
	"slices"
	"time"

	"trial/internal/machine/parallel"
	"trial/sim/cluster/scenario"
)

// ErrEnough ends a hunt without an error.
var ErrEnough = errors.New("further runs would show nothing new")

// RunSeeds runs the seeds of a hunt from New, until the runs or the time are used up, the context ends, or done returns an error.
// choose returns the run of a seed. Several goroutines call these, which must return soon after the end of their context.
// done gets the results in order, also those of
// interrupted runs, and calls Count. No run outlives the call.
func RunSeeds[R any](ctx context.Context, h *Hunt, choose func(ctx context.Context, seed uint64) func(context.Context) R, done func(R) error) error {
	following := h.FirstSeed()
	next := func() (func(context.Context) R, error) {
		seed := following
		following++
		return choose(ctx, seed), nil
	}
	pending, err := loop(ctx, h, next, done)
	for _, a := range pending {
		result, begun := <-a.result
		if begun && err == nil {
			err = done(result)
		}
	}
	if errors.Is(err, ErrEnough) {
		return nil
	}
	return err
}

// attempt is a run that waits for a worker, is in progress, or whose result waits for earlier ones.
type attempt[R any] struct {
	run    func(context.Context) R
	result chan R // it is closed without a result if the hunt has ended before the run began
}

func work[R any](ctx context.Context, attempts <-chan attempt[R]) {
	for a := range attempts {
		if ctx.Err() == nil {
			a.result <- a.run(ctx)
		}
		close(a.result)
	}
}

// loop makes the runs that next chooses until the hunt ends, and returns those that done has not got. Results are used in the order
// in which their runs were chosen. So a hunt depends only on its flags, its corpus and the number of jobs, and not on the speed of runs.
func loop[R any](ctx context.Context, h *Hunt, next func() (func(context.Context) R, error), done func(R) error) (pending []attempt[R], err error) {
	h.Start = time.Now()
	if h.cfg.Runs == 0 {
		h.end = h.Start.Add(h.cfg.Time)
	}
	ahead := 1
	if h.cfg.Jobs > 1 {
		ahead = 4 * h.cfg.Jobs
	}
	if slices.Contains(h.cfg.Search.Scenarios, scenario.Situations) { // a plan follows from the runs before it, so it is chosen late
		ahead = min(ahead, h.cfg.Jobs+1)
	}
	attempts := make(chan attempt[R], ahead)
	defer close(attempts)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for range parallel.Workers(h.cfg.Jobs) {
		go work(ctx, attempts)
	}
	for chosen := 0; err == nil; {
		for ; len(pending) < ahead && (h.cfg.Runs == 0 || chosen < h.cfg.Runs); chosen++ {
			run, err := next()
			if err != nil {
				return pending, err
			}
			a := attempt[R]{run, make(chan R, 1)}
			pending = append(pending, a)
			attempts <- a
		}
		if len(pending) == 0 {
			break
		}
		select {
		case result, begun := <-pending[0].result:
			if !begun {
				return pending, nil
			}
			pending = pending[1:]
			err = done(result)
		case <-ctx.Done():
			return pending, nil
		case <-h.timeUp():
			return pending, nil
		}
	}
	return pending, err
}
