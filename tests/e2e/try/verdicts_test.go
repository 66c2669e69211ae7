package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestAPassClaimsOnlyWhatWasChecked(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const calm, load = "--faults,calm", "\nload: {topic: orders}\n"
	const sameResult = "verdict: pass, promises: [same-result]"
	const noCommits = "remarks: [{level: gap, code: commits-missing, subject: commits of group g, text: '~orders'}]"
	service := func(words string) string {
		return "services: {app: {command: SERVICE " + words + ", replicas: 1}}" + load + "topics: [invoices]\n"
	}
	for name, c := range map[string]struct {
		file, flags string
		code        int
		want        []string
	}{
		"a crash loop in both runs": {service("poison"), calm, 1, []string{crashLoop, "remarks: [{code: crash-loop-check, text: '~no-crash-loop: false'}]"}},
		"the file allows it": {service("poison") + "promises: [no-crash-loop: false]", calm, 0,
			[]string{sameResult, noCommits, "assumptions: ['~crash loops']"}},
		"a hang in both runs":    {service("hangs"), calm, 0, []string{sameResult, noCommits}},
		"a hang without commits": {service("hangs deaf"), calm, 0, []string{sameResult, "remarks: [{level: gap, code: input-changes-nothing, subject: effect of further input}]"}},
		"no commits and no hang": {service("deaf"), calm, 0, []string{sameResult, "shortfalls: []"}},
		"stores without a reader": {"services: {cassandra: {command: SERVICE idle}, cache: {command: SERVICE idle}, app: {command: SERVICE, depends_on: [cassandra, cache]}}" +
			load + "topics: [invoices]", calm, 0, []string{"remarks: [{level: gap, code: database-unread, subject: '~cassandra$'}], leftOut: ['~ cache ']"}},
		"a kill after the grace period is a crash": {service("deaf"), "--faults,1s stop app-1 for 1s,--out,invoices,--promise,once,--unless,crashes", 0,
			[]string{"promises: ['~^once '], remarks: [{code: grace-period-exceeded, text: '~^app .*30s.*SIGTERM'}]"}},
		"its report has the kill": {service("deaf"), "--faults,1s stop app-1 for 1s,--out,invoices,--promise,once", 1,
			[]string{duplicated, "broken: {events: [{kind: fault, fault: '~^kill app-1.* 30s'}]}, faults: ['~stop app-1']", "faults: '<2'"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.File(t, c.file, nil, strings.Split(c.flags, ",")...)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}

func TestAShortBudgetGivesNoVerdict(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out=invoices,--budget=1ms", "")
	trytest.ExpectJSON(t, code, output, cli.ExitStuck, "verdict: stuck")
}
