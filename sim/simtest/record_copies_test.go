package simtest

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/service/promise"
)

// consume reads a topic from its start for two seconds.
func consume(c *LiveCluster, topic string, each func(value string), opts ...kgo.Opt) {
	cl := newClient(c, append(opts, kgo.ConsumeTopics(topic), kgo.FetchMaxWait(500*time.Millisecond))...)
	defer cl.Close()
	ctx, stop := context.WithTimeout(c.Context(), 2*time.Second)
	defer stop()
	for ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { each(string(r.Value)) })
	}
}

// bill sends a record to the topic bills in one transaction for each end.
func bill(c *LiveCluster, value string, ends ...func(*TransactionalProducer) *Operation) {
	billing := c.TransactionalProducer("billing", "billing-1")
	for _, end := range ends {
		billing.Begin()
		billing.Send("bills", "", value)
		c.RunFor(2 * time.Second)
		c.Await(end(billing).Settled())
	}
}

func TestAStoryHasEveryStepThatExplainsTheFailure(t *testing.T) {
	abort, commit := (*TransactionalProducer).Abort, (*TransactionalProducer).Commit
	committed := kgo.FetchIsolationLevel(kgo.ReadCommitted())
	for _, x := range []struct {
		name string
		run  func(c *LiveCluster, e *Effects) // after shop has sent "order 1" to orders
		want violation
	}{
		{"an aborted transaction in another topic", func(c *LiveCluster, e *Effects) {
			bill(c, "order 1", abort, commit)
			consume(c, "bills", e.Add)
		}, violation{cause: "read-uncommitted", events: `produced shop orders-0@0 outcome=ok
			produced billing bills-0@0 txn=aborted
			produced billing bills-0@2 txn=committed
			consumed app bills-0@0 txn=*
			consumed app bills-0@2
			processed again=false
			processed again=true`}},
		{"a record that only contains the id", func(c *LiveCluster, e *Effects) {
			bill(c, "bill for order 1", abort, commit)
			consume(c, "bills", func(v string) { e.Add(strings.TrimPrefix(v, "bill for ")) })
		}, violation{events: `produced billing bills-0@0 txn=aborted`}},
		{"an aborted transaction of a simulated producer", func(c *LiveCluster, e *Effects) {
			e.Add("order 1")
			bill(c, "order 2", abort)
			consume(c, "bills", e.Add)
		}, violation{cause: "read-uncommitted", events: `produced billing bills-0@0 txn=aborted
			consumed app bills-0@0 txn=*
			processed`}},
		{"a record that was passed on twice", func(c *LiveCluster, e *Effects) {
			billing := newClient(c)
			defer billing.Close()
			for range 2 {
				consume(c, "orders", func(v string) { billing.ProduceSync(c.Context(), &kgo.Record{Topic: "bills", Value: []byte(v)}) })
			}
			consume(c, "bills", e.Add)
		}, violation{cause: "redelivered-after-seek", events: `consumed app orders-0@0 again=false
			produced app bills-0@0 outcome=ok peer=n?
			positioned app offset=0
			consumed app orders-0@0 again=true
			produced app bills-0@1 outcome=ok peer=n?`}},
		{"a record that was passed on only in an aborted transaction", func(c *LiveCluster, e *Effects) {
			bill(c, "order 1", abort)
			consume(c, "bills", e.Add, committed)
		}, violation{events: `produced shop orders-0@0 outcome=ok
			produced billing bills-0@0 txn=aborted`}},
		{"a record that the second service skipped", func(c *LiveCluster, e *Effects) {
			bill(c, "order 1", commit)
			consume(c, "bills", e.Add, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
		}, violation{cause: "jumped-to-end", events: `produced billing bills-0@0 txn=committed
			positioned app offset=2`}},
		{"an open transaction", func(c *LiveCluster, e *Effects) {
			open := c.TransactionalProducer("open", "open-1")
			open.Begin()
			open.Send("bills", "", "never committed")
			c.RunFor(3 * time.Second)
			bill(c, "order 1", commit)
			consume(c, "bills", e.Add, committed)
		}, violation{cause: "open-transaction", events: `blocked app offset=0`, text: `isolation.level=read_committed`}},
		{"offsets in an aborted transaction", func(c *LiveCluster, e *Effects) {
			s, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.DialContext), kgo.TransactionalID("x"),
				kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"))
			c.Must(err)
			defer s.Close()
			s.PollFetches(c.Context())
			e.Add("order 1")
			abortOffset(c, s.Client(), "g", "orders", 1)
			consume(c, "orders", e.Add)
		}, violation{events: `committed app offset=1 txn=aborted`}},
		{"a retry without idempotence", func(c *LiveCluster, e *Effects) {
			e.Add("order 1")
			shop := newClient(c, kgo.DisableIdempotentWrite(), kgo.ProduceRequestTimeout(time.Second))
			defer shop.Close()
			c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "bills", Value: []byte("connects")}).FirstErr())
			c.Cut(c.Leader("orders", 0), "rest")
			time.AfterFunc(1100*time.Millisecond, c.Calm)
			c.Must(shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Value: []byte("order 2")}).FirstErr())
			consume(c, "orders", func(v string) {
				if v != "order 1" {
					e.Add(v)
				}
			})
		}, violation{cause: "retry-without-idempotence", events: `produced app orders-0@1 peer=n? error=REQUEST_TIMED_OUT outcome=no-response
			produced app orders-0@2 peer=n? outcome=ok
			consumed app orders-0@1
			consumed app orders-0@2`}},
	} {
		t.Run(x.name, func(t *testing.T) {
			o, f := liveViolation(t, Config{Topics: []Topic{{Name: "orders"}, {Name: "bills"}}, Limit: time.Minute}, func(c *LiveCluster) {
				shop, parcels := c.Producer("shop"), c.Effects("parcels")
				shop.Send("orders", "", "order 1")
				c.Await(shop.Settled())
				x.run(c, parcels)
				parcels.Once(c.Acked("orders"))
			})
			x.want.check(t, o, f)
		})
	}
}

