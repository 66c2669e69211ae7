package reader

import (
	"bytes"
	"context"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/internal/machine/freeport"
	"trial/sim/testkit/fleet"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// serve starts brokers, runs client commands against them and stops the brokers.
func (w workspace) serve(t *testing.T, brokers, clients []quoted) {
	t.Helper()
	var ports *strings.Replacer // replaces the documented addresses by free ones
	if len(brokers) == 1 && !strings.Contains(brokers[0].cmd, " --peers ") {
		addr := freeport.Addrs(t, 1, 1, 2, 3, 4, 5)[0] // three brokers with two listeners
		brokers[0].cmd += " --listen " + addr
		ports = strings.NewReplacer("127.0.0.1:9092", addr)
	} else {
		free := freeport.Addrs(t, 3, fleet.ControllerPort)
		ports = strings.NewReplacer("127.0.0.1:9092", free[0], "127.0.0.1:9093", free[1], "127.0.0.1:9094", free[2])
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var running []*served
	for _, c := range brokers {
		c.cmd = "exec " + ports.Replace(c.cmd)
		running = append(running, w.start(ctx, t, c))
	}
	for _, s := range running {
		said := make([]byte, 4096)
		n, _ := s.out.Read(said)
		if !strings.HasPrefix(string(said[:n]), "serving 127.0.0.1:") {
			t.Errorf("%s:%d: %s\nsays %q\n%s", s.doc, s.line, s.cmd, said[:n], trytest.Tail(s.errs.String()))
		}
	}
	for _, k := range clients {
		t.Run(strings.Fields(k.cmd)[0], func(t *testing.T) {
			suite.Tool(t, "kcat")
			k.cmd = ports.Replace(k.cmd)
			w.try(t, k)
		})
	}
	for _, s := range running {
		_ = s.process.Process.Signal(syscall.SIGTERM)
	}
	for _, s := range running {
		if err := s.process.Wait(); err != nil {
			t.Errorf("%s:%d: %s\nends with %v on SIGTERM\n%s", s.doc, s.line, s.cmd, err, trytest.Tail(s.errs.String()))
		}
	}
}

// served is a running simrun serve command.
type served struct {
	quoted
	process *exec.Cmd
	out     interface{ Read([]byte) (int, error) }
	errs    bytes.Buffer
}

// start starts a command. It ends no later than ctx.
func (w workspace) start(ctx context.Context, t *testing.T, c quoted) *served {
	t.Helper()
	s := &served{quoted: c}
	s.process = w.prepare(ctx, c)
	s.process.Stderr = &s.errs
	out, err := s.process.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	s.out = out
	if err := s.process.Start(); err != nil {
		t.Fatal(err)
	}
	return s
}
