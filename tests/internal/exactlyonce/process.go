package exactlyonce

import (
	"bufio"
	"context"
	"os/exec"
)

// Program returns a member that is a process. It gets its id, its group, both topics and the brokers as arguments.
func Program(bin string) Member {
	return func(_, polling context.Context, g *Group, id string) { g.process(polling, bin, id) }
}

// process runs a member as a process until polling has ended. Its output reports its work.
func (g *Group) process(polling context.Context, bin, id string) {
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
