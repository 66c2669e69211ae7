package reports

import (
	"context"
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestNoOldReportReplacesANewOne(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "accounts", Partitions: 6}}, Faults: simtest.Budget, Seeds: 30}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		reports := c.Effects("reports")
		run := func(ctx context.Context, m *simtest.Machine) error {
			return Run(ctx, Config{Brokers: c.Addrs(), Dial: m.DialContext, Render: reports.Taking(time.Second)})
		}
		c.Service("reports", 2, run)
		bank := c.Producer("bank")
		bank.SendEvery(100*time.Millisecond, 600, "accounts", func(i int) (key, value string) {
			account := fmt.Sprint("account ", i%20)
			return account, fmt.Sprintf("%s: transfer %d", account, i)
		})
		c.RunFor(20 * time.Second)
		c.Service("more-reports", 1, run) // the group gives it partitions of the others
		c.Await(bank.Settled())
		c.Calm()
		reports.InOrderByKey(c.Acked("accounts"))
	})
}
