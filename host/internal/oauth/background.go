package oauth

import (
	"context"
	"sync"
	"time"
)

// background is a goroutine that runs until Close.
type background struct {
	cancel context.CancelFunc // nil: not started
	done   sync.WaitGroup
}

func (b *background) run(f func(ctx context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	b.cancel = cancel
	b.done.Go(func() { f(ctx) })
}

// Close implements Service.
func (b *background) Close() {
	if b.cancel != nil {
		b.cancel()
	}
	b.done.Wait()
}

// sleep waits for a duration. It returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
