// Package register checks a service on franz-go against a porcupine model of its own.
package register

import (
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/twmb/franz-go/pkg/kgo"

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

var model = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, written, read any) (bool, any) {
		if written != "" {
			return true, written
		}
		return read == state, state
	},
}

func linearizable(c *simtest.LiveCluster, staleReads bool) {
	c.Service("register", 2, func(ctx context.Context, _ *simtest.Machine) error { return serve(ctx, c.Addrs(), staleReads) })
	var history []porcupine.Operation
	for i := 0; c.Now() < time.Minute; i++ {
		time.Sleep(500 * time.Millisecond)
		value, begun := []string{fmt.Sprint(i), "", "", ""}[i%4], int64(c.Now())
		result, ok := call(1+c.Rand().IntN(2), value)
		if ok {
			history = append(history, porcupine.Operation{Input: value, Output: result, Call: begun, Return: int64(c.Now())})
		} else if value != "" { // a write with an unknown outcome may happen at any later time
			history = append(history, porcupine.Operation{Input: value, Call: begun, Return: math.MaxInt64})
		}
	}
	c.Check(porcupine.CheckOperations(model, history), "the history of %d operations is not linearizable", len(history))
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
