package linux

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/internal/text/traceback"
	"trial/sim/linux/supervisor"
)

// A Go program has its agent from its build (sim/service/gocode). Its errors are values, and this file gives them what the
// exceptions of other languages have.

// userThreadCall is the call of a goroutine or a virtual thread, which the supervisor can't see. These have negative ids.
type userThreadCall struct {
	supervisor.AgentCall
	kind string
	id   int
}

func (c userThreadCall) Thread() (int, string) { return -c.id, fmt.Sprint(c.kind, c.id) }

const goroutine, virtualThread = "goroutine ", "virtual thread #"

// fromGoroutine completes a message of Go's agent about a site, and returns its call.
func (m *Machine) fromGoroutine(c supervisor.AgentCall, x *message, s site) supervisor.AgentCall {
	x.Receiver = s.Receiver
	nameFunctions(x.Frames)
	if e := x.Error; e != nil {
		nameFunctions(e.Frames)
		// A handler that has returned the error knows more of its origin.
		if inner := m.lastHandler(-x.Goroutine); inner != nil && inner.Raised != nil && isCauseOf(inner.Raised, e) {
			e.Frames = inner.Raised.Frames
		}
	}
	return userThreadCall{c, goroutine, x.Goroutine}
}

func isCauseOf(inner, outer *CodeError) bool {
	return len(outer.Frames) > 0 && slices.Contains(inner.Frames, outer.Frames[0]) && inner.Message != "" && strings.Contains(outer.Message, inner.Message)
}

// lastHandler returns the latest handler of a thread among the recent events, or nil.
func (m *Machine) lastHandler(thread int) *CodeEvent {
	const recent = 100
	for i := len(m.w.events) - 1; i >= max(len(m.w.events)-recent, 0); i-- {
		if e := &m.w.events[i]; e.Kind == Caught && e.Machine == m.name && e.Thread == thread {
			return e
		}
	}
	return nil
}

// exitsIn notes that a handler ends the process, as log.Fatal does.
func (m *Machine) exitsIn(handler CodeFrame, c supervisor.AgentCall) {
	thread, _ := c.Thread()
	if caught := m.lastHandler(thread); caught != nil && caught.Place == handler {
		e := *caught
		e.At, e.Kind, e.Ends, e.Raised = m.w.Now(), Uncaught, "process", nil
		m.w.addEvent(e)
	}
}

var (
	goPunctuation = strings.NewReplacer("(*", "", ")", "", "[...]", "")
	goPanic       = regexp.MustCompile(`(?s)^.*\n(panic|fatal error): ([^\n]*)(.*)`) // the last one
)

// nameFunctions shortens names such as example.com/shop.(*Store).Save.func1 to those of sites, such as Store.Save.func.
func nameFunctions(frames []CodeFrame) {
	for i, f := range frames {
		_, name, _ := strings.Cut(f.Function[strings.LastIndexByte(f.Function, '/')+1:], ".")
		name, _, _ = strings.Cut(goPunctuation.Replace(name), "-range")
		if outer, rest, _ := strings.Cut(name, ".func"); rest != "" && rest[0] <= '9' {
			name = outer + ".func"
		}
		frames[i].Function = name
	}
}

// notePanic reads the panic that has ended a watched Go program from its output. The agent could see it only by recovering.
func (m *Machine) notePanic() {
	const mostLines = 2000
	if len(m.code.parts) == 0 || m.code.parts[0].trimmed == "" {
		return
	}
	var output strings.Builder
	for _, l := range m.w.Output[max(len(m.w.Output)-mostLines, 0):] {
		if l.Machine == m.name && l.Stream == 2 && l.At >= m.StartedAt() {
			output.WriteString("\n" + l.Text)
		}
	}
	last := goPanic.FindStringSubmatch(output.String())
	if last == nil {
		return
	}
	all := traceback.Parse(last[3])
	running := slices.IndexFunc(all, traceback.Goroutine.Runs)
	if running < 0 {
		return
	}
	e := &CodeError{Type: last[1], Message: last[2]}
	for _, f := range all[running].Calls() {
		if i := slices.IndexFunc(m.code.parts, func(p *codePart) bool { return p.path == f.File || p.trimmed == f.File }); i >= 0 {
			e.Frames = append(e.Frames, CodeFrame{m.code.parts[i].path, f.Line, f.Function})
		}
	}
	nameFunctions(e.Frames)
	event := m.newEvent(Uncaught, details{Frames: e.Frames, Error: e}, userThreadCall{kind: goroutine, id: all[running].ID})
	event.Ends = "process"
	m.w.addEvent(event)
}
