package usertest

import (
	"errors"
	"flag"
	"runtime"
	"testing"

	"trial/internal/text/escape"
	"trial/sim/service/coverage"
	"trial/tests/internal/suite"
)

const withIDs = `FIELD=id VALUE='{"id":"{{id}}"}' `

// These variables select a relay that commits before its work, or its correction.
const (
	EarlyRelay   = withIDs + "MODE=early PROMISE=at-least-once "
	CorrectRelay = withIDs + "MODE=correct PROMISE=at-least-once "
)

// Verdict is a relay with a promise, and the result of its test.
type Verdict struct {
	name, env string
	want      Want
}

// Verdicts begins with the correct relay and the faulty one. In the other rows the promise checks nothing.
var Verdicts = []Verdict{
	{"correct", CorrectRelay, Pass.Saying(`assumed: .*offsets.topic.num.partitions=3`)},
	{"commit before work", EarlyRelay, Lost.After("consumed", "committed").Saying(`orders-\d@\d+[^\n]* bills| bills[^\n]*orders-\d@\d+`)},
	{"equal ids", CorrectRelay + `VALUE='{"id":"one"}' `, Fail.Saying(coverage.EqualIDs)},
	{"empty ids", CorrectRelay + "FIELD=ID ", Fail.Saying(`Field, Header or Key|field ID`)},
	{"order without a repeated key", CorrectRelay + "PROMISE=in-order-by-key ", Fail.Saying(coverage.NoOrder)},
	{"no effect", withIDs + "MODE=mute PROMISE=at-most-once ", Fail.Saying(coverage.NoEffect + `|\d+ records from orders [^\n]*bills`)},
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
				f.Expect(t, env+" SIM_SEED=fixed ./user.test -test.v -rapid.seed=1 -rapid.nofailfile -rapid.shrinktime=0 -test.run "+way, row.want)
			})
		}
	}
}

// Survived wants a strict test that fails because a record survived a kill in memory. holder is a pattern for that memory.
func Survived(holder string) Want {
	return Gap("^memory of app$").Red().Saying(`Config.Strict: INCOMPLETE: [^\n]*"\d+"[^\n]*` + holder)
}

// Shared wants a test without a verdict, which blames a package variable and stores no regression case.
func Shared(variable string) Want {
	return Fail.Saying(`NO VERDICT[^\n]*` + variable + `[^\n]*try.Test[^\n]*\n[^\n]*\nFAIL`)
}

// State has a subtest for the service of state_test.go that the variables select.
func (f Folder) State(t *testing.T, env string, want Want) {
	f.Subtest(t, env, func(t *testing.T, f Folder) {
		if runtime.GOOS != "linux" {
			t.Skip("only ELF files give the names of variables")
		}
		f.Expect(t, "export IN= "+env+"; ./user.test -test.run TestState$IN'$'", want)
	})
}

// BriefRapid gives rapid a fixed seed in this process, and one second for shrinking.
func BriefRapid(t testing.TB) {
	t.Helper()
	Must(t, errors.Join(flag.Set("rapid.seed", "1"), flag.Set("rapid.shrinktime", "1s")))
}
