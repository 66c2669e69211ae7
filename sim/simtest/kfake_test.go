package simtest_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/bubble/kfake"
)

// The quick tests of sim/bubble/kfake share this binary, because each binary links the broker. tests/e2e/bubble has the others.

// docs/guide/go-tests.md links to this test. It also passes with the import path of the original kfake.
func TestOrdersArriveOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c, err := kfake.NewCluster(kfake.ListenFn(network.Listen), kfake.Ports(9092, 9093, 9094), kfake.SeedTopics(1, "orders"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("orders"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(cl.Close)
		c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
			return nil, errors.New("the first request is lost"), true
		})
		for node := range int32(3) {
			if err := c.MoveTopicPartition("orders", 0, node); err != nil {
				t.Fatal(err)
			}
			if err := cl.ProduceSync(t.Context(), kgo.StringRecord("order")).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		if p := c.PartitionInfo("orders", 0); p.HighWatermark != 3 || p.Leader != 2 {
			t.Errorf("%+v", p)
		}
	})
}

func TestWhatIsNotPossibleIsAnError(t *testing.T) {
	for want, opt := range map[string]kfake.Opt{
		"EnableSASL": kfake.EnableSASL(), "User": kfake.User("PLAIN", "a", "b"), "BlackholeProduce": kfake.BlackholeProduce(),
		"SyntheticFetch": kfake.SyntheticFetch(kfake.SyntheticBatch{}), "no.such.config": kfake.BrokerConfigs(map[string]string{"no.such.config": "1"}),
	} {
		if c, err := kfake.NewCluster(opt); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, %v", want, c, err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		if _, err := kfake.NewCluster(); err == nil || !strings.Contains(err.Error(), "kfake.ListenFn(network.Listen)") {
			t.Errorf("real sockets in a bubble: %v", err)
		}
		if _, err := kfake.NewCluster(kfake.ListenFn(new(kfake.VirtualNetwork).Listen), kfake.DataDir(t.TempDir())); err == nil || !strings.Contains(err.Error(), "DataDir") {
			t.Errorf("files in a bubble: %v", err)
		}
	})
}
