// Package bookings books each transfer in the accounts of a bank. Kafka may deliver a transfer again, so a table
// has the transfers that are booked.
package bookings

import (
	"context"
	"log"
	"net"

	"github.com/twmb/franz-go/pkg/kgo"

	"example.com/services/database"
)

// Config is what the service needs.
type Config struct {
	Brokers []string
	Dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	DB      *database.DB
}

// Run books transfers until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(cfg.Brokers...),
		kgo.Dialer(cfg.Dial),
		kgo.ConsumerGroup("bookings"),
		kgo.ConsumeTopics("transfers"),
		kgo.DisableAutoCommit(),
	)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		transfers := cl.PollRecords(ctx, 20).Records()
		for _, transfer := range transfers {
			if err := book(ctx, cfg.DB, string(transfer.Value)); err != nil {
				return err
			}
		}
		if err := cl.CommitRecords(ctx, transfers...); err != nil {
			log.Print(err) // as in a rebalance; a later commit covers these records, or they come again
		}
	}
	return nil
}

// book books a transfer, unless this was done before.
func book(ctx context.Context, db *database.DB, transfer string) error {
	done, err := db.Has(ctx, "done", transfer)
	if done || err != nil {
		return err
	}
	return db.Insert(ctx, database.Row{Table: "accounts", ID: transfer}, database.Row{Table: "done", ID: transfer})
}
