package linux

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/sim/linux/supervisor"
)

// lack is a command whose latest execution has failed because a program is missing.
type lack struct {
	args []string
	err  error
}

// LacksProgram reports whether an error is about a program that a machine does not have.
func LacksProgram(err error) bool { return errors.As(err, new(supervisor.NoProgramError)) }

// noProgram returns the error for a command that has not found some programs, or nil for none.
func (m *Machine) noProgram(names []string) error {
	if len(names) == 0 {
		return nil
	}
	place := "this computer"
	if m.Release().Root != nil {
		place = "its image"
	}
	return supervisor.NoProgramError(fmt.Sprintf("%s has no %s; install that, or change the command", place, strings.Join(names, " and no ")))
}

func (m *Machine) noteLack(args []string, err error) {
	if LacksProgram(err) {
		m.lack = lack{args, fmt.Errorf("%s cannot run a command: %w", m.name, err)}
	} else if err == nil && slices.Equal(args, m.lack.args) {
		m.lack = lack{}
	}
}

// Lack returns an error if a job, a start script, a ready command or a probe fails because a program is missing.
// For a health check, Health returns that error; it matters only if another service waits for the check.
func (m *Machine) Lack() error {
	var names []string
	switch n := len(m.Exits); {
	case m.done && m.ready:
	case n > 0 && m.Exits[n-1].Status.Code == supervisor.NotFound:
		names = m.lookups.Lacked(m.Exits[n-1].Status)
	case m.Service.Job:
		names = m.lookups.Missing(1)
	}
	if err := m.noProgram(names); err != nil {
		return fmt.Errorf("%s cannot run its command: %w", m.name, err)
	}
	return m.lack.err
}
