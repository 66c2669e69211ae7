package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestAPassCountsItsWindows(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--calls,/,--promise,once,--situations,quick,--faults,crashes", "call keyed")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, `windows: {commits: ">0", tried: ">0", untriedKinds: null, untimed: []}`, `windows: {tried: "<5"}`)
}

func TestTryKillsInTheWindowsOfOtherEffects(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, x := range []struct{ service, flags, faults, want string }{
		{"", "--out,invoices,--within,90s", "crashes", "broken: {cause: early-release, events: [{kind: committed, wrong: true}]}, replay: '~sudden-kill app-. after commit'"},
		{"share", "--out,invoices", "crashes", "broken: {cause: early-release, events: [{kind: share-ack, outcome: accept}]}"},
		{"print", `--lines,charged (\S+)`, "crashes", "broken: {kind: lost, affected: 1}"},
		{"call keyed", "--calls,/,--promise,once", "crashes", "broken: {kind: repeated}"},
	} {
		t.Run(x.service, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			trials.ExpectWindow(t, x.service, x.flags, x.faults, x.want)
		})
	}
}
