package linux

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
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

var (
	pythonProgram = regexp.MustCompile(`^python[\d.]*t?$`)
	// pythonOptions matches an argument such as -Iu or -uWignore: the flags, an option that takes a value, and that value.
	pythonOptions = regexp.MustCompile(`(?s)^-([^-cmWX]*)([cmWX]?)(.*)`)
)

// isolatedPython returns the code that Python runs with a flag that disables the agent, and the reason.
func isolatedPython(dir, program string, args []string) (code, why string) {
	if !pythonProgram.MatchString(path.Base(program)) {
		return "", ""
	}
	for i := 1; i < len(args); i++ {
		option := pythonOptions.FindStringSubmatch(args[i])
		if option == nil {
			return absolutePath(dir, args[i]), why
		}
		if at := strings.IndexAny(option[1], "IES"); at >= 0 {
			why = fmt.Sprintf("python -%c doesn't load Trial's agent", option[1][at])
		}
		switch {
		case option[2] == "c" || option[2] == "m":
			return "the code of python -" + option[2], why
		case option[2] != "" && option[3] == "", args[i] == "--check-hash-based-pycs":
			i++
		case args[i] == "-":
			return "the script on stdin", why
		}
	}
	return "", ""
}

// absolutePath resolves a program's argument against its working directory.
func absolutePath(dir, name string) string {
	if path.IsAbs(name) {
		return name
	}
	return path.Join(dir, name)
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
