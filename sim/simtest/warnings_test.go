package simtest

import (
	"strings"
	"testing"
	"time"

	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/driver"
)

func TestAReportShowsEachFaultOnce(t *testing.T) {
	r, a, o := try(t, Config{Topics: orders, Limit: time.Minute}, func(c *Cluster) error {
		rows := c.Effects("rows")
		c.Service("app", 1, func(p *Process) error {
			for in := p.GroupConsumer("g", "orders", Earliest, ManualCommit); ; {
				if batch := in.Poll(time.Second); len(batch) > 0 {
					in.Commit()
					rows.Add(batch[0].Value)
				}
			}
		})
		c.Fault("pause n2 for 0.1s")
		c.RunFor(10 * time.Second)
		c.Fault("kill app-1 after commit for 1s")
		send(c)
		c.RunFor(10 * time.Second)
		c.Calm()
		rows.AtLeastOnce(c.Acked("orders"))
		return nil
	})
	if o.Key() == "" {
		t.Fatal("no record was lost")
	}
	text := gotest.Text(r.Describe(a, &o, &o, driver.Shrinking{}))
	if strings.Count(text, "app-1 is killed") != 1 || strings.Count(text, "n2 is frozen") != 1 {
		t.Error(text)
	}
}
