package kfake

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"trial/clock"
	"trial/host/serve"
	"trial/internal/text/traceback"
	"trial/sim/bubble"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// brokers are the brokers of a cluster: simulated ones in a synctest bubble, and real ones elsewhere.
type brokers interface {
	// Addrs returns the advertised addresses, in the order of the ids, which start at 1.
	Addrs() []string
	DialContext(ctx context.Context, network, addr string) (net.Conn, error)
	stop(ctx context.Context, id int32) error
	start(id int32) error
	close() error
}

// inBubble reports whether the caller runs in a synctest bubble. Package synctest has no function for this, but the
// first line of a stack names the bubble.
func inBubble() bool { return traceback.Current().Bubble() != 0 }

type simulated struct{ *bubble.Cluster }

// placeholder is a topic of a cluster without seeded topics, because a plan needs one. It is deleted at the start.
const placeholder = "kfake-placeholder"

func simulate(c *config) (*simulated, error) {
	if c.dataDir != "" {
		return nil, errors.New("kfake: DataDir: disks are simulated in a synctest bubble; use DataDir outside of a bubble only")
	}
	p := plan.Plan{
		Seed: 1, Scenario: "calm", Mode: plan.Unbounded, For: plan.MaxFor, Brokers: int32(c.brokers), KRaft: 1, Txn: 2, ELR: true,
		Net:  plan.Net{Latency: 100 * clock.Microsecond, BytesPerMs: 1_000_000, TCPTimeout: 30 * clock.Second},
		Disk: plan.Disk{Latency: 10 * clock.Microsecond, Sync: 100 * clock.Microsecond, BytesPerMs: 1_000_000},
	}
	for _, name := range slices.Sorted(maps.Keys(c.settings)) {
		p.Set(name, c.settings[name])
	}
	partitions := c.seeded()
	if len(partitions) == 0 {
		partitions = map[string]int32{placeholder: 1}
	}
	for _, name := range slices.Sorted(maps.Keys(partitions)) {
		p.Topics = append(p.Topics, plan.Topic{Name: name, Partitions: partitions[name], Replicas: int32(min(3, c.brokers))})
	}
	sim, err := bubble.Join(bubble.Config{Plan: p, Limit: longestTest, Options: run.RunOptions{Screened: true}})
	if err != nil {
		return nil, fmt.Errorf("kfake: %w", err)
	}
	return &simulated{sim}, sim.Do(func(s *run.Stage) { run.Park(s, 0) })
}

// longestTest is the virtual time after which a test counts as stuck.
const longestTest = 24 * time.Hour

func (s *simulated) stop(_ context.Context, id int32) error {
	return s.Strike(fmt.Sprintf("stop n%d for %dh", id, longestTest/time.Hour))
}

func (s *simulated) start(id int32) error { return s.Start(fmt.Sprintf("n%d", id)) }
func (s *simulated) close() error         { return s.Close() }

type served struct {
	*serve.Cluster
	net.Dialer
}

func startServed(ctx context.Context, c *config) (*served, error) {
	cl, err := serve.Start(ctx, serve.Config{Brokers: c.brokers, Data: c.dataDir, Settings: c.settings})
	if err != nil {
		return nil, fmt.Errorf("kfake: %w", err)
	}
	return &served{Cluster: cl}, nil
}

func (s *served) stop(ctx context.Context, id int32) error { return s.StopNode(ctx, id) }
func (s *served) start(id int32) error                     { return s.StartNode(id) }

func (s *served) close() error {
	s.KillAll()
	return nil
}

// seeded returns the topics of SeedTopics with their partitions.
func (c *config) seeded() map[string]int32 {
	topics := map[string]int32{}
	for _, t := range c.topics {
		for _, name := range t.names {
			topics[name] = t.partitions
			if t.partitions < 1 {
				topics[name] = int32(c.partitions)
			}
		}
	}
	return topics
}
