package bubble_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"trial/sim/bubble/kfake"
)

// docs/reference/go.md shows this test.
func TestALeaderDies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.SeedTopics(1, "orders"))
		cl := client(t, c, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("orders"))
		if node, err := c.Simulation().Kill("leader of orders-0"); err != nil {
			t.Fatal(node, err)
		}
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord("order")).FirstErr(); err != nil {
			t.Fatal(err) // the client must find the new leader
		}
	})
}

// One bubble has two clusters. The first one is an old Kafka without seeded topics.
func TestTopicsAndVersions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		old := newCluster(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(1), kfake.MaxVersions(kversion.V2_8_0()), kfake.ClusterID("old"))
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(2), kfake.SeedTopics(2, "t"))
		if err := c.CreateTopic("t", 1, nil); !errors.Is(err, kerr.TopicAlreadyExists) {
			t.Errorf("a second topic t: %v", err)
		}
		if err := old.CreateTopic("new", -1, map[string]string{"retention.ms": "1000"}); err != nil {
			t.Fatal(err)
		}
		i := old.TopicInfo("new")
		if i == nil || i.NumReplicas != 1 || *i.Configs["retention.ms"] != "1000" || len(i.Configs) != 1 || len(old.PartitionInfos("new")) != 10 || old.TopicIDInfo(i.TopicID) == nil {
			t.Errorf("%+v", i)
		}
		old.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
			if newest, _ := kversion.V2_8_0().LookupMaxKeyVersion(req.Key()); req.GetVersion() > newest && kmsg.Key(req.Key()) != kmsg.ApiVersions {
				t.Errorf("%s has version %d", kmsg.NameForKey(req.Key()), req.GetVersion())
			}
			return nil, nil, false
		})
		cl := client(t, old, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("new"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		later := &kgo.Record{Timestamp: time.Date(2024, 1, 2, 3, 4, 5, 0, time.UTC)} // the clock of a bubble begins in 2000
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord("x"), later).FirstErr(); err != nil {
			t.Fatal(err)
		}
		if err := old.DeleteRecords("new", 0, 1); err != nil {
			t.Fatal(err)
		}
		if p := old.PartitionInfo("new", 0); p.LogStartOffset != 1 || p.HighWatermark != 2 || p.NumBytes == 0 || p.MaxTimestamp != later.Timestamp.UnixMilli() {
			t.Errorf("%+v", p)
		}
		resp, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), cl)
		if err != nil || *resp.ClusterID != "old" || len(resp.Topics) != 1 || resp.Brokers[0].NodeID != 0 || resp.Brokers[0].Host != "localhost" {
			t.Errorf("%+v, %v", resp, err)
		}
		if err := old.DeleteTopic("new"); err != nil || old.TopicInfo("new") != nil || old.PartitionInfo("new", 0) != nil {
			t.Errorf("the topic is still there: %v", err)
		}
	})
}

func TestBrokersLeaveAndReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.SeedTopics(4, "t"))
		cl := client(t, c, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
		produce := func() {
			t.Helper()
			for range 4 {
				if err := cl.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
					t.Fatal(err)
				}
			}
		}
		produce()
		node := c.LeaderFor("t", 0)
		if err := c.RemoveNode(node); err != nil {
			t.Fatal(err)
		}
		for p := range int32(4) {
			if c.LeaderFor("t", p) == node {
				t.Errorf("broker %d is down and leads partition %d", node, p)
			}
		}
		produce()
		if _, port, err := c.AddNode(node, 0); err != nil || port == 0 {
			t.Fatal(port, err)
		}
		if _, _, err := c.AddNode(-1, 0); err == nil {
			t.Error("there is a new broker")
		}
		var former []int32
		for p := range int32(4) {
			former = append(former, c.LeaderFor("t", p))
		}
		time.Sleep(time.Minute) // the broker catches up
		c.ShufflePartitionLeaders()
		for p, f := range former {
			if c.LeaderFor("t", int32(p)) == f {
				t.Errorf("partition %d still has the leader %d", p, f)
			}
		}
		produce()
		coordinator := c.CoordinatorFor("g")
		if c.RehashCoordinators(); c.CoordinatorFor("g") == coordinator {
			t.Errorf("broker %d is still the coordinator", coordinator)
		}
	})
}

// While the first request sleeps, the second one on the same connection reaches its control function.
func TestSleepingOutOfOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(1), kfake.SeedTopics(1, "t"), kfake.SleepOutOfOrder())
		cl := client(t, c, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("t"))
		second := make(chan struct{})
		var order []string
		c.ControlKey(int16(kmsg.ListGroups), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.SleepControl(func() { <-second })
			order = append(order, "first")
			return nil, nil, false
		})
		c.ControlKey(int16(kmsg.DescribeCluster), func(kmsg.Request) (kmsg.Response, error, bool) {
			order = append(order, "second")
			close(second)
			return nil, nil, false
		})
		done := make(chan error, 2)
		b := cl.Broker(0)
		for _, req := range []kmsg.Request{kmsg.NewPtrListGroupsRequest(), kmsg.NewPtrDescribeClusterRequest()} {
			go func() {
				_, err := b.Request(t.Context(), req)
				done <- err
			}()
			synctest.Wait()
			time.Sleep(time.Second)
		}
		if err := errors.Join(<-done, <-done); err != nil || strings.Join(order, " ") != "second first" {
			t.Errorf("%q, %v", order, err)
		}
	})
}

// One partition of three gets an error, and later all of them although the broker commits the offsets.
func TestFaultsHitPartsOfRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(1), kfake.SeedTopics(3, "t"))
		cl := client(t, c, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		adm := kadm.NewClient(cl)
		commit := func(fault kfake.Fault) string {
			h := c.Fault(fault, kfake.Fault{Group: "other", Observe: true})
			var os kadm.Offsets
			for p := range int32(3) {
				os.AddOffset("t", p, 7, -1)
			}
			rs, err := adm.CommitOffsets(t.Context(), "g", os)
			if err != nil || h.Hits() != 1 {
				t.Fatal(err, h.Hits())
			}
			stored, err := adm.FetchOffsets(t.Context(), "g")
			if err != nil {
				t.Fatal(err)
			}
			var out []string
			for p := range int32(3) {
				o, _ := stored.Lookup("t", p)
				out = append(out, fmt.Sprint(rs["t"][p].Err == nil, o.At))
			}
			return strings.Join(out, ", ")
		}
		if got := commit(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}, Topic: "t", Partitions: []int32{1}}); got != "true 7, false 0, true 7" {
			t.Error(got)
		}
		if got := commit(kfake.Fault{Group: "g", Err: kerr.RequestTimedOut}); got != "false 7, false 7, false 7" {
			t.Error(got)
		}
		h := c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: "t", Partitions: []int32{2}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		for p := range int32(3) {
			if err := cl.ProduceSync(t.Context(), &kgo.Record{Partition: p}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		records := 0
		for denied := false; records < 2 || !denied; {
			fs := cl.PollFetches(t.Context())
			records += fs.NumRecords()
			denied = denied || errors.Is(fs.Err(), kerr.TopicAuthorizationFailed)
		}
		if err := h.Wait(t.Context(), 1); err != nil {
			t.Error(err)
		}
		h.Remove()
		hits := h.Hits()
		time.Sleep(time.Minute)
		if h.Hits() != hits || records != 2 {
			t.Errorf("%d requests after the end of the fault, %d records", h.Hits()-hits, records)
		}
	})
}
