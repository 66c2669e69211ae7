package simtest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"trial/internal/testkit/tier"
)

const clientsTrial = `topics: {orders: {}, bills: {}}
services:
  app: {command: ./clients.test, environment: {PROGRAM: %s}}
  %s
load: [{topic: orders, rate: 5, value: "{{id}}"%s}]
promises: [%s]
`

// The services of examples/services/clients run as functions and as programs, each time with the likely situations.
func TestFunctionsAndProgramsGetTheSameVerdicts(t *testing.T) {
	tier.Need(t, tier.Full, "it has forty whole searches")
	const (
		stored, billed = "{once: {calls: /rows}}", "{at-least-once: {topic: bills}}"
		keyServer      = "keys: {command: ./clients.test, environment: {PROGRAM: keys}, port: 8080, replicas: 1, faults: false}"
	)
	examples, programs := module{"../../examples/services"}, module{t.TempDir()}
	module{"../.."}.says(t, "go build -o "+programs.dir+" ./cmd/simrun && echo built", `built\n`)
	examples.says(t, "GOWORK=off go test -mod=readonly -vet=off -c -o "+programs.dir+" ./clients && echo built", `built\n`)
	for _, row := range []struct{ name, promise, load, peer string }{
		{name: "pool", promise: stored},
		{name: "acks", promise: billed},
		{name: "loop-ends", promise: stored},
		{name: "skip", promise: billed},
		{name: "reorder", promise: "{in-order-by-key: {calls: /rows}}", load: ", keys: 10"},
		{name: "newest", promise: stored},
		{name: "paused", promise: stored},
		{name: "revoked", promise: stored},
		{name: "uncommitted", promise: stored},
		{name: "key-first", promise: stored, peer: keyServer},
	} {
		for _, want := range []struct{ kind, ofFunction, ofProgram string }{
			{"Mistake", `replay: .*--- FAIL: TestMistake/`, `\nFAIL: .*\nstatus 1\n`},
			{"Correction", `--- PASS: TestCorrection/.*\nok `, `\nPASS.*\nstatus 0\n`},
		} {
			name := want.kind + "/" + row.name
			t.Run(name+"/function", func(t *testing.T) {
				examples.says(t, "GOWORK=off SIM_SEED=fixed go test -mod=readonly -vet=off -count=1 -timeout=1h -v ./clients -run "+name, want.ofFunction)
			})
			t.Run(name+"/program", func(t *testing.T) {
				must(t, os.WriteFile(filepath.Join(programs.dir, "trial.yaml"), fmt.Appendf(nil, clientsTrial, name, row.peer, row.load, row.promise), 0o666))
				programs.says(t, `./simrun try --artifacts "" --shrink-runs 0; echo status $?`, want.ofProgram)
			})
		}
	}
}
