package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/service/overview"
	"trial/sim/testkit/pagetest"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTrialTellsWhatItRepairs(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const stop, denied = "1s stop app-1 for 1s", "refuse one-produce from app-1 with TOPIC_AUTHORIZATION_FAILED for "
	for name, c := range map[string]struct {
		service, faults string
		code            int // with --strict
		want            string
		not             string // no remark matches it
	}{
		"a chosen exit": {"", "1s " + denied + "5s", cli.ExitPass, "exits: [{service: app, times: 1, error: exit status 1, message: '~^TOPIC_AUTH'}], remarks: [{code: exits}]", "level: warning"},
		"a needless exit": {"quits-at-revoke", "1s stop app-1 for 8s", cli.ExitFail, `remarks: [{level: warning, code: exit, text: '~^app-2 .*exit status 1 \(lost its partitions',
			details: ['~app-1 is told to shut down'], replay: '~^simrun try '}], mistakes: [{warning: true, accept: '~^simrun accept '}]`, "code: crash"},
		"a panic": {"closes-twice", stop, cli.ExitFail, `remarks: [{level: warning, code: crash, at: '~^ends.go:\d+$', text: '~^app-1 .*shutdown.*panic.*close of closed',
			replay: '~^simrun try '}]`, "code: hanging-stop"},
		"a slow stop": {"stops-slowly", stop, cli.ExitPass, "remarks: [{code: grace-period-exceeded, text: '~ 30s '}]", "level: warning"},
		"a stop that hangs": {"never-stops", stop, cli.ExitFail,
			"remarks: [{level: warning, code: hanging-stop, text: '~^app-1 ', details: ['~lockTwice'], replay: '~^simrun try '}], exits: []", "code: exits"},
		"refused heartbeats": {"beats-on", "1s pause app-1 for 20s", cli.ExitFail,
			"broken: {promise: replicas-work, caveats: [], events: [{kind: error, api: Heartbeat, error: UNKNOWN_MEMBER_ID, count: '>1'}]}", "code: trial-bug"},
		"one refusal of two": {"", "1s " + denied + "5s; 1s refuse one-end-txn from app-1 with any for 5s", cli.ExitFail,
			"remarks: [{level: gap, code: fault-skipped, text: '~ 2 .* 1 '}], skippedFaults: [{fault: '~one-end-txn', happened: false, why: '~request'}]", "level: warning"},
		"a refusal ends with its request": {"", "0s silence for 25s; 1s refuse one-produce from app-1 with NOT_ENOUGH_REPLICAS for 1000s", cli.ExitPass,
			"runs: [{virtualMs: '<120000'}], skippedFaults: []", "code: fault-skipped"},
		"the effect of a tombstone": {"keyless", "1s tombstone", cli.ExitPass, "runs: [{effectsWithoutRecord: null}]", "code: unmatched-outputs"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			args := []string{"try", "-v", "--keep-output", "--artifacts", dir, "--strict", "--in", "orders", "--out", "invoices", "--partitions=2", "--rate=4",
				"--faults", "brief: " + c.faults, "--", trials.App(t), testapp.Service}
			code, output := trials.JSON(t, append(args, strings.Fields(c.service)...)...)
			trytest.ExpectJSON(t, code, output, c.code, c.want, "remarks: {not: [{"+c.not+"}]}")
			stories := pagetest.Read[overview.Doc](t, dir+"/situations.html").Stories
			if strings.Contains(c.want, "level: warning") && (len(stories) != 1 || stories[0].Timeline == "") {
				t.Errorf("the page has %d stories, want one with a timeline", len(stories))
			}
		})
	}
}
