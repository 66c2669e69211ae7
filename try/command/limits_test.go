package command

import (
	"os"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// hoard has what the test service never frees.
var hoard [][]byte

// login returns the options for the SASL mechanism of a test service.
func (s testService) login() []kgo.Opt {
	password := os.Getenv("KAFKA_PASSWORD")
	switch {
	case s.is("plain"):
		return []kgo.Opt{kgo.SASL(plain.Auth{User: "alice", Pass: password}.AsMechanism())}
	case s.is("scram"):
		return []kgo.Opt{kgo.SASL(scram.Auth{User: "alice", Pass: password + os.Getenv("SUFFIX")}.AsSha512Mechanism())}
	}
	return nil
}

const ordersToInvoices = "\nload: {topic: orders}\npromises: [at-least-once: {topic: invoices}]\n"

func TestTryReportsAKillAtTheMemoryLimit(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE hoards, mem_limit: 64m, replicas: 1}}" + ordersToInvoices
	code, output := tryFile(t, file, nil, "--faults", "brief: 1s large-records for 0.06s; 1s burst for 0.06s", "--verify")
	expect(t, code, output, cli.ExitFail, "within-memory: app-1 was killed at its memory limit", "the load changed: burst", `app-1 ended: killed at its memory limit of 64 MB, with 6\d`)
	code, output = tryFile(t, file, nil, "--faults", "1s large-records for 7s")
	expect(t, code, output, cli.ExitPass, "PASS", "app was killed at its memory limit of 64 MB; that counts as a crash")
}

func TestTryWithdrawsPermissions(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	const write = "--out,invoices,--faults,brief: 1s deny write of invoices to app-1 for 5s; 1s deny write to app-2 for 5s"
	code, output := tryService(t, write, "skips-errors")
	expect(t, code, output, cli.ExitFail, "not in invoices", "fault: deny write", "TOPIC_AUTHORIZATION_FAILED", "committed offset")
	code, output = tryService(t, write, "exits")
	expect(t, code, output, cli.ExitPass, "PASS")
	for permission, failure := range map[string]string{"read": "TOPIC_AUTHORIZATION_FAILED", "group": "GROUP_AUTHORIZATION_FAILED"} {
		code, output = tryService(t, "--out,invoices,--replicas,1,--within,20s,--faults,brief: 1s deny "+permission+" to app-1 for 5s", "gives-up")
		expect(t, code, output, cli.ExitFail, "fault: deny "+permission, "the consumer gives up: "+failure)
	}
	code, output = tryService(t, "--out,invoices,--faults,1s deny write to n1 for 5s", "exits")
	expect(t, code, output, cli.ExitUsage, "can lose a permission")
}

func TestTryAcceptsLogins(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	service := func(word, env string) string {
		return "services: {app: {command: SERVICE " + word + ", replicas: 1, environment: {KAFKA_PASSWORD: tiger" + env + "}}}" + ordersToInvoices
	}
	code, output := tryFile(t, service("scram", ""), nil, "--faults", "brief: 1s deny login to app-1 for 5s; 1.1s reset app-1 | rest", "--json")
	expect(t, code, output, cli.ExitPass, `"verdict": ?"pass"`)
	code, output = tryFile(t, service("scram", ", SUFFIX: x")+"kafka: {users: {alice: tigerx}}", nil, "--faults", "none")
	expect(t, code, output, cli.ExitPass, "PASS")
	code, output = tryFile(t, service("plain", "")+"kafka: {users: {alice: lion}}", nil, "--faults", "none", "--within", "5s")
	expect(t, code, output, cli.ExitFail, `app-1 cannot log in: its password for PLAIN is not that of the user "alice"`)
}
