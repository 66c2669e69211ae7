package interop

import (
	"bufio"
	"context"
	"errors"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
	"trial/tests/internal/sharegroup"
	"trial/tests/internal/suite"
)

// A directory with a share group that has a member and records in flight passes from Trial to Kafka and back.
func TestShareGroupsChangeHands(t *testing.T) {
	sharegroup.Handover(t, func(c *serve.Cluster, cfg serve.Config) ([]string, func()) {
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

// least counts each group's records that have this event, and returns the lowest count.
func (l *ledger) least(event string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return min(l.counts[[2]string{franzGroup, event}], l.counts[[2]string{javaGroup, event}], l.counts[[2]string{mixedGroup, event}])
}

func (l *ledger) progress() {
	goal := l.least("confirmed") + 100
	sharegroup.Await(l.t, "more acknowledgements", func() bool { return l.least("confirmed") >= goal })
}

// work consumes with franz-go until the test ends. It releases some records once, and accepts all others.
func (l *ledger) work(addrs []string, group string) {
	var failed sync.Map // partitions
	cl := client(l.t, addrs, kgo.ShareGroup(group), kgo.ConsumeTopics(sharegroup.Topic), kgo.FetchMaxWait(200*time.Millisecond),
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
	cmd := suite.Java(l.t, append([]string{"testdata/ShareWorker.java", strings.Join(addrs, ","), sharegroup.Topic}, groups...)...)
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
	suite.Tool(t, "javac")
	n := startNodes(t)
	cl := client(t, n.addrs, kgo.DefaultProduceTopic(sharegroup.Topic), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	adm := kadm.NewClient(cl)
	whole := func() bool { return n.whole(t.Context(), adm) }
	sharegroup.Await(t, "three brokers", whole)
	if _, err := adm.CreateTopic(t.Context(), 4, 3, nil, sharegroup.Topic); err != nil {
		t.Fatal(err)
	}
	groups := []string{franzGroup, javaGroup, mixedGroup}
	for _, g := range groups {
		sharegroup.Configure(t, cl, g, "share.delivery.count.limit", "10", "share.record.lock.duration.ms", "15000")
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
		sharegroup.Await(t, "all replicas in sync", whole)
		_, _ = adm.ElectLeaders(t.Context(), kadm.ElectPreferredReplica, nil) // so that each node has something to lose
		l.progress()
		victim := rand.IntN(len(n.running))
		n.kill(victim)
		sharegroup.Await(t, "the failover", func() bool { return !whole() })
		n.start(victim)
	}
	enough()
	writer.Wait()
	sharegroup.Await(t, "all records", func() bool { return l.least("accepted") == written })
	for _, g := range groups {
		sharegroup.Await(t, "no lag in "+g, func() bool { return sharegroup.Lag(t, cl, g) == 0 })
	}
	t.Logf("each group has accepted %d records, at least %d with a confirmation", written, l.least("confirmed"))
}
