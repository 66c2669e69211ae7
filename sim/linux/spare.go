package linux

import (
	"slices"
	"strings"
	"syscall"
	"time"

	"trial/faults"
	"trial/sim/cluster/run"
	"trial/sim/linux/supervisor"
)

// spare is a further start of a machine's program, which stands still before it uses the network. A restart continues it.
type spare struct {
	computer spareComputer
	// owner gets the messages of its agents. Before the restart that is a stand-in, so that the machine does not notice them.
	owner     *Machine
	command   supervisor.Command
	signal    func(syscall.Signal)
	output    []Line // with the times since its start
	ended     bool
	continued time.Duration
}

// sparing is computers that have spares.
type sparing interface{ addSpare(x *spare) spareComputer }

// spareComputer is the computer of a spare; see supervisor.Supervisor.NewSpare.
type spareComputer interface {
	computer
	StandsBy() bool
	canReplace(old computer) bool
	replace(old computer) (startTakes time.Duration)
}

const (
	// spareTakes is the time in which a spare must reach the network.
	spareTakes = 5 * time.Second
	// A program that ends within spareProbation after it has continued may have ended because of the step of its wall clock.
	spareProbation = time.Second
	// mostSpareLines bounds the output that a spare keeps.
	mostSpareLines = 10_000
)

// AddSpare starts a copy of the program in advance, to make a restart cheap. The copy sees the wall clock jump at its first use of
// the network, so the caller must confirm a failure without spares. A machine with volumes or in real time gets none.
func (m *Machine) AddSpare() {
	computers, ok := m.w.computers.(sparing)
	if !ok || len(m.Service.Volumes) > 0 || !m.Running() {
		return
	}
	x := &spare{owner: &Machine{Node: m.Node, Service: m.Service, Replica: m.Replica, previous: m.previous}, command: m.command()}
	x.computer = computers.addSpare(x)
	x.owner.computer = x.computer
	err := x.start(m)
	if err != nil {
		return // a cold restart reports it
	}
	m.spares = append(m.spares, x)
	m.w.At(m.w.Now()+spareTakes, func() {
		if x.owner != m && (x.ended || !x.computer.StandsBy()) {
			x.computer.kill()
		}
	})
}

func (x *spare) start(m *Machine) (err error) {
	c, begun := x.command, m.w.Now()
	c.Output = func(stream int, text string) {
		switch {
		case x.owner == m:
			m.print(stream, text)
		case len(x.output) < mostSpareLines:
			x.output = append(x.output, Line{At: m.w.Now() - begun, Machine: m.name, Stream: stream, Text: text})
		default:
			x.ended = true
		}
	}
	c.Exited = func(status supervisor.Status) {
		x.ended = true
		if x.owner == m {
			m.w.SpareFailed = m.w.SpareFailed || !m.stopping && m.w.Now() < x.continued+spareProbation
			x.command.Exited(status)
		}
	}
	x.signal, err = x.computer.start(c)
	return err
}

// start starts the program of the machine, or continues a spare.
func (m *Machine) start(c supervisor.Command) (func(syscall.Signal), error) {
	i := slices.IndexFunc(m.spares, func(x *spare) bool { return x.fits(m, c) })
	if i < 0 {
		return m.computer.start(c)
	}
	x := m.spares[i]
	m.spares = slices.Delete(m.spares, i, i+1)
	x.continued = m.w.Now() + x.computer.replace(m.computer)
	m.computer, m.code, x.owner = x.computer, x.owner.code, m
	for _, j := range m.code.jvms { // unordered: each is changed alone
		j.m = m
	}
	for _, l := range x.output {
		m.whileRunning(l.At, func() { m.print(l.Stream, l.Text) })
	}
	return x.signal, nil
}

// fits reports whether the spare has done what a start of a command would do now.
func (x *spare) fits(m *Machine, c supervisor.Command) bool {
	isSame := x.owner.previous == m.previous && slices.Equal(x.command.Args, c.Args) && slices.Equal(x.command.Env, c.Env)
	return isSame && !x.ended && x.computer.canReplace(m.computer) && !slices.ContainsFunc(run.Awaited(m.w.live.Stage(), m.name), x.hasPassed)
}

// hasPassed reports whether a fault could have struck the spare at a moment.
func (x *spare) hasPassed(moment faults.RequestFault) bool {
	switch moment.Kind {
	case faults.LinePrinted:
		return slices.ContainsFunc(x.output, func(l Line) bool { return strings.Contains(l.Text, moment.Text) })
	case faults.LineReached:
		file, line := splitLine(moment.Text)
		return slices.ContainsFunc(x.owner.code.parts, func(part *codePart) bool {
			return endsWith(part.path, file) && slices.ContainsFunc(part.sites, func(s site) bool { return s.Line == line && s.reached })
		})
	}
	return false
}
