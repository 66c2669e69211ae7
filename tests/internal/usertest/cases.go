package usertest

import (
	"errors"
	"flag"
	"runtime"
	"testing"

	"trial/internal/escape"
	"trial/sim/service/verdict"
	"trial/tests/internal/suite"
)

const withIDs = `FIELD=id VALUE='{"id":"{{id}}"}' `

// These variables select a relay that commits before its work, or its correction.
const (
	EarlyRelay   = withIDs + "MODE=early PROMISE=at-least-once "
	CorrectRelay = withIDs + "MODE=correct PROMISE=at-least-once "
)

// Verdict is a relay with a promise, and a pattern for the output of its test.
type Verdict struct{ name, env, want string }

// Verdicts begins with the correct relay and the faulty one. In the other rows the promise checks nothing.
var Verdicts = []Verdict{
	{"correct", CorrectRelay, `not Kafka's defaults: .*offsets.topic.num.partitions=3.*` + EndsGreen},
	{"commit before work", EarlyRelay, `not in bills.*committed offset` + EndsRed},
	{"equal ids", CorrectRelay + `VALUE='{"id":"one"}' `, verdict.EqualIDs + EndsRed},
	{"empty ids", CorrectRelay + "FIELD=ID ", `(ids of its records are empty|no field ID)` + EndsRed},
	{"order without a repeated key", CorrectRelay + "PROMISE=in-order-by-key ", verdict.NoOrder + EndsRed},
	{"no effect", withIDs + "MODE=mute PROMISE=at-most-once ", `(has seen no effect|none of \d+ records from orders has reached bills)` + EndsRed},
}

// Ways are the tests that run a relay: with Run, Live, rapid, the fuzzer and try.
var Ways = []string{"TestRun", "TestLive", "TestRapid", "FuzzLive", "TestTry"}

// OneVerdict requires that all given ways give each row its verdict, for the same reason.
func (f Folder) OneVerdict(t *testing.T, rows []Verdict, ways ...string) {
	for _, row := range rows {
		for _, way := range ways {
			t.Run(row.name+"/"+way, func(t *testing.T) {
				env := row.env
				if way == "TestTry" {
					if runtime.GOOS != "linux" {
						t.Skip("programs need Linux")
					}
					f.Passes(t, "test -x relay.bin || go build -o relay.bin ./cmd")
					env += `RELAY="$PWD/relay.bin" TRIAL_SIMRUN=` + escape.ShellWord(suite.Simrun(t))
				}
				f.Says(t, env+" SIM_SEED=fixed ./user.test -test.v -rapid.seed=1 -rapid.nofailfile -rapid.shrinktime=0 -test.run "+way, row.want)
			})
		}
	}
}

// These are parts of the reports about shared memory.
const (
	Survived = `Config.Strict: INCOMPLETE: the record "\d+" has survived in `
	Shared   = `no verdict about the service, because its replicas and restarts share package variables, such as [^\n]*`
	NotKept  = `[^\n]*try.Test[^\n]*\n[^\n]*\nFAIL`
)

// State has a subtest for the service of state_test.go that the variables select.
func (f Folder) State(t *testing.T, env, want string) {
	f.Subtest(t, env, func(t *testing.T, f Folder) {
		if runtime.GOOS != "linux" {
			t.Skip("only ELF files give the names of variables")
		}
		f.Says(t, "export IN= "+env+"; ./user.test -test.run TestState$IN'$'", want)
	})
}

// BriefRapid gives rapid a fixed seed in this process, and one second for shrinking.
func BriefRapid(t testing.TB) {
	t.Helper()
	Must(t, errors.Join(flag.Set("rapid.seed", "1"), flag.Set("rapid.shrinktime", "1s")))
}
