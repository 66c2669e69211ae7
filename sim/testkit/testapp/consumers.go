package testapp

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// runBatching drops the rest of a batch: after a malformed record, or after 35 records.
func (s testService) runBatching() {
	cl := s.client()
	for {
		orders := cl.PollFetches(context.Background()).Records()
		for i, order := range orders {
			if s.is("breaks") && !json.Valid(order.Value) || s.is("overflows") && i == 35 {
				break
			}
			if len(order.Value) < 1000 {
				s.process(cl, order)
			}
		}
		_ = cl.CommitRecords(context.Background(), orders...)
	}
}

// runReacting calls the endpoint for each order, and retries.
func (s testService) runReacting() {
	cl, skips := s.client(), false
	for {
		orders := cl.PollRecords(context.Background(), 20).Records()
		for _, order := range orders {
			n := 1
			for ; !skips && !append(s, "checks-status").call(order); n++ {
				fmt.Printf("attempt %d for %s has failed\n", n, order.Key)
				if s.is("tires") && n == 20 || s.is("drops") { // it tires after more than three minutes
					break
				}
				time.Sleep(time.Duration(n) * time.Second)
			}
			skips = s.is("stumbles") && n == 2 // only a fault that ends during the first pause shows this
		}
		_ = cl.CommitRecords(context.Background(), orders...)
	}
}

// withHabit handles records in a way that the first ones do not show.
func (s testService) withHabit(ctx context.Context, cl *kgo.Client) {
	var due time.Time
	for count := 0; ctx.Err() == nil; {
		orders := cl.PollRecords(ctx, 200).Records()
		for _, order := range orders {
			if s.is("seeks-back") && string(order.Key) == seldomID {
				fmt.Println("error: no such account")
				due = time.Now()
				cl.SetOffsets(map[string]map[int32]kgo.EpochOffset{order.Topic: {order.Partition: {Epoch: -1, Offset: order.Offset}}})
				break
			} else if order.Topic == "orders" || !s.is("one-handler") {
				s.process(cl, order)
			}
		}
		if time.Since(due) > time.Second {
			_ = cl.CommitRecords(context.Background(), orders...)
		}
		count += len(orders)
		if s.is("recycles") && count > 300 {
			cl.Close()
			os.Exit(0)
		}
	}
}

// share handles the records of a poll in a share group.
func (s testService) share(cl *kgo.Client, orders []*kgo.Record) {
	if s.is("accept-first") || s.is("seldom") && isSeldom(orders) {
		cl.MarkAcks(kgo.AckAccept, orders...)
		_ = cl.FlushAcks(context.Background())
	}
	for _, order := range orders {
		switch poison := string(order.Key) == "rec-7"; {
		case poison && s.is("reject"):
			order.Ack(kgo.AckReject)
		case poison && s.is("release"):
			order.Ack(kgo.AckRelease)
		default:
			s.process(cl, order)
		}
	}
	cl.MarkAcks(kgo.AckAccept)
	_ = cl.FlushAcks(context.Background())
}

// seldomID comes after the first kills of the quick list. Their later ones meet larger batches.
const seldomID = "rec-53"

func isSeldom(orders []*kgo.Record) bool {
	return len(orders) == 1 && string(orders[0].Key) == seldomID
}

// seldom makes its mistake only for one record.
func (s testService) seldom(cl *kgo.Client, orders []*kgo.Record) {
	ctx, isWrong := context.Background(), isSeldom(orders)
	switch {
	case isWrong && s.is("keyed"):
		s = testService{"call"}
	case isWrong && s.is("unflushed"):
		for _, order := range orders {
			go s.process(cl, order)
		}
		time.Sleep(time.Millisecond)
		_ = cl.CommitRecords(ctx, orders...)
		return
	case isWrong:
		_ = cl.CommitRecords(ctx, orders...)
	}
	for _, order := range orders {
		s.process(cl, order)
	}
	_ = cl.CommitRecords(ctx, orders...)
}
