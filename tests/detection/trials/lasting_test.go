package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTrialJudgesWhileAFaultLasts(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const dead, noStall = "1s kill n1 for 90m", "longestStandstill: null"
	for name, c := range map[string]struct {
		service, faults string
		code            int
		want            []string
	}{
		"a correct service":    {"", dead, cli.ExitPass, []string{`runs: [{virtualMs: ">59499"}]`, `runs: [{virtualMs: "<179500"}]`, noWarning}},
		"a replica stays dead": {"", "1s kill app-1 after fetch for 90m", cli.ExitPass, []string{`longestStandstill: {seconds: ">0"}`, noWarning}},
		"a standstill": {"needs-all", dead, cli.ExitFail,
			[]string{"broken: {kind: lost, facts: [{code: broker-unavailable, text: ~n1}]}", "remarks: {not: [{code: standstill}]}, text: {not: ~bootstrap}"}},
		"a short outage": {"needs-all", "1s kill n1 for 70s", cli.ExitPass, []string{`longestStandstill: {seconds: ">49"}`, `longestStandstill: {seconds: "<80"}`, noWarning}},
		"two brokers":    {"needs-all", "1s kill n1 for 5m; 1s kill n2 for 5m", cli.ExitPass, []string{pass, noStall}},
		"one address": {"one-address", "0s stop app-1 for 15s; 0s stop app-2 for 15s; " + dead, cli.ExitPass,
			[]string{"remarks: [{level: warning, code: standstill, subject: the bootstrap address of app}]", noStall}},
		"an idle stop": {"says-goodbye", "0s silence for 60s; 11s kill n1 for 45s; 13s stop app-1 for 1s", cli.ExitPass,
			[]string{"remarks: [{level: warning, code: hanging-stop, subject: while a peer is away}]", "exits: []"}},
		"a stop with work": {"says-goodbye", "1s kill n1 for 45s; 3s stop app-1 for 1s", cli.ExitPass, []string{"remarks: [{code: grace-period-exceeded, text: ~30s}]", noWarning}},
		"many partitions":  {"", "0s start-alone app; 0s start-with 12 partitions; 1s kill leader of orders-11 for 1s", cli.ExitPass, []string{pass, "skippedFaults: []"}},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, "--shrink-runs,0,--out,invoices,--faults,brief: "+c.faults, c.service)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}
