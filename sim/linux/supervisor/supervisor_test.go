//go:build linux && (amd64 || arm64)

// tests/e2e/supervisor has the tests that run programs and need no private name.

package supervisor

import (
	"errors"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type noNetwork struct{}

func (noNetwork) Dial(_, _ netip.AddrPort, _ Peer) Conn          { return nil }
func (noNetwork) Listen(uint16, func(Conn, netip.AddrPort) Peer) {}

// lab is a supervisor with one machine.
type lab struct {
	*Supervisor
	t   *testing.T
	m   *Machine
	dir string
}

func newLab(t *testing.T, cfg Config, dir string) *lab {
	cfg.Epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	s := ok(New(cfg))
	go s.Watch()
	m := s.NewMachine(MachineConfig{Name: "m", IP: netip.MustParseAddr("10.0.0.1"), Net: noNetwork{}, Hosts: func() string { return "" }, Volumes: []string{dir + "/data"}})
	return &lab{s, t, m, dir}
}

// try runs a guest to its end, and returns its output.
func (l *lab) try(args ...string) (output string, err error) {
	var status *Status
	_, err = l.m.Start(Command{Args: self(args...).Args, Env: []string{"PATH=/usr/bin:/bin"}, Dir: l.dir,
		Output: func(_ int, line string) { output += line + "\n" }, Exited: func(s Status) { status = &s }})
	for err == nil && status == nil {
		if l.AdvanceTo(l.Next()); l.Now() > 2*time.Hour {
			return output, errors.New("the guest waits: " + strings.Join(l.m.Waiting(), ", "))
		}
		err = l.Step()
	}
	if err == nil && !status.OK() {
		err = errors.New(status.String())
	}
	return output, err
}

func (l *lab) run(args ...string) string {
	l.t.Helper()
	output, err := l.try(args...)
	if err != nil {
		l.t.Fatalf("%v\n%s", err, output)
	}
	return output
}

// newDir returns a directory with the file old/a.
func newDir(t *testing.T) string {
	dir := t.TempDir()
	must(os.Mkdir(dir+"/old", 0o755), os.WriteFile(dir+"/old/a", []byte("aaa"), 0o644))
	return dir
}
