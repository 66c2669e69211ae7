//go:build unix

package textfile

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

func newPipe(t *testing.T) string {
	name := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(name, 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestANamedPipeIsRead(t *testing.T) {
	name := newPipe(t)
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

	defer func(usual time.Duration) { patience = usual }(patience)
	patience = time.Millisecond
	refused(newPipe(t), "has not ended")
	silent := newPipe(t)
	writer, err := os.OpenFile(silent, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	refused(silent, "has not ended")
}
