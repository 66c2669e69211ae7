package gotest

import (
	"runtime"
	"testing"

	"trial/sim/linux/exits"
	"trial/tests/internal/usertest"
)

func goPackage(t *testing.T, m usertest.Folder) {
	if runtime.GOOS != "linux" {
		t.Skip("programs need Linux")
	}
	for command, want := range map[string]usertest.Want{
		"./payments correct":      usertest.Pass,
		"go run ./payments queue": usertest.Lost.Saying(`commit[^\n]* payments/main.go:47 in main`),
		"./payments panic":        usertest.Fail.Saying(`uncaught panic.*log: [^\n]*payments-1 [^\n]*exit status 2[^\n]*panic at main.go:20 \(no account\)`),
		"go run ./missing":        usertest.Fail.Saying(`build \./missing`),
	} {
		m.Expect(t, "SIM_SEED=fixed COMMAND='"+command+"' ./user.test -test.run TestGoPackage", want)
	}
	m.Expect(t, "SIM_SEED=fixed MODE=stops COMMAND='./payments stop' ./user.test -test.run TestGoPackage", usertest.Warning(exits.Crash).Saying(`warning: [^\n]*shutdown[^\n]*panic at stop.go:15`))
}
