package simrun

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"trial/cmd/simrun/bench"
	"trial/engine/kafka"
	"trial/host/serve"
	"trial/sim/testkit/trytest"
)

// benchOfOneBroker returns a cluster of one broker, and the options of a very short benchmark of it.
func benchOfOneBroker(t *testing.T) (*serve.Cluster, bench.Options) {
	others := goleak.IgnoreCurrent()
	t.Cleanup(func() { goleak.VerifyNone(t, others) })
	c := serve.StartTest(t, serve.Config{Settings: map[string]string{"transaction.state.log.num.partitions": "1"}})
	o := bench.DefaultOptions()
	o.Bootstrap, o.For, o.Warm, o.Rounds, o.Partitions, o.Disk, o.Data = c.Addrs(), 20*time.Millisecond, 0, 1, 10, 1e6, t.TempDir()
	return c, o
}

// awaitTopic waits until the cluster has a topic, or ctx ends.
func awaitTopic(ctx context.Context, c *serve.Cluster) {
	for exists := false; !exists && ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		if c.Do(1, func(b *kafka.Broker) { exists = len(b.Image().Topics()) > 0 }) != nil {
			return
		}
	}
}

// awaitNoTopic waits until the cluster has only internal topics.
func awaitNoTopic(t *testing.T, c *serve.Cluster) {
	t.Helper()
	for limit := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		var left []string
		trytest.Must(0, c.Do(1, func(b *kafka.Broker) {
			for _, topic := range b.Image().Topics() {
				if !strings.HasPrefix(topic.Name, "__") {
					left = append(left, topic.Name)
				}
			}
		}))
		if left == nil {
			return
		} else if time.Now().After(limit) {
			t.Fatalf("these topics are left: %v", left)
		}
	}
}

func TestEachWorkloadVerifiesItsRecords(t *testing.T) {
	c, o := benchOfOneBroker(t)
	r, err := bench.Run(t.Context(), o)
	trytest.Must(0, err)
	if len(r.Failures) > 0 || len(r.Samples) != len(bench.Workloads()) {
		t.Fatalf("%d samples, failures: %v", len(r.Samples), r.Failures)
	}
	for _, s := range r.Samples {
		if s.Records == 0 || s.Verified != s.Records || s.BrokerCPU != 0 {
			t.Errorf("%+v", s)
		}
		if compressed := s.Workload == "lz4" || s.Workload == "zstd"; compressed && s.Bytes >= s.Records*100 {
			t.Errorf("%s: %d records have %d bytes", s.Workload, s.Records, s.Bytes)
		}
		if s.Bytes > 2*int64(o.Disk) { // requests in flight may exceed the limit
			t.Errorf("%s has written %d bytes", s.Workload, s.Bytes)
		}
	}
	awaitNoTopic(t, c)
}

func TestAnInterruptRemovesTheTopic(t *testing.T) {
	c, o := benchOfOneBroker(t)
	ctx, cancel := context.WithCancel(t.Context())
	o.Workloads, o.For, o.Rate = []string{"latency"}, time.Hour, 10
	go func() {
		defer cancel()
		awaitTopic(ctx, c)
	}()
	if r, err := bench.Run(ctx, o); r != nil || !errors.Is(err, context.Canceled) {
		t.Errorf("result %+v, error %v", r, err)
	}
	awaitNoTopic(t, c)
	if left, _ := os.ReadDir(o.Data); len(left) > 0 {
		t.Errorf("these files are left: %v", left)
	}
}

func TestAClusterThatStopsEndsTheBenchmark(t *testing.T) {
	c, o := benchOfOneBroker(t)
	o.Workloads, o.For, o.Rate, o.Wait = []string{"latency"}, time.Hour, 10, 2*time.Second
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		awaitTopic(t.Context(), c)
		c.KillAll()
	}()
	r, err := bench.Run(t.Context(), o)
	trytest.Must(0, err)
	<-stopped
	if len(r.Failures) != 1 || !strings.Contains(r.Failures[0].Error, "has responded for 2s; topic "+o.Prefix) {
		t.Errorf("failures: %v", r.Failures)
	}
}

func TestAFailedWorkloadHasNoFiguresAndOthersContinue(t *testing.T) {
	c, o := benchOfOneBroker(t)
	o.Workloads, o.Rounds, o.TopicConfigs = []string{"acks-1", "100kB"}, 2, map[string]string{"max.message.bytes": "50000"}
	r, err := bench.Run(t.Context(), o)
	trytest.Must(0, err)
	if len(r.Failures) != 1 || !strings.Contains(r.Failures[0].Error, "MESSAGE_TOO_LARGE") || len(r.Samples) != 2 || r.Cells("100kB", bench.Rate) != nil {
		t.Errorf("%d samples, failures: %v", len(r.Samples), r.Failures)
	}
	awaitNoTopic(t, c)
}

// The records in the broker differ from those of the ledger, and each kind of reader notices that.
func TestReadersDetectWrongRecords(t *testing.T) {
	_, o := benchOfOneBroker(t)
	for want, change := range map[string]func(*bench.Ledger){
		"its value differs": func(l *bench.Ledger) { // one bit of one record
			l.Text = bytes.Clone(l.Text)
			l.Body(bench.StampOf(0, 2, 7))[50] ^= 1
		},
		"is next":                 func(l *bench.Ledger) { l.First[1]++ },
		"no producer":             func(l *bench.Ledger) { l.First[3]-- },
		"wrong number of records": func(l *bench.Ledger) { l.Acked[0][4]++ },
	} {
		for _, workload := range []string{"acks-1", "one-consumer"} { // the first one is read with plain fetch requests
			o.Workloads, o.For, o.BeforeRead = []string{workload}, time.Hour, change // --disk ends the writes, and the error the reads
			r, err := bench.Run(t.Context(), o)
			trytest.Must(0, err)
			if len(r.Failures) != 1 || !strings.Contains(r.Failures[0].Error, want) {
				t.Errorf("%s: failures %v, want %q", workload, r.Failures, want)
			}
		}
	}
}

// A broker stalls once, for longer than the measurement. Most records were due during the stall, so the median shows it.
func TestLatencyCountsFromTheTimeAtWhichARecordIsDue(t *testing.T) {
	const stall = 600 * time.Millisecond
	c, o := benchOfOneBroker(t)
	o.Workloads, o.For, o.Rate, o.Disk = []string{"latency"}, stall/6, 200_000, 1e9 // the window of the producer is soon full
	_, err := c.Delay(serve.Rule{API: "Produce", Client: "simrun-bench-producer", Delay: stall, Times: 1})
	trytest.Must(0, err)
	r, err := bench.Run(t.Context(), o)
	trytest.Must(0, err)
	if got := r.Cell("latency", "p50Ms", "cluster").Median; got < float64(stall.Milliseconds())/2 {
		t.Errorf("the median is %v ms after a stall of %v; failures: %v", got, stall, r.Failures)
	}
}
