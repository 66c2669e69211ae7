package gotests

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"trial/internal/text/escape"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

const clientsTrial = `topics: {orders: {}, bills: {}}
services:
  app: {command: ./clients.test, environment: {PROGRAM: %s}}
  %s
load: [{topic: orders, rate: 5, value: "{{id}}"%s}]
promises: [%s]
`

const (
	stored, billed = "{once: {calls: /rows}}", "{at-least-once: {topic: bills}}"
	keyServer      = "keys: {command: ./clients.test, environment: {PROGRAM: keys}, port: 8080, replicas: 1, faults: false}"
)

// clientMistakes has what the trial of each service of examples/services/clients needs.
var clientMistakes = []struct{ name, promise, load, peer string }{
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
}

// searches are the four searches of each mistake. want matches the output.
var searches = []struct{ kind, as, want string }{
	{"Mistake", "function", `replay: .*--- FAIL: TestMistake/`},
	{"Mistake", "program", `(^|\n)FAIL: .*\nstatus 1\n`},
	{"Correction", "function", `--- PASS: TestCorrection/.*` + usertest.EndsGreen},
	{"Correction", "program", `(^|\n)PASS.*\nstatus 0\n`},
}

// The services of examples/services/clients run as functions and as programs, each time with the likely situations.
func TestFunctionsAndProgramsGetTheSameVerdicts(t *testing.T) {
	m, binary := examples(t), filepath.Join(t.TempDir(), "clients.test")
	// One run makes both builds, so that the searches can run the binary.
	m.Passes(t, goTest+"./clients -run Correction/acks/without_faults -o "+escape.ShellWord(binary))
	var names []string
	for _, row := range clientMistakes {
		for _, s := range searches {
			names = append(names, s.kind+"/"+row.name+"/"+s.as)
		}
	}
	detect.Rows(t, names, func(t *testing.T, i int) time.Duration {
		row, s, user := clientMistakes[i/len(searches)], searches[i%len(searches)], usertest.Temp(t)
		name := s.kind + "/" + row.name
		usertest.Must(t, os.Link(binary, filepath.Join(user.Dir, "clients.test")))
		if s.as == "function" {
			user.Env = m.Env
			return searchFunction(t, user, name, s.want)
		}
		usertest.Must(t, os.WriteFile(filepath.Join(user.Dir, "trial.yaml"), fmt.Appendf(nil, clientsTrial, name, row.peer, row.load, row.promise), 0o666))
		r := user.Run(t, escape.ShellWord(suite.Simrun(t))+` try --jobs 1 --artifacts "" --shrink-runs 0; echo status $?`)
		r.Match(t, s.want)
		return r.CPU
	})
}

// searchFunction returns the CPU time of a test. The replay line of its failure must fail, too.
func searchFunction(t *testing.T, user usertest.Folder, name, want string) time.Duration {
	line := "GOMAXPROCS=1 ./clients.test -test.v -test.run " + name
	r := user.Run(t, line)
	r.Match(t, want)
	if r.Failed {
		variables := r.Match(t, `.*replay: (SIM_SEED=[^\n]* )go test `)[1] // earlier ones belong to warnings
		user.Says(t, variables+line, want)
	}
	return r.CPU
}
