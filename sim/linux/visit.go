package linux

import (
	"errors"
	"strings"
	"syscall"
	"time"

	"trial/sim/cluster/run"
	"trial/sim/linux/supervisor"
)

// Visit is a command that looks at a frozen world.
type Visit struct {
	Args []string
	Env  []string // beside that of the machine's program
	// Input returns the next line when the command waits for one, and "" at the end. Virtual time stands still meanwhile. It may
	// be nil.
	Input func() string
	// Typed says that more input may follow an end, as on a terminal.
	Typed bool
	// Output gets the standard output (1) and the standard error (2).
	Output func(stream int, b []byte)
	// Limit is the virtual time that the command may take, or with Input each line. It also limits the real time,
	// but not below leastRealLimit, because in a busy loop virtual time hardly passes.
	Limit time.Duration
	// Expired is called when the processes of a line are killed at the limit, and the command goes on.
	Expired func()
	// Unblocked gets the machines on which threads have continued, because the command has waited for them.
	Unblocked func(machines []string)
}

// ErrExpired is the error of a Visit that has not ended within its limit.
var ErrExpired = errors.New("the command has not ended in time")

// steerable is what only the computers of virtual time can do.
type steerable interface {
	Freeze()
	Diverge(salt uint64)
}

// visitable is a computer of virtual time.
type visitable interface {
	computer
	visit(c supervisor.Command, write func(int, []byte)) (visitor, error)
	Stacks() []supervisor.Dump
}

// visitor is a supervisor.Visitor.
type visitor interface {
	Reads() bool
	Type(text string)
	CloseInput()
	KillChildren() bool
	Kill()
	Unblock() []string
}

// Diverge gives a run in virtual time another future: other latencies, random choices and orders of threads.
func (w *World) Diverge(future uint64) {
	run.Diverge(w.live.Stage(), future)
	w.computers.(steerable).Diverge(future)
}

// Quiet drops the faults that wait for their moment.
func (w *World) Quiet() {
	run.Quiet(w.live.Stage())
	for _, m := range w.allMachines() {
		m.computer.stall(0, 0, nil)
	}
}

func (w *World) allMachines() (all []*Machine) {
	for _, s := range w.services {
		all = append(all, s.machines...)
	}
	return all
}

// Freeze ends a run in virtual time, and keeps the state of its machines for Visit and Stacks. No program starts or ends any
// more, and no function of At is called. A thread continues only if a visit wakes it, and then reaches no broker. The brokers
// respond to visits, but their faults stay and their timeouts do not expire.
func (w *World) Freeze() {
	w.frozen, w.OnLine, w.OnCode = true, nil, nil
	run.Freeze(w.live.Stage())
	w.computers.(steerable).Freeze()
	for _, m := range w.allMachines() {
		m.computer = frozenComputer{m.computer.(visitable)}
		if m.Running() {
			m.signal = func(syscall.Signal) {}
		}
	}
}

// frozenComputer ignores the starts and the ends of faults.
type frozenComputer struct{ visitable }

func (frozenComputer) start(supervisor.Command) (func(syscall.Signal), error) {
	return func(syscall.Signal) {}, nil
}

func (frozenComputer) kill() []string                   { return nil }
func (frozenComputer) powerFail() []supervisor.FileLoss { return nil }
func (frozenComputer) pause(bool)                       {}

// Stacks returns the stacks of the machine's JVMs, Go programs and agents, after Freeze. It changes nothing of the cluster.
func (m *Machine) Stacks() []supervisor.Dump {
	m.askAgentsForStacks()
	return m.computer.(frozenComputer).Stacks()
}

const (
	// visitTick is the time between two looks at a visit. A command that also waits for input gets so long for a response.
	visitTick = 20 * time.Millisecond
	// unblockAfter is the silence after which a command may wait for a frozen thread.
	unblockAfter   = 2 * time.Second
	leastRealLimit = time.Minute
)

// Visit runs a command on the machine after Freeze, in the directory and with the environment of its program. A machine that
// is down has only its volumes.
func (m *Machine) Visit(v Visit) (supervisor.Status, error) {
	w := m.w
	if err := m.reconnect(); err != nil {
		return supervisor.Status{}, err
	}
	x := &visiting{Visit: v}
	x.restart(w.Now())
	_, env := m.Service.Command(m)
	c := supervisor.Command{Args: v.Args, Env: append(env, v.Env...), Dir: m.Release().Dir, Exited: func(s supervisor.Status) { x.status = &s }}
	var err error
	x.visitor, err = m.computer.(frozenComputer).visit(c, func(stream int, b []byte) {
		for line := range strings.Lines(string(b)) {
			w.countOutput(w.Now(), m.name, line)
		}
		if w.err == nil {
			x.heard = w.Now()
			v.Output(stream, b)
		}
	})
	if err != nil {
		return supervisor.Status{}, err
	}
	defer x.Kill()
	if v.Input == nil {
		x.CloseInput()
	}
	for err == nil {
		err = w.Run(w.Now() + visitTick)
		if x.status != nil {
			return *x.status, nil
		} else if err == nil {
			err = x.attend(w.Now())
		}
	}
	return supervisor.Status{}, err
}

// reconnect gives the network back to this machine if it is down and to all that are paused.
func (m *Machine) reconnect() error {
	w, stage := m.w, m.w.live.Stage()
	if !stage.Up(m.name) {
		w.cluster.Target().Start(m.name)
	}
	for _, other := range w.allMachines() {
		if !stage.Paused(other.name) {
			continue
		}
		err := stage.Resume(other.name)
		if err != nil {
			return err
		}
	}
	return w.Run(w.Now())
}

// visiting is a Visit in progress.
type visiting struct {
	Visit
	visitor
	begun, heard time.Duration // of the latest line of input, and of the latest input or output
	reallyBegun  time.Time
	expired      bool // since that line
	status       *supervisor.Status
}

// restart gives the command its whole limit again.
func (x *visiting) restart(now time.Duration) {
	x.begun, x.heard, x.reallyBegun, x.expired = now, now, time.Now(), false
}

// attend gives the command what it waits for.
func (x *visiting) attend(now time.Duration) error {
	switch late := now >= x.begun+x.Limit || time.Since(x.reallyBegun) >= max(x.Limit, leastRealLimit); {
	case x.Reads():
		line := x.Input()
		x.Type(line)
		if line == "" && !x.Typed {
			x.CloseInput()
		}
		x.restart(now)
	case late && (x.Input == nil || x.expired):
		return ErrExpired
	case late:
		killed := x.KillChildren()
		if !killed {
			return ErrExpired
		}
		x.restart(now)
		x.expired = true
		x.Expired()
	case now >= x.heard+unblockAfter:
		machines := x.Unblock()
		if machines != nil {
			x.Unblocked(machines)
		}
		x.heard = now
	}
	return nil
}
