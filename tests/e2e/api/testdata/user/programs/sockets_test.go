package programs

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
	err = client.ProduceSync(t.Context(), second).FirstErr()
	if err != nil || first.Offset != 0 || second.Offset != 1 {
		t.Errorf("the offsets are %d and %d, want 0 and 1; after the restart: %v", first.Offset, second.Offset, err)
	}
}
