package command

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"

	"trial/internal/testkit/tier"
)

const sinkFlag = "-slow-sink"

func init() {
	if len(os.Args) > 1 && os.Args[1] == sinkFlag {
		testService(os.Args[3:]).runSink(fatal(time.ParseDuration(os.Args[2])))
	}
}

// runSink copies the only partition of orders to invoices, and commits, at an interval. It is no member of its group.
func (s testService) runSink(every time.Duration) {
	cl := fatal(kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...), kgo.MaxVersions(kversion.V3_7_0())))
	next := max(committedOffset(cl), 0)
	cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {0: kgo.NewOffset().At(next)}})
	var batch []*kgo.Record
	write := func() {
		fatal(0, cl.ProduceSync(context.Background(), batch...).FirstErr())
		batch = nil
	}
	for {
		turn, cancel := context.WithTimeout(context.Background(), every)
		for turn.Err() == nil && !(s.is("counts") && len(batch) == 10) {
			for _, order := range cl.PollRecords(turn, 1).Records() {
				batch, next = append(batch, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Key}), order.Offset+1
			}
			if s.is("writes-at-once") {
				write()
			}
		}
		cancel()
		if s.is("early") {
			commitOffset(cl, next)
		}
		write()
		commitOffset(cl, next)
	}
}

func TestTryFollowsThePaceAndTheReplicasOfAService(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs processes through rounds of faults")
	const (
		file = `
topics: {orders: {partitions: 1}, invoices: {partitions: 1}}
services: {app: {command: %s %s %s}}
load: {topic: orders}
promises: [%s]`
		least, once   = "at-least-once: {topic: invoices}", "once: {topic: invoices}"
		after, before = "--situations=app: kill after commit", "--situations=app: kill before commit"
		restart       = "--faults=brief: 1s kill app-1 for 1s"
	)
	for name, c := range map[string]struct {
		service, promise, flag string
		isLong                 bool
		code                   int
		want                   []string
	}{
		"an early commit":          {"90s early", least, after, false, 1, []string{"FAIL: at-least-once", "after commit within", "--replicas 1"}},
		"a rare commit":            {"90s writes-at-once", once, before, false, 1, []string{"FAIL: once", "for its commit"}},
		"by count or time":         {"2m counts", least, restart, false, 0, []string{"PASS", "for its effect"}},
		"no false repetition":      {"1s", once, "--faults=none", false, 0, []string{"PASS", "app is tested with one replica"}},
		"the user's replicas stay": {"1s, replicas: 2", once, "--faults=none", false, 1, []string{"FAIL: once"}},
		"so do those with faults":  {"1s", once, "--faults=1s kill app-2 for 1s", false, 1, []string{"FAIL: once"}},
		"the user's deadline":      {"2m, replicas: 1", least, "--within=10s", false, 1, []string{"10s after"}},
		"a slow result":            {"2m, replicas: 1", "same-result", restart, true, 0, []string{"PASS", "topic invoices"}},
		"beyond the limit":         {"20m, replicas: 1", least, restart, true, 0, []string{"INCOMPLETE", "only once in 120"}},
	} {
		t.Run(name, func(t *testing.T) {
			if c.isLong {
				tier.Need(t, tier.Full, "it has several long runs")
			}
			t.Parallel()
			code, output := tryFile(t, fmt.Sprintf(file, testBinary(), sinkFlag, c.service, c.promise), nil, "--shrink-runs", "0", c.flag)
			expect(t, code, unbroken(output), c.code, c.want...)
		})
	}
}
