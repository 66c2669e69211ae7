package driver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/verdict"
)

func TestWarningsWithOneCauseShareALine(t *testing.T) {
	r := &Runner{Test: &testrun.Test{}, totals: &totals{}}
	for i, repair := range []exits.Warning{
		{Kind: exits.NeedlessExit, Service: "app", Subject: "timeout"},
		{Kind: exits.NeedlessExit, Service: "mailer", Subject: "timeout"},
		{Kind: exits.NeedlessExit, Service: "app", Subject: "not the leader"},
		{Kind: exits.Standstill},
	} {
		repair.Headline = fmt.Sprint(i)
		r.warnings = append(r.warnings, search.WarningOf(repair))
	}
	r.warnings = append(r.warnings, report.Warning{Headline: "4", Harm: int(promise.SilentLoss)})
	got := xslices.Map(report.GroupsOf(r.warnings), func(group report.Group) string {
		return strings.Join(xslices.Map(group, func(w report.Warning) string { return w.Headline }), " ")
	})
	if want := []string{"4", "3", "0 2", "1"}; !slices.Equal(got, want) {
		t.Errorf("groups %q, want %q", got, want)
	}
	if r.printWarnings(t); len(r.warned) != 4 {
		t.Errorf("lines: %q", r.warned)
	}
}

func TestAnExitAmongTheEventsIsNotLoggedAgain(t *testing.T) {
	const text = "lost\n  15.900s  app-1 exited: EOF\n"
	for line, want := range map[string]bool{"15.9s  app-1 exited: EOF": true, "5.9s  app-1 exited: EOF": false, "15.9s  app-2 exited: EOF": false, "app exited 1 more time": false} {
		if showsEvent(text, line) != want {
			t.Errorf("%q: want %v", line, want)
		}
	}
}

func TestThePageListsTheCheckThatFailed(t *testing.T) {
	for key, want := range map[string]string{testrun.LosslessKey: "Config.Lossless", "L3": "rule L3 record lost", "shop_test.go:12": "the check at shop_test.go:12", testrun.MisuseKey + "shop_test.go:12": ""} {
		if got := checkOf(key); got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
}

func TestATestWithMostlyUncheckedRunsIsNoPass(t *testing.T) {
	for passes, fails := range map[int]bool{0: true, 1: true, 2: false} {
		r := &Runner{Test: &testrun.Test{}, totals: &totals{Passes: passes, incomplete: []string{"first", "second"}}}
		complaints := r.complaints(t)
		if (len(complaints) > 0) != fails || !strings.HasSuffix(append(xslices.Map(complaints, func(s verdict.Shortfall) string { return s.Text }), r.warned...)[0], ":\n  first\n  second") {
			t.Errorf("%d passes: warnings %q, errors %v", passes, r.warned, complaints)
		}
	}
}
