package clients

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// poll marks each batch after its work.
func (a app) poll(ctx context.Context, topic string, work func(*kgo.Client, *kgo.Record) error, opts ...kgo.Opt) error {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(a.Addrs()...), kgo.ConsumerGroup("app"), kgo.ConsumeTopics(topic), kgo.AutoCommitMarks())...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		batch := cl.PollRecords(ctx, 20).Records()
		for _, r := range batch {
			err = work(cl, r)
			if err != nil {
				return err
			}
		}
		cl.MarkCommitRecords(batch...)
	}
	return nil
}

// The service pauses while its database fails, and resumes only if the first retry succeeds.
func (a app) staysPaused(ctx context.Context) error {
	return a.poll(ctx, "orders", func(cl *kgo.Client, r *kgo.Record) error {
		err := a.store(ctx, r.Value)
		for retry := 1; err != nil && ctx.Err() == nil; retry++ {
			cl.PauseFetchTopics("orders")
			time.Sleep(time.Second)
			err = a.store(ctx, r.Value)
			if err == nil && (retry == 1 || !a.wrong) {
				cl.ResumeFetchTopics("orders")
			}
		}
		return err
	})
}

// A revocation cancels the work on a record, which is then marked with its batch.
func (a app) revokedBatchIsMarked(ctx context.Context) error {
	var revocations atomic.Int64
	return a.poll(ctx, "orders", func(_ *kgo.Client, r *kgo.Record) error {
		before := revocations.Load()
		time.Sleep(200 * time.Millisecond)
		if a.wrong && revocations.Load() != before {
			return nil
		}
		return a.store(ctx, r.Value)
	}, kgo.OnPartitionsRevoked(func(context.Context, *kgo.Client, map[string][]int32) { revocations.Add(1) }))
}

// One half of the service writes bills in transactions. The other one stores them, by default also those that a crash aborts.
func (a app) readsUncommitted(ctx context.Context) error {
	level := kgo.ReadCommitted()
	if a.wrong {
		level = kgo.ReadUncommitted()
	}
	ended := make(chan error, 2)
	go func() { ended <- a.writeBills(ctx) }()
	go func() {
		ended <- a.poll(ctx, "bills", func(_ *kgo.Client, r *kgo.Record) error { return a.store(ctx, r.Value) }, kgo.FetchIsolationLevel(level))
	}()
	return <-ended
}

func (a app) writeBills(ctx context.Context) error {
	s, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(a.Addrs()...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.TransactionalID(a.name))
	if err != nil {
		return err
	}
	defer s.Close()
	for ctx.Err() == nil && err == nil {
		var bills []*kgo.Record
		for _, r := range s.PollFetches(ctx).Records() {
			bills = append(bills, &kgo.Record{Topic: "bills", Value: fmt.Appendf(nil, "%.20s, billed at %v", r.Value, a.Now())})
		}
		err = s.Begin()
		if err == nil {
			sent := s.ProduceSync(ctx, bills...)
			_, err = s.End(ctx, sent.FirstErr() == nil)
		}
	}
	return err
}

// The key and the row need one transaction.
func (a app) keyBeforeWork(ctx context.Context) error {
	return a.poll(ctx, "orders", func(_ *kgo.Client, r *kgo.Record) error {
		if !a.wrong {
			return a.store(ctx, r.Value)
		}
		seen, err := a.markSeen(ctx, r.Value)
		if seen || err != nil {
			return err
		}
		return a.store(ctx, r.Value)
	})
}
