package gotest

import (
	"runtime"
	"testing"

	"trial/sim/linux/exits"
	"trial/tests/internal/usertest"
)

// tests/detection/gotests has a crash loop.
func goPackage(t *testing.T, m usertest.Folder) {
	if runtime.GOOS != "linux" {
		t.Skip("programs need Linux")
	}
	for command, want := range map[string]usertest.Want{
		"./payments correct": usertest.Pass,
		"./payments queue":   usertest.Lost.Saying(`commit[^\n]* payments/main.go:47 in main`),
		"go run ./missing":   usertest.Fail.Saying(`build \./missing`),
	} {
		m.Expect(t, "SIM_SEED=fixed COMMAND='"+command+"' ./user.test -test.run TestGoPackage", want)
	}
	m.Expect(t, "SIM_SEED=fixed MODE=stops COMMAND='./payments stop' ./user.test -test.run TestGoPackage", usertest.Warning(exits.Crash).Saying(`warning: [^\n]*shutdown[^\n]*panic at stop.go:15`))
}
