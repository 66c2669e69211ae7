//go:build detruntime

package process

import (
	"context"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestALoopThatPollsLetsTimePass(t *testing.T) {
	const wait = 100 * time.Millisecond
	closed := make(chan struct{})
	close(closed)
	var mu sync.Mutex
	for name, over := range map[string]func(ctx context.Context, end time.Time, flag *atomic.Bool) bool{
		"clock":   func(_ context.Context, end time.Time, _ *atomic.Bool) bool { return time.Until(end) <= 0 },
		"context": func(ctx context.Context, _ time.Time, _ *atomic.Bool) bool { return ctx.Err() != nil },
		"yield":   func(_ context.Context, _ time.Time, flag *atomic.Bool) bool { runtime.Gosched(); return flag.Load() },
		"sleep":   func(_ context.Context, _ time.Time, flag *atomic.Bool) bool { time.Sleep(0); return flag.Load() },
		"receive": func(_ context.Context, _ time.Time, flag *atomic.Bool) bool { <-closed; return flag.Load() },
		"select": func(ctx context.Context, _ time.Time, _ *atomic.Bool) bool {
			select {
			case <-ctx.Done():
				return true
			case <-closed:
				return false
			}
		},
		"with a lock": func(_ context.Context, end time.Time, _ *atomic.Bool) bool {
			mu.Lock()
			defer mu.Unlock()
			return time.Now().After(end)
		},
	} {
		inBubble(t, 1, func(t *testing.T) {
			start := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), wait)
			defer cancel()
			var flag atomic.Bool
			time.AfterFunc(wait, func() { flag.Store(true) })
			for !over(ctx, start.Add(wait), &flag) {
			}
			if took := time.Since(start); took < wait || took > wait+time.Millisecond {
				t.Errorf("%s: the loop took %v", name, took)
			}
		})
	}
}

func TestFewPollsTakeNoTime(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		for _, polls := range []int{9000, 9000, 50_000} {
			Uninterrupted(polls > 10_000)
			start := time.Now()
			for range polls {
				if took := time.Since(start); took != 0 {
					t.Fatalf("%d polls take %v", polls, took)
				}
			}
			time.Sleep(1)
		}
	})
}

// The goroutines that start a bubble must wait before it follows the seed. They are late in only a few of many bubbles.
func TestStacksShowWhoWaitsForItsTurn(t *testing.T) {
	stacks := make([]byte, 1<<20)
	for range 2000 {
		inBubble(t, 1, func(t *testing.T) {
			go func() {}()
			if all := string(stacks[:runtime.Stack(stacks, true)]); strings.Count(all, "[queued, synctest bubble") != 1 {
				t.Fatal(all)
			}
		})
	}
}
