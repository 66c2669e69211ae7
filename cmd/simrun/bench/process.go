package bench

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// process is a server that the benchmark has started.
type process struct {
	cmd   *exec.Cmd
	ended chan struct{}
	out   output
}

// output keeps the end of what a process prints.
type output struct {
	mu   sync.Mutex
	text []byte
}

func (o *output) Write(b []byte) (int, error) {
	const keep = 16 << 10
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, b...)
	o.text = o.text[max(0, len(o.text)-keep):]
	return len(b), nil
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return string(o.text)
}

// last returns the last lines for an error message. It omits the frames of Java's stack traces, and simrun's line about --help.
func (o *output) last() string {
	var lines []string
	for line := range strings.Lines(o.String()) {
		if !strings.HasPrefix(line, "\t") && !strings.HasPrefix(line, "Run '") && strings.TrimSpace(line) != "" {
			lines = append(lines, fmt.Sprintf("%.300s", strings.TrimSpace(line)))
		}
	}
	if len(lines) == 0 {
		return "it printed nothing"
	}
	return "it printed: " + strings.Join(lines[max(0, len(lines)-4):], " ")
}

// spawn starts a process of the target. Its standard input stays open as long as this program runs.
func (t *target) spawn(program string, args ...string) (*process, error) {
	p := &process{cmd: exec.Command(program, args...), ended: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr, p.cmd.SysProcAttr, p.cmd.WaitDelay = &p.out, &p.out, childAttributes(), time.Second
	if _, err := p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	t.procs = append(t.procs, p)
	go func() {
		_ = p.cmd.Wait() // ProcessState has the error
		t.end(fmt.Errorf("process %d has ended (%v); %s", p.cmd.Process.Pid, p.cmd.ProcessState, p.out.last()))
		close(p.ended)
	}()
	return p, nil
}

// awaitLine waits for a line with a prefix, and returns its rest.
func (p *process) awaitLine(ctx context.Context, prefix string) (rest string, err error) {
	err = poll(ctx, func() (found bool) {
		if _, rest, found = strings.Cut("\n"+p.out.String(), "\n"+prefix); found {
			rest, _, found = strings.Cut(rest, "\n")
		}
		return found
	})
	return rest, err
}

func (t *target) awaitAll(ctx context.Context, prefix string) error {
	for _, p := range t.procs {
		if _, err := p.awaitLine(ctx, prefix); err != nil {
			return err
		}
	}
	return nil
}

func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have ended
	<-p.ended
}

// runTool runs a program to its end.
func runTool(ctx context.Context, program string, args []string) error {
	var out output
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr, cmd.WaitDelay = &out, &out, childAttributes(), time.Second
	if err := cmd.Run(); ctx.Err() != nil {
		return context.Cause(ctx)
	} else if err != nil {
		return fmt.Errorf("%w; %s", err, out.last())
	}
	return nil
}