// abortOffset sends an offset of a group in a transaction, and aborts it.
func abortOffset(c *LiveCluster, cl *kgo.Client, group, topic string, offset int64) {
	id, epoch, err := cl.ProducerID(c.Context())
	c.Must(err)
	member, generation := cl.GroupMetadata()
	topics, err := kadm.NewClient(cl).ListTopics(c.Context(), topic)
	c.Must(err)
	for _, req := range []kmsg.Request{
		&kmsg.AddOffsetsToTxnRequest{TransactionalID: "x", ProducerID: id, ProducerEpoch: epoch, Group: group},
		&kmsg.TxnOffsetCommitRequest{TransactionalID: "x", ProducerID: id, ProducerEpoch: epoch, Group: group, MemberID: member, Generation: generation,
			Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: topic, TopicID: topics[topic].ID, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: offset}}}}},
		&kmsg.EndTxnRequest{TransactionalID: "x", ProducerID: id, ProducerEpoch: epoch},
	} {
		_, err := cl.Request(c.Context(), req)
		c.Must(err)
	}
}

func TestTheStoryOfACompactedRecord(t *testing.T) {
	compacted := Topic{Name: "orders", Set: map[string]string{"cleanup.policy": "compact", "segment.ms": "1000", "min.cleanable.dirty.ratio": "0.01"}}
	o, f := liveViolation(t, Config{Topics: []Topic{compacted}, Brokers: 1, Limit: time.Minute}, func(c *LiveCluster) {
		shop, parcels := c.Producer("shop"), c.Effects("parcels")
		for _, value := range []string{"old", "new", "newer"} {
			shop.Send("orders", "k", value)
			c.RunFor(2 * time.Second)
		}
		c.RunFor(30 * time.Second)
		consume(c, "orders", parcels.Add)
		parcels.Once(c.Acked("orders"))
	})
	violation{kind: promise.Lost, cause: "missing-from-log", events: "not-in-log app offset=0", text: `cause: .*(?i:compaction).* orders-0@1 `}.check(t, o, f)
}

func TestTheStoryOfALostRecordWhoseOffsetWasUsedAgain(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders"}}, Set: map[string]string{"broker.session.timeout.ms": "3000"}, Limit: time.Minute}
	o, f := liveViolation(t, cfg, func(c *LiveCluster) {
		shop, parcels, leader := c.Producer("shop", Acks("1")), c.Effects("parcels"), c.Leader("orders", 0)
		shop.Send("orders", "", "kept")
		c.RunFor(time.Second)
		c.Cut(leader, "rest")
		shop.Send("orders", "", "lost")
		c.Await(LeaderIsNot(leader, "orders", 0))
		c.Calm()
		c.RunFor(10 * time.Second)
		shop.Send("orders", "", "later")
		consume(c, "orders", parcels.Add)
		parcels.Once(c.Acked("orders"))
	})
	violation{kind: promise.Lost, cause: "acks-1", events: `produced shop orders-0@1 outcome=ok acks=1
		leader-elected n? orders-0@1
		truncated n? offset=1`}.check(t, o, f)
}
