package simrun

import (
	"os/exec"
	"testing"

	"trial/tests/internal/suite"
)

func simrun(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	cmd := exec.Command(suite.Simrun(t), args...)
	cmd.Args[0] = "simrun" // printed commands begin with this name
	return suite.Run(t, cmd)
}
