package interop

import (
	"context"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/tests/internal/suite"
)

const (
	linesTopic, countsTopic = "lines", "counts"
	streamsLimit            = time.Minute // for the first count, and for each broker that is killed
)

// Kafka Streams counts words with processing.guarantee=exactly_once_v2, while brokers are
// killed with kill -9. The application itself is killed once, too. It writes every count, so
// a read_committed consumer must receive the counts 1, 2, 3 and so on for each word, up to
// the number of times that it was written. A record that is counted twice causes a gap, and
// a lost count causes a repetition. SIM_KILLS sets the number of kills, and SIM_SEED selects
// the brokers.
func TestStreamsCountExactlyOnce(t *testing.T) {
	for _, protocol := range []string{"classic", "streams"} {
		t.Run(protocol, func(t *testing.T) { countExactlyOnce(t, protocol) })
	}
}

func countExactlyOnce(t *testing.T, protocol string) {
	suite.Tool(t, "javac")
	kills, seed := 2, uint64(1)
	for name, to := range map[string]func(uint64){"SIM_KILLS": func(n uint64) { kills = int(n) }, "SIM_SEED": func(n uint64) { seed = n }} {
		if text := os.Getenv(name); text != "" {
			n, err := strconv.ParseUint(text, 0, 64)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			to(n)
		}
	}
	t.Logf("SIM_SEED=%#x SIM_KILLS=%d", seed, kills)
	rng := rand.New(rand.NewPCG(seed, 0))
	ctx, cancel := context.WithTimeout(t.Context(), time.Duration(kills+2)*streamsLimit)
	defer cancel()
	n := startNodes(t)
	w := &words{t: t, ctx: ctx, n: n, state: t.TempDir(), protocol: protocol, adm: kadm.NewClient(client(t, n.addrs)), counts: map[string]int{}}
	for known := 0; known < 3; { // the nodes register one after the other
		m, err := w.adm.BrokerMetadata(ctx)
		if err != nil {
			t.Fatal(err)
		}
		known = len(m.Brokers)
	}
	for _, topic := range []string{linesTopic, countsTopic} {
		if r, err := w.adm.CreateTopic(ctx, 4, 3, nil, topic); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
	}
	counter := w.count()
	var running sync.WaitGroup
	writing, enough := context.WithCancel(ctx)
	running.Go(func() { w.write(writing, rand.New(rand.NewPCG(seed, 1))) })
	running.Go(w.read)
	for i := range kills {
		if i == 1 { // at this time it may have counts that are not committed
			w.progress(500)
			counter.kill()
			counter = w.count()
			w.progress(500)
		}
		w.progress(500 + rng.Int64N(500))
		w.await("all replicas in sync", func() bool { return n.whole(ctx, w.adm) })
		victim := rng.IntN(len(n.running))
		began := time.Now()
		n.kill(victim)
		if rng.IntN(2) == 0 {
			w.progress(500) // while the node is down
		}
		n.start(victim)
		w.progress(500)
		t.Logf("node %d was killed, and %.1fs later words are counted again", victim+1, time.Since(began).Seconds())
	}
	enough()
	running.Wait()
	w.check()
	if groups, err := w.adm.ListGroupsByType(ctx, []string{protocol}); len(groups) != 1 {
		t.Errorf("groups of the type %s: %v, %v", protocol, groups, err)
	}
	_ = counter.in.Close()
	if err := counter.end(); err != nil {
		t.Errorf("Kafka Streams ends with %v", err)
	}
}

// words holds the written words and their counts.
type words struct {
	t        *testing.T
	ctx      context.Context
	n        *nodes
	adm      *kadm.Client
	state    string // directory of the application
	protocol string // its group.protocol

	written map[string]int // from acknowledged lines; set after the last write
	total   atomic.Int64   // number of words written; 0 until writing has ended
	counts  map[string]int // latest counts that the consumer received
	counted atomic.Int64
}

// app is the application as a process.
type app struct {
	cmd *exec.Cmd
	in  io.Closer
	end func() error // waits until it has ended
}

