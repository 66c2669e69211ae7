package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"trial/engine/kafka"
	"trial/host/serve"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// running returns a cluster of one broker, and the options of a very short benchmark of it.
func running(t *testing.T) (*serve.Cluster, Options) {
	c := serve.StartTest(t, serve.Config{Settings: map[string]string{"transaction.state.log.num.partitions": "1"}})
	o := DefaultOptions()
	o.Bootstrap, o.For, o.Warm, o.Rounds, o.Partitions, o.Disk, o.Data = c.Addrs(), 20*time.Millisecond, 0, 1, 10, 1e6, t.TempDir()
	return c, o
}

// awaitTopic waits until the cluster has a topic, or ctx ends.
func awaitTopic(ctx context.Context, c *serve.Cluster) {
	_ = poll(ctx, func() (exists bool) {
		return c.Do(1, func(b *kafka.Broker) { exists = len(b.Image().Topics()) > 0 }) != nil || exists
	})
}

// awaitNoTopic waits until the cluster has only internal topics.
func awaitNoTopic(t *testing.T, c *serve.Cluster) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var left []string
	if poll(ctx, func() bool {
		must(t, c.Do(1, func(b *kafka.Broker) {
			left = nil
			for _, topic := range b.Image().Topics() {
				if !strings.HasPrefix(topic.Name, "__") {
					left = append(left, topic.Name)
				}
			}
		}))
		return left == nil
	}) != nil {
		t.Errorf("these topics are left: %v", left)
	}
}

func TestEachWorkloadVerifiesItsRecords(t *testing.T) {
	c, o := running(t)
	r, err := Run(t.Context(), o)
	must(t, err)
	if len(r.Failures) > 0 || len(r.Samples) != len(Workloads()) {
		t.Fatalf("%d samples, failures: %v", len(r.Samples), r.Failures)
	}
	for _, s := range r.Samples {
		if s.Records == 0 || s.Verified != s.Records || s.BrokerCPU != 0 {
			t.Errorf("%+v", s)
		}
		if compressed := s.Workload == "lz4" || s.Workload == "zstd"; compressed && s.Bytes >= s.Records*valueBytes {
			t.Errorf("%s: %d records have %d bytes", s.Workload, s.Records, s.Bytes)
		}
		if s.Bytes > 2*int64(o.Disk) { // requests in flight may exceed the limit
			t.Errorf("%s has written %d bytes", s.Workload, s.Bytes)
		}
	}
	awaitNoTopic(t, c)
}

func TestAnInterruptRemovesTheTopic(t *testing.T) {
	c, o := running(t)
	ctx, cancel := context.WithCancel(t.Context())
	o.Workloads, o.For, o.Rate = []string{"latency"}, time.Hour, 10
	go func() {
		defer cancel()
		awaitTopic(ctx, c)
	}()
	if r, err := Run(ctx, o); r != nil || !errors.Is(err, context.Canceled) {
		t.Errorf("result %+v, error %v", r, err)
	}
	awaitNoTopic(t, c)
	if left, _ := os.ReadDir(o.Data); len(left) > 0 {
		t.Errorf("these files are left: %v", left)
	}
}

func TestAClusterThatStopsEndsTheBenchmark(t *testing.T) {
	c, o := running(t)
	o.Workloads, o.For, o.Rate, o.Wait = []string{"latency"}, time.Hour, 10, 2*time.Second
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		awaitTopic(t.Context(), c)
		c.KillAll()
	}()
	r, err := Run(t.Context(), o)
	must(t, err)
	<-stopped
	if len(r.Failures) != 1 || !strings.Contains(r.Failures[0].Error, "has responded for 2s; topic "+o.Prefix) {
		t.Errorf("failures: %v", r.Failures)
	}
}

func TestAFailedWorkloadHasNoFiguresAndOthersContinue(t *testing.T) {
	c, o := running(t)
	o.Workloads, o.Rounds, o.TopicConfigs = []string{"acks-1", "100kB"}, 2, map[string]string{"max.message.bytes": "50000"}
	r, err := Run(t.Context(), o)
	must(t, err)
	if len(r.Failures) != 1 || !strings.Contains(r.Failures[0].Error, "MESSAGE_TOO_LARGE") || len(r.Samples) != 2 || r.Cells("100kB", Rate) != nil {
		t.Errorf("%d samples, failures: %v", len(r.Samples), r.Failures)
	}
	awaitNoTopic(t, c)
}

