package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTheScenariosForDuplicates(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const slowBacklog = "--calls,/pick,--situations,app: a rebalance during a slow backlog"
	for words, c := range map[string]struct{ flags, cause string }{
		"never-commits": {"--out,invoices,--situations,quick", "offsets-never-committed"},
		"call drains":   {slowBacklog, "worked-after-eviction"},
		"call":          {slowBacklog, ""},
	} {
		t.Run(words, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, "--strict,"+c.flags, "picks single "+words)
			if c.cause == "" {
				trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
				return
			}
			trytest.ExpectJSON(t, code, output, cli.ExitFail, "remarks: [{code: avoidable-duplicates, subject: "+c.cause+"}]")
		})
	}
}

// The service remembers its last 100 records, which covers every kill but that before the commit of a backlog.
func TestAKillRedeliversMoreThanASmallCacheHolds(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	file := trytest.ResultFile("picks single drains remembers call", "load: {topic: orders}\nendpoint: {takes: 1ms}", "once: {calls: /pick}")
	code, output := trials.File(t, file, nil, "--shrink-runs", "0", "--situations", "app: kill before commit")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
	code, output = trials.File(t, file, nil, "--shrink-runs", "0", "--situations", "app: a kill before the commit of a backlog")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: repeated}")
}
