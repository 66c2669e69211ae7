package gotests

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/data/xslices"
	"trial/sim/service/overview"
	"trial/sim/simtest"
	"trial/tests/internal/detect"
	"trial/tests/internal/sketches"
	"trial/tests/internal/usertest"
)

// meter drops readings that are a minute behind the newest one. A trusting one takes any timestamp for the newest.
func meter(trusting bool) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		accepted := c.Effects("accepted")
		c.Service("meter", 1, func(ctx context.Context, m *simtest.Machine) error {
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
		simtest.Live(t, simtest.Config{Topics: sketches.Orders, Situations: "odd-input"}, meter(name == "trusting"))
		return
	}
	t.Parallel()
	detect.Resume(t)
	usertest.Temp(t).AgainWithArtifacts(t, envCase+"=trusting").Expect(t, usertest.Lost.After("varied").Saying(`\(timestamp\)`))
	r := usertest.Temp(t).AgainWithArtifacts(t, envCase+"=correct")
	r.Expect(t, usertest.Pass)
	if n := xslices.Count(r.Page(t).Rows, func(x overview.Row) bool { return x.Family == "odd-input" && x.State == overview.Passed }); n != 8 {
		t.Errorf("%d scenarios passed, want 8:\n%s", n, r.Output)
	}
}
