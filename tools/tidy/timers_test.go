package tidy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTimersHaveClasses(t *testing.T) { report(t, ours(t).Timers()) }

func TestTimersWithoutClassAreReported(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "client", "client.go")
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(`package client

func (c *client) start() {
	c.a.Class, c.a.Fire = timers.Sender, c.run
	c.b.Class, c.a.Fire = timers.Sender, c.run
	c.b.Fire = c.run
	c.later(&engine.Timer{Fire: c.run})
	c.later(&engine.Timer{Class: timers.Sender, Fire: c.run})
}
`), 0o644); err != nil {
		t.Fatal(err)
	}
	got := strings.Join(load(t, dir).Timers(), "\n")
	for _, w := range []string{"client.go:5: c.a has no class", "client.go:6: c.b has no class", "client.go:7: the timer has no class"} {
		if !strings.Contains(got, w) {
			t.Errorf("no report contains %q; the reports are:\n%s", w, got)
		}
	}
	if n := strings.Count(got, "\n") + 1; n != 3 {
		t.Errorf("%d reports, want 3:\n%s", n, got)
	}
}
