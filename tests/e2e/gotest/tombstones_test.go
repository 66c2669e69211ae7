package gotest

import (
	"context"
	"os"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
	"trial/tests/internal/usertest"
)

func TestTombstonesOfARealClientAreAGap(t *testing.T) {
	if code := os.Getenv(envCase); code != "" {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "users"}}, Brokers: 1, Seeds: 1}
		simtest.Live(t, cfg, func(c *simtest.LiveCluster) { deleteUsers(c, code == "wrong") })
		return
	}
	for _, code := range []string{"wrong", "right"} {
		user{t, t.TempDir()}.run(code, `tombstones have no unique id.*`+usertest.EndsGreen)
	}
}

// deleteUsers writes and deletes three users. A wrong service handles only the first deletion.
func deleteUsers(c *simtest.LiveCluster, isWrong bool) {
	done := c.Effects("done")
	c.Service("sync", 1, func(ctx context.Context, m *simtest.Machine) error {
		in, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("users"))
		if err != nil {
			return err
		}
		defer in.Close()
		for ctx.Err() == nil {
			for _, r := range in.PollFetches(ctx).Records() {
				if r.Value != nil || !isWrong || string(r.Key) == "ann" {
					done.Add(string(r.Value))
				}
			}
		}
		return nil
	})
	out, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.DialContext), kgo.DefaultProduceTopic("users"))
	c.Must(err)
	defer out.Close()
	for _, name := range []string{"ann", "bob", "cy"} {
		c.Must(out.ProduceSync(context.Background(), kgo.KeyStringRecord(name, "user "+name), &kgo.Record{Key: []byte(name)}).FirstErr())
	}
	c.Calm()
	done.Once(c.Acked("users"))
}
