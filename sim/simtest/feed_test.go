package simtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/testkit/tier"
)

// meter drops readings that are a minute behind the newest one. A trusting one takes any timestamp for the newest.
func meter(trusting bool) func(*LiveCluster) {
	return func(c *LiveCluster) {
		accepted := c.Effects("accepted")
		c.Service("meter", 1, func(ctx context.Context, m *Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"))
			if err != nil {
				return err
			}
			defer cl.Close()
			var newest time.Time
			for ctx.Err() == nil {
				for _, r := range cl.PollFetches(ctx).Records() {
					if r.Timestamp.After(newest.Add(-time.Minute)) {
						accepted.Add(string(r.Value))
					}
					if r.Timestamp.After(newest) && (trusting || time.Until(r.Timestamp) < time.Second) {
						newest = r.Timestamp
					}
				}
			}
			return nil
		})
		c.RunFor(time.Second)
		shop := c.Producer("shop")
		shop.SendEvery(200*time.Millisecond, 60, "orders", func(i int) (key, value string) { return "", fmt.Sprint("reading ", i) })
		c.Await(shop.Settled())
		c.Calm()
		accepted.AtLeastOnce(c.Acked("orders"))
	}
}

func TestAServiceMayDropALateRecordButNotThoseAfterOneThatIsAhead(t *testing.T) {
	const envCase = "METER_CASE"
	if name := os.Getenv(envCase); name != "" {
		Live(t, Config{Topics: orders, Situations: "odd-input"}, meter(name == "trusting"))
		return
	}
	tier.Need(t, tier.Long, "it has many runs")
	for name, want := range map[string]string{"trusting": "the load sent a varied record with (timestamp) ", "correct": "odd-input 8 of 8"} {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run="+exactly(t.Name()))
		cmd.Env = append(os.Environ(), envCase+"="+name)
		out, err := cmd.CombinedOutput()
		if !strings.Contains(string(out), want) || (err == nil) != (name == "correct") {
			t.Errorf("%s: %v: %s", name, err, out)
		}
	}
}
