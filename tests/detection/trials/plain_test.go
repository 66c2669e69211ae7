package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryNamesAFramingThatNoProgramAsksAbout(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE print, replicas: 1}}\nload: {topic: orders, schema: order.proto}\npromises: [once: {topic: invoices}]"
	code, output := trials.File(t, file, trials.OrderSchema, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {code: no-side-effects, doubts: [{text: ~--schema-registry=false}, {text: ~key_schema}]}", "failure: {not: ~--value}")
}
