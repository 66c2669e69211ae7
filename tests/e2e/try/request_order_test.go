package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryChecksTheOrderOfRequests(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const (
		file = `
services:
  app: {command: SERVICE APP}
  api: {command: SERVICE api API, port: 8080, replicas: 2}
topics: [orders, invoices]
load: [{service: api, keys: 2, LOAD}]
faults: FAULTS
promises: [in-order-by-key: {topic: TOPIC}]`
		request   = `request: "POST /{{key}}", body: {id: "{{id}}"}`
		kills     = "2s kill api-1 after send for 1s; 4s kill app-1 for 1s; 4.2s kill app-2 for 1s; 6s pause api-2 for 2s"
		overtaken = `kind: reordered, headline: '~"key-1".* came before request 7; request \d+ began at .*, after request 7 had succeeded at'`
	)
	for name, c := range map[string]struct {
		api, app, load, faults, topic string
		code                          int
		want                          string
	}{
		"a correct pipeline with concurrent requests": {"by-account dawdles", "", request, kills, "invoices", cli.ExitPass, passed + ", shortfalls: null"},
		"a deferred send": {"by-account defers", "", request, "none", "orders", cli.ExitFail,
			"broken: {" + overtaken + `, service: api, events: [{kind: request, offset: 7}, {kind: request}, {kind: processed, wrong: true}, {kind: processed, offset: 7}]}`},
		"a deferred send in a pipeline": {"by-account defers", "", request, "none", "invoices", cli.ExitFail, "broken: {" + overtaken + ", service: api, code: reordered-upstream}"},
		"a consumer that reorders":      {"by-account", "reversed", request, "2s pause app-1 for 3s; 2s pause app-2 for 3s", "invoices", cli.ExitFail, "broken: {kind: reordered, service: app}"},
		"steps":                         {"by-account defers", "", "steps: [{" + request + "}]", "none", "orders", cli.ExitFail, "broken: {" + overtaken + "}"},
		"keys that never repeat":        {"by-account", "", `key: "{{id}}", ` + request, "none", "orders", cli.ExitStuck, "undone: ['~no request began after']"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.File(t, strings.NewReplacer("APP", c.app, "API", c.api, "LOAD", c.load, "FAULTS", c.faults, "TOPIC", c.topic).Replace(file), nil, "--shrink-runs", "0")
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}
