package linux

import (
	"fmt"
	"path"
	"slices"
	"syscall"

	"trial/sim/linux/exits"
	"trial/sim/linux/supervisor"
)

// noteEnding adds to World.Endings, while the run still has the last output and events of the program.
func (m *Machine) noteEnding(status supervisor.Status) {
	if s := m.Service; s.Job || s.Dependency || status.Limit != 0 || m.races.Found && status.Code == exits.RaceStatus {
		return
	}
	e := exits.Ending{At: m.w.Now(), Status: status.String(), Failed: !status.OK(), Code: status.Code, Signal: status.Signal, Watched: m.Watched()}
	since := max(m.begun, e.At-exits.LongestShutdown)
	const mostLines = 5000
	var printed []string
	for _, l := range m.w.Output[max(len(m.w.Output)-mostLines, 0):] {
		if l.Machine != m.name || l.Stream == 0 || l.At < since {
			continue
		}
		printed = append(printed, l.Text)
		if l.Stream == 2 {
			e.Errors = append(e.Errors, exits.Printed{At: l.At, Text: l.Text})
		}
	}
	for _, x := range slices.Backward(m.w.events) {
		if x.At < since || e.Fatal != nil {
			break
		}
		switch {
		case x.Machine != m.name || x.Error == nil:
		case x.Ends == "process" || x.Ends == "thread" && x.ThreadName == "main": // a JVM ends after its other threads
			e.Fatal = x.cause()
		case e.Handled == nil && x.At >= e.At-exits.Promptly:
			e.Handled = x.cause()
		}
	}
	cause := e.Cause()
	cause.Message, cause.Shown = m.w.Hide(cause.Message), m.w.Hide(cause.Shown)
	m.w.Endings = append(m.w.Endings, exits.Exit{At: e.At, Service: m.Service.Name, Machine: m.name, Stopping: m.stopping, Clean: !e.Failed, Cause: cause,
		LastWords: exits.LastWords(printed)})
}

// noteRace adds a report of Go's race detector to World.Endings. A script may have sent it to the standard output.
func (m *Machine) noteRace(l Line) {
	race := m.races.Read(l.Text)
	if race != nil && !m.Service.Dependency {
		m.w.Endings = append(m.w.Endings, exits.Exit{At: l.At, Service: m.Service.Name, Machine: m.name, Race: true, Cause: *race})
	}
}

// cause returns the exception of an event.
func (e CodeEvent) cause() *exits.Cause {
	line := func(f CodeFrame) string { return fmt.Sprint(path.Base(f.Path), ":", f.Line) }
	c, frames := &exits.Cause{Error: e.Error.Type, Message: e.Error.Message}, e.Error.Frames
	if len(frames) == 0 {
		frames = e.Frames
	}
	if len(frames) > 0 {
		c.Line = line(frames[0])
	}
	for _, f := range frames {
		c.Stack = append(c.Stack, f.Function+" ("+line(f)+")")
	}
	return c
}

// IgnoresStop reports whether the stop signal does not reach the program, as with a first process of a container that has no handler.
// That is known only in virtual time.
func (m *Machine) IgnoresStop() bool {
	c, ok := m.computer.(interface{ Ignores(syscall.Signal) bool })
	return ok && c.Ignores(m.Service.StopSignal.Number)
}
