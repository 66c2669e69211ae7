//go:build linux && (amd64 || arm64)

package supervisor

import (
	"debug/buildinfo"
	"errors"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// dumpTakes is the virtual time that a runtime gets for printing its stacks, and then for each further part of them.
	dumpTakes = 50 * milli
	// dumpPatience replaces Config.Patience, because a thread may return to an endless loop afterwards.
	dumpPatience = time.Second
	// longestDump is the number of bytes after which a dump is cut.
	longestDump = 4 << 20
)

// Stacks lets the JVMs, Go programs and agents of a machine print their stacks, after Freeze. That ends the Go programs. It also works
// after a StuckError.
func (m *Machine) Stacks() (dumps []Dump) {
	s := m.s
	s.cfg.Patience = dumpPatience
	for _, p := range slices.Clone(m.processes) {
		d := Dump{Program: p.exe, PID: p.id, Runtime: p.runtime()}
		if d.Runtime != "" {
			d.Text = p.capture(1+when(d.Runtime != JVM, 1), longestDump, func() { p.askForStacks(d.Runtime) })
		}
		if d.Runtime == JVM && hasVirtualThreads.MatchString(d.Text) {
			text, complete := p.virtualThreads()
			d.Text, d.Partial = d.Text+text, !complete
		}
		if d.Text != "" {
			dumps = append(dumps, d)
		}
	}
	return dumps
}

// forgetStuck lets a frozen run continue after a StuckError.
func (s *Supervisor) forgetStuck() {
	if errors.As(s.err, new(*StuckError)) {
		s.err = nil
	}
}

// runtime returns "" for a process that cannot print its stacks.
func (p *Process) runtime() Runtime {
	if p.ended {
		return ""
	} else if slices.ContainsFunc(p.threads, func(t *thread) bool { return t.name == "VM Thread" }) {
		return JVM
	} else if p.agent.stackSignal != 0 {
		return Agent
	}
	_, err := buildinfo.ReadFile(p.exe)
	return when(err == nil, Go)
}

// capture calls ask, and returns what the process then writes to a descriptor. It stops soon after the limit.
func (p *Process) capture(fd, limit int, ask func()) string {
	var text []byte
	out := p.m.newStream(screen{show: func(b []byte) { text = append(text, b...) }}, unix.O_WRONLY)
	s := p.m.s
	s.forgetStuck()
	for _, t := range p.threads { // a loop that is slowed down would respond too late
		t.debt = debt{}
	}
	_ = s.guard(func() { // without it the text stays empty
		p.install(fd, out)
		ask()
	})
	s.runFor(dumpTakes)
	if len(text) == 0 { // a JVM waits until its running threads have reached a safepoint
		for _, t := range p.midway() {
			t.wake()
		}
	}
	for before := -1; len(text) > before && len(text) < limit; {
		before = len(text)
		s.runFor(dumpTakes)
	}
	for _, t := range p.threads {
		t.park(never)
	}
	return p.m.paths().Real(string(text))
}

func (p *Process) midway() []*thread {
	return slices.DeleteFunc(slices.Clone(p.m.frozen.midway), func(t *thread) bool { return t.p != p || t.gone })
}

func (p *Process) askForStacks(r Runtime) {
	info := siginfo{signal: int32(unix.SIGQUIT), code: sentByKill, pid: initID, uid: userID}
	if r == Agent {
		info.signal = int32(p.agent.stackSignal)
		p.threads[0].spin = spin{} // a loop may end now, because its flags have changed
	}
	if r != Go {
		p.signal(info)
		return
	}
	// Many services catch SIGQUIT. Go prints a running goroutine only if its own thread gets the signal.
	info.signal = int32(unix.SIGABRT)
	t := p.threads[0]
	if last := p.m.s.last; slices.Contains(p.midway(), last) {
		t = last
	}
	t.spin = spin{}
	t.signal(info)
	t.wake()
}

// runFor runs the threads without the network, until some time has passed or the run has failed.
func (s *Supervisor) runFor(d int64) {
	for end := s.Now() + time.Duration(d); s.Next() < end; {
		s.AdvanceTo(s.Next())
		err := s.Step()
		if err != nil {
			return
		}
	}
}
