package parallel

import (
	"context"
	"runtime"
	"sync"
)

// Workers returns the number of runs in progress for --jobs. More runs than processors would only need more
// memory. With two, a long run does not hold up the others.
func Workers(jobs int) int { return min(jobs, max(2, runtime.GOMAXPROCS(0))) }

// runAhead is how many calls of InOrder, for each job, can begin before the result of the earliest
// one is there. It bounds the memory for results that wait for an earlier one.
const runAhead = 16

// InOrder calls work n times, with up to the given number of jobs at the same time, and
// reports the results in order. When the context ends, it reports the results before the
// first missing one and returns false.
func InOrder[T any](ctx context.Context, n, jobs int, work func(i int) T, report func(T)) bool {
	type call struct {
		i      int
		result chan T
	}
	jobs = min(Workers(jobs), n)
	next, begun := make(chan call), make(chan call, runAhead*jobs) // begun: in order
	for range jobs {
		go func() {
			for c := range next {
				c.result <- work(c.i)
			}
		}()
	}
	go func() {
		defer close(next)
		defer close(begun)
		for i := 0; i < n && ctx.Err() == nil; i++ {
			c := call{i, make(chan T, 1)}
			for _, to := range []chan call{begun, next} {
				select {
				case to <- c:
				case <-ctx.Done():
					return
				}
			}
		}
	}()
	reported := 0
	for c := range begun {
		select {
		case r := <-c.result:
			report(r)
			reported++
			continue
		case <-ctx.Done():
		}
		select {
		case r := <-c.result:
			report(r)
			reported++
		default:
			return false
		}
	}
	return reported == n
}

// Each calls f for 0 to n-1, each in its own goroutine, if there is more than one processor.
func Each(n int, f func(int)) {
	if runtime.GOMAXPROCS(0) == 1 {
		for i := range n {
			f(i)
		}
		return
	}
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { f(i) })
	}
	all.Wait()
}
