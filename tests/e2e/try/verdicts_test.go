package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestAPassClaimsOnlyWhatWasChecked(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const calm, load = "--faults,calm", "\nload: {topic: orders}\n"
	service := func(words string) string {
		return "services: {app: {command: SERVICE " + words + ", replicas: 1}}" + load + "topics: [invoices]\n"
	}
	for name, c := range map[string]struct {
		file, flags string
		code        int
		want        []string
	}{
		"a crash loop in both runs": {service("poison"), calm, 1, []string{"FAIL: no-crash-loop: app-1 has crashed 6 times", "no-crash-loop: false"}},
		"the file allows it": {service("poison") + "promises: [no-crash-loop: false]", calm, 0,
			[]string{"PASS: same-result .INCOMPLETE: group g does not commit all records of orders even without faults", "crash loops are allowed"}},
		"a hang in both runs":    {service("hangs"), calm, 0, []string{"PASS: same-result .INCOMPLETE: .*group g does not commit"}},
		"a hang without commits": {service("hangs deaf"), calm, 0, []string{"PASS: same-result .INCOMPLETE: .*further input changes nothing"}},
		"no commits and no hang": {service("deaf"), calm, 0, []string{"PASS: same-result\n"}},
		"stores without a reader": {"services: {cassandra: {command: SERVICE idle}, cache: {command: SERVICE idle}, app: {command: SERVICE, depends_on: [cassandra, cache]}}" +
			load + "topics: [invoices]", calm, 0, []string{"INCOMPLETE: the database of cassandra was not read", "left out: what cache stores"}},
		"a kill after the grace period is a crash": {service("deaf"), "--faults,1s stop app-1 for 1s,--out,invoices,--promise,once,--unless,crashes", 0,
			[]string{"PASS: once", "app has not ended within 30s after SIGTERM, so it was killed"}},
		"its report has the kill": {service("deaf"), "--faults,1s stop app-1 for 1s,--out,invoices,--promise,once", 1,
			[]string{"FAIL: once", "kill app-1, because it has not ended within its grace period of 30s", "\n1 fault:\n"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.File(t, c.file, nil, strings.Split(c.flags, ",")...)
			trytest.Expect(t, code, output, c.code, c.want...)
		})
	}
}

func TestAShortBudgetGivesNoVerdict(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out=invoices,--budget=1ms,--json", "")
	trytest.Expect(t, code, output, cli.ExitStuck, `"verdict":"stuck"`)
}
