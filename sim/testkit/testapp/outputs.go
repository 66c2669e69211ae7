package testapp

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// runPicking writes a pick for each item of an order. Its words add rare orders with fewer items, and ways to lose or repeat some.
func (s testService) runPicking() {
	cl := fatal(kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.ProducerLinger(0), kgo.SessionTimeout(6*time.Second), kgo.RebalanceTimeout(20*time.Second),
		kgo.HeartbeatInterval(time.Second), kgo.AdjustFetchOffsetsFn(s.adjustOffsets), kgo.WithHooks(&fetchedUpTo),
		kgo.OnPartitionsRevoked(markRevoked)))
	defer cl.CloseAllowingRebalance()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	most := 1
	if s.is("drains") {
		most = 0
	}
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, most).Records()
		var late []*kgo.Record
		for _, order := range orders {
			if s.is("abandons") && !json.Valid(order.Value) {
				break
			}
			if s.is("requeues") && !json.Valid(order.Value) { // once
				if len(order.Headers) == 0 {
					s.write(cl, &kgo.Record{Topic: order.Topic, Key: order.Key, Value: order.Value, Headers: []kgo.RecordHeader{{Key: "attempt"}}})
				}
				continue
			}
			if s.is("remembers") && !remember(order) {
				continue
			}
			for i, out := range s.picks(order) {
				if s.is("commits-between") && i > 0 || out.Topic == "dead" && s.is("audits-late") {
					late = append(late, out)
				} else {
					s.write(cl, out)
				}
			}
		}
		if s.is("stays-revoked") {
			orders = slices.DeleteFunc(orders, func(r *kgo.Record) bool { _, was := revoked.Load(r.Partition); return was })
		}
		if !s.is("never-commits") {
			_ = cl.CommitRecords(context.Background(), orders...) // they come again
		}
		for _, out := range late {
			s.write(cl, out)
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

// revoked has the partitions that this process has ever given up.
var revoked sync.Map

func markRevoked(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
	for _, p := range partitions["orders"] {
		revoked.Store(p, true)
	}
}

// fetchedUpTo has the end of the last fetch of each partition, which the client may have discarded at a revocation.
var fetchedUpTo positions

type positions struct{ sync.Map }

// OnFetchRecordBuffered implements kgo.HookFetchRecordBuffered.
func (p *positions) OnFetchRecordBuffered(r *kgo.Record) { p.Store(r.Partition, r.Offset+1) }

func (s testService) adjustOffsets(_ context.Context, offsets map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
	for partition, o := range offsets["orders"] { // unordered: each is changed by itself
		if at := o.EpochOffset().Offset; s.is("rewinds") && at > 0 {
			offsets["orders"][partition] = kgo.NewOffset().At(at - 1)
		}
		if end, ok := fetchedUpTo.Load(partition); ok && s.is("keeps-position") {
			offsets["orders"][partition] = kgo.NewOffset().At(end.(int64))
		}
	}
	return offsets, nil
}

// announced has the customers that this process has seen.
var announced = map[int]bool{}

func (s testService) picks(order *kgo.Record) (list []*kgo.Record) {
	number, _ := strconv.Atoi(strings.TrimPrefix(string(order.Key), "rec-"))
	items := []string{"bolt", "nut", "washer"}
	switch {
	case s.is("single"):
		items = items[:1]
	case s.is("rarely-fewer") && number > 45 && number%7 == 0, os.Getenv("RELEASE") == "2":
		items = items[:2]
	case s.is("declines-late") && time.Since(order.Timestamp) > 3*time.Second:
		items = []string{"declined"}
	case s.is("hurries") && time.Since(order.Timestamp) > 3*time.Second:
		items = items[2:]
	}
	for _, item := range items {
		value := fmt.Sprintf(`{"order":%q,"item":%q,"at":%d}`, order.Key, item, time.Now().UnixNano())
		list = append(list, &kgo.Record{Topic: "invoices", Key: order.Key, Value: []byte(value)})
	}
	if customer := number % 25; s.is("announces") && !announced[customer] {
		announced[customer] = true
		list = append(list, &kgo.Record{Topic: "invoices", Key: order.Key, Value: []byte("welcome")})
	}
	if s.is("doubles") {
		list = append(list, &kgo.Record{Topic: "invoices", Key: order.Key, Value: list[0].Value})
	}
	if s.is("audits-late") {
		list = append(list, &kgo.Record{Topic: "dead", Key: order.Key})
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
