package bubble

import (
	"cmp"
	"context"
	"errors"
	"time"
)

// Join starts a cluster in the synctest bubble of the caller, and waits until the topics of the plan exist. Unlike with
// Run, the bubble belongs to the test: it may contain several clusters, and the test may call synctest.Wait. No checker
// runs at the end. The caller must call Close before the bubble ends. Config.InOrder has no effect. With go test,
// virtual time stops for good while goroutines of a client wait for a mutex whose owner waits for a response; simrun
// test avoids this.
func Join(cfg Config) (*Cluster, error) {
	w := newWatchdog(cfg.Clock)
	c, err := start(context.Background(), cfg, w)
	if err != nil {
		return nil, err
	}
	c.endWatch = w.runOutside(cmp.Or(cfg.Patience, time.Minute))
	if err := c.awaitTopics(); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Close shuts down a cluster started by [Join], and closes all connections to it. If a violated rule ended the run
// early, Close returns it.
func (c *Cluster) Close() error {
	err := c.Err()
	if errors.Is(err, errClosed) {
		return nil
	}
	c.end()
	c.endWatch()
	return err
}
