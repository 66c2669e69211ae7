package bubble_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/bubble/kfake"
)

// The tests of this file do what tests of kfake, Grafana Mimir and warpstream-go do. With the import path of the
// original kfake, they compile and pass, too.

func client(t *testing.T, c *kfake.Cluster, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(c.ListenAddrs()...))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

func newCluster(t *testing.T, opts ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	c, err := kfake.NewCluster(opts...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestThePageShowsATestThatPasses(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/go.md")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("kfake_own_test.go")
	if err != nil {
		t.Fatal(err)
	}
	const begin = "func TestALeaderDies"
	_, f, _ := strings.Cut(string(source), begin)
	f, _, _ = strings.Cut(f, "\n}\n")
	if !strings.Contains(string(page), begin+f+"\n}\n") {
		t.Error("docs/reference/go.md shows another TestALeaderDies than kfake_own_test.go")
	}
}

// A produce request waits at the broker, and the test uses synctest.Wait to reach that state.
func TestACancelledRecordDoesNotFailTheNextOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(1), kfake.SeedTopics(1, "t"))
		cl := client(t, c, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("t"))
		started, gate := make(chan struct{}), make(chan struct{})
		seen := 0
		c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			if seen++; seen == 1 {
				close(started)
				c.SleepControl(func() { <-gate })
			}
			return nil, nil, false
		})
		ctx, cancel := context.WithCancel(t.Context())
		first, second := make(chan error, 1), make(chan error, 1)
		go func() { first <- cl.ProduceSync(ctx, kgo.StringRecord("a")).FirstErr() }()
		<-started
		go func() { second <- cl.ProduceSync(t.Context(), kgo.StringRecord("b")).FirstErr() }()
		synctest.Wait()
		cancel()
		synctest.Wait()
		select {
		case err := <-second:
			t.Errorf("the second record did not wait: %v", err)
		default:
		}
		close(gate)
		if err := errors.Join(<-first, <-second); err != nil {
			t.Error(err)
		}
	})
}

// Leaders are assigned in turn, and control functions see which broker has the request.
func TestRequestsGoToTheLeaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.Ports(9092, 9093, 9094), kfake.SeedTopics(3, "t"))
		for p := range int32(3) {
			if err := c.MoveTopicPartition("t", p, p%3); err != nil {
				t.Fatal(err)
			}
		}
		at := map[int32]int{}
		c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
			at[c.CurrentNode()]++
			return nil, nil, false
		})
		cl := client(t, c, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		for p := range int32(3) {
			if err := cl.ProduceSync(t.Context(), &kgo.Record{Partition: p}).FirstErr(); err != nil {
				t.Fatal(err)
			}
			if c.LeaderFor("t", p) != p {
				t.Errorf("partition %d has the leader %d", p, c.LeaderFor("t", p))
			}
		}
		if len(at) != 3 || at[0] != 1 || at[1] != 1 || at[2] != 1 || c.CurrentNode() != -1 {
			t.Errorf("produce requests by broker: %v", at)
		}
	})
}

// The coordinator reports a stale epoch once, and the group continues.
func TestAGroupSurvivesAStaleEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(1), kfake.SeedTopics(1, "t"))
		c.ControlKey(int16(kmsg.OffsetFetch), func(kreq kmsg.Request) (kmsg.Response, error, bool) {
			req := kreq.(*kmsg.OffsetFetchRequest)
			resp, g := req.ResponseKind().(*kmsg.OffsetFetchResponse), kmsg.NewOffsetFetchResponseGroup()
			g.Group, g.ErrorCode = req.Groups[0].Group, kerr.StaleMemberEpoch.Code
			resp.Groups = append(resp.Groups, g)
			return resp, nil, true
		})
		cl := client(t, c, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.ServerSideBalancer())
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if fs := cl.PollFetches(ctx); fs.Err() != nil || fs.NumRecords() != 1 {
			t.Fatal(fs.Err(), fs.NumRecords())
		}
		if err := cl.CommitUncommittedOffsets(ctx); err != nil {
			t.Fatal(err)
		}
		g, err := c.WaitGroupStable(ctx, "g", 1)
		if err != nil || g.NumAssigned() != 1 || g.Commits["t"][0].Offset != 1 {
			t.Errorf("%+v, %v", g, err)
		}
	})
}

// This test uses real sockets. A slow request fails its caller only.
func TestADeadlineConcernsOneRequest(t *testing.T) {
	c := newCluster(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "t"))
	cl := client(t, c, kgo.DefaultProduceTopic("t"))
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	received, release := make(chan struct{}), make(chan struct{})
	var once sync.Once
	c.ControlKey(int16(kmsg.ListOffsets), func(kmsg.Request) (kmsg.Response, error, bool) {
		once.Do(func() {
			close(received)
			<-release
		})
		return nil, nil, false
	})
	ctx, cancel := context.WithCancel(t.Context())
	adm, failed := kadm.NewClient(cl), make(chan error, 1)
	go func() {
		_, err := adm.ListEndOffsets(ctx, "t")
		failed <- err
	}()
	<-received
	cancel()
	if err := <-failed; !errors.Is(err, context.Canceled) {
		t.Errorf("the cancelled request: %v", err)
	}
	close(release)
	if os, err := adm.ListEndOffsets(t.Context(), "t"); err != nil || os["t"][0].Offset != 1 {
		t.Errorf("%+v, %v", os, err)
	}
}
