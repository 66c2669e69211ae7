package linux

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/faults"
	"trial/sim/cluster/run"
	"trial/sim/linux/supervisor"
)

// codeMoments has the lines of a machine for which faults wait.
type codeMoments struct {
	awaited []string             // as in billing.py:41
	held    supervisor.AgentCall // of the thread that is at such a line, while faults begin there
}

// splitLine returns the parts of a text such as billing.py:41.
func splitLine(text string) (file string, line int) {
	i := strings.LastIndexByte(text, ':')
	line, _ = strconv.Atoi(text[i+1:])
	return path.Clean(text[:max(i, 0)]), line
}

// followMoments sets the flags of the lines for which faults wait, and clears the others.
func (w *World) followMoments() {
	for _, s := range w.services {
		for _, m := range s.machines {
			if s.Code != nil && (m.code.awaited != nil || run.AwaitsMoment(w.live.Stage(), m.name)) {
				m.followMoments()
			}
		}
	}
}

func (m *Machine) followMoments() {
	var awaited []string
	for _, moment := range run.Awaited(m.w.live.Stage(), m.name) {
		if moment.Kind == faults.LineReached && !slices.Contains(awaited, moment.Text) {
			awaited = append(awaited, moment.Text)
		}
	}
	if slices.Equal(awaited, m.code.awaited) {
		return
	}
	change := func(set, unset byte) {
		for _, part := range m.code.parts {
			m.eachAwaited(part, func(index int) { m.changeFlag(part, index, set, unset) })
		}
	}
	change(0, flagAwaited)
	m.code.awaited = awaited
	change(flagAwaited, 0)
}

// eachAwaited calls f for the sites of a part for which faults wait.
func (m *Machine) eachAwaited(part *codePart, f func(index int)) {
	for _, text := range m.code.awaited {
		file, line := splitLine(text)
		if !m.w.isFile(part.path, file) {
			continue
		}
		for i, s := range part.sites {
			if s.Line == line {
				f(i)
			}
		}
	}
}

// reachLine holds a thread until the faults that wait for its line have begun.
func (m *Machine) reachLine(at CodeFrame, c supervisor.AgentCall) {
	c.Hold()
	needsFixedPath := func(text string) bool {
		file, line := splitLine(text)
		return line == at.Line && !endsWith(at.Path, file) && m.w.isFile(at.Path, file)
	}
	if slices.ContainsFunc(m.code.awaited, needsFixedPath) {
		at.Path = m.w.paths.Fixed(at.Path)
	}
	m.later(func() {
		m.code.held = c
		run.Reached(m.w.live.Stage(), m.name, faults.RequestFault{When: faults.Before, Kind: faults.LineReached, Text: fmt.Sprint(at.Path, ":", at.Line)})
		m.w.later(func() { m.code.held = nil }) // after the work that the faults have queued
	})
}

// stallAtLine delays the thread that is at the line of a fault. It returns false if there is none.
func (m *Machine) stallAtLine(d time.Duration, began func(thread string)) bool {
	if m.code.held == nil {
		return false
	}
	_, name := m.code.held.Thread()
	m.code.held.Stall(d)
	began(name)
	return true
}

// CheckLine returns why the service of a machine cannot have reached a line such as billing.py:41, or nil.
func (m *Machine) CheckLine(text string) error {
	const mostNamed = 8
	s, all := m.Service, m.CodeFiles()
	file, line := splitLine(text)
	var lines []int
	for _, p := range all {
		if m.w.isFile(p, file) {
			lines = slices.AppendSeq(lines, maps.Keys(s.code.files[p])) // unordered: they are sorted
		}
	}
	slices.Sort(lines)
	lines = slices.Compact(lines)
	i, found := slices.BinarySearch(lines, line)
	leftOut := slices.IndexFunc(s.code.leftOut, func(x Uninstrumented) bool { return endsWith(x.Code, file) || endsWith(x.Code, file+"c") }) // .pyc
	switch {
	case found:
		return nil
	case len(lines) == 0 && leftOut >= 0:
		return fmt.Errorf("faults cannot be injected at the lines of %s: %s", file, s.code.leftOut[leftOut].Reason)
	case len(all) == 0:
		return fmt.Errorf("%s is not instrumented, so faults cannot be injected at its lines; --code names its folders or packages", s.Name)
	case len(lines) == 0:
		var names []string
		for _, p := range all[:min(len(all), mostNamed)] {
			names = append(names, ShortestPath(p, all))
		}
		return fmt.Errorf("%s has loaded no file %s of your code; its files include %s, and --code adds others", s.Name, file, strings.Join(names, ", "))
	}
	var near []string
	for _, n := range lines[max(i-1, 0):min(i+1, len(lines))] {
		near = append(near, fmt.Sprint(file, ":", n))
	}
	return fmt.Errorf("no statement begins at line %d of %s; write %s", line, file, strings.Join(near, " or "))
}
