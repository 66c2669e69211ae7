package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestOneScenarioFindsItsBugAndPassesTheCorrection(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const returns, drained = "app: partitions return to their earlier owner", "app: partitions return before their backlog has drained"
	const restore = "--replicas,1,--partitions,1,--topic,store-changelog,--promise,once,--situations,app: state topics unavailable during a restore"
	for name, c := range map[string]struct{ flags, service, bug, want string }{
		"a stale position repeats":   {"--strict,--situations," + returns, "picks single", "keeps-position", "remarks: [{code: avoidable-duplicates, subject: resumed-below-commit}]"},
		"a stale position skips":     {"--strict,--situations," + drained, "picks single", "keeps-position", "broken: {kind: lost}"},
		"a handover follows a pause": {"--strict,--situations,app: pause beyond the session before commit", "picks single", "keeps-position", "rounds: 2"},
		"a burst shows a leak":       {"--within,20s,--situations,a burst", "", "leaks", "broken: {kind: lost}"},
		"the latest offset":          {"--partitions,1,--situations,app: kill before the first commit", "", "latest", "broken: {kind: lost}"},
		"a restore ends early":       {restore, "restores", "hasty", "broken: {kind: repeated}"},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			flags := "--out,invoices,--shrink-runs,0," + c.flags
			code, output := trials.Service(t, flags, c.service+" "+c.bug)
			trytest.ExpectJSON(t, code, output, cli.ExitFail, c.want)
			code, output = trials.Service(t, flags, c.service)
			trytest.ExpectJSON(t, code, output, cli.ExitPass, pass)
		})
	}
}

func TestAFamilyOfScenariosFindsAnIgnoredStatus(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--shrink-runs,0,--calls,/charge,--situations,peer-refuses", "call")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, promise: '~^at-least-once', events: [{kind: fault, fault: '~^refuse call at endpoint with 429'}]}",
		"situations: [{name: 'app: endpoint responds with 429', family: peer-refuses, result: failed}], replay: '~ --faults '")
}
