package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryAimsAtPhases(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const (
		kill      = "app: kill before the first commit"
		rebalance = "app: rebalance before the first commit"
		restore   = "app: state topics unavailable during a restore"
	)
	for name, c := range map[string]struct {
		service, promise, scenario string
		code                       int
		want                       string
	}{
		"reset to the latest offset":   {"{command: SERVICE latest}", "at-least-once", kill, cli.ExitFail, "broken: {kind: lost}"},
		"reset to the earliest offset": {"{command: SERVICE}", "at-least-once", kill, cli.ExitPass, passed},
		"several outputs":              {"{command: SERVICE picks}", "once", rebalance, cli.ExitPass, passed},
		"a slow sink":                  {"{command: " + trials.App(t) + " " + testapp.Sink + " 5m, replicas: 1}", "at-least-once", kill, cli.ExitPass, passed},
		"a restore that ends early":    {"{command: SERVICE restores hasty, replicas: 1}", "once", restore, cli.ExitFail, "broken: {kind: repeated}"},
		"a complete restore":           {"{command: SERVICE restores, replicas: 1}", "once", restore, cli.ExitPass, passed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.File(t, `
services: {app: `+c.service+`}
topics: {orders: {partitions: 1}, invoices: {}, store-changelog: {}}
load: [{topic: orders}]
promises: [`+c.promise+`: {topic: invoices}]`, nil, "--situations", c.scenario, "--shrink-runs", "0")
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}
