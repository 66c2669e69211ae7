//go:build linux && (amd64 || arm64)

package supervisor

import (
	"crypto/sha256"
	"fmt"
	"net/netip"
	"time"

	"golang.org/x/sys/unix"
)

// A start costs more than the rest of a run, and most of it comes before the program uses the network. A spare is a machine that has
// got so far, and stands still. A snapshot has it, so all branches share that work. Its monotonic clock stands still, too. Its wall
// clock cannot, so its programs see a step of that clock.

// spare is the state of a machine that has not replaced another one yet.
type spare struct {
	made, stopped int64
	hosts         string // as its programs have seen them
}

// NewSpare adds a machine that stands still before its first use of the network. It has random bytes of its own, and must have
// neither volumes nor disks.
func (s *Supervisor) NewSpare(cfg MachineConfig) *Machine {
	m := s.NewMachine(cfg)
	m.spare = &spare{made: s.now, hosts: m.hosts()}
	m.random.Seed(sha256.Sum256(fmt.Append(nil, s.cfg.Seed, " spare ", m.index)))
	return m
}

// usesNetwork reports whether another machine could notice the call of the thread.
func (t *thread) usesNetwork() bool {
	s, isSocket := objectOf[*socket](t.file(0))
	if !isSocket || !s.isTCP() && !s.isUDP() {
		return false
	}
	switch t.nr {
	case unix.SYS_CONNECT: // with UDP it only chooses an address
		return s.isTCP()
	case unix.SYS_LISTEN, unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG, unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITEV2, unix.SYS_SENDFILE:
		return true
	}
	return false
}

func (m *Machine) standBy() {
	m.Pause(true)
	m.spare.stopped = m.s.now
}

// StandsBy reports whether the machine is a spare that has reached the network.
func (m *Machine) StandsBy() bool { return m.spare != nil && m.paused }

// CanReplace reports whether a spare has seen the clocks and the names that a start on another machine would see now.
func (m *Machine) CanReplace(old *Machine) bool {
	return m.StandsBy() && len(old.processes) == 0 && old.stall.after == 0 && old.skew == 0 && m.s.jumped == 0 && m.spare.hosts == old.hosts()
}

// Replace gives a spare the place of a machine for good. Its programs continue after the time that their start has taken, which it
// returns.
func (m *Machine) Replace(old *Machine) time.Duration {
	shift, took := m.s.now-m.spare.made, m.spare.stopped-m.spare.made
	m.spare, m.lag = nil, shift
	m.lastPort = max(m.lastPort, old.lastPort) // peers may still have connections from the earlier ports
	old.cfg.IP = netip.Addr{}
	m.moveDeadlines(func(at int64, followsWall bool) int64 { return min(at+when(!followsWall, shift), never-1) })
	for t := range m.liveThreads() {
		t.stalled = m.s.now + took
	}
	m.Progress()
	m.Pause(false)
	return time.Duration(took)
}
