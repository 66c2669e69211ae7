package try

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTrySaysWhichGivenFaultsHaveNotHappened(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const faults = "1s kill app-1 for 2s; 2s stop app-1 for 1s; 2s kill leader of order-0 for 1s; 2s kill app-2 before send for 1s; " +
		"4s pause app-1 after commit for 1s; when orders-0 has no leader: kill n1 for 1s; 12s replace app-1 for 1s"
	code, output := trials.Service(t, `--lines,charged (\S+),--rate,2,--faults,`+faults, "print")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "runs: [{rounds: 1, faults: 4}], remarks: [{level: gap, code: fault-skipped}]", "skippedFaults: '<5'", `skippedFaults: [
		{given: true, round: 1, happened: false, fault: 2s stop app-1 for 1s, why: '~^app-1: .*down'},
		{given: true, round: 1, happened: false, fault: 2s kill leader of order-0 for 1s, why: '~partition order-0'},
		{given: true, round: 1, happened: true, fault: 2s kill app-2 before send for 1s, why: '~app-2 .*"before send".* 6s'},
		{given: true, round: 1, happened: false, fault: 'when orders-0 has no leader: kill n1 for 1s', why: '~trigger'}]`)
}

func TestTrySendsAFileWhole(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	lines := func(from, to int) (name string) {
		var text strings.Builder
		for i := from; i <= to; i++ {
			fmt.Fprintf(&text, `{"key":"rec-%d","value":null}`+"\n", i)
		}
		name = filepath.Join(t.TempDir(), "orders.jsonl")
		trytest.Must(0, os.WriteFile(name, []byte(text.String()), 0o666))
		return name
	}
	const flags = "--out,invoices,--replicas,1,--partitions,1,--topic,dead,--load,"
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"without faults": {flags + lines(1, 150) + ",--faults,none", "", cli.ExitPass, []string{"runs: [{records: 150}], loadFiles: [{lines: 150, sent: 150}], shortfalls: []"}},
		"after a round":  {flags + lines(1, 150) + ",--faults,calm", "", cli.ExitPass, []string{"runs: [{records: 150}], loadFiles: [{sent: 150, inRounds: '<150'}], assumptions: ['~orders.jsonl']"}},
		"the last line":  {flags + lines(8, 17) + ",--faults,none" + soon, "dead-letter", cli.ExitFail, []string{"broken: {kind: lost, promise: '~to invoices$', record: {key: rec-17}, headline: '~tombstone'}"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}

func TestTryDoesNotBlameAServiceForARefusedCall(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.JSON(t, "try", "--in", "orders", "--out", "invoices", "--artifacts", "", "--", "ipcmk", "--queue")
	trytest.ExpectJSON(t, code, output, cli.ExitStuck, "verdict: stuck, broken: null, refusedCalls: ['~^app-1: .*msgget'], failure: '~msgget.*\\n.*app-1 .*4 starts'")
}
