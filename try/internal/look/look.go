package look

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/world"
)

// Question is a command for some moments and machines of a run.
type Question struct {
	At []Moment
	On []string // machines and services
	// Command is a script for sh. If it is empty, a shell reads Input.
	Command string
	Input   func() string // see linux.Visit
	Prompt  bool          // a person types the input
	Limit   time.Duration // see linux.Visit
	// Begin is called when a command starts. It returns the writers for its output.
	Begin func(*Answer) (stdout, stderr io.Writer)
	// Note gets what the user should know about the latest command, and End its result.
	Note func(string)
	End  func(*Answer)
}

// Answer is the result of a command, without its output.
type Answer struct {
	At      string `json:"at"`
	Machine string `json:"machine"`
	State   string `json:"state"`  // of the machine: Running, Paused or Down
	Status  int    `json:"status"` // as a shell has it
}

// The states of a machine.
const Running, Paused, Down = "running", "paused", "down"

// The statuses of timeout(1) for a command that has not ended in time or cannot be run, and what shells add to a signal.
const statusExpired, statusStuck, statusSignal = 124, 125, 128

// Machines returns the machines of a question.
func (q *Question) Machines(s *spec.Spec) (machines []string, err error) {
	all := s.MachineNames()
	for _, name := range q.On {
		if v := s.Service(name); v != nil {
			machines = append(machines, v.Machines()...)
		} else if slices.Contains(all, name) {
			machines = append(machines, name)
		} else {
			return nil, input.Errorf("--on %s: commands run on the services' machines, which are %s", name, phrase.List(all, "and"))
		}
	}
	if len(q.On) == 0 {
		machines = all
	}
	if q.Command == "" && (len(machines) > 1 || len(q.At) > 1) {
		return nil, input.Errorf("--shell opens at one point in time on one machine, as in --at %v --on %s; --exec takes several", q.At[0], machines[0])
	}
	return machines, s.CheckPlaceholders("--exec", q.Command)
}

// Ask freezes a world, and runs the command on each machine. The first command gets the notes. It returns the first status
// that is not 0.
func (q *Question) Ask(w *world.World, at Moment, machines, notes []string) (status int) {
	when := at.String()
	if at == End {
		when = promise.When(w.Now())
	}
	answers := xslices.Map(machines, func(name string) *Answer { return &Answer{At: when, Machine: name, State: stateOf(w, name)} })
	w.Enter("running the command")
	w.Programs.Freeze()
	for _, x := range answers {
		if w.Ctx.Err() != nil {
			break
		}
		stdout, stderr := q.Begin(x)
		for _, note := range notes {
			q.Note(note)
		}
		notes = nil
		x.Status = q.visit(w, x, newRedactedOutput(w.Spec.Redaction, stdout, stderr))
		if w.Ctx.Err() == nil {
			status = cmp.Or(status, x.Status)
			q.End(x)
		}
	}
	return status
}

func stateOf(w *world.World, machine string) string {
	switch {
	case !w.Machine(machine).Running():
		return Down
	case w.Stage.Paused(machine):
		return Paused
	}
	return Running
}

// visit runs the command on a machine, and returns its status.
func (q *Question) visit(w *world.World, x *Answer, out *redactedOutput) int {
	m := w.Machine(x.Machine)
	note := func(format string, args ...any) {
		out.flush()
		q.Note(w.Spec.Hide(fmt.Sprintf(format, args...)))
	}
	v := linux.Visit{Args: w.Spec.Expand(m, []string{shell, "-c", q.Command}), Output: out.write, Limit: q.Limit, Typed: q.Prompt}
	v.Expired = func() {
		note("the command was killed after %v (--exec-timeout). It may have waited for a paused program", q.Limit)
	}
	v.Unblocked = func(machines []string) {
		note("the command got no response, so Trial resumed the busy threads on %s", phrase.List(machines, "and"))
	}
	if q.Command == "" {
		v.Args = []string{shell}
		v.Input = func() string {
			out.flush()
			return q.Input()
		}
	}
	if q.Prompt { // +m: without a terminal there is no job control
		v.Args, v.Env = []string{shell, "-i", "+m"}, []string{fmt.Sprintf("PS1=%s at %s$ ", x.Machine, x.At)}
	}
	status, err := m.Visit(v)
	out.flush()
	switch {
	case errors.Is(err, linux.ErrExpired):
		v.Expired()
		return statusExpired
	case errors.Is(err, supervisor.ErrInterrupted):
		return statusStuck
	case err != nil:
		note("the command cannot continue: %v", err)
		return statusStuck
	case status.Signal != 0:
		return statusSignal + int(status.Signal)
	}
	return status.Code
}

// shell is not looked up, because a service may have a PATH of its own.
const shell = "/bin/sh"
