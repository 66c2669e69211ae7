package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

func TestTryFindsIDsInPlainProtobuf(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE}}\nload: {topic: orders, keys: 2, schema: order.proto}\npromises: [once: {topic: invoices}]"
	code, output := trials.File(t, file, trials.OrderSchema, "--faults", "none", "--schema-registry=false")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed, "promises: [once from orders to invoices]")
}

// The supervisor reserves more address space than this limit allows.
func TestWithoutVirtualTimeNoProcessStartsUnasked(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	f := simruntest.NewFolder(t, suite.Simrun(t))
	for _, topics := range []string{"--in orders --out invoices", ""} { // without them, a first run detects the topics
		code, stdout, stderr := f.Shell("ulimit -v 8000000; simrun try --json " + topics + " -- touch changed")
		trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitStuck, "verdict: stuck, undone: ['~ulimit -v'], text: ~--real-time")
	}
	if _, stdout, _ := f.Shell("ulimit -v 8000000; simrun why --faults '1s kill app-1' -- touch changed; ls"); strings.Contains(stdout, "changed") {
		t.Error("the service has run as an ordinary process")
	}
}
