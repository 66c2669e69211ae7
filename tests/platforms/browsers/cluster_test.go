package browsers

import (
	"encoding/json"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestServeInABrowser(t *testing.T) {
	runInBrowser(t, "real/cluster.mjs", "CLUSTER="+openClusterPage(t))
}

// openClusterPage starts a cluster with the data that the browser tests of its page expect, and returns the address of
// the page.
func openClusterPage(t *testing.T) string {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	line := startSimrun(t, "serve", "--json", "--listen", "127.0.0.1:0", "--metrics", "127.0.0.1:0", "--set", "offsets.topic.num.partitions=1")
	var addresses struct{ BootstrapServers, Metrics string }
	must(json.Unmarshal([]byte(line), &addresses))
	cl, err := kgo.NewClient(kgo.SeedBrokers(addresses.BootstrapServers), kgo.DefaultProduceTopic("orders"))
	must(err)
	defer cl.Close()
	admin := kadm.NewClient(cl)
	_, err = admin.CreateTopic(t.Context(), 1, 1, nil, "orders")
	must(err)
	const markup = "<img src=x onerror=alert(1)>"
	records := []*kgo.Record{{Key: []byte{0, 255}, Value: []byte(markup), Headers: []kgo.RecordHeader{{Key: markup}}}}
	for range 24 {
		records = append(records, kgo.StringRecord("more"))
	}
	must(cl.ProduceSync(t.Context(), records...).FirstErr())
	must(admin.CommitAllOffsets(t.Context(), markup, kadm.OffsetsList{{Topic: "orders", At: 5, LeaderEpoch: -1}}.Offsets()))
	return "http://" + addresses.Metrics + "/"
}
