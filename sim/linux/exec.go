package linux

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"

	"trial/internal/text/escape"
	"trial/sim/linux/supervisor"
)

// execution is a command that runs beside the program of a machine.
type execution struct {
	signal    func(syscall.Signal)
	out, errs []string
	finished  bool
	done      func(lines []string, err error)
}

// quotedLines is the number of lines of output in the error of a command.
const quotedLines = 5

// Exec runs a further command on the machine, with the environment of its program. done gets the lines of its standard output.
// The error has the end of its standard error, or else of its standard output.
func (m *Machine) Exec(args []string, done func(lines []string, err error)) { m.exec(args, done) }

// TryExec is Exec for a program that the machine may lack. Then done gets the error, and the run continues.
func (m *Machine) TryExec(args []string, done func(lines []string, err error)) {
	_, err := m.startCommand(args, done)
	if err != nil {
		done(nil, err)
	}
}

func (m *Machine) exec(args []string, done func(lines []string, err error)) *execution {
	return m.execOrFail(args, func(lines []string, err error) {
		m.noteLack(args, err)
		done(lines, err)
	})
}

// execOrFail ends the run if the command cannot start. If an image lacks the program, the command fails and the run
// continues, as in Docker.
func (m *Machine) execOrFail(args []string, done func(lines []string, err error)) *execution {
	x, err := m.startCommand(args, done)
	if LacksProgram(err) && m.Release().Root != nil {
		x.signal, x.finished = func(syscall.Signal) {}, false
		m.later(func() { x.finish(err) })
	} else if err != nil {
		m.w.fail(fmt.Errorf("%s cannot run a command: %w", m.name, err))
	}
	return x
}

func (m *Machine) startCommand(args []string, done func(lines []string, err error)) (*execution, error) {
	x := &execution{done: done}
	m.executions = append(slices.DeleteFunc(m.executions, func(x *execution) bool { return x.finished }), x)
	_, env := m.Service.Command(m)
	c := supervisor.Command{Args: args, Env: env, Dir: m.Release().Dir, Lookups: &supervisor.Lookups{}}
	c.Output = func(stream int, text string) {
		if m.w.countOutput(m.w.Now(), m.name, text) {
			x.print(stream, text)
		}
	}
	c.Exited = func(status supervisor.Status) {
		m.later(func() { x.exited(args[0], status, m.noProgram(c.Lookups.Lacked(status))) })
	}
	var err error
	x.signal, err = m.computer.start(c)
	x.finished = err != nil
	return x, err
}

func (x *execution) print(stream int, text string) {
	if stream == 1 {
		x.out = append(x.out, strings.TrimSuffix(text, "\r"))
	} else {
		x.errs = append(x.errs[max(len(x.errs)-quotedLines+1, 0):], text)
	}
}

func (x *execution) exited(name string, status supervisor.Status, lack error) {
	if status.OK() {
		x.finish(nil)
		return
	}
	lines := x.errs
	if len(lines) == 0 {
		lines = x.out[max(len(x.out)-quotedLines, 0):]
	}
	why := cmp.Or(lack, errors.New(status.String()))
	x.finish(fmt.Errorf("%s: %w%s", name, why, escape.WithoutColours(strings.Join(slices.Insert(slices.Clone(lines), 0, ""), "\n"))))
}

func (x *execution) finish(err error) {
	if !x.finished {
		x.finished = true
		x.done(x.out, err)
	}
}
