//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// MachineConfig describes a machine.
type MachineConfig struct {
	Name string
	// Hostname is what programs take for the name of the machine. The default is Name.
	Hostname string
	IP       netip.Addr
	Net      Network
	// Hosts returns the lines of /etc/hosts for the other machines.
	Hosts func() string
	// Domains may follow each of these names in a query of DNS.
	Domains []string
	// Home is the home directory of the user that runs the programs.
	Home string
	// Volumes are directories whose files outlast Kill and PowerFail. They are made if they do not exist.
	Volumes []string
	// KeepsFiles makes Kill keep the files outside Volumes, too, as the restart of a container does.
	KeepsFiles bool
	// AtSync, unless it is nil, is called when a sync on a volume begins, and when it has succeeded. If it returns true, Step returns
	// before the thread continues.
	AtSync func(done bool) (waits bool)
	// AtRename is like AtSync, for a rename on a volume that has succeeded.
	AtRename func() (waits bool)
	// OnAgent, unless it is nil, returns the reply to a message of an agent; see agentPath.
	OnAgent func(c AgentCall, message string) string
	// OnAgentFlags, unless it is nil, gets the address of a table of flags that an agent has passed to pwrite.
	OnAgentFlags func(c AgentCall, table int, address uint64)
	// Disks are directories on simulated volumes. They exist from the first MountDisks on.
	Disks []Disk
	// Root, unless it is nil, replaces the files of the host.
	Root *Root
	// Files are further files, by their absolute paths.
	Files map[string][]byte
	// Leeway, unless it is nil, allows further shortcuts: polls that are longer than idleWait, and slow loops.
	Leeway func() Leeway
	// MemoryLimit, unless it is 0, is the number of bytes above which all processes are killed; see memory_limit.go.
	MemoryLimit int64
}

// Machine is a simulated computer with processes, files and sockets.
type Machine struct {
	s      *Supervisor
	cfg    MachineConfig
	name   string
	index  int
	skew   int64  // see SetClock
	lag    int64  // of the monotonic clock; see Replace
	spare  *spare // nil for a machine in use
	random *rand.ChaCha8
	files
	sockets

	processes []*Process
	lastID    int
	futexes   map[futexKey][]*thread

	semaphores  []*semaphores
	signalFiles []*file

	paused bool
	held   []*thread // ready, but paused
	stall  stall
	frozen *frozen // nil before Freeze
	room   int64   // bytes that the processes may touch before their memory is counted again
	busy   struct{ calls, at int64 }

	quiet     quiet
	busySince int64           // from then on it has had records in progress
	progress  int64           // when it was last made
	written   map[uint32]bool // checksums of the latest data
}

// NewMachine adds a machine on which nothing runs.
func (s *Supervisor) NewMachine(cfg MachineConfig) *Machine {
	m := &Machine{s: s, cfg: cfg, name: cfg.Name, index: len(s.machines), futexes: map[futexKey][]*thread{}, sockets: newSockets(), written: map[uint32]bool{},
		random: rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, s.cfg.Seed, " ", cfg.Name)))}
	s.machines = append(s.machines, m)
	_ = s.guard(m.mount) // Start and Step report a failure
	return m
}

func (m *Machine) hostname() string { return cmp.Or(m.cfg.Hostname, m.name) }

func (m *Machine) randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = m.random.Read(b)
	return b
}

// Start starts a process. Its program must be a file of the host, unless the machine has a Root.
func (m *Machine) Start(c Command) (p *Process, err error) {
	c = m.unwrapped(c)
	c.Env = m.firstEnvironment(c)
	l, err := m.launch(c)
	if err != nil {
		return nil, err
	}
	t := m.newProcess(l.real, nil)
	p, t.name = t.p, l.name
	p.exited, p.onSocket, p.lookups, p.prefixes = c.Exited, c.OnSocket, c.Lookups, c.Prefixes
	p.lookups.begin(c)
	m.Progress()
	return p, m.s.guard(func() {
		t.takeOver()
		p.exe, p.cwd = t.executable(l.exe), m.directory(c.Dir)
		t.loaded(l.beside)
		for _, fd := range t.descriptors() {
			if fd > 2 { // the caller has inherited it
				t.syscall(unix.SYS_CLOSE, uint64(fd))
			}
		}
		t.limitMemory()
		t.installFilter()
		t.standardFiles(c)
	})
}

// SkipIDs leaves out the next n ids of processes and threads.
func (m *Machine) SkipIDs(n int) { m.lastID += n }

func (m *Machine) endProcesses() {
	all := m.processes
	m.processes, m.paused, m.held, m.stall, m.lastID = nil, false, nil, stall{}, 0
	for _, p := range all {
		p.exited, p.parent, p.atEnd = nil, nil, nil
	}
	for _, p := range all {
		p.end(unix.WaitStatus(unix.SIGKILL))
	}
	m.semaphores = nil
}

// Pause freezes all processes, or lets them continue.
func (m *Machine) Pause(on bool) {
	m.paused = on
	if !on {
		for _, t := range m.held {
			t.wake()
		}
		m.held = nil
	}
}

// stall is a long delay of one thread that has not begun yet.
type stall struct {
	after int // calls of the machine
	d     int64
	began func(thread string)
}

// Stall delays one thread, as a collector or a busy host does, while the others continue. It is the thread that makes the
// n-th system call of the machine from now on. began gets its name.
func (m *Machine) Stall(n int, d time.Duration, began func(thread string)) {
	m.stall = stall{n, int64(d), began}
}

// A machine may make so many calls in a burst, and one more each busyGap. After that each call takes busyGap, as on an
// overloaded host. Else threads that wake each other all the time would make virtual time ten times slower than real time.
const busyCalls, busyGap = 200_000, 200 * micro

// worked is called after each system call that takes time.
func (m *Machine) worked(t *thread) {
	now := m.s.now
	leaked := (now - m.busy.at) / busyGap
	m.busy.calls, m.busy.at = min(max(m.busy.calls-leaked, 0)+1, busyCalls+100), m.busy.at+leaked*busyGap
	if m.busy.calls > busyCalls {
		t.stalled = max(t.stalled, now+busyGap)
	}
	if m.stall.after > 0 && !t.urgent && !t.gone {
		m.stall.after--
		if m.stall.after == 0 {
			t.stalled = now + m.stall.d
			m.stall.began(t.name)
		}
	}
}

// thread returns the running thread with an id, or nil.
func (m *Machine) thread(id int) *thread {
	for _, p := range m.processes {
		if i := slices.IndexFunc(p.threads, func(t *thread) bool { return t.id == id }); i >= 0 && !p.ended {
			return p.threads[i]
		}
	}
	return nil
}

// Waiting describes what the threads of the machine wait for, such as "python3 in read".
func (m *Machine) Waiting() (list []string) {
	for _, p := range m.processes {
		for _, t := range p.threads {
			if t.inCall && !p.ended && t.deadline == never {
				list = append(list, cmp.Or(t.name, p.exe)+" in "+callName(t.nr))
			}
		}
	}
	return list
}
