//go:build unix

package textfile

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestANamedPipeIsRead(t *testing.T) {
	name := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(name, 0o600); err != nil {
		t.Fatal(err)
	}
	go func() { _ = os.WriteFile(name, []byte("a\r\n"), 0) }()
	if text, err := ReadText(name, "a plan", MiB); text != "a\n" || err != nil {
		t.Errorf("%q, %v", text, err)
	}
}

func TestAFileWithoutAnEndIsRefusedByItsName(t *testing.T) {
	refused := func(name, want string) {
		_, err := Read(name, "a plan", MiB)
		if err == nil || strings.Count(err.Error(), name) != 1 || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	refused("/dev/zero", "the limit for a plan is 1 MiB")
	refused(t.TempDir(), "directory")
}
