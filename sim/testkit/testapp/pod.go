package testapp

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// runPod takes its release from a variable or a file.
func (s testService) runPod() {
	inFile, _ := os.ReadFile("release")
	release := os.Getenv("RELEASE") + string(inFile)
	stored, _ := os.ReadFile("data/format")
	fmt.Printf("release %q finds the state of %q\n", release, stored)
	if s.is("strict") && len(stored) > 0 && string(stored) != release {
		log.Fatal("unknown format")
	}
	_ = os.WriteFile("data/format", []byte(release), 0o666)
	var busy atomic.Bool
	assigned := func(is bool) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(context.Context, *kgo.Client, map[string][]int32) { busy.Store(is) }
	}
	cl := fatal(kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.Balancers(kgo.RangeBalancer()),
		kgo.SessionTimeout(20*time.Second), kgo.OnPartitionsAssigned(assigned(true)), kgo.OnPartitionsRevoked(assigned(false))))
	defer cl.Close()
	go func() {
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if q.URL.Path == "/busy" && !busy.Load() || q.URL.Path == "/release-1" && release != "1" {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})))
	}()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, 20).Records()
		for _, order := range orders {
			value := fmt.Appendf(nil, `{"id":%q,"format":"v%s"}`, order.Key, release)
			fatal(0, cl.ProduceSync(context.Background(), &kgo.Record{Topic: "invoices", Key: order.Key, Value: value}).FirstErr())
		}
		_ = cl.CommitRecords(context.Background(), orders...)
	}
}
