package serve

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/engine/kafka"
)

const (
	// startLimit is the time limit for Start until all brokers serve. Recovery of large logs after a
	// crash may take long.
	startLimit = 2 * time.Minute
	readyPoll  = time.Millisecond
)

// ErrEnded is wrapped in Start's error if a broker started and then exited. The Config itself was valid in that case.
var ErrEnded = errors.New("stopped before it was ready")

// poll waits until check lists nothing that is missing, or returns an error.
func (c *Cluster) poll(ctx context.Context, check func() (missing []string, err error)) error {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	tick := time.NewTicker(readyPoll)
	defer tick.Stop()
	for {
		behind, err := check()
		if err != nil || len(behind) == 0 {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return fmt.Errorf("start was canceled: %w", ctx.Err())
			}
			return fmt.Errorf("the cluster is not ready after %s: %s", startLimit, strings.Join(behind, "; "))
		}
	}
}

// inSyncLimit is the time for which Start waits for replicas to catch up.
const inSyncLimit = 10 * time.Second

// open lets clients connect. After a restart each ISR has one replica, and a producer would get
// NOT_ENOUGH_REPLICAS. So open also waits until the other replicas are in sync. If brokers have a
// private listener, clients connect after this wait. Otherwise they connect before it, because
// followers fetch through a listener for clients.
func (c *Cluster) open(ctx context.Context) {
	if c.opened == nil {
		return
	}
	p := c.nodes[0]
	if slices.ContainsFunc(p.more, func(l *endpoint) bool { return l.private }) {
		defer close(c.opened)
	} else {
		close(c.opened)
	}
	if c.cfg.catchesUp {
		ctx, cancel := context.WithTimeout(ctx, inSyncLimit)
		defer cancel()
		_ = c.poll(ctx, c.notInSync) // the cluster serves also if a replica needs longer
	}
}

// notInSync returns a topic with an ISR that lacks a replica that could be in it.
func (c *Cluster) notInSync() (missing []string, err error) {
	for _, id := range c.IDs() {
		err := c.ask(id, func(b *kafka.Broker) {
			im := b.Image()
			for _, t := range im.Topics() {
				for _, p := range t.Partitions {
					lags := func(r int32) bool {
						return !slices.Contains(p.ISR, r) && im.Broker(r).Active() && im.Broker(r).DirOnline(p)
					}
					if p.Leader >= 0 && slices.ContainsFunc(p.Replicas, lags) {
						missing = []string{t.Name}
						return
					}
				}
			}
		})
		if err != nil || missing != nil {
			return missing, err
		}
	}
	return nil, nil
}

// notReady lists the brokers that do not serve, or do not have the current registrations of all
// others in their metadata. It returns an error if a broker has ended.
func (c *Cluster) notReady() (missing []string, err error) {
	ids := c.IDs()
	epochs := make([][]int64, len(ids)) // of the active brokers, in the metadata of each broker
	for k, id := range ids {
		state := kafka.NotRunning
		err := c.ask(id, func(b *kafka.Broker) {
			state = b.State()
			for _, other := range b.Image().Brokers() {
				if slices.Contains(ids, other.ID) && other.Active() {
					epochs[k] = append(epochs[k], other.Epoch)
				}
			}
		})
		switch {
		case err != nil:
			return nil, err
		case state != kafka.Running:
			missing = append(missing, fmt.Sprintf("broker %d is %v", id, state))
		case len(epochs[k]) < c.cfg.Brokers:
			missing = append(missing, fmt.Sprintf("in the metadata of broker %d only %d of %d brokers are ready", id, len(epochs[k]), c.cfg.Brokers))
		case !slices.Equal(epochs[k], epochs[0]):
			missing = append(missing, fmt.Sprintf("brokers %d and %d have different registrations in their metadata", ids[0], id))
		}
	}
	return missing, nil
}

func (c *Cluster) whyEnded(id int32) error {
	if err := c.Wait(id); err != nil {
		return err
	}
	return errors.New("it stopped without an error")
}
