package simtest

import (
	"runtime"
	"testing"
)

func (m module) goPackage(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("programs need Linux")
	}
	t.Setenv("TRIAL_CACHE", t.TempDir())
	for command, want := range map[string]string{
		"./payments correct":      endsGreen,
		"go run ./payments queue": `no effect.*commit at payments/main.go:47 in main` + endsRed,
		"./payments panic":        `uncaught panic.*payments-1 ended: exit status 2, after panic at main.go:20 \(no account\)` + endsRed,
		"go run ./missing":        `go cannot build ./missing` + endsRed,
	} {
		m.says(t, "SIM_SEED=fixed COMMAND='"+command+"' ./user.test -test.run TestGoPackage", want)
	}
	m.says(t, "SIM_SEED=fixed MODE=stops COMMAND='./payments stop' ./user.test -test.run TestGoPackage", `warning: .*during its stop: panic at stop.go:15`)
}
