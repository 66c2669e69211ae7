//go:build full || lint

package interop

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
	"trial/internal/testkit/tier"
)

const (
	jobsTopic, lettersTopic = "jobs", "dlq.jobs"
	shareLimit              = 3 * time.Minute // for each step
)

func awaitShare(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(50 * time.Millisecond) {
		if t.Failed() || time.Since(began) > shareLimit {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

// configureShareGroup sets configs, as pairs of name and value. The group starts at the earliest offset.
func configureShareGroup(t *testing.T, cl *kgo.Client, group string, pairs ...string) {
	t.Helper()
	r := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group}
	for pair := range slices.Chunk(append(pairs, "share.auto.offset.reset", "earliest"), 2) {
		r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: pair[0], Value: &pair[1]})
	}
	req := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{r}}
	if resp, err := req.RequestWith(t.Context(), cl); err != nil || resp.Resources[0].ErrorCode != 0 {
		t.Fatalf("configs of %s: %+v, %v", group, resp, err)
	}
}

// shareLag returns the lag of a group in all partitions, or -1 if it is not known.
func shareLag(t *testing.T, cl *kgo.Client, group string) (lag int64) {
	req := kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: group}}}
	resp, err := req.RequestWith(t.Context(), cl)
	if err != nil || len(resp.Groups) != 1 || len(resp.Groups[0].Topics) != 1 {
		return -1
	}
	for _, p := range resp.Groups[0].Topics[0].Partitions {
		if lag += p.Lag; p.Lag < 0 {
			return -1
		}
	}
	return lag
}

func pollAll(t *testing.T, cl *kgo.Client, n int, f func(*kgo.Record)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), shareLimit)
	defer cancel()
	for n > 0 {
		for _, r := range cl.PollFetches(ctx).Records() {
			f(r)
			n--
		}
		if ctx.Err() != nil {
			t.Fatalf("%d records are missing", n)
		}
	}
}

// shareShift is the work of one share consumer until kill ends the cluster. It expects records with their delivery counts,
// accepts one, rejects one, and keeps the others. The first shift also releases one.
func shareShift(t *testing.T, addrs []string, want, accept, reject string, kill func()) {
	t.Helper()
	ctx, crash := context.WithCancel(t.Context()) // the consumer must not reach the next cluster
	defer crash()
	cl := client(t, addrs, kgo.WithContext(ctx), kgo.ShareGroup(readers), kgo.ConsumeTopics(jobsTopic), kgo.FetchMaxWait(100*time.Millisecond))
	var got []string
	pollAll(t, cl, len(strings.Fields(want)), func(r *kgo.Record) {
		word := fmt.Sprintf("%s%d", r.Value, r.DeliveryCount())
		got = append(got, word)
		if status, ok := map[string]kgo.AckStatus{accept: kgo.AckAccept, reject: kgo.AckReject, "b1": kgo.AckRelease}[word]; ok {
			r.Ack(status)
		}
	})
	if err := cl.FlushAcks(t.Context()); err != nil || strings.Join(got, " ") != want {
		t.Fatalf("received %v, want %s: %v", got, want, err)
	}
	awaitShare(t, "the lag", func() bool { return shareLag(t, cl, readers) == int64(len(got)-2) })
	kill()
}

