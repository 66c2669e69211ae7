package simrun

import (
	"bufio"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

func TestServeCleansUpAfterAHangup(t *testing.T) {
	t.Parallel()
	if signal.Ignored(syscall.SIGHUP) {
		t.Skip("the test runs under nohup, which serve inherits")
	}
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), suite.Simrun(t), "serve", "--listen", "127.0.0.1:0", "--ready-file", dir+"/ready.json")
	cmd.Env = append(os.Environ(), "TMPDIR="+dir)
	out := trytest.Must(cmd.StdoutPipe())
	trytest.Must(0, cmd.Start())
	trytest.Must(bufio.NewReader(out).ReadString('\n'))
	trytest.Must(0, cmd.Process.Signal(syscall.SIGHUP))
	if err, left := cmd.Wait(), trytest.Must(os.ReadDir(dir)); err != nil || len(left) > 0 {
		t.Errorf("it ended with %v, and left %v", err, left)
	}
}
