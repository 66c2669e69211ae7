//go:build linux && (amd64 || arm64)

package linux

import (
	"bufio"
	"fmt"
	"net/netip"
	"os/exec"
	"strings"
	"time"

	"trial/sim/linux/supervisor"
)

// runner runs a command in a directory, and returns its error. line gets its output, and returns true at the start of a test.
type runner func(args []string, dir string, line func(string) bool) error

var environment = []string{"PATH=/usr/bin:/bin", "HOME=/tmp", "LANG=C.UTF-8"}

// The limits of one test.
const realLimit, virtualLimit = 90 * time.Second, 10 * time.Minute

// native runs a command in namespaces of its own, so that it reaches only loopback, and none of its processes outlives it.
func native(args []string, dir string, line func(string) bool) error {
	const script = `ip link set lo up && PATH=/usr/bin:/bin setpriv --reuid 65534 --regid 65534 --clear-groups "$@"; exit $?`
	cmd := exec.Command("unshare", append([]string{"--net", "--pid", "--kill-child", "--mount-proc", "sh", "-c", script, "sh"}, args...)...)
	cmd.Dir, cmd.Env = dir, append(environment, "PATH=/usr/sbin:/sbin:/usr/bin:/bin")
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	cmd.Stderr = cmd.Stdout
	err = cmd.Start()
	if err != nil {
		return err
	}
	limit := time.AfterFunc(realLimit, func() { _ = cmd.Process.Kill() })
	defer limit.Stop()
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 1<<26)
	for lines.Scan() {
		started := line(lines.Text())
		if started {
			limit.Reset(realLimit)
		}
	}
	return cmd.Wait()
}

type noNetwork struct{}

func (noNetwork) Dial(_, _ netip.AddrPort, _ supervisor.Peer) supervisor.Conn          { return nil }
func (noNetwork) Listen(uint16, func(supervisor.Conn, netip.AddrPort) supervisor.Peer) {}

// supervised runs a command on a machine of its own. A supervisor keeps its thread, so it gets a goroutine.
func supervised(args []string, dir string, line func(string) bool) error {
	result := make(chan error)
	go func() { result <- supervise(args, dir, line) }()
	return <-result
}

func supervise(args []string, dir string, line func(string) bool) error {
	s, err := supervisor.New(supervisor.Config{Seed: 1, Epoch: time.Now().Truncate(24 * time.Hour).Add(24 * time.Hour)})
	if err != nil {
		return err
	}
	go s.Watch()
	defer s.Close()
	m := s.NewMachine(supervisor.MachineConfig{Name: "m", IP: netip.MustParseAddr("10.0.0.1"), Net: noNetwork{}, Home: "/tmp",
		Hosts: func() string { return "10.0.0.1 m\n" }})
	var status *supervisor.Status
	began, beganAt := time.Now(), s.Now()
	_, err = m.Start(supervisor.Command{Args: args, Env: environment, Dir: dir, Exited: func(s supervisor.Status) { status = &s },
		Output: func(_ int, text string) {
			started := line(text)
			if started {
				began, beganAt = time.Now(), s.Now()
			}
		}})
	for err == nil && status == nil {
		s.AdvanceTo(s.Next())
		if s.Now()-beganAt > virtualLimit || time.Since(began) > realLimit {
			return fmt.Errorf("no end after %v of real time; waiting: %s", time.Since(began).Round(time.Second), strings.Join(m.Waiting(), ", "))
		}
		err = s.Step()
	}
	if err == nil && !status.OK() {
		err = fmt.Errorf("%v; refused: %q", status, s.Refused())
	}
	return err
}