// shareHandover runs three shifts on one directory, and kills the cluster after each. second starts the second cluster.
func shareHandover(t *testing.T, second func(first *serve.Cluster, cfg serve.Config) (addrs []string, kill func())) {
	settings := patient(busy)
	maps.Copy(settings, map[string]string{
		"offsets.topic.num.partitions": "3", "share.coordinator.state.topic.num.partitions": "7", "share.coordinator.snapshot.update.records.per.snapshot": "2",
		"group.share.heartbeat.interval.ms": "200", "group.share.min.heartbeat.interval.ms": "200", "group.share.assignment.interval.ms": "0",
	})
	cfg := serve.Config{Brokers: 1, Data: t.TempDir(), Settings: settings}
	c := ours(t, cfg)
	cl := client(t, c.Addrs(), kgo.DefaultProduceTopic(jobsTopic))
	if _, err := kadm.NewClient(cl).CreateTopics(t.Context(), 1, 1, map[string]*string{"errors.deadletterqueue.group.enable": new("true")}, jobsTopic, lettersTopic); err != nil {
		t.Fatal(err)
	}
	configureShareGroup(t, cl, readers, "errors.deadletterqueue.topic.name", lettersTopic, "errors.deadletterqueue.copy.record.enable", "true")
	for _, v := range "abcdefg" {
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord(string(v))).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	shareShift(t, c.Addrs(), "a1 b1 c1 d1 e1 f1 g1", "a1", "d1", c.KillAll)
	addrs, kill := second(c, cfg)
	shareShift(t, addrs, "b2 c1 e1 f1 g1", "c1", "f1", kill)
	c = ours(t, cfg)
	shareShift(t, c.Addrs(), "b2 e1 g1", "b2", "g1", func() {})

	offsets := []int{3, 5, 6}
	pollAll(t, client(t, c.Addrs(), kgo.ConsumeTopics(lettersTopic)), len(offsets), func(r *kgo.Record) {
		want := fmt.Sprintf("%c [{__dlq.errors.topic jobs} {__dlq.errors.partition 0} {__dlq.errors.offset %d} {__dlq.errors.group %s} "+
			"{__dlq.errors.delivery.count 1} {__dlq.errors.message Offset rejected by client.}]", 'a'+offsets[r.Offset%3], offsets[r.Offset%3], readers)
		if got := fmt.Sprintf("%s %s", r.Value, r.Headers); got != want {
			t.Errorf("dead letter %s, want %s", got, want)
		}
	})
}

func TestShareConsumersContinueAfterRestarts(t *testing.T) {
	tier.Need(t, tier.Normal, "it restarts a broker")
	shareHandover(t, func(_ *serve.Cluster, cfg serve.Config) ([]string, func()) {
		c := ours(t, cfg)
		return c.Addrs(), c.KillAll
	})
}

// A directory with a share group that has a member and records in flight passes from Trial to Kafka and back.
func TestShareGroupsChangeHands(t *testing.T) {
	tier.Need(t, tier.Full, "it runs Apache Kafka")
	shareHandover(t, func(c *serve.Cluster, cfg serve.Config) ([]string, func()) {
		k := newKafka(t, c.ClusterID(), cfg.Settings, c.Dirs(1)...)
		k.start()
		return k.addrs, k.kill
	})
}

// The share groups of TestShareConsumersSurviveKills. In mixedGroup a consumer may find a record in its buffer that the other
// one has received from the next leader, so only losses are checked there.
const franzGroup, javaGroup, mixedGroup = "franz", "java", "mixed"

// ledger has the events of share consumers: "released", "accepted" and "confirmed".
type ledger struct {
	t      *testing.T
	mu     sync.Mutex
	seen   map[[3]string]bool // group, event, value
	counts map[[2]string]int  // different values by group and event
}

func (l *ledger) note(group, event, value string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if event != "confirmed" && group != mixedGroup && l.seen[[3]string{group, "confirmed", value}] {
		l.t.Errorf("group %s gets record %s after its confirmed acknowledgement", group, value)
	}
	if !l.seen[[3]string{group, event, value}] {
		l.seen[[3]string{group, event, value}] = true
		l.counts[[2]string{group, event}]++
	}
}

// least returns for how many records the slowest group has an event.
func (l *ledger) least(event string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return min(l.counts[[2]string{franzGroup, event}], l.counts[[2]string{javaGroup, event}], l.counts[[2]string{mixedGroup, event}])
}

func (l *ledger) progress() {
	goal := l.least("confirmed") + 100
	awaitShare(l.t, "more acknowledgements", func() bool { return l.least("confirmed") >= goal })
}

