// This service has the bugs that its arguments name. Stored baselines quote its lines, so don't reword them.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log"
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

func is(word string) bool { return slices.Contains(os.Args, word) }

func main() {
	opts := []kgo.Opt{kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.SessionTimeout(10 * time.Second)}
	if is("latest") {
		opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	}
	c, err := kgo.NewClient(opts...)
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for ctx.Err() == nil {
		orders := c.PollRecords(ctx, 20).Records()
		if is("early") {
			c.CommitRecords(context.Background(), orders...)
		}
		if is("reversed") && len(orders) == 20 {
			once.Do(func() { slices.Reverse(orders) })
		}
		for _, m := range orders {
			if is("buffer") {
				time.AfterFunc(time.Second, func() { work(context.Background(), c, m) })
			} else if !work(ctx, c, m) {
				return
			}
		}
		if !is("early") {
			commit(c, orders)
		}
	}
}

func commit(c *kgo.Client, orders []*kgo.Record) {
	var done []*kgo.Record
	for _, m := range orders {
		own := *m
		if is("off-by-one") {
			own.Offset++
		}
		done = append(done, &own)
	}
	c.CommitRecords(context.Background(), done...)
}

// work retries until it succeeds, or until the service must stop.
func work(ctx context.Context, c *kgo.Client, m *kgo.Record) bool {
	out := &kgo.Record{Topic: "invoices", Key: m.Key, Value: m.Value}
	if is("sums") {
		out.Value = addUp(m)
	}
	for {
		var err error
		if is("calls") {
			err = charge(m)
		} else if len(m.Value) < 900_000 {
			err = c.ProduceSync(context.Background(), &kgo.Record{Topic: out.Topic, Key: out.Key, Value: out.Value}).FirstErr()
		}
		if err == nil || is("drops") {
			return true
		} else if ctx.Err() != nil {
			return false
		}
		time.Sleep(time.Second)
	}
}

var once sync.Once

var throttled map[string]int

func charge(m *kgo.Record) error {
	r, err := http.Post(os.Getenv("ENDPOINT_URL")+"/charge", "text/plain", bytes.NewReader(m.Value))
	if err != nil {
		return err
	}
	r.Body.Close()
	if r.StatusCode == http.StatusTooManyRequests && is("panics") {
		throttled[r.Status]++
	}
	if r.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", r.StatusCode)
	}
	return nil
}

// addUp counts a redelivered order twice.
func addUp(m *kgo.Record) []byte {
	var total, order struct {
		Cents int `json:"cents"`
	}
	file := "data/" + string(m.Key)
	text, _ := os.ReadFile(file)
	json.Unmarshal(text, &total)
	json.Unmarshal(m.Value, &order)
	total.Cents += order.Cents
	text, _ = json.Marshal(total)
	os.WriteFile(file, text, 0o666)
	return text
}
