package serve

import (
	"context"
	"time"
)

// TB is the part of testing.TB that StartTest needs.
type TB interface {
	Helper()
	Fatalf(format string, args ...any)
	Cleanup(func())
}

// testStopLimit is the time limit for the clean shutdown at the end of a test.
const testStopLimit = 30 * time.Second

// StartTest starts a cluster and stops it when the test ends. It fails the test if the cluster doesn't start. With
// Config.Data, the brokers shut down gracefully, so that other tests can use the directory as Config.From. Otherwise
// they are killed, which is faster.
func StartTest(t TB, cfg Config) *Cluster {
	t.Helper()
	c, err := Start(context.Background(), cfg)
	if err != nil {
		t.Fatalf("serve: %v", err)
		return nil
	}
	t.Cleanup(func() {
		if c.data.temporary != "" {
			c.KillAll()
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), testStopLimit)
		defer cancel()
		_ = c.Stop(ctx) // a test may leave the quorum without a majority; Stop then kills the brokers
	})
	return c
}
