package main_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/cmd/simrun/internal/control"
)

func TestOnlyAStaleReadyFileIsRemoved(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "ready")
	first, second := control.ReadyFile{Path: file}, control.ReadyFile{Path: file}
	if err := first.Publish(control.Addresses{ClusterID: "c", PID: os.Getpid()}); err != nil {
		t.Fatal(err)
	}
	content := func() string { data, _ := os.ReadFile(file); return string(data) }
	own := content()
	if err := second.Prepare(); err == nil || !strings.Contains(err.Error(), "running cluster") || content() != own {
		t.Errorf("the file of a running cluster: %v", err)
	}
	first.Withdraw()
	for text, stale := range map[string]bool{"": true, own: true, "node.id=1\n": false, "{}": false} { // own has the pid of a running process
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		first.Withdraw()
		err := second.Prepare()
		if _, gone := os.Stat(file); (err == nil) != stale || (gone != nil) != stale {
			t.Errorf("%q: %v; the file: %v", text, err, gone)
		}
	}
}
