package program

import (
	"fmt"
	"slices"
)

// Uninstrumented is code of the user that an agent has left as it is.
type Uninstrumented struct {
	Service string
	Code    string // the path of a file, or a description such as "its JVM"
	Reason  string
}

// Uninstrumented returns the code that agents have left out so far.
func (w *World) Uninstrumented() (all []Uninstrumented) {
	for _, s := range w.services {
		all = append(all, s.code.leftOut...)
	}
	return all
}

func (m *Machine) addProblem(code, reason string) {
	if x, c := (Uninstrumented{m.Service.Name, code, reason}), &m.Service.code; !slices.Contains(c.leftOut, x) {
		c.leftOut = append(c.leftOut, x)
	}
}

// AgentError ends a run in which an agent has failed. Such a run says nothing about the service.
type AgentError struct{ Machine, Text string }

func (e *AgentError) Error() string {
	return fmt.Sprintf("Trial's agent failed in %s, so there is no verdict: %.300s\nThis is a bug in Trial; --code off runs the service without the agent",
		e.Machine, e.Text)
}

func (m *Machine) agentFailed(text string) {
	m.w.later(func() { m.w.fail(&AgentError{m.name, text}) })
}
