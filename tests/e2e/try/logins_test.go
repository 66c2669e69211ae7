package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryAcceptsLogins(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	service := func(word, env string) string {
		return "services: {app: {command: SERVICE " + word + ", replicas: 1, environment: {KAFKA_PASSWORD: tiger" + env + "}}}" + trials.OrdersToInvoices
	}
	code, output := trials.File(t, service("scram", ""), nil, "--faults", "brief: 1s deny login to app-1 for 5s; 1.1s reset app-1 | rest")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
	code, output = trials.File(t, service("scram", ", SUFFIX: x")+"kafka: {users: {alice: tigerx}}", nil, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
	code, output = trials.File(t, service("plain", "")+"kafka: {users: {alice: lion}}", nil, "--faults", "none", "--within", "5s")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `remarks: [{code: login-failed, text: '~^app-1 .*password.*PLAIN.*"alice"'}]`)
}
