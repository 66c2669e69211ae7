package linux

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// CodeLine is a line of the user's code.
type CodeLine struct {
	Path     string // as the machine sees it; for a JVM below the root of the sources
	Line     int
	Function string
	Handler  bool   // an error handler begins there
	Text     string // for a moment, as in billing.py:41
}

// CodeFrame is a call in the user's code.
type CodeFrame struct {
	Path     string
	Line     int
	Function string
}

// CodeError is an exception.
type CodeError struct {
	Type, Message string
	Frames        []CodeFrame // where it was raised, the innermost first
}

// CodeRecord is the place of a record that a consumer has received.
type CodeRecord struct {
	Topic     string
	Partition int32
	Offset    int64
}

// CodeEventKind says what a CodeEvent is.
type CodeEventKind int

// The kinds of events.
const (
	Caught   CodeEventKind = iota // an error handler begins
	Uncaught                      // an exception leaves the user's code
	Called                        // a statement begins that names one of the notableCalls
	Muted                         // a line was reached too often, so it has no events for a while
)

// CodeEvent is something that the user's code has done.
type CodeEvent struct {
	At         time.Duration
	Machine    string
	Kind       CodeEventKind
	Thread     int
	ThreadName string
	Place      CodeFrame
	Frames     []CodeFrame // the innermost first
	// Call is written as in the source, such as consumer.commit. Receiver is the type of its object, if that is known.
	Call, Receiver string
	Error          *CodeError
	Raised         *CodeError // that has left the handler
	// Ends is what an uncaught exception ends: a thread, a task, a process, or a call by a library.
	Ends string
	// Library is the class of a library that has made the call, or that gets the uncaught exception. Only JVMs tell it. There the
	// library itself reports a call, so one without Frames is the framework's alone.
	Library string
	// Values has the text of local variables, in which a report may search for an id. It may have secrets.
	Values string
	Record *CodeRecord   // among the local variables
	Until  time.Duration // of Muted
}

// KeptEvents is the number of the latest events that a run keeps at least.
const KeptEvents = 20_000

// CodeEvents returns the latest events of the watched code, in order.
func (w *World) CodeEvents() []CodeEvent { return w.events }

func (w *World) addEvent(e CodeEvent) {
	if len(w.events) == 2*KeptEvents {
		w.events = slices.Clone(w.events[KeptEvents:])
	}
	w.events = append(w.events, e)
}

// LineCoverage says what has run of a line with code.
type LineCoverage struct {
	Reached          bool
	Handler, Handled bool // an error handler begins there, and it has run
	Guards           bool // the lines before the handler have made a request
}

func (l LineCoverage) with(o LineCoverage) LineCoverage {
	return LineCoverage{l.Reached || o.Reached, l.Handler || o.Handler, l.Handled || o.Handled, l.Guards || o.Guards}
}

// FileCoverage has the lines with code, by their numbers.
type FileCoverage map[int]LineCoverage

// Add adds the lines of another run.
func (f FileCoverage) Add(other FileCoverage) {
	for n, l := range other { // unordered: each line is changed alone
		f[n] = f[n].with(l)
	}
}

// Coverage has the files that were loaded, by service and path. A service has no files if no agent has found code of the user,
// and no entry if it got no agents or has not started.
type Coverage map[string]map[string]FileCoverage

// Add adds the coverage of another run.
func (c *Coverage) Add(other Coverage) {
	for service, files := range other { // unordered: each service is changed alone
		if *c == nil {
			*c = Coverage{}
		}
		own := (*c)[service]
		if own == nil {
			own = map[string]FileCoverage{}
			(*c)[service] = own
		}
		for path, lines := range files { // unordered: each file is changed alone
			if own[path] == nil {
				own[path] = FileCoverage{}
			}
			own[path].Add(lines)
		}
	}
}

// serviceCode is what the agents of a service have told.
type serviceCode struct {
	files    map[string]FileCoverage // of all releases
	coverage map[string]FileCoverage // without the previous release
	kept     map[string][]byte       // see keep
	loaders  map[string]jvmLoaders   // by the properties of a launch
	leftOut  []Uninstrumented
}

// Coverage returns which lines of the user's code have run, without the previous releases.
func (w *World) Coverage() (c Coverage) {
	for _, s := range w.services {
		if slices.ContainsFunc(s.machines, func(m *Machine) bool { return m.watches() && m.Starts > 0 }) {
			c.Add(Coverage{s.Name: s.code.coverage})
		}
	}
	return c
}

// Watched reports whether an agent has found code of the user in the service of the machine.
func (m *Machine) Watched() bool { return len(m.Service.code.files) > 0 }

// CodeFiles returns the paths of the user's files that the service of the machine has loaded.
func (m *Machine) CodeFiles() []string { return slices.Sorted(maps.Keys(m.Service.code.files)) }

// Unreached returns the lines of CodeFiles that have not run, by path.
func (m *Machine) Unreached() map[string][]int {
	all := map[string][]int{}
	for path, lines := range m.Service.code.files { // unordered: each file is changed alone
		all[path] = slices.DeleteFunc(slices.Sorted(maps.Keys(lines)), func(n int) bool { return lines[n].Reached })
	}
	return all
}

// Source returns a file as the programs of the machine see it, or nil.
func (m *Machine) Source(path string) []byte {
	if c, ok := m.agentHost(); ok {
		return c.Content(path)
	}
	return nil
}

// HasThread reports whether the thread of a CodeEvent still runs. The end of a goroutine or a virtual thread is not known.
func (m *Machine) HasThread(id int) bool {
	c, ok := m.agentHost()
	return ok && (id < 0 || c.HasThread(id))
}

// ThreadExit returns when the thread exited whose last output was at a time. It returns 0 if that is not known.
func (m *Machine) ThreadExit(printed time.Duration) time.Duration {
	if c, ok := m.agentHost(); ok {
		return c.ThreadExit(printed)
	}
	return 0
}

// codeText returns a line as moments and reports name it. The name of the checkout is no part of that.
func (w *World) codeText(path string, line int) string {
	var all []string
	for _, s := range w.services {
		for file := range s.code.files { // unordered: the result does not depend on the order
			all = append(all, w.paths.Fixed(file))
		}
	}
	return fmt.Sprint(ShortestPath(w.paths.Fixed(path), all), ":", line)
}

// isFile reports whether the name in a moment stands for a file.
func (w *World) isFile(path, name string) bool {
	return endsWith(path, name) || endsWith(w.paths.Fixed(path), name)
}

// ShortestPath returns the shortest end of a path with which no other one ends.
func ShortestPath(path string, all []string) string {
	for i := len(path) - 1; i >= 0; i-- {
		if end := path[i+1:]; path[i] == '/' && !slices.ContainsFunc(all, func(p string) bool { return p != path && endsWith(p, end) }) {
			return end
		}
	}
	return path
}

// endsWith reports whether the last parts of a path are those of another one.
func endsWith(path, end string) bool {
	rest, ok := strings.CutSuffix(path, end)
	return ok && (rest == "" || strings.HasSuffix(rest, "/"))
}
