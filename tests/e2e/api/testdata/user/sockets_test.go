package shop

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

func TestARecordOnSocketsSurvivesARestart(t *testing.T) {
	c := serve.StartTest(t, serve.Config{Brokers: 1, Topics: []serve.Topic{{Name: "orders", Partitions: 1, Replicas: 1}}})
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	first, second := kgo.StringRecord("first"), kgo.StringRecord("second")
	err = errors.Join(client.ProduceSync(t.Context(), first).FirstErr(), c.Kill(1), c.StartNode(1))
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "the error after the restart", client.ProduceSync(t.Context(), second).FirstErr(), nil)
	equal(t, "the offsets", []int64{first.Offset, second.Offset}, []int64{0, 1})
}
