package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/kafka/record"
)

// Valid values have an effect, including 0 and values in another spelling.
func TestAcceptedValuesHaveAnEffect(t *testing.T) {
	b := New(Config{Settings: map[string]string{"compression.type": " gzip ", "log.flush.interval.ms": "0", "log.message.timestamp.before.max.ms": "0",
		"transaction.partition.verification.enable": "TRUE", "log.preallocate": "True", "log.message.timestamp.type": " LogAppendTime",
		"log.cleanup.policy": "delete , compact", "log.cleaner.min.cleanable.ratio": "2.5e-1", "log.index.interval.bytes": "+0"}})
	c := b.topicConfig("t")
	if c.keepCodec || c.codec != record.Gzip || c.log.FlushMs > 1 || c.log.TimestampBeforeMaxMs != 0 || !c.log.VerifyTransactions || !c.log.Preallocate ||
		!c.log.LogAppendTime || !c.log.Keyed || !c.log.Delete || c.minDirty != 250_000_000 || c.log.IndexIntervalBytes != 0 || !c.log.Exact {
		t.Errorf("%+v", c)
	}
}

func TestTimestampLimitsOfZero(t *testing.T) {
	for config, refused := range map[string]bool{"message.timestamp.before.max.ms": true, "message.timestamp.after.max.ms": false} { // unordered: each has a cluster
		c := single(t)
		id := c.createTopic("t", 1, 1, config, "0")
		got := c.conn(1).call(produceReq("t", id, 0, 1, batch("old")), 9).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
		if (got.ErrorCode == kerr.InvalidTimestamp.Code) != refused {
			t.Errorf("%s=0: code %d", config, got.ErrorCode)
		}
	}
}

// A change of max.connections.per.ip takes effect immediately, and closed
// connections do not count.
func TestConnectionsOfAHostAreLimited(t *testing.T) {
	c := single(t, "max.connections.per.ip.overrides", "elsewhere:1")
	first := c.conn(1)
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = append(req.Resources, alterReq(kmsg.ConfigResourceTypeBroker, "1", alterOp{setConfig, "max.connections.per.ip", "2"}))
	if got := first.call(req, 1).(*kmsg.IncrementalAlterConfigsResponse).Resources[0]; got.ErrorCode != 0 {
		t.Fatalf("code %d: %v", got.ErrorCode, *got.ErrorMessage)
	}
	c.Run(100 * clock.Millisecond)
	b := c.broker(1)
	from := origin{clientListener, "client"}
	for i, want := range []bool{true, true, false} {
		if b.incConnections(from) != want {
			t.Errorf("connection %d is admitted: %t", i, !want)
		}
	}
	b.decConnections(from)
	again, more := b.incConnections(from), b.incConnections(from)
	if !again || more || !b.incConnections(origin{controllerListener, "client"}) {
		t.Error("a connection that ended counts on")
	}
	if other := (origin{clientListener, "elsewhere"}); !b.incConnections(other) || b.incConnections(other) {
		t.Error("the limit of a single host does not count")
	}
}

func TestDescribedPartitionsAreLimited(t *testing.T) {
	c := single(t, "max.request.partition.size.limit", "2")
	c.createTopic("t", 3, 1)
	req := kmsg.NewPtrDescribeTopicPartitionsRequest()
	req.ResponsePartitionLimit, req.Topics = 100, []kmsg.DescribeTopicPartitionsRequestTopic{{Topic: "t"}}
	got := c.conn(1).call(req, 0).(*kmsg.DescribeTopicPartitionsResponse)
	if len(got.Topics) != 1 || len(got.Topics[0].Partitions) != 2 || got.NextCursor == nil {
		t.Errorf("%+v", got)
	}
}

// Without controlled shutdown a broker does not wait until another one leads its partitions.
func TestControlledShutdownCanBeDisabled(t *testing.T) {
	for enabled, state := range map[string]State{"true": PendingControlledShutdown, "false": ShuttingDown} { // unordered: each has a cluster
		c := newCluster(t, 2, 1, func(cfg *Config) { cfg.Settings = map[string]string{"controlled.shutdown.enable": enabled} })
		c.up()
		c.createTopic("t", 4, 2)
		b := c.broker(1)
		b.Stop()
		if b.State() != state {
			t.Errorf("controlled.shutdown.enable=%s: a broker that stops is %v, want %v", enabled, b.State(), state)
		}
	}
}
