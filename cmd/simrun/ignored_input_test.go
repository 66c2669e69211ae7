package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
)

func TestReplayNamesWhatAPlanFileWroteInVain(t *testing.T) {
	const text = "plan 1\nfor 5s\nbrokers 5\nbrokers 3\nset num.io.threads=4\ntopic orders replicas=3\n" +
		"do 1s producer shop topic=orders rate=10\nfaults\n3s kill leader of order-0 for 1s\n"
	file := filepath.Join(t.TempDir(), "typo.plan")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	code, out, errs := simrun(t, "replay", file)
	if code != cli.ExitPass || !strings.Contains(out, "order-0") || !strings.Contains(errs, "num.io.threads") || !strings.Contains(errs, "line 3") {
		t.Errorf("exit %d:\n%s%s", code, out, errs)
	}
}
