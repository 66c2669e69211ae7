package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryChecksVariantsOfPromises(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const out, none, repeat = "--out,invoices,", "--faults,none", "--faults,2s kill app-1 before commit for 1s"
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"a kind of faults":   {out + "--faults,deployments,--rounds,2", "", cli.ExitPass, []string{"PASS", "not tried: crashes, network, brokers"}},
		"nobody reads it":    {out + "--faults,8s kill app-1 for 0.1s,--within,1s", "", cli.ExitFail, []string{"was the last member that got orders-", "no consumer received it", "began a rebalance, which has not ended"}},
		"a crash of its own": {out + "--faults,calm", "commit-first poison", cli.ExitFail, []string{"not in invoices", "from the output", "cannot parse the order"}},
		"a retry topic":      {out + none + ",--topic,retries", "retry", cli.ExitFail, []string{`key "rec-7"`, `sent retries-\d@\d`, `does not read retries-\d@\d again`, "without any fault"}},
		"a changelog":        {out + none + ",--topic,store-changelog", "retry changelog", cli.ExitFail, []string{`does not read orders-\d@\d again`}},
		"an id in a field":   {out + none + ",--by,field id,--as,field invoice.of", "rekey", cli.ExitPass, []string{"PASS"}},
		"an id anywhere":     {out + none, "rekey", cli.ExitPass, []string{"PASS"}},
		"no id matches":      {out + none + ",--as,key", "rekey", cli.ExitFail, []string{"no effect has the id of a record", `an effect: "x"`}},
		"does nothing":       {out + "--rounds,5", "idle", cli.ExitFail, []string{"does not work even without faults", "No program has connected to a broker"}},
		"calls":              {"--calls,/charge,--promise,once," + repeat, "call", cli.ExitFail, []string{`app-1 processed it: first effect in calls /charge`}},
		"calls with a key":   {"--calls,/charge,--promise,once," + repeat, "call keyed", cli.ExitPass, []string{"PASS"}},
		"fencing":            {out + none + ",--promise,no-endless-rebalancing", "one-id", cli.ExitFail, []string{`fenced each other with group.instance.id "the-same" of group g`}},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.Expect(t, code, output, c.code, c.want...)
		})
	}
}
