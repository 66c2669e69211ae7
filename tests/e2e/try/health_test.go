package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTheFaultFreeRunMustBeHealthy(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const failed, passed = "faults: [], remarks: [{code: health-check}], ", "verdict: pass, remarks: {not: [{level: warning}]}"
	for name, c := range map[string]struct {
		flags, words string
		code         int
		want         string
	}{
		"crashes after the first records": {"calm,--rate,5," + single, "crashes-later", cli.ExitFail, "remarks: [{code: health-check}], broken: {kind: crashing}"},
		"allowed crashes":                 {"none,--promise,no-crash-loop=false," + single, "crashes-often", cli.ExitPass, "verdict: pass, assumptions: ['~crash loops']"},
		"clean exits":                     {"none," + single, "exits-often", cli.ExitPass, passed},
		"rebalances after an exit":        {"none", "exits-once rejoins-often", cli.ExitFail, failed + "broken: {kind: rebalancing}"},
		"rejected commits after an exit":  {"none", "exits-once stale-commits", cli.ExitFail, failed + "broken: {code: commits-rejected}"},
		"hand-written faults":             {"1s kill n2 for 1s", "rejoins-often", cli.ExitFail, failed + "broken: {kind: rebalancing}"},
		"one exit before them":            {"brief: 1s kill n2 for 1s", "exits-once", cli.ExitPass, "verdict: pass"},
		"fencing":                         {"none", "transactional one-id", cli.ExitFail, failed + "broken: {kind: rebalancing, code: shared-id}"},
		"a rejected version at the start": {"none," + single, "old-request gives-up", cli.ExitFail,
			"verdict: broken, headline: ~OffsetCommit v1, remarks: [{code: client-too-old}]"},
		"a rejected version": {"none,--strict," + single, "old-request", cli.ExitFail,
			"remarks: [{level: gap, code: client-too-old, subject: old requests of app, text: ~OffsetCommit v1}]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, "--out,invoices,--faults,"+c.flags, c.words)
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}

func TestAnAPIMustKeepResponding(t *testing.T) {
	const orders, twoRoutes = "{service: api, request: POST /orders}", "[{service: api, request: POST /orders}, {service: api, request: POST /other, rate: 1}]"
	const cut = "1s cut api-2 | rest for 5s"
	api := func(words, load, faults string) call {
		return file("topics: [orders]\nservices: {api: {port: 8080, command: SERVICE api "+words+"}}\nload: "+load+"\npromises: [at-least-once: {topic: orders}]", "--faults", faults)
	}
	cases{
		"a deadlock":              api("deadlocks, replicas: 1", orders, "none").gives(cli.ExitFail, "broken: {kind: stopped, replica: api-1}, stacks: '>0'"),
		"a deadlock of one route": api("deadlocks, replicas: 1", twoRoutes, "none").gives(cli.ExitFail, "broken: {kind: stopped, replica: api-1}"),
		"a long pause":            api(", replicas: 1", orders, "brief: 1s pause api-1 for 100s").gives(cli.ExitPass, passed),
		"it gives up":             api("gives-up", orders, cut).gives(cli.ExitFail, "broken: {kind: stopped, promise: replicas-work, replica: api-2}"),
		"it blames its clients":   api("gives-up blames-clients", orders, cut).gives(cli.ExitPass, "remarks: [{level: gap, code: recovery-not-seen}]"),
	}.run(t)
}
