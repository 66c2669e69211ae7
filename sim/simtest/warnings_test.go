package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/internal/driver"
	"trial/sim/internal/gotest"
	"trial/sim/internal/testrun"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/service/search"
)

func TestWarningsWithOneCauseShareALine(t *testing.T) {
	r := &driver.Runner{Test: &testrun.Test{}, Totals: &driver.Totals{}}
	for i, repair := range []exits.Warning{
		{Kind: exits.NeedlessExit, Service: "app", Subject: "timeout"},
		{Kind: exits.NeedlessExit, Service: "mailer", Subject: "timeout"},
		{Kind: exits.NeedlessExit, Service: "app", Subject: "not the leader"},
		{Kind: exits.Standstill},
	} {
		repair.Headline = fmt.Sprint(i)
		r.Warnings = append(r.Warnings, search.WarningOf(repair))
	}
	r.Warnings = append(r.Warnings, report.Warning{Headline: "4", Harm: int(promise.SilentLoss)})
	got := xslices.Map(report.GroupsOf(r.Warnings), func(group report.Group) string {
		return strings.Join(xslices.Map(group, func(w report.Warning) string { return w.Headline }), " ")
	})
	if want := []string{"4", "3", "0 2", "1"}; !slices.Equal(got, want) {
		t.Errorf("groups %q, want %q", got, want)
	}
	if r.PrintWarnings(t); len(r.Warned) != 4 {
		t.Errorf("lines: %q", r.Warned)
	}
}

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

func TestAnExitAmongTheEventsIsNotLoggedAgain(t *testing.T) {
	const text = "lost\n  15.900s  app-1 exited: EOF\n"
	for line, want := range map[string]bool{"15.9s  app-1 exited: EOF": true, "5.9s  app-1 exited: EOF": false, "15.9s  app-2 exited: EOF": false, "app exited 1 more time": false} {
		if driver.ShowsEvent(text, line) != want {
			t.Errorf("%q: want %v", line, want)
		}
	}
}

func TestThePageListsTheCheckThatFailed(t *testing.T) {
	for key, want := range map[string]string{testrun.LosslessKey: "Config.Lossless", "L3": "rule L3 record lost", "shop_test.go:12": "the check at shop_test.go:12", testrun.MisuseKey + "shop_test.go:12": ""} {
		if got := driver.CheckOf(key); got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
}
