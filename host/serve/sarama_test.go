package serve_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// saramaMember builds the client in host/internal/interop/sarama. It is a module of its own, because users of
// this module do not need sarama.
func saramaMember(t *testing.T) string {
	t.Helper()
	run := func(args ...string) ([]byte, error) {
		cmd := exec.Command("go", args...)
		cmd.Dir = "../internal/interop/sarama"
		cmd.Env = append(os.Environ(), "GOWORK=off")
		return cmd.CombinedOutput()
	}
	bin := filepath.Join(t.TempDir(), "sarama.exe")
	if out, err := run("build", "-mod=readonly", "-o", bin, "."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return bin
}

// process runs a member as a process until polling has ended. Its output reports its work.
func (g *copiers) process(polling context.Context, bin, id string) {
	cmd := exec.Command(bin, append([]string{id, g.group, fromTopic, g.to}, g.c.Addrs()...)...)
	cmd.Stderr = g.t.Output()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		g.t.Error(err)
		return
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		g.t.Error(err)
		return
	}
	if err := cmd.Start(); err != nil {
		g.t.Error(err)
		return
	}
	defer context.AfterFunc(polling, func() { _ = stdin.Close() })() // the member then stops
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		switch line := lines.Text(); line {
		case "session":
			g.sessions.Add(1)
		case "commit":
			g.commits.Add(1)
		case "abort":
			g.aborts.Add(1)
		default:
			g.t.Logf("%s: %s", id, line)
		}
	}
	if err := cmd.Wait(); err != nil {
		g.t.Errorf("%s: %v", id, err)
	}
}
