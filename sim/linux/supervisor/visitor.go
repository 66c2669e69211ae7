//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// Visitor is a command that runs on a frozen machine.
type Visitor struct {
	p     *Process
	keys  *keyboard
	input *file
}

// Visit starts a command after Freeze. In place of Command.Output, write gets the bytes of its output at once, because a prompt
// ends with no line feed.
func (m *Machine) Visit(c Command, write func(fd int, b []byte)) (*Visitor, error) {
	p, err := m.Start(c)
	if err != nil {
		return nil, err
	}
	v := &Visitor{p: p, keys: &keyboard{}}
	v.input = m.newStream(v.keys, unix.O_RDONLY)
	p.install(0, v.input)
	for fd := 1; fd <= 2; fd++ {
		p.install(fd, m.newStream(screen{show: func(b []byte) { write(fd, []byte(m.paths().Real(string(b)))) }}, unix.O_WRONLY))
	}
	return v, nil
}

// newStream returns a standard file that a program can also open by a name such as /dev/stdin.
func (m *Machine) newStream(o object, mode uint64) *file {
	f := newFile(o, m.unnamedInode(unix.S_IFCHR|0o600, pipeFS), mode)
	f.node.opener = func(t *thread, _ *inode, flags uint64) int64 { return t.standIn(f, flags) }
	return f
}

// Reads reports whether the command waits for input.
func (v *Visitor) Reads() bool {
	waits := func(t *thread) bool { return t.inCall && !t.gone }
	return v.keys.events() == 0 && (slices.ContainsFunc(v.input.waiters, waits) || len(v.input.watches) > 0)
}

// Type adds to the input of the command. An empty text ends it for one read, as Ctrl-D does.
func (v *Visitor) Type(text string) {
	v.keys.unread, v.keys.ended = append(v.keys.unread, text...), text == ""
	v.input.changed()
}

// CloseInput ends the input for good.
func (v *Visitor) CloseInput() {
	v.keys.closed = true
	v.Type("")
}

// processes returns the process of the command, and those that it has started.
func (v *Visitor) processes() []*Process {
	return slices.DeleteFunc(slices.Clone(v.p.m.processes), func(p *Process) bool { return p.ended || p.session != v.p.session })
}

// KillChildren ends the processes that the command has started. It reports whether there were any.
func (v *Visitor) KillChildren() bool {
	children := without(v.processes(), v.p)
	for _, p := range children {
		p.Signal(unix.SIGKILL)
	}
	return len(children) > 0
}

// Kill ends the command with its processes.
func (v *Visitor) Kill() {
	v.p.Signal(unix.SIGKILL)
	v.KillChildren()
}

// Unblock helps a command that waits for the response of a frozen program. The response may need a lock of a thread that was at
// work, so such threads continue on the machines that the command has reached. It returns the names of these machines.
func (v *Visitor) Unblock() (machines []string) {
	if !slices.ContainsFunc(v.processes(), (*Process).hasAsked) {
		return nil
	}
	for _, m := range v.p.m.s.machines {
		if !m.isAsked() {
			continue
		}
		thawed := m.thaw()
		if thawed {
			machines = append(machines, m.name)
		}
	}
	return machines
}

// hasAsked reports whether a process has a connection, or has sent a signal to a frozen process.
func (p *Process) hasAsked() bool {
	return p.m.frozen.signaller == p.id || slices.ContainsFunc(p.numbers(), func(fd int) bool {
		s, ok := objectOf[*socket](p.files[fd])
		return ok && s.state == connected
	})
}

// isAsked reports whether a frozen machine has got a signal or a connection.
func (m *Machine) isAsked() bool { return m.frozen.signaller != 0 || m.frozen.reached }

// keyboard is the standard input of a visitor.
type keyboard struct {
	inert
	unread        []byte
	ended, closed bool
}

func (k *keyboard) events() uint32 { return when[uint32](len(k.unread) > 0 || k.ended, unix.POLLIN) }

func (k *keyboard) read(n int, peek bool) ([]byte, unix.Errno) {
	if k.events() == 0 {
		return nil, unix.EAGAIN
	}
	b := k.unread[:min(n, len(k.unread))]
	if !peek {
		k.unread, k.ended = k.unread[len(b):], k.closed
	}
	return b, 0
}

// screen is an output that passes on each write.
type screen struct {
	inert
	show func([]byte)
}

func (screen) events() uint32 { return unix.POLLOUT }

func (s screen) write(b []byte) unix.Errno {
	s.show(b)
	return 0
}
