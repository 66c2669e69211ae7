package simtest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/internal/gotest"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/verdict"
)

func TestWarningsWithOneCauseShareALine(t *testing.T) {
	r := driver.NewRunner(&testrun.Test{})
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
	if r.PrintWarnings(t); len(r.WarningLines) != 4 {
		t.Errorf("lines: %q", r.WarningLines)
	}
}

func TestAnExitAmongTheEventsIsNotLoggedAgain(t *testing.T) {
	for line, isEvent := range map[string]bool{"15.9s  app-1 exited: EOF": true, "5.9s  app-1 exited: EOF": false, "15.9s  app-2 exited: EOF": false, "app exited 1 more time": false} {
		o := testrun.FailedWith("lost", testrun.UnknownTime, "lost\n  15.900s  app-1 exited: EOF\n  16.000s  app-1 restarts")
		o.Ends = []string{line}
		text := gotest.Text(driver.NewRunner(&testrun.Test{}).Describe(testrun.Attempt{}, &o, &o, driver.Shrinking{}))
		if strings.Contains(text, line) == isEvent {
			t.Errorf("with the log line %q:\n%s", line, text)
		}
	}
}

func TestThePageListsTheCheckThatFailed(t *testing.T) {
	for key, want := range map[string]string{testrun.LosslessKey: "Config.Lossless", "L3": "rule L3 record lost", "shop_test.go:12": "the check at shop_test.go:12", testrun.MisuseKey + "shop_test.go:12": ""} {
		if got := testrun.CheckOf(key); got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
}

func TestATestWithMostlyUncheckedRunsIsNoPass(t *testing.T) {
	for passes, fails := range map[int]bool{0: true, 1: true, 2: false} {
		r := driver.NewRunner(&testrun.Test{})
		r.Passes, r.Incomplete = passes, []string{"first", "second"}
		complaints := r.Complaints(t)
		if (len(complaints) > 0) != fails || !strings.HasSuffix(append(xslices.Map(complaints, func(s verdict.Shortfall) string { return s.Text }), r.WarningLines...)[0], ":\n  first\n  second") {
			t.Errorf("%d passes: warnings %q, errors %v", passes, r.WarningLines, complaints)
		}
	}
}
