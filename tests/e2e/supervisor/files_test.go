//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"strings"
	"testing"

	"trial/sim/linux/supervisor"
)

func TestFilesBehaveAsOnLinux(t *testing.T) {
	sameAsLinux(t, "names", "permissions", "descriptors", "host files", "contents", "attributes", "copies", "proc")
}

func TestPipesLocksAndInotifyBehaveAsOnLinux(t *testing.T) {
	sameAsLinux(t, "pipes", "named pipes", "sigio", "locks", "inotify")
}

func TestAGivenFileCanBeReplaced(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	files := map[string][]byte{"/given/config": nil}
	l.m = l.NewMachine(supervisor.MachineConfig{Files: files})
	files["/given/config"] = []byte("later")
	if got := l.run("list", "/given"); !strings.Contains(got, "later") {
		t.Error(got)
	}
}
