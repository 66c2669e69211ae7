package bubble_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/bubble/kfake"
)

// With the import path of the original kfake, the tests of this file compile and pass, too.

// shareCluster returns a cluster with one job, and a share consumer that has not polled yet.
func shareCluster(t *testing.T, configs map[string]string, opts ...kgo.Opt) (*kfake.Cluster, *kgo.Client) {
	var network kfake.VirtualNetwork
	c := newCluster(t, kfake.ListenFn(network.Listen), kfake.Ports(9092), kfake.SeedTopics(1, "jobs"), kfake.BrokerConfigs(configs))
	c.SetGroupConfigs("workers", map[string]string{"share.auto.offset.reset": "earliest"})
	opts = append(opts, kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("jobs"), kgo.ShareGroup("workers"), kgo.ConsumeTopics("jobs"), kgo.FetchMaxWait(100*time.Millisecond))
	cl := client(t, c, opts...)
	addJob(t, cl)
	return c, cl
}

func addJob(t *testing.T, cl *kgo.Client) {
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("job")).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

// nextJob returns nil if no record arrives within two seconds.
func nextJob(t *testing.T, cl *kgo.Client) *kgo.Record {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	for ctx.Err() == nil {
		if rs := cl.PollRecords(ctx, 1).Records(); len(rs) > 0 {
			return rs[0]
		}
	}
	return nil
}

func TestAShareGroupDeliversUpToItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, cl := shareCluster(t, map[string]string{
			"group.share.delivery.count.limit": "3", "group.share.record.lock.duration.ms": "500", "share.record.lock.sweep.interval.ms": "50",
		})
		for count := int32(1); count <= 3; count++ {
			job := nextJob(t, cl)
			if job == nil || job.DeliveryCount() != count {
				t.Fatalf("delivery %d: %+v", count, job)
			}
			if count == 1 {
				time.Sleep(1500 * time.Millisecond) // the lock expires
			}
			job.Ack(kgo.AckRelease)
			if err := cl.FlushAcks(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if job := nextJob(t, cl); job != nil {
			t.Errorf("delivery %d", job.DeliveryCount())
		}
		g, err := c.WaitGroupStable(t.Context(), "workers", 1)
		if err != nil || g.NumAssigned() != 1 || g.Members[0].SubscribedTopics[0] != "jobs" || g.Epoch == 0 || len(g.Commits) > 0 {
			t.Errorf("%+v, %v", g, err)
		}
	})
}

func TestAFaultHitsAPartitionOfAShareSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, cl := shareCluster(t, nil)
		if nextJob(t, cl) == nil || nextJob(t, cl) != nil {
			t.Fatal("want one job")
		}
		fault := c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ShareFetch}, Topic: "jobs", Err: kerr.TopicAuthorizationFailed})
		if err := cl.PollFetches(t.Context()).Err(); !errors.Is(err, kerr.TopicAuthorizationFailed) || fault.Hits() != 1 {
			t.Errorf("%v after %d hits", err, fault.Hits())
		}
		addJob(t, cl)
		if job := nextJob(t, cl); job == nil || job.Offset != 1 || job.DeliveryCount() != 1 {
			t.Errorf("after the fault: %+v", job)
		}
	})
}
