package serve_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
)

// quick has settings with which the crash of a broker is detected quickly.
var quick = map[string]string{"broker.session.timeout.ms": "2000", "broker.heartbeat.interval.ms": "400"}

// start runs a cluster until the end of the test.
func start(t testing.TB, cfg serve.Config) *serve.Cluster {
	t.Helper()
	c, err := serve.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.KillAll)
	return c
}

// Nearly every test uses these.
var restart, stop, client, create = servetest.Restart, servetest.Stop, servetest.Client, servetest.Create

// endOffsets returns the high watermarks of a topic's partitions.
func endOffsets(t *testing.T, cl *kgo.Client, topic string) map[int32]int64 {
	t.Helper()
	listed, err := kadm.NewClient(cl).ListEndOffsets(t.Context(), topic)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		t.Fatal(err)
	}
	ends := map[int32]int64{}
	listed.Each(func(o kadm.ListedOffset) { ends[o.Partition] = o.Offset })
	return ends
}

func kadmOf(t *testing.T, c *serve.Cluster) *kadm.Client { return kadm.NewClient(client(t, c)) }
