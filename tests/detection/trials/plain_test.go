package trials_test

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryNamesAFramingThatNoProgramAsksAbout(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE print, replicas: 1}}\nload: {topic: orders, schema: order.proto}\npromises: [once: {topic: invoices}]"
	code, output := trials.File(t, file, trials.OrderSchema, "--faults", "none")
	trytest.Expect(t, code, output, cli.ExitFail, "framing", "--schema-registry=false")
	if strings.Contains(output, "Trial's default") {
		t.Error(output)
	}
}
