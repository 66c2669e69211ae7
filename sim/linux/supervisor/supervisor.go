//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// Times are nanoseconds since the start of the run.
const (
	micro  int64 = 1000
	milli        = 1000 * micro
	second       = 1000 * milli
	never  int64 = 1 << 62
)

// Config is the configuration of a Supervisor.
type Config struct {
	Seed  uint64
	Epoch time.Time // the wall clock at the start
	// Patience is the processor time that a thread may use without a system call; 10 seconds if it is zero.
	Patience time.Duration
	// Hidden are paths of the host that programs do not see.
	Hidden []string
	// Paths apply to the machines without a Root.
	Paths *FixedPaths
	// Shortcuts saves stops of threads that have no work; see hints, lengthenPoll and waited. A seed has another run with it.
	Shortcuts bool
	// Punctual gives each poll exactly its timeout, also after idleTimeouts.
	Punctual bool
	// Trace, if it is not nil, gets all events of the hash.
	Trace func(Event)
	// Branch, if it is not nil, makes the run share its beginning with others.
	Branch *Branch
}

// Supervisor runs the threads of all machines, one at a time. Only the goroutine that has called New may use it, except
// for Watch, Activity and Interrupt.
type Supervisor struct {
	cfg      Config
	epoch    int64
	now      int64
	jumped   int64 // see Jump
	stands   bool  // see StepAlone
	rewrites bool  // the readers of the counter; see host_counter.go
	rand     *rand.Rand
	odds     int // a thread that could continue is replaced at one of so many system calls
	shared   shared
	sites    []site // that have a stub in the shared pages
	tape     tape
	contents contents
	calls    *callTable
	machines []*Machine
	ready    []*thread
	last     *thread
	served   *thread   // whose call is being handled
	progress int64     // when it was last made anywhere
	delayed  []*thread // see waited
	memory   *hostMemory
	timers   timers
	watch    watch
	activity activity
	unpin    func()
	err      error

	hash     uint64
	read     map[string]bool // regular files of the host that programs have opened
	readList []string        // the keys of read; see ReadFiles
	looks    map[string]hostLook
	notes    notes
}

// New returns a supervisor without machines. It locks the goroutine to its thread for good, because the kernel knows a
// tracer as a thread. The caller runs Watch in another goroutine, and ends with Close.
func New(cfg Config) (*Supervisor, error) {
	missing, err := probeOnce()
	if err != nil {
		return nil, err
	}
	s, err := newSupervisor(cfg)
	if err != nil {
		return nil, err
	}
	s.rewrites = canRewriteReaders && slices.Contains(missing, counterTrap)
	return s, nil
}

func newSupervisor(cfg Config) (*Supervisor, error) {
	err := checkHost()
	if err != nil {
		return nil, err
	}
	runtime.LockOSThread()
	cfg.Patience = cmp.Or(cfg.Patience, 10*time.Second)
	s := &Supervisor{cfg: cfg, epoch: cfg.Epoch.UnixNano(), rand: rand.New(rand.NewPCG(cfg.Seed, 1)), calls: newCallTable(),
		read: map[string]bool{}, looks: map[string]hostLook{}}
	s.odds = 4 << (2 * s.rand.IntN(3))
	if s.shared, err = newShared(); err != nil {
		return nil, err
	}
	s.memory = newHostMemory("")
	cfg.Branch.join(s)
	s.unpin = pin()
	muteStops()
	return s, limitStack()
}

// Close kills all programs and releases their files.
func (s *Supervisor) Close() {
	for _, m := range s.machines {
		m.close()
	}
	s.machines = nil
	s.watch.closed.Store(true)
	s.shared.close()
	s.unpin()
}

// Now returns the virtual time since the start.
func (s *Supervisor) Now() time.Duration { return time.Duration(s.now) }

// Next returns the time at which Step has something to do. It is very late if all threads wait without a timeout.
func (s *Supervisor) Next() time.Duration {
	if len(s.ready) > 0 {
		return s.Now()
	}
	return time.Duration(max(s.now, s.timers.next()))
}

// AdvanceTo lets the time jump. It never goes back.
func (s *Supervisor) AdvanceTo(at time.Duration) { s.now = max(s.now, int64(at)) }

// Step fires the timers that are due, and runs one thread up to its next system call that takes time. After an error, which
// is a *StuckError unless the host has failed, no thread runs any more.
func (s *Supervisor) Step() error {
	return s.guard(func() {
		defer s.activity.running.Store(nil)
		s.checkInterrupt()
		if s.tape.replays() && s.tape.broken {
			check(errLeftTape)
		}
		s.activity.now.Store(s.now)
		s.timers.fire(s.now)
		if t := s.pick(); t != nil {
			s.step(t)
		}
	})
}

// Hash returns a hash of all events so far.
func (s *Supervisor) Hash() uint64 { return s.hash }

// HostFiles returns the regular files of the host that programs have opened or executed.
func (s *Supervisor) HostFiles() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.read)), s.isInImage)
}

// ReadFiles returns the host files that programs have read, in the order of their first use. Unlike HostFiles, it includes those of
// container images. The caller must not change the list.
func (s *Supervisor) ReadFiles() []string { return slices.Clip(s.readList) }

func (s *Supervisor) markRead(file string) {
	if !s.read[file] {
		s.read[file], s.readList = true, append(s.readList, file)
	}
}

// failure unwinds the stack of a handler when the run cannot continue.
type failure struct{ err error }

// guard calls f unless the run has failed, and returns the failure.
func (s *Supervisor) guard(f func()) (err error) {
	if s.err != nil {
		return s.err
	}
	defer func() {
		switch p := recover().(type) {
		case nil:
		case failure:
			s.err, err = p.err, p.err
		case runtime.Error:
			s.err = s.defect(p)
			err = s.err
		default:
			panic(p)
		}
	}()
	f()
	return nil
}

// defect describes a bug of the supervisor. It ends only this run, and the report does not blame the program.
func (s *Supervisor) defect(cause runtime.Error) error {
	t := s.served
	if t == nil {
		return fmt.Errorf("%w\n%s", cause, debug.Stack())
	}
	return t.stuckError("Please report it, with this stack:\n"+string(debug.Stack()), fmt.Sprintf("has met a defect of Trial in or after %s: %v", callName(t.nr), cause))
}

// check ends the run after an error of the host.
func check(err error) {
	if errors.Is(err, unix.EMFILE) {
		err = fmt.Errorf("%w: each file of a machine needs a descriptor, so raise the limit (ulimit -n)", err)
	}
	if err != nil {
		panic(failure{err})
	}
}

// inRealTime is the way out of most problems.
const inRealTime = "With --real-time a program that needs no image runs without the supervisor"

// stuck ends the run because of this thread.
func (t *thread) stuck(wayOut, format string, args ...any) {
	panic(failure{t.stuckError(wayOut, fmt.Sprintf(format, args...))})
}

func (t *thread) stuckError(wayOut, what string) error {
	return &StuckError{At: t.s.Now(), Machine: t.p.m.name, Program: t.p.exe, Thread: fmt.Sprintf("%d (%s)", t.id, t.name), What: t.s.cfg.Paths.Real(what), WayOut: wayOut}
}