// count starts the application.
func (w *words) count() *app {
	w.t.Helper()
	cmd := suite.Java(w.t, "testdata/WordCount.java", strings.Join(w.n.addrs, ","), w.state, linesTopic, countsTopic, w.protocol)
	cmd.Stderr = w.t.Output()
	in, err := cmd.StdinPipe()
	if err != nil {
		w.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		w.t.Fatal(err)
	}
	a := &app{cmd, in, sync.OnceValue(cmd.Wait)}
	w.t.Cleanup(a.kill)
	return a
}

func (a *app) kill() {
	_ = a.cmd.Process.Kill() // fails if the process has already ended
	_ = a.end()
}

// write writes lines of a few words until the context ends.
func (w *words) write(writing context.Context, rng *rand.Rand) {
	cl := client(w.t, w.n.addrs, kgo.DefaultProduceTopic(linesTopic), kgo.RecordRetries(1<<30))
	written, total := map[string]int{}, int64(0)
	for ; writing.Err() == nil; time.Sleep(2 * time.Millisecond) {
		var line []string
		for range 1 + rng.IntN(5) {
			word := "w" + strconv.Itoa(rng.IntN(100))
			written[word]++
			line = append(line, word)
		}
		total += int64(len(line))
		cl.Produce(w.ctx, kgo.KeyStringRecord(line[0], strings.Join(line, " ")), func(_ *kgo.Record, err error) {
			if err != nil {
				w.t.Errorf("a line is not written: %v", err)
			}
		})
	}
	if err := cl.Flush(w.ctx); err != nil {
		w.t.Errorf("lines are not written: %v", err)
	}
	w.written = written
	w.total.Store(total)
}

// read consumes the counts until the last word is counted.
func (w *words) read() {
	cl := client(w.t, w.n.addrs, kgo.ConsumeTopics(countsTopic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for total := int64(0); total == 0 || w.counted.Load() < total; total = w.total.Load() {
		ctx, cancel := context.WithTimeout(w.ctx, time.Second)
		fetches := cl.PollFetches(ctx)
		cancel()
		if w.ctx.Err() != nil {
			w.t.Errorf("%d of %d words are counted: %v", w.counted.Load(), total, w.ctx.Err())
			return
		}
		fetches.EachRecord(func(r *kgo.Record) {
			word := string(r.Key)
			w.counts[word]++
			if got := string(r.Value); got != strconv.Itoa(w.counts[word]) {
				w.t.Errorf("%s-%d@%d: %s is counted %s, want %d", r.Topic, r.Partition, r.Offset, word, got, w.counts[word])
			}
			w.counted.Add(1)
		})
	}
}

// await waits for a condition.
func (w *words) await(what string, holds func() bool) {
	w.t.Helper()
	for ; !holds(); time.Sleep(10 * time.Millisecond) {
		if w.ctx.Err() != nil || w.t.Failed() {
			w.t.Fatalf("waited in vain for %s, with %d words counted", what, w.counted.Load())
		}
	}
}

// progress waits until n more words are counted.
func (w *words) progress(n int64) {
	w.t.Helper()
	n += w.counted.Load()
	w.await("more words", func() bool { return w.counted.Load() >= n })
}

// whole reports whether all replicas of all topics are in sync, including internal topics of
// Kafka Streams and of the coordinators.
func (n *nodes) whole(ctx context.Context, adm *kadm.Client) bool {
	md, err := adm.Metadata(ctx)
	if err != nil || len(md.Brokers) < len(n.running) {
		return false
	}
	in := true
	md.Topics.EachPartition(func(p kadm.PartitionDetail) { in = in && p.Err == nil && len(p.ISR) == len(p.Replicas) })
	return in
}

// check compares the final counts with the written words.
func (w *words) check() {
	w.t.Helper()
	for word, n := range w.written {
		if w.counts[word] != n {
			w.t.Errorf("%s was written %d times and counted %d times", word, n, w.counts[word])
		}
	}
	w.t.Logf("%d words are counted, each once", w.counted.Load())
}
