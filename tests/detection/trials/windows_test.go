package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestAPassCountsItsWindows(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--calls,/,--promise,once,--situations,quick,--faults,crashes", "call keyed")
	trytest.Expect(t, code, output, cli.ExitPass, `windows: +\d+ commits checked, crash windows tested with [1-4] kills?\n`)
}

func TestTryKillsInTheWindowsOfOtherEffects(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, x := range []struct{ service, flags, faults, want string }{
		{"share", "--out,invoices", "crashes", "accepted it, .* At that time it was not finished"},
		{"print", `--lines,charged (\S+)`, "crashes", "has no effect"},
		{"call keyed", "--calls,/,--promise,once", "crashes", "more than one effect"},
	} {
		t.Run(x.service, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			trials.ExpectWindow(t, x.service, x.flags, x.faults, x.want)
		})
	}
}
