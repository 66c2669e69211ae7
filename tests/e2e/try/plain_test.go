package try

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryFindsIDsInPlainProtobuf(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE}}\nload: {topic: orders, keys: 2, schema: order.proto}\npromises: [once: {topic: invoices}]"
	code, output := trials.File(t, file, trials.OrderSchema, "--faults", "none", "--schema-registry=false")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed, "promises: [once from orders to invoices]")
}
