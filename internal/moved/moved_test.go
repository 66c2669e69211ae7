//go:build unix

package moved

import (
	"os/exec"
	"testing"
)

func TestTheStatusIsThatOfTheTool(t *testing.T) {
	for want, cmd := range []*exec.Cmd{exec.Command("true"), exec.Command("./absent"), exec.Command("sh", "-c", "exit 2")} {
		got := status(cmd)
		if got != want {
			t.Errorf("%v: status %d, want %d", cmd, got, want)
		}
	}
}