// The records in the broker differ from those of the ledger, and each kind of reader notices that.
func TestReadersDetectWrongRecords(t *testing.T) {
	_, o := running(t)
	s, cluster := &session{Options: o}, &target{Target: Target{Kind: kindCluster}, addrs: o.Bootstrap}
	must(t, cluster.start(t.Context(), &o, ""))
	defer cluster.stop()
	workloads, err := choose([]string{"one-consumer"})
	must(t, err)
	readers := map[string]func(*measurement) error{
		"fetcher":  func(m *measurement) error { _, err := m.verifyAll(); return err },
		"consumer": (*measurement).readAgain,
	}
	for want, change := range map[string]func(*ledger){
		"": func(*ledger) {},
		"its value differs": func(l *ledger) { // one bit of one record
			l.text = bytes.Clone(l.text)
			l.body(stampOf(0, 2, 7))[50] ^= 1
		},
		"is next":                 func(l *ledger) { l.first[1]++ },
		"no producer":             func(l *ledger) { l.first[3]-- },
		"wrong number of records": func(l *ledger) { l.acked[0][4]++ },
	} {
		for name, read := range readers {
			s.topics++
			m := newMeasurement(t.Context(), s, cluster, workloads[0], o.For)
			must(t, m.createTopic())
			must(t, m.fill())
			if change(m.ledger); want != "" {
				m.length = time.Hour // a slow machine must reach the record
			}
			if err := read(m); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s: error %v, want %q", name, err, want)
			}
			m.closeClients()
			m.fail(nil)
		}
	}
}

// A broker stalls once, for longer than the measurement. Most records were due during the stall, so the median shows it.
func TestLatencyCountsFromTheTimeAtWhichARecordIsDue(t *testing.T) {
	const stall = 600 * time.Millisecond
	c, o := running(t)
	o.Workloads, o.For, o.Rate, o.Disk = []string{"latency"}, stall/6, 200_000, 1e9 // the window of the producer is soon full
	_, err := c.Delay(serve.Rule{API: "Produce", Client: "simrun-bench-producer", Delay: stall, Times: 1})
	must(t, err)
	r, err := Run(t.Context(), o)
	must(t, err)
	if got := r.Cell("latency", "p50Ms", kindCluster).Median; got < float64(stall.Milliseconds())/2 {
		t.Errorf("the median is %v ms after a stall of %v; failures: %v", got, stall, r.Failures)
	}
}

// example has two targets. A batch costs the first one 0.1 ms, and a byte 2 ns.
func example() *Result {
	r := &Result{Format: format, Rounds: 3, Seconds: 1,
		Targets:   []Target{{Name: "a", Brokers: 3}, {Name: "<b>", Kind: kindCluster, Brokers: 3}},
		Workloads: []Description{{smallBatches, "", 100}, {largeBatches, "", 100}}}
	for workload, size := range map[string]int64{smallBatches: 10_000, largeBatches: 100_000} {
		for _, n := range []int64{100, 600, 200} {
			s := Sample{Workload: workload, Target: "a", Replicas: 3, Records: 1000 * n, Seconds: 1, Batches: n, Bytes: n * size, BrokerCPU: float64(n) * (1e-4 + 2e-9*float64(size))}
			r.Samples = append(r.Samples, s)
			s.Target, s.Seconds, s.BrokerCPU = "<b>", 4, 0
			r.Samples = append(r.Samples, s)
		}
	}
	return r
}

func TestASavedResultHasMediansRangesRatiosAndCosts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "result.json")
	text, err := json.Marshal(example())
	must(t, err)
	must(t, os.WriteFile(file, []byte("\ufeff"+string(text)+"\r\n"), 0o600)) // as an editor on Windows saves it
	r, err := Read(file)
	must(t, err)
	if got, want := r.Cells(smallBatches, Rate), []Cell{{"a", 200e3, 100e3, 600e3, 0}, {"<b>", 50e3, 25e3, 150e3, 0.25}}; !slices.Equal(got, want) {
		t.Errorf("cells %v, want %v", got, want)
	}
	if c, err := r.Costs("", 8); err != nil || c.Bound || math.Abs(c.PerBatch/1e-4-1) > 1e-6 || math.Abs(c.PerByte/2e-9-1) > 1e-6 {
		t.Errorf("costs %+v, error %v", c, err)
	}
	if c, err := r.Costs("<b>", 8); err != nil || !c.Bound || math.Abs(c.PerBatch+c.PerByte*10_000-4*8*3/200.0) > 1e-6 {
		t.Errorf("costs without CPU times %+v, error %v", c, err)
	}
	var page strings.Builder
	must(t, r.WritePage(&page))
	if text := page.String(); strings.Contains(text, "><b></span>") || !strings.Contains(text, "&lt;b&gt;") || strings.Contains(text, "ZgotmplZ") || !strings.Contains(text, "× 0.250") {
		t.Errorf("the page is\n%s", text)
	}
}
