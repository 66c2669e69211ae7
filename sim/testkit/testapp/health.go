package testapp

import (
	"context"
	"log"
	"net"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// processed counts the orders of this process.
var processed int

// afterBatch has the habits of services that make progress, and yet never come to rest.
func (s testService) afterBatch(ctx context.Context, cl *kgo.Client, orders []*kgo.Record) {
	if len(orders) == 0 {
		return
	}
	processed += len(orders)
	switch {
	case s.is("exits-once") && slices.ContainsFunc(orders, func(r *kgo.Record) bool { return string(r.Key) == "rec-3" }):
		cl.Close()
		os.Exit(0)
	case s.is("crashes-often"), s.is("crashes-later") && processed > 15:
		cl.Close()
		log.Fatal("out of file descriptors")
	case s.is("leaks") && processed > 2500:
		time.Sleep(24 * time.Hour)
	case s.is("exits-often"):
		cl.Close()
		os.Exit(0)
	case s.is("rejoins-often"):
		cl.ForceRebalance()
	case s.is("stale-commits"):
		partition := kmsg.NewOffsetCommitRequestTopicPartition()
		req := kmsg.NewPtrOffsetCommitRequest()
		req.Group, req.MemberID, req.Generation = "g", "stale", 1
		req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders", Partitions: []kmsg.OffsetCommitRequestTopicPartition{partition}}}
		_, _ = cl.Request(ctx, req) // it ignores the rejection
	}
}

// sendOldCommit sends a version that Kafka 4 rejects, as a client does that never asks for ApiVersions.
func sendOldCommit() {
	broker, _, _ := strings.Cut(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group = 1, "g"
	fatal(fatal(net.Dial("tcp", broker)).Write(kmsg.NewRequestFormatter().AppendRequest(nil, req, 1)))
}

// copyInTransactions copies each order exactly once, unless its instances share one transactional id.
func (s testService) copyInTransactions() {
	id := fatal(os.Hostname())
	if s.is("one-id") {
		id = "the-same"
	}
	session := fatal(kgo.NewGroupTransactSession(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...), kgo.TransactionalID(id),
		kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.SessionTimeout(6*time.Second),
		kgo.HeartbeatInterval(time.Second)))
	defer session.Close()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for seen := map[string]bool{}; ctx.Err() == nil; {
		orders := session.PollRecords(ctx, 20).Records()
		if len(orders) == 0 {
			continue
		}
		fatal(0, session.Begin())
		for _, order := range orders {
			invoices := []*kgo.Record{{Topic: "invoices", Key: order.Key, Value: order.Value}}
			if s.is("doubles-copies") && seen[string(order.Key)] || s.is("doubles-"+string(order.Key)) {
				invoices = append(invoices, new(*invoices[0]))
			}
			seen[string(order.Key)] = true
			fatal(0, session.ProduceSync(context.Background(), invoices...).FirstErr())
		}
		fatal(session.End(context.Background(), kgo.TryCommit))
	}
}
