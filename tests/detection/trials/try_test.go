package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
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
		want           string
	}{
		"a kind of faults":   {out + "--faults,deployments,--rounds,2", "", cli.ExitPass, "verdict: pass, assumptions: ['~: crashes, network, brokers$']"},
		"nobody reads it":    {out + "--faults,8s kill app-1 for 0.1s,--within,1s", "one-topic", cli.ExitFail, "broken: {code: not-fetching, events: [{kind: assigned, topic: orders}, {kind: not-consumed}, {kind: rebalance}]}"},
		"a crash of its own": {out + "--faults,calm", "commit-first poison", cli.ExitFail, "broken: {kind: lost}, output: [~cannot parse the order]"},
		"a retry topic":      {out + none + ",--topic,retries", "retry", cli.ExitFail, "broken: {record: {key: rec-7}, events: [{kind: produced, topic: retries}, {kind: committed, topic: retries}]}, faults: []"},
		"a changelog":        {out + none + ",--topic,store-changelog", "retry changelog", cli.ExitFail, "broken: {kind: lost, events: [{kind: committed, topic: orders}]}"},
		"an id in a field":   {out + none + ",--by,field id,--as,field invoice.of", "rekey", cli.ExitPass, "verdict: pass"},
		"an id anywhere":     {out + none, "rekey", cli.ExitPass, "verdict: pass"},
		"no id matches":      {out + none + ",--as,key", "rekey", cli.ExitFail, `broken: {kind: unmatched, facts: [{code: sample-effect-id, text: '~"x"'}]}`},
		"does nothing":       {out + "--rounds,5", "idle", cli.ExitFail, "verdict: broken, broken: {code: no-side-effects, headline: ~KAFKA_BOOTSTRAP_SERVERS}"},
		"calls":              {"--calls,/charge,--promise,once," + repeat, "call", cli.ExitFail, "broken: {kind: repeated, promise: ~calls /charge, events: [{kind: processed, machine: app-1, again: null}]}"},
		"calls with a key":   {"--calls,/charge,--promise,once," + repeat, "call keyed", cli.ExitPass, "verdict: pass"},
		"fencing":            {out + none + ",--promise,no-endless-rebalancing", "one-id", cli.ExitFail, `broken: {kind: rebalancing, code: shared-id, headline: '~group.instance.id "the-same" of group g', events: [{kind: took-id}]}`},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}
