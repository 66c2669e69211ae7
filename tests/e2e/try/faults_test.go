package try

import (
	"testing"

	"trial/internal/cli"
	"trial/tests/internal/trials"
)

func TestFaultsHappenAsWrittenOrAreReported(t *testing.T) {
	const missed = "1s kill app-1 for 2s; 2s stop app-1 for 1s; 2s kill leader of order-0 for 1s; 2s kill app-2 before send for 1s; " +
		"4s pause app-1 after commit for 1s; when orders-0 has no leader: kill n1 for 1s; 12s replace app-1 for 1s"
	const added, cut = "--out,invoices,--faults,brief: 1s add-replica app; 5s stop ", single + ",--out,invoices,--faults,brief: 1s cut app-1 | n1 for 90s"
	refused := func(end string) call {
		return func(t *testing.T) (int, string) {
			return trials.TryReacting(t, "stumbles", "--faults", "brief: 1s refuse call at endpoint with 503 "+end)
		}
	}
	local := call(func(t *testing.T) (int, string) {
		return trials.TryPassingAt(t, "[::1]", "at-least-once", "--within=15s", "--faults", "brief: 1s refuse one-call at bank-1 with 502 for 2s")
	})
	cases{
		"some have not happened": service(`--lines,charged (\S+),--rate,2,--faults,`+missed, "print").gives(cli.ExitPass,
			"runs: [{rounds: 1, faults: 4}], remarks: [{level: gap, code: fault-skipped}]", "skippedFaults: '<5'", `skippedFaults: [
			{given: true, round: 1, happened: false, fault: 2s stop app-1 for 1s, why: '~^app-1: .*down'},
			{given: true, round: 1, happened: false, fault: 2s kill leader of order-0 for 1s, why: '~partition order-0'},
			{given: true, round: 1, happened: true, fault: 2s kill app-2 before send for 1s, why: '~app-2 .*"before send".* 6s'},
			{given: true, round: 1, happened: false, fault: 'when orders-0 has no leader: kill n1 for 1s', why: '~trigger'}]`),
		"an added instance":   service(added+"app-3 for 1s", "").gives(cli.ExitPass, "skippedFaults: [], runs: [{faults: 2}]"),
		"an unknown instance": service(added+"app-4 for 1s", "").gives(cli.ExitUsage),
		"an end at an output": refused(`until output "has failed" of app-1`).gives(cli.ExitFail, `faults: ['~until output "has failed" of app-1 \(.* at [\d.]+s\)']`),
		"a start at a request or an exit": refused(`for 3s; 1s kill app-1 before request "POST /charge" 3 for 1s; 1s kill n1 after exit of app-1 for 1s`).gives(cli.ExitPass,
			"remarks: [{level: gap, code: fault-skipped}], skippedFaults: '<2'",
			`skippedFaults: [{fault: 1s kill n1 after exit of app-1 for 1s, happened: true, why: '~app-1 .*"after exit".* 6s'}]`),
		"a call through localhost":        local.gives(cli.ExitFail, `broken: {events: [{kind: fault, fault: 'refuse "POST /charge" of shop-1 at bank-1 with 502'}]}`),
		"a cut has the timeouts of Linux": service(cut, "dials").gives(cli.ExitPass, passed),
		// A replay that passes is repeated with the short timeouts, because a stored regression case may fail only with those.
		"its replay also has short ones": service(cut+",--seed,1", "dials").gives(cli.ExitFail, lostOrder, "replay: '~short-tcp-timeouts'"),
	}.run(t)
}
