//go:debug cryptocustomrand=1

package internal_test

import (
	"os"
	"testing"

	"trial/internal/machine/lessgc"
	"trial/sim/testkit/testapp"
)

// TestMain makes the test binary a service, too. Only tests that interrupt a trial at a chosen step run it; tests/e2e/try has the others.
func TestMain(m *testing.M) {
	testapp.RunIfAsked()
	lessgc.Set()
	os.Exit(m.Run())
}
