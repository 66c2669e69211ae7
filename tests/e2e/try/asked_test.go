package try

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTrySaysWhichGivenFaultsHaveNotHappened(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const faults = "1s kill app-1 for 2s; 2s stop app-1 for 1s; 2s kill leader of order-0 for 1s; 2s kill app-2 before send for 1s; " +
		"4s pause app-1 after commit for 1s; when orders-0 has no leader: kill n1 for 1s; 12s replace app-1 for 1s"
	code, output := trials.Service(t, `--lines,charged (\S+),--rate,2,--faults,`+faults, "print")
	trytest.Expect(t, code, output, cli.ExitPass, "1 round, 4 faults", "PASS: [^\n]*of 7 given faults, 3 did not happen and 1 happened in another way",
		"'2s stop app-1 for 1s' of round 1 did not happen: app-1: its process is down already", "there is no partition order-0",
		`app-2 had no moment "before send" within 6s`, "its trigger did not occur")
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
		"without faults": {flags + lines(1, 150) + ",--faults,none", "", cli.ExitPass, []string{"150 records", "to invoices\n"}},
		"after a round":  {flags + lines(1, 150) + ",--faults,calm", "", cli.ExitPass, []string{"150 records", "after the first 1?[0-9]+ meet no faults"}},
		"the last line":  {flags + lines(8, 17) + ",--faults,none" + soon, "dead-letter", cli.ExitFail, []string{`\(key "rec-17", a tombstone\) is not in invoices`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.Expect(t, code, output, c.code, c.want...)
		})
	}
}

func TestTryDoesNotBlameAServiceForARefusedCall(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, stdout, stderr := trials.Simrun(t, "try", "--in", "orders", "--out", "invoices", "--artifacts", "", "--", "ipcmk", "--queue")
	trytest.Expect(t, code, stdout+stderr, cli.ExitStuck, "STUCK: [^\n]*no verdict[^\n]*msgget", "after that: app-1 has ended at each of its 4 starts")
}
