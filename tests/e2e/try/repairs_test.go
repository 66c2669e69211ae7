package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/pagetest"
	"trial/internal/testkit/testapp"
	"trial/internal/testkit/trytest"
	"trial/sim/report/overview"
	"trial/tests/internal/trials"
)

func TestTrialTellsWhatItRepairs(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const stop, denied = "1s stop app-1 for 1s", "refuse one-produce from app-1 with TOPIC_AUTHORIZATION_FAILED for "
	for name, c := range map[string]struct {
		service, faults string
		code            int // with --strict
		want, not       string
	}{
		"a chosen exit":     {"", "1s " + denied + "5s", cli.ExitPass, `app has ended by itself 1 time: 1 with exit status 1 \(TOPIC_AUTH`, "warning"},
		"a needless exit":   {"quits-at-revoke", "1s stop app-1 for 8s", cli.ExitFail, `warning: +app-2 ended .* normally survive: exit status 1 \(lost its partitions.*under: stop app-1.*Replay: .*accept`, "crashed"},
		"a panic":           {"closes-twice", stop, cli.ExitFail, `warning: +app-1 crashed .* during its stop: panic at ends.go:\d+ \(close of closed.*Replay: `, "hangs"},
		"a slow stop":       {"stops-slowly", stop, cli.ExitPass, "has not ended within 30s", "warning"},
		"a stop that hangs": {"never-stops", stop, cli.ExitFail, "warning: +the stop of app-1 .* hangs.*lockTwice.*Replay: ", "by itself"},
		"refused heartbeats": {"beats-on", "1s pause app-1 for 20s", cli.ExitFail,
			"FAIL: replicas-work.*UNKNOWN_MEMBER_ID for .* heartbeats", "effect of Trial"},
		"one refusal of two": {"", "1s " + denied + "5s; 1s refuse one-end-txn from app-1 with any for 5s", cli.ExitFail,
			"of 2 given faults, 1 did not happen.*one-end-txn met no request", "warning"},
		"a refusal ends with its request": {"", "0s silence for 25s; 1s refuse one-produce from app-1 with NOT_ENOUGH_REPLICAS for 1000s", cli.ExitPass, `records, (1m)?\d+s of virtual time`, "skipped"},
		"the effect of a tombstone":       {"keyless", "1s tombstone", cli.ExitPass, "PASS", "to no record"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			args := []string{"try", "-v", "--keep-output", "--artifacts", dir, "--strict", "--in", "orders", "--out", "invoices",
				"--faults", "brief: " + c.faults, "--", trials.App(t), testapp.Service}
			code, stdout, stderr := trials.Simrun(t, append(args, strings.Fields(c.service)...)...)
			output := stdout + stderr
			trytest.Expect(t, code, output, c.code, c.want)
			if strings.Contains(output, c.not) {
				t.Errorf("the report has %q:\n%s", c.not, output)
			}
			stories := pagetest.Read[overview.Doc](t, dir+"/situations.html").Stories
			if strings.HasPrefix(c.want, "warning") && (len(stories) != 1 || stories[0].Timeline == "") {
				t.Errorf("the page has %d stories, want one with a timeline", len(stories))
			}
		})
	}
}
