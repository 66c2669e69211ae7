package supervisor

import (
	"errors"
	"fmt"
	"math"
	"net/netip"
	"syscall"
	"time"

	"trial/disk/simdisk"
	"trial/engine"
)

// Command is a program with its arguments.
type Command struct {
	Args []string // Args[0] is looked up in the PATH of Env
	Env  []string
	Dir  string // absolute
	// Prefixes are added to Env, and to the environment of each program that the process or a descendant executes.
	Prefixes []Prefix
	// Output gets each line of the standard output (1) and the standard error (2), without its line feed.
	Output func(fd int, line string)
	// Exited is called when the process has ended, unless its machine was killed.
	Exited func(Status)
	// OnSocket, unless it is nil, is called when the process or one of its descendants listens at a TCP port, or dials one.
	OnSocket func(Socket)
	// Lookups, unless it is nil, gets the searches for programs.
	Lookups *Lookups
}

// The files of a JVM's class archive. A JVM writes both to ArchiveVolume, if its machine has that volume. To use the archive, put both
// in one directory of MachineConfig.Files.
const (
	ArchiveVolume    = "/var/cache/trial"
	ClassArchive     = "classes.jsa"
	ClassDirectories = "classes.dirs" // those of its class path, if it has any
)

// Socket is a TCP socket that listens or dials, with its process.
type Socket struct {
	Addr netip.AddrPort // at which it listens, or that it dials
	// Accept is nil unless the socket listens. It adds a connection that no network carries, so no fault reaches it and it takes no
	// time. It returns nil if the socket listens no longer.
	Accept func(Conn) Peer

	PID     int
	Program string
	Args    string // each argument ends with a zero byte
	Forked  bool   // the process still runs the program of its parent
	Ended   func() bool
}

// Status says how a process has ended.
type Status struct {
	Code   int
	Signal syscall.Signal // 0 if it has exited by itself
	// OverLimit is set if the process was killed because its machine has used too much memory.
	OverLimit
}

// OverLimit has the bytes of memory that a machine has used when it was killed, and those that it may use.
type OverLimit struct{ Used, Limit int64 }

// OK reports whether the process has exited with status 0.
func (s Status) OK() bool { return s == Status{} }

func (s Status) String() string {
	if s.Limit != 0 {
		tenths := func(bytes int64) float64 { return math.Ceil(float64(bytes)/(1<<20)*10) / 10 }
		return fmt.Sprintf("killed at its memory limit of %v MB, with %v MB in use", tenths(s.Limit), tenths(s.Used))
	} else if s.Signal != 0 {
		return fmt.Sprintf("signal %d (%v)", int(s.Signal), s.Signal)
	}
	return fmt.Sprintf("exit status %d", s.Code)
}

// Disk is a directory of a machine whose files are on a simulated volume.
type Disk struct {
	Path   string // the mount point, absolute
	Index  engine.VolumeID
	Volume *simdisk.Volume
	// Start passes an operation to the volume. The caller of Step calls its Done later, between two steps, unless the
	// node has ended.
	Start func(op *engine.DiskOp)
	// Refused, unless it is nil, is called when a call fails without an operation, because the volume is offline.
	Refused func()
}

// Event is a system call that the run depends on.
type Event struct {
	At      time.Duration
	Machine string
	Thread  int
	Name    string // of the thread
	Call    string
	Result  int64
	Data    []byte // that the call has written; valid only during the callback
}

// StuckError reports that a program cannot continue in virtual time.
type StuckError struct {
	At      time.Duration
	Machine string
	Program string
	Thread  string // id and name
	What    string
	WayOut  string
}

func (e *StuckError) Error() string {
	return fmt.Sprintf("%s: thread %s of %s %s (at %.3fs). %s", e.Machine, e.Thread, e.Program, e.What, e.At.Seconds(), e.WayOut)
}

// Refusal is something that a program has asked for and not got, although a real machine may offer it.
type Refusal struct {
	At      time.Duration
	Machine string
	Program string
	What    string // such as "the system call io_uring_setup"
}

func (r Refusal) String() string {
	return fmt.Sprintf("%s: %s has asked for %s (at %.3fs)", r.Machine, r.Program, r.What, r.At.Seconds())
}

// Runtime is a runtime that can print the stacks of its threads.
type Runtime string

// The runtimes.
const (
	JVM Runtime = "JVM"
	Go  Runtime = "Go"
	// Agent is any runtime whose agent prints the stacks; see AgentCall.
	Agent Runtime = "agent"
)

// Dump has the stacks of a process, as its runtime prints them.
type Dump struct {
	Program string
	PID     int
	Runtime Runtime
	Text    string
	// Partial says that a JVM has not listed all of its virtual threads.
	Partial bool
}

// ErrInterrupted is the error of a run after Interrupt.
var ErrInterrupted = errors.New("the run was interrupted")

// Activity says what a run spends its real time on.
type Activity struct {
	At time.Duration // the virtual time
	// Machine and Program name the process that has used most of the last seconds; "" if none has run.
	Machine, Program string
	Thread           string  // the name of its busiest thread
	Call             string  // the latest system call of that thread
	Share            float64 // of the real time, from 0 to 1
}

// Leeway says how late the threads of a machine may be at present.
type Leeway struct {
	// Late is a delay that breaks no known deadline, such as that of a heartbeat.
	Late time.Duration
	// Records is the number of records that the machine has received and not finished.
	Records int
	// Between these times a heartbeat is about to be missed, so nothing may be late.
	PunctualFrom, PunctualUntil time.Duration
}

// Limit returns when something happens that is due at one time, and would be late until another.
func (l Leeway) Limit(due, late time.Duration) time.Duration {
	if due < l.PunctualUntil {
		late = min(late, l.PunctualFrom)
	}
	return max(due, late)
}
