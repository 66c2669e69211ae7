package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryKnowsHabitsThatTheFirstRecordsHide(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const newTopics = "--situations,app: similar topics are created before a restart"
	for _, x := range []struct {
		service, flags string
		code           int
		want           string
	}{
		{"late-batch", "--faults,calm", cli.ExitPass, passed},
		{"late-batch commits", "--faults,calm", cli.ExitPass, passed},
		{"late-batch commits", "--faults,calm,--promise,same-result", cli.ExitPass, passed},
		{"drops", "--faults,calm", cli.ExitFail, "broken: {kind: lost, facts: [{code: waited-in-vain}]}"},
		{"seeks-back", "--faults,calm", cli.ExitFail, "broken: {kind: looping, code: redelivered-after-seek, record: {key: rec-53}, events: [{kind: output, line: ~no such account}]}"},
		{"late-batch commits", "--faults,calm,--within,6m", cli.ExitPass, passed},
		{"late-batch commits", "--faults,calm,--within,4m", cli.ExitFail, "broken: {kind: lost, promise: ~^at-least-once}"},
		{"pattern", newTopics, cli.ExitPass, passed},
		{"pattern one-handler", newTopics, cli.ExitFail, "remarks: [{level: warning, code: misplaced, text: '~orders-new'}]"},
	} {
		t.Run(x.service, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, "--strict,--out,invoices,--shrink-runs,0,"+x.flags, "habit "+x.service)
			trytest.ExpectJSON(t, code, output, x.code, x.want)
		})
	}
}
