//go:build detruntime

package bubble_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/bubble"
	"trial/sim/cluster"
	"trial/sim/testkit/sweep"
)

// With the deterministic runtime, a second run in one process must also be the same in all processes.
func init() { stormRuns = 2 }

// Three unmodified members of a group with default settings are killed and paused while records arrive. Each
// record must be read. TestOneSeedIsOneRunInEveryProcess compares the logged hashes.
func TestMembersOfAGroupAreKilledAndPaused(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 1, 1) {
		trace := fnv.New64a()
		p := quick(t, seed)
		p.Topics[0].Partitions = 6
		// The group can stand still for minutes, so retention must not delete what it has not read.
		p.Topics[0].Configs = slices.DeleteFunc(p.Topics[0].Configs, func(s cluster.Setting) bool { return strings.HasPrefix(s.Key, "retention.") })
		res := bubble.Run(t, bubble.Config{Plan: p}, func(t *testing.T, c *bubble.Cluster) {
			rng := rand.New(rand.NewPCG(seed, 1))
			seen := map[uint64]int{}
			c.Service("member", 3, func(ctx context.Context, m *bubble.Machine) error {
				cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"),
					kgo.ConsumeTopics("t"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
				if err != nil {
					return err
				}
				defer cl.Close()
				for ctx.Err() == nil {
					cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
						seen[binary.BigEndian.Uint64(r.Value)]++
						fmt.Fprintln(trace, c.Now(), m.Name(), r.Partition, r.Offset)
					})
				}
				return nil
			})
			in := newClient(t, c, kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
			defer in.Close()
			sent := uint64(0)
			for next := c.Now() + 20*time.Second; c.Now() < 3*time.Minute; sent++ {
				if err := in.ProduceSync(c.Context(), &kgo.Record{Value: binary.BigEndian.AppendUint64(nil, sent)}).FirstErr(); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Duration(rng.Int64N(int64(200 * time.Millisecond))))
				if c.Now() > next {
					fault := []string{"kill member-%d for 2s", "pause member-%d for 8s"}[rng.IntN(2)]
					if err := c.Strike(fmt.Sprintf(fault, 1+rng.IntN(3))); err != nil {
						t.Log(err) // it is down already
					}
					next += time.Duration(5+rng.IntN(15)) * time.Second
				}
			}
			for range 120 {
				if time.Sleep(time.Second); uint64(len(seen)) == sent {
					break
				}
			}
			if uint64(len(seen)) != sent {
				t.Errorf("seed %d: %d of %d records were read", seed, len(seen), sent)
			}
		})
		if res.Verdict != cluster.Pass {
			t.Error(res.Sentence())
		}
		t.Logf("hashes of two runs: %016x %016x", res.Hash, trace.Sum64())
	}
}