// work consumes with franz-go until the test ends. It releases some records once, and accepts all others.
func (l *ledger) work(addrs []string, group string) {
	var failed sync.Map // partitions
	cl := client(l.t, addrs, kgo.ShareGroup(group), kgo.ConsumeTopics(jobsTopic), kgo.FetchMaxWait(200*time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			for _, r := range results {
				if r.Err != nil {
					failed.Store(r.Partition, true)
				}
			}
		}))
	var running sync.WaitGroup
	l.t.Cleanup(running.Wait)
	running.Go(func() {
		for ctx := l.t.Context(); ctx.Err() == nil; failed.Clear() {
			var accepted []*kgo.Record
			for _, r := range cl.PollFetches(ctx).Records() {
				if r.Offset%7 == 0 && r.DeliveryCount() == 1 {
					l.note(group, "released", string(r.Value))
					r.Ack(kgo.AckRelease)
					continue
				}
				l.note(group, "accepted", string(r.Value))
				r.Ack(kgo.AckAccept)
				accepted = append(accepted, r)
			}
			err := cl.FlushAcks(ctx)
			for _, r := range accepted {
				if _, bad := failed.Load(r.Partition); !bad && err == nil {
					l.note(group, "confirmed", string(r.Value))
				}
			}
		}
	})
}

func (l *ledger) workInJava(addrs []string, groups ...string) {
	cmd := tier.Java(l.t, append([]string{"testdata/ShareWorker.java", strings.Join(addrs, ","), jobsTopic}, groups...)...)
	cmd.Stderr = l.t.Output()
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		l.t.Fatal(err)
	}
	var running sync.WaitGroup
	l.t.Cleanup(func() { _ = in.Close(); running.Wait(); _ = cmd.Wait() })
	running.Go(func() {
		for lines := bufio.NewScanner(out); lines.Scan(); {
			if w := strings.Fields(lines.Text()); len(w) == 3 {
				l.note(w[0], w[1], w[2])
			}
		}
	})
}

// The share consumers of franz-go and Java work while brokers are killed with kill -9. Each group must accept every
// record, and get none after its confirmed acknowledgement.
func TestShareConsumersSurviveKills(t *testing.T) {
	tier.Need(t, tier.Full, "it kills brokers 20 times")
	tier.Tool(t, "javac")
	n := startNodes(t)
	cl := client(t, n.addrs, kgo.DefaultProduceTopic(jobsTopic), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	adm := kadm.NewClient(cl)
	whole := func() bool { return n.whole(t.Context(), adm) }
	awaitShare(t, "three brokers", whole)
	if _, err := adm.CreateTopic(t.Context(), 4, 3, nil, jobsTopic); err != nil {
		t.Fatal(err)
	}
	groups := []string{franzGroup, javaGroup, mixedGroup}
	for _, g := range groups {
		configureShareGroup(t, cl, g, "share.delivery.count.limit", "10", "share.record.lock.duration.ms", "15000")
	}
	l := &ledger{t: t, seen: map[[3]string]bool{}, counts: map[[2]string]int{}}
	l.work(n.addrs, franzGroup)
	l.work(n.addrs, mixedGroup)
	l.workInJava(n.addrs, javaGroup, mixedGroup)

	var writer sync.WaitGroup
	written := 0
	writing, enough := context.WithCancel(t.Context())
	t.Cleanup(writer.Wait)
	writer.Go(func() {
		for ; writing.Err() == nil; time.Sleep(50 * time.Millisecond) {
			var records []*kgo.Record
			for ; len(records) < 20; written++ {
				records = append(records, kgo.StringRecord(strconv.Itoa(written)))
			}
			if err := cl.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
				t.Errorf("records are not written: %v", err)
			}
		}
	})
	for range 20 {
		awaitShare(t, "all replicas in sync", whole)
		_, _ = adm.ElectLeaders(t.Context(), kadm.ElectPreferredReplica, nil) // so that each node has something to lose
		l.progress()
		victim := rand.IntN(len(n.running))
		n.kill(victim)
		awaitShare(t, "the failover", func() bool { return !whole() })
		n.start(victim)
	}
	enough()
	writer.Wait()
	awaitShare(t, "all records", func() bool { return l.least("accepted") == written })
	for _, g := range groups {
		awaitShare(t, "no lag in "+g, func() bool { return shareLag(t, cl, g) == 0 })
	}
	t.Logf("each group has accepted %d records, at least %d with a confirmation", written, l.least("confirmed"))
}
