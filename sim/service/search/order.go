package search

import (
	"context"
	"iter"
	"sync"
	"sync/atomic"

	"trial/internal/data/xslices"
)

// each runs attempts side by side until one ends the search, and calls add in their order. It returns how many of the first ones
// have ended, or are deselected.
func (s *Search) each(ctx context.Context, attempts []Attempt, add func(*Outcome)) (ended int) {
	turns := xslices.Map(attempts, func(Attempt) chan struct{} { return make(chan struct{}) })
	work := func(ctx context.Context, i int) *Outcome {
		a := attempts[i]
		a.earlier = s.sightingsAt(ctx, turns[i])
		return s.Confirmed(ctx, a)
	}
	isLast := func(o *Outcome) bool { return o.Failed() && !o.WarnsOnly() && !s.goesOn(o) }
	for i, await := range inOrder(ctx, s.Jobs, len(attempts), work, isLast) {
		close(turns[i])
		var o *Outcome
		run := func() {
			o = await()
			next := s.after(ctx, o)
			if next == nil || !isLast(next) { // a report that ends the search has only its failure
				add(o)
			}
			if next != nil {
				add(next)
			}
		}
		s.Observer.Frame(attempts[i], run)
		if o == nil && s.Jobs > 1 { // it has begun, and its failure must not get lost
			run()
		}
		if o == nil {
			s.Deselected++
		} else if o.Result == Interrupted {
			continue
		}
		s.noteEnded(attempts[i])
		if ended == i {
			ended++
		}
		if s.Then != nil && s.hasFailed() {
			break
		}
	}
	return ended
}

// after returns the failure that Plan.Then has found after a run, or nil.
func (s *Search) after(ctx context.Context, o *Outcome) *Outcome {
	if s.Then == nil || o.Result != Pass {
		return nil
	}
	if a, found := s.Then(o); found {
		if next := s.Confirmed(ctx, a); next.Result == Fail || next.Result == Fatal {
			return next
		}
	}
	return nil
}

// inOrder calls work for 0 to n-1, and yields the functions that wait for the outcomes. It ends with the first one for which isLast
// is true, whichever has ended first. After the end of ctx it yields those that have begun. With one job such a function does the work.
func inOrder(ctx context.Context, jobs, n int, work func(context.Context, int) *Outcome, isLast func(*Outcome) bool) iter.Seq2[int, func() *Outcome] {
	return func(yield func(int, func() *Outcome) bool) {
		ctx, cancel := context.WithCancel(ctx)
		var all sync.WaitGroup
		defer all.Wait() // no program outlives the loop
		defer cancel()
		var begun <-chan chan *Outcome
		if jobs > 1 {
			begun = ahead(ctx, &all, jobs, n, work, isLast)
		}
		for i, last := 0, false; i < n && !last; i++ {
			run, hasBegun := func() *Outcome { return work(ctx, i) }, ctx.Err() == nil
			if jobs > 1 {
				result := <-begun
				run, hasBegun = func() *Outcome { return <-result }, result != nil
			}
			if !hasBegun {
				return
			}
			more := yield(i, func() *Outcome {
				o := run()
				last = isLast(o)
				return o
			})
			last = last || !more
		}
	}
}

// ahead does the work of inOrder in goroutines of a group. It sends a channel for the outcome of each run that begins.
func ahead(ctx context.Context, all *sync.WaitGroup, jobs, n int, work func(context.Context, int) *Outcome, isLast func(*Outcome) bool) <-chan chan *Outcome {
	begun, slots := make(chan chan *Outcome, n), make(chan struct{}, jobs)
	var needless atomic.Bool // later runs cannot matter
	all.Go(func() {
		defer close(begun)
		for i := range n {
			slots <- struct{}{}
			if needless.Load() || ctx.Err() != nil {
				return
			}
			result := make(chan *Outcome, 1)
			begun <- result
			all.Go(func() {
				o := work(ctx, i)
				if isLast(o) {
					needless.Store(true)
				}
				result <- o
				<-slots
			})
		}
	})
	return begun
}
