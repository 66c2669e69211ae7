package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

func TestReplayAndShowWriteATimeline(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	t.Setenv("DISPLAY", "")
	t.Setenv("WAYLAND_DISPLAY", "")
	file := filepath.Join(dir, "run.html")
	args := []string{"7", "--for", "1s", "--scenario", "calm"}
	_, plain, _ := simrun(t, append([]string{"replay"}, args...)...)
	code, out, stderr := simrun(t, append([]string{"replay", "--html", file}, args...)...)
	if code != 0 || out != plain+"timeline: "+file+"\n" {
		t.Errorf("exit status %d\n%s%s", code, out, stderr)
	}
	code, out, stderr = simrun(t, append([]string{"show"}, args...)...)
	verdict, shown, _ := strings.Cut(strings.TrimSpace(out), "\n")
	if code != 0 || verdict != "pass" || filepath.Dir(shown) != dir {
		t.Errorf("exit status %d\n%s%s", code, out, stderr)
	}
	for _, name := range []string{file, shown} {
		if b, err := os.ReadFile(name); err != nil || !strings.HasSuffix(strings.TrimSpace(string(b)), "</html>") {
			t.Errorf("%s: %d bytes, %v", name, len(b), err)
		}
	}
}

func TestWrongNamesOfPages(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "my.plan")
	text, err := os.ReadFile("../../seeds/canary-b-acks-1.plan")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, text, 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ html, want string }{
		{dir, "is a folder: name a file"},
		{filepath.Join(dir, "none", "run.html"), "does not exist"},
		{"-", "needs a file"},
		{file, "would overwrite the plan"},
	} {
		if code, _, stderr := simrun(t, "replay", file, "--html", c.html); code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(stderr), c.want) {
			t.Errorf("--html %s: exit status %d, %s", c.html, code, stderr)
		}
	}
}
