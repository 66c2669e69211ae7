package gotests

import (
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/usertest"
)

func TestAGoPackageThatCrashesHasItsLine(t *testing.T) {
	t.Parallel()
	detect.Resume(t)
	want := usertest.Fail.Saying(`uncaught panic.*log: [^\n]*payments-1 [^\n]*exit status 2[^\n]*panic at main.go:20 \(no account\)`)
	usertest.Built(t).Expect(t, "SIM_SEED=fixed COMMAND='go run ./payments panic' ./user.test -test.run TestGoPackage", want)
}
