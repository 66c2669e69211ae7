package interop

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"trial/host/serve"
	encode "trial/internal/kafka/record"
)

// A transaction that no coordinator has stored blocks read_committed consumers forever.
// Kafka's tool must find and abort it, as an administrator would do.
func TestKafkasToolAbortsAHangingTransaction(t *testing.T) {
	c := ours(t, serve.Config{Brokers: 1, Data: t.TempDir(), Settings: map[string]string{"transaction.partition.verification.enable": "false"}})
	const topic = "held"
	cl := client(t, c.Addrs(), kgo.DefaultProduceTopic(topic))
	adm := kadm.NewClient(cl)
	made, err := adm.CreateTopic(t.Context(), 1, 1, nil, topic)
	if err != nil {
		t.Fatal(err)
	}
	older := kversion.Stable()
	older.SetMaxKeyVersion(int16(kmsg.Produce), 11) // from version 12 on, the broker adds the partition to the transaction itself (KIP-890)
	hang(t, client(t, c.Addrs(), kgo.MaxVersions(older)), topic, made.ID)
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("behind it")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	committed := func(want int64) {
		t.Helper()
		for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(50 * time.Millisecond) {
			ends, err := adm.ListCommittedOffsets(t.Context(), topic)
			if err != nil {
				t.Fatal(err)
			}
			if o, _ := ends.Lookup(topic, 0); o.Offset == want {
				return
			} else if time.Now().After(deadline) {
				t.Fatalf("readers of committed records see records up to %d, want %d", o.Offset, want)
			}
		}
	}
	committed(0)

	ask := func(want string, args ...string) {
		t.Helper()
		out, complaints := tool(t, append([]string{tools + "TransactionsCommand", "--bootstrap-server", c.Addrs()[0]}, args...)...)
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%q says\n%s%s\nwant %s", args, tail(out), tail(complaints), want)
		}
	}
	ask(`(?m)^\d+\s+0\s+-1\s+0\s+\d+\s+0\s*$`, "describe-producers", "--topic", topic, "--partition", "0")
	ask(`(?m)^held\s+0\s+\d+\s+0\s`, "find-hanging", "--topic", topic, "--partition", "0", "--max-transaction-timeout", "0")
	ask(``, "abort", "--topic", topic, "--partition", "0", "--start-offset", "0")
	committed(3) // two records and the marker
	open, err := adm.DescribeProducers(t.Context(), kadm.TopicsSet{topic: {0: {}}})
	if err != nil {
		t.Fatal(err)
	}
	known := 0
	open.EachProducer(func(p kadm.DescribedProducer) {
		if known++; p.CurrentTxnStartOffset >= 0 {
			t.Errorf("the partition still has an open transaction: %+v", p)
		}
	})
	if known == 0 {
		t.Error("the partition has no producer")
	}
	stop(t, c)
}

// hang writes a transactional record without telling the coordinator. A broker accepts it if
// transaction verification is disabled.
func hang(t *testing.T, cl *kgo.Client, topic string, id [16]byte) {
	t.Helper()
	name := "forgotten"
	init := kmsg.NewPtrInitProducerIDRequest()
	init.TransactionalID, init.TransactionTimeoutMillis = &name, 60_000
	p, err := init.RequestWith(t.Context(), cl)
	if err == nil {
		err = kerr.ErrorForCode(p.ErrorCode)
	}
	if err != nil {
		t.Fatal(err)
	}
	var b encode.Builder
	b.Reset(nil)
	b.SetProducer(p.ProducerID, p.ProducerEpoch, 0)
	b.SetTransactional()
	b.Add(time.Now().UnixMilli(), nil, fmt.Append(nil, "nobody decides"))
	req := kmsg.NewPtrProduceRequest()
	req.Acks, req.TimeoutMillis, req.TransactionID = -1, 10_000, &name
	rt, rp := kmsg.NewProduceRequestTopic(), kmsg.NewProduceRequestTopicPartition()
	rp.Records = b.Batch()
	rt.Topic, rt.TopicID, rt.Partitions = topic, id, append(rt.Partitions, rp)
	req.Topics = append(req.Topics, rt)
	resp, err := req.RequestWith(t.Context(), cl)
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	}
	if err != nil {
		t.Fatal(err)
	}
}
