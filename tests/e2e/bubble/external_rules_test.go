//go:build detruntime

package bubble_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/checks"
	"trial/clock"
	"trial/sim/bubble"
	"trial/sim/cluster"
	"trial/sim/testkit/sweep"
)

// Correct clients of every kind violate no rule, whatever the faults lose and whatever removes their records.
// franz-go holds a mutex while it waits for a producer id, which stops the time of Go's own runtime. So tests/detection/gotests
// builds and runs this test.
func TestRulesForExternalClientsAcceptCorrectRuns(t *testing.T) {
	scenarios := []string{"elections", "power", "compaction", "disks", "mixed", "blackouts"}
	for _, seed := range sweep.Seeds(t, 0, 30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, err := bubble.Draw(seed+1, cluster.Options{Scenario: scenarios[seed%6], Mode: cluster.Unbounded, For: 20 * clock.Second})
			if err != nil {
				t.Fatal(err)
			}
			res := bubble.Run(t, bubble.Config{Plan: p}, func(t *testing.T, c *bubble.Cluster) {
				ctx, stop := context.WithTimeout(c.Context(), 25*time.Second)
				defer stop()
				var all sync.WaitGroup
				defer all.Wait()
				every := func(d time.Duration, f func(cl *kgo.Client, i int), opts ...kgo.Opt) {
					cl := newClient(t, c, append(opts, kgo.DefaultProduceTopic(p.Topics[0].Name), kgo.MetadataMinAge(100*time.Millisecond))...)
					all.Go(func() { <-ctx.Done(); cl.Close() })
					all.Go(func() {
						for i := 0; ctx.Err() == nil; i++ {
							time.Sleep(d)
							f(cl, i)
						}
					})
				}
				send := func(cl *kgo.Client, i int) { // many records are equal
					cl.Produce(ctx, &kgo.Record{Key: fmt.Append(nil, i%5), Value: fmt.Append(nil, i%40)}, nil)
				}
				poll := func(cl *kgo.Client, _ int) { cl.PollFetches(ctx) }
				const often = 100 * time.Millisecond
				every(often, send)
				for _, acks := range []kgo.Acks{kgo.NoAck(), kgo.LeaderAck(), kgo.AllISRAcks()} {
					every(often, send, kgo.RequiredAcks(acks), kgo.DisableIdempotentWrite(), kgo.MaxProduceRequestsInflightPerBroker(3))
				}
				every(often, poll, kgo.ConsumeTopics(p.Topics[0].Name))
				every(often, poll, kgo.ConsumeTopics(p.Topics[0].Name), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
				every(5*often, func(cl *kgo.Client, i int) {
					if cl.BeginTransaction() == nil {
						_ = cl.ProduceSync(ctx, &kgo.Record{Key: []byte("k"), Value: fmt.Append(nil, i)})
					}
					_ = cl.EndTransaction(ctx, i%3 > 0)
				}, kgo.TransactionalID("x"))
				every(6*time.Second, func(cl *kgo.Client, i int) {
					admin := kadm.NewClient(cl)
					if ends, err := admin.ListEndOffsets(ctx, p.Topics[0].Name); err == nil && i == 0 {
						_, _ = admin.DeleteRecords(ctx, ends.Offsets())
					}
					_, _ = admin.DeleteTopic(ctx, "again")
					_, _ = admin.CreateTopic(ctx, 1, 2, nil, "again")
					cl.Produce(ctx, &kgo.Record{Topic: "again", Key: []byte("k"), Value: fmt.Append(nil, i)}, nil)
				})
			})
			i := slices.IndexFunc(res.Evaluations, func(e checks.Evaluation) bool { return e.Rule == "L3" })
			t.Logf("%v: L3 checked %d records; allowed losses: %d", res.Verdict, res.Evaluations[i].Evaluated, len(res.Ledger))
		})
	}
}
