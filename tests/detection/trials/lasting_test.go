package trials_test

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTrialJudgesWhileAFaultLasts(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const dead = "1s kill n1 for 90m"
	for name, c := range map[string]struct {
		service, faults string
		code            int
		want, not       string
	}{
		"a correct service":    {"", dead, cli.ExitPass, `records, [12]m\d+s of virtual time`, "warning"},
		"a replica stays dead": {"", "1s kill app-1 after fetch for 90m", cli.ExitPass, "waited: +the longest consumer stall", "warning"},
		"a standstill":         {"needs-all", dead, cli.ExitFail, "not in invoices while one broker is away.*n1 is still away", "bootstrap"},
		"a short outage":       {"needs-all", "1s kill n1 for 70s", cli.ExitPass, `waited: .* took [5-7]\ds`, "warning"},
		"two brokers":          {"needs-all", "1s kill n1 for 5m; 1s kill n2 for 5m", cli.ExitPass, "PASS", "waited"},
		"one address":          {"one-address", "0s stop app-1 for 15s; 0s stop app-2 for 15s; " + dead, cli.ExitPass, "warning: .*single bootstrap address", "waited"},
		"an idle stop": {"says-goodbye", "0s silence for 60s; 11s kill n1 for 45s; 13s stop app-1 for 1s", cli.ExitPass,
			"warning: .*hangs while a peer is away", "by itself"},
		"a stop with work": {"says-goodbye", "1s kill n1 for 45s; 3s stop app-1 for 1s", cli.ExitPass, "has not ended within 30s", "warning"},
		"many partitions":  {"", "0s start-alone app; 0s start-with 12 partitions; 1s kill leader of orders-11 for 1s", cli.ExitPass, "PASS", "skipped"},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, "--shrink-runs,0,--out,invoices,--faults,brief: "+c.faults, c.service)
			trytest.Expect(t, code, output, c.code, c.want)
			if strings.Contains(output, c.not) {
				t.Errorf("the report has %q:\n%s", c.not, output)
			}
		})
	}
}
