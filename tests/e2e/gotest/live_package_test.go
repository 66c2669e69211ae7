package gotest

import (
	"runtime"
	"testing"

	"trial/tests/internal/usertest"
)

func goPackage(t *testing.T, m usertest.Folder) {
	if runtime.GOOS != "linux" {
		t.Skip("programs need Linux")
	}
	for command, want := range map[string]string{
		"./payments correct":      usertest.EndsGreen,
		"go run ./payments queue": `no effect.*commit at payments/main.go:47 in main` + usertest.EndsRed,
		"./payments panic":        `uncaught panic.*payments-1 ended: exit status 2, after panic at main.go:20 \(no account\)` + usertest.EndsRed,
		"go run ./missing":        `go cannot build ./missing` + usertest.EndsRed,
	} {
		m.Says(t, "SIM_SEED=fixed COMMAND='"+command+"' ./user.test -test.run TestGoPackage", want)
	}
	m.Says(t, "SIM_SEED=fixed MODE=stops COMMAND='./payments stop' ./user.test -test.run TestGoPackage", `warning: .*during its stop: panic at stop.go:15`)
}
