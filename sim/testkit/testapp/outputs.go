package testapp

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// runPicking writes a pick for each item of an order. Its words add ways to lose or repeat some.
func (s testService) runPicking() {
	cl := fatal(kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.ProducerLinger(0), kgo.SessionTimeout(6*time.Second), kgo.RebalanceTimeout(20*time.Second),
		kgo.HeartbeatInterval(time.Second), kgo.AdjustFetchOffsetsFn(s.adjustOffsets), kgo.WithHooks(&fetchedUpTo)))
	defer cl.CloseAllowingRebalance()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	most := 1
	if s.is("drains") {
		most = 0
	}
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, most).Records()
		for _, order := range orders {
			if s.is("remembers") && !remember(order) {
				continue
			}
			for _, out := range s.picks(order) {
				s.write(cl, out)
			}
		}
		if !s.is("never-commits") {
			_ = cl.CommitRecords(context.Background(), orders...) // they come again
		}
		cl.AllowRebalance()
	}
}

// remember reports whether an order is not among the last 100, which a file keeps.
func remember(order *kgo.Record) (isNew bool) {
	text, _ := os.ReadFile("data/seen") // there is none at first
	seen := strings.Fields(string(text))
	if slices.Contains(seen[max(len(seen)-100, 0):], string(order.Key)) {
		return false
	}
	fatal(0, os.WriteFile("data/seen", fmt.Appendln(text, string(order.Key)), 0o666))
	return true
}

// fetchedUpTo has the end of the last fetch of each partition, which the client may have discarded at a revocation.
var fetchedUpTo positions

type positions struct{ sync.Map }

// OnFetchRecordBuffered implements kgo.HookFetchRecordBuffered.
func (p *positions) OnFetchRecordBuffered(r *kgo.Record) { p.Store(r.Partition, r.Offset+1) }

func (s testService) adjustOffsets(_ context.Context, offsets map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
	for partition := range offsets["orders"] { // unordered: each is changed by itself
		if end, ok := fetchedUpTo.Load(partition); ok && s.is("keeps-position") {
			offsets["orders"][partition] = kgo.NewOffset().At(end.(int64))
		}
	}
	return offsets, nil
}

func (s testService) picks(order *kgo.Record) (list []*kgo.Record) {
	items := []string{"bolt", "nut", "washer"}
	if s.is("single") {
		items = items[:1]
	} else if os.Getenv("RELEASE") == "2" {
		items = items[:2]
	}
	for _, item := range items {
		value := fmt.Sprintf(`{"order":%q,"item":%q,"at":%d}`, order.Key, item, time.Now().UnixNano())
		list = append(list, &kgo.Record{Topic: "invoices", Key: order.Key, Value: []byte(value)})
	}
	return list
}

func (s testService) write(cl *kgo.Client, out *kgo.Record) {
	if !s.is("call") {
		fatal(0, cl.ProduceSync(context.Background(), out).FirstErr())
		return
	}
	resp := fatal(http.Post(os.Getenv("ENDPOINT_URL")+"/pick", "application/json", strings.NewReader(string(out.Value))))
	_ = resp.Body.Close()
}
