package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

const killAfterCommit = "brief: 1s kill app-1 after commit for 1s"

func TestARecordNeedsAllItsOutputs(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for name, c := range map[string]struct {
		words, promise string
		code           int
		want           string
	}{
		"a commit between outputs": {"rarely-fewer commits-between", "at-least-once", cli.ExitFail, "broken: {kind: lost, cause: early-release, facts: [{code: outputs-counted}]}"},
		"once allows fewer":        {"rarely-fewer", "once", cli.ExitPass, "verdict: pass"},
		"another outcome":          {"declines-late", "at-least-once", cli.ExitPass, "remarks: [{code: other-outcome}]"},
		"nothing shows why":        {"hurries", "at-least-once", cli.ExitFail, "remarks: [{code: missing-output, subject: invoices}]"},
		"a cache decides":          {"announces", "at-least-once", cli.ExitPass, "verdict: pass"},
		"another topic":            {"audits-late", "at-least-once", cli.ExitFail, "remarks: [{code: unguarded-loss, subject: 'dead, consumed, after a crash'}]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := trytest.ResultFile("picks "+c.words, "load: {topic: orders}", c.promise+": {topic: invoices}")
			code, output := trials.File(t, file, nil, "--strict", "--shrink-runs", "0", "--faults", killAfterCommit)
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}

func TestAnOutputThatDependsOnACacheMayBeMissing(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,--strict,--faults,brief: 0s stop app-1 for 9s", "picks announces")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{code: outputs-not-counted}]")
}

func TestAnAttemptBeforeARedeliveryProvesNoLoss(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const faults = "brief: 1s hold produce from app-1 for 7s; 7.5s reset app-1 | rest; 7.5s kill app-1 for 1s"
	code, output := trials.Service(t, "--out,invoices,--faults,"+faults, "picks hurries")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{code: missing-output}]")
}

func TestFewerOutputsAfterARolloutGetANote(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,-e,RELEASE=2,--previous,RELEASE=1,--faults,brief: 1s roll-forward", "picks")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{code: outputs-not-counted}]")
}

func TestOnlyAvoidableDuplicatesWarn(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for words, c := range map[string]struct{ faults, cause string }{
		"":              {"brief: 1s kill app-1 before commit for 1s", ""},
		"rewinds":       {killAfterCommit, "resumed-below-commit"},
		"never-commits": {"brief: 1s stop app-1 for 1s", "no-commit-at-handover"},
		"doubles":       {"none", "duplicate-without-fault in invoices"},
	} {
		t.Run(words, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, "--out,invoices,--strict,--faults,"+c.faults, "picks single "+words)
			if c.cause == "" {
				trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
				return
			}
			trytest.ExpectJSON(t, code, output, cli.ExitFail, "remarks: [{code: avoidable-duplicates, subject: "+c.cause+"}]")
		})
	}
}

func TestAHandoverShowsAStalePosition(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for scenario, want := range map[string]string{
		"partitions return to their earlier owner":           "remarks: [{code: avoidable-duplicates, subject: resumed-below-commit}]",
		"partitions return before their backlog has drained": "broken: {kind: lost}",
	} {
		t.Run(scenario, func(t *testing.T) {
			t.Parallel()
			flags := "--out,invoices,--strict,--shrink-runs,0,--situations,app: " + scenario
			code, output := trials.Service(t, flags, "picks single keeps-position")
			trytest.ExpectJSON(t, code, output, cli.ExitFail, want)
			code, output = trials.Service(t, flags, "picks single")
			trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
		})
	}
}

func TestAHandoverFollowsAScenarioThatMovedAPartition(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const moves, pause = "app: partitions move away and come back", "app: pause beyond the session before commit"
	for name, c := range map[string]struct {
		flags, service string
		exit           int
		want           string
	}{
		"stale position": {"--situations," + moves, "keeps-position", cli.ExitFail,
			"{remarks: [{subject: resumed-below-commit}], situations: [{name: '" + moves + "; then a handover', result: occurred}]}"},
		"stuck commit":    {"--situations," + moves, "stays-revoked", cli.ExitFail, "remarks: [{code: stuck-commit}]"},
		"by its name":     {"--situations," + moves + "; then a handover", "keeps-position", cli.ExitFail, "remarks: [{subject: resumed-below-commit}]"},
		"correct service": {"--situations," + moves, "", cli.ExitPass, "rounds: 1"},
		"after a pause":   {"--situations," + pause, "keeps-position", cli.ExitFail, "rounds: 2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, "--out,invoices,--strict,--shrink-runs,0,"+c.flags, "picks single "+c.service)
			trytest.ExpectJSON(t, code, output, c.exit, c.want)
		})
	}
}
