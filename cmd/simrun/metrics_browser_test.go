package main

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/cmd/simrun/internal/control"
	"trial/host/serve"
)

// openClusterPage starts a cluster with the data that the browser tests of its page expect, and returns the address of
// the page.
func openClusterPage(t *testing.T) string {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := serve.Start(t.Context(), serve.Config{Settings: map[string]string{"offsets.topic.num.partitions": "1"}})
	must(err)
	t.Cleanup(c.KillAll)
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("orders"))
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
	m, err := control.Listen("127.0.0.1:0")
	must(err)
	t.Cleanup(m.Close)
	m.Attach(c, false)
	return "http://" + m.Addr() + "/"
}
