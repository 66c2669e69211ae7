package command

import (
	"strings"
	"testing"

	"trial/internal/cli"
)

// orderSchema has the digit 2 right after the id, as the tag of its second field.
var orderSchema = map[string]string{"order.proto": `syntax = "proto3"; message Order { string id = 1; string note = 6; }`}

func TestTryFindsIDsInPlainProtobuf(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE}}\nload: {topic: orders, keys: 2, schema: order.proto}\npromises: [once: {topic: invoices}]"
	code, output := tryFile(t, file, orderSchema, "--faults", "none", "--schema-registry=false")
	expect(t, code, output, cli.ExitPass, "PASS: once")
}

func TestTryNamesAFramingThatNoProgramAsksAbout(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE print, replicas: 1}}\nload: {topic: orders, schema: order.proto}\npromises: [once: {topic: invoices}]"
	code, output := tryFile(t, file, orderSchema, "--faults", "none")
	expect(t, code, output, cli.ExitFail, "framing", "--schema-registry=false")
	if strings.Contains(output, "Trial's default") {
		t.Error(output)
	}
}
