// Package register checks that a service on franz-go is linearizable.
package register

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/linear"
	"trial/sim/simtest"
)

// serve keeps one value in a topic. A request with a body writes it, and one without reads it. Each request waits until its own
// record has come back, unless reads may be stale.
func serve(ctx context.Context, brokers []string, staleReads bool) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumeTopics("values"), kgo.DefaultProduceTopic("values"))
	if err != nil {
		return err
	}
	defer cl.Close()
	var value atomic.Value
	var next atomic.Int64
	value.Store("")
	go http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		r := &kgo.Record{Value: body, Offset: -1}
		if err == nil && (len(body) > 0 || !staleReads) {
			err = cl.ProduceSync(req.Context(), r).FirstErr()
		}
		for err == nil && next.Load() <= r.Offset {
			time.Sleep(10 * time.Millisecond)
			err = req.Context().Err()
		}
		if err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprint(w, value.Load())
	}))
	for ctx.Err() == nil {
		for _, r := range cl.PollFetches(ctx).Records() {
			if len(r.Value) > 0 {
				value.Store(string(r.Value))
			}
			next.Store(r.Offset + 1)
		}
	}
	return nil
}

// call writes a value, or reads with "".
func call(replica int, value string) (result string, ok bool) {
	client := http.Client{Timeout: 5 * time.Second}
	resp, err := client.Post(fmt.Sprintf("http://register-%d:8080", replica), "text/plain", strings.NewReader(value))
	if err != nil {
		return "", false
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return string(body), err == nil && resp.StatusCode == http.StatusOK
}

func linearizable(c *simtest.LiveCluster, staleReads bool) {
	c.Service("register", 2, func(ctx context.Context, _ *simtest.Machine) error { return serve(ctx, c.Addrs(), staleReads) })
	history, alice := linear.NewRegister(), c.Caller("alice")
	for i := 0; c.Now() < time.Minute; i++ {
		time.Sleep(500 * time.Millisecond)
		var op *linear.Op[string]
		value := ""
		if i%4 == 0 {
			value = fmt.Sprint(i)
			op = history.Write(alice, value)
		} else {
			op = history.Read(alice)
		}
		if result, ok := call(1+c.Rand().IntN(2), value); ok { // otherwise a write may take effect at any later time
			op.Return(result)
		}
	}
	c.Linearizable(history)
}

var cfg = simtest.Config{
	Topics: []simtest.Topic{{Name: "values", Set: map[string]string{"min.insync.replicas": "2"}}}, Faults: simtest.Everywhere, RandomSeeds: true,
}

func TestRegister(t *testing.T) {
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) { linearizable(c, false) })
}

func TestStaleReadsAreFound(t *testing.T) {
	stale := cfg
	stale.WantFailure, stale.Seeds = "not linearizable", 50
	stale.KeepGoing = true // store no failure, so that the seeds must find it each time
	simtest.Live(t, stale, func(c *simtest.LiveCluster) { linearizable(c, true) })
}
