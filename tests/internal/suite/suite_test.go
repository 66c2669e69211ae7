package suite

import (
	"os"
	"os/exec"
	"testing"
)

func TestRunReturnsTheStatusAndBothOutputs(t *testing.T) {
	status, stdout, stderr := Run(t, exec.Command("sh", "-c", "printf a; printf b >&2; exit 3"))
	if status != 3 || stdout != "a" || stderr != "b" {
		t.Errorf("got %d, %q and %q", status, stdout, stderr)
	}
}

func TestPathsDoNotDependOnTheFolderOfATest(t *testing.T) {
	t.Chdir(t.TempDir())
	_, err := os.Stat(Path("cmd", "simrun"))
	if err != nil {
		t.Error(err)
	}
}
