package linux

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/faults"
)

// Libraries send from their own threads, so the order of events tells which request the lines before a handler make: the first one
// of the machine after a thread has entered these lines, unless that thread was seen elsewhere before. Agents report the first
// time at each line, and each notable call. A wrong guess costs one run, and changes no verdict.

// Guarded is a request that the lines before an error handler make.
type Guarded struct {
	Act
	Handler, Line string // Both have the form FILE:LINE. Line is the line that makes the request.
	Clause        int    // The handlers of the same lines are numbered from 0.
}

// guard has the lines whose errors some handlers get.
type guard struct {
	path, function string
	from, to       int
	handlers       []int
	file           string // Faults call the file by this name. It is "" until it is needed.
}

func (g *guard) has(f CodeFrame) bool { return f.Path == g.path && g.from <= f.Line && f.Line <= g.to }

// guardVisit is a thread within guarded lines, which have made no request yet.
type guardVisit struct {
	*guard
	line, thread   int
	at             time.Duration
	knownFunctions int // The machine had reached so many functions when the visit began.
}

// codeGuards follows the guards of a machine.
type codeGuards struct {
	guards    map[string][]*guard // by path
	visits    []guardVisit
	functions map[CodeFrame]int // Functions are numbered from 1, in the order in which they were first reached.
}

// longestVisit leaves time for a new connection.
const longestVisit = time.Second

func (c *codeGuards) declareGuard(path string, s site) {
	if !s.Handler || s.From <= 0 || s.From > s.Line {
		return
	}
	if c.guards == nil {
		c.guards = map[string][]*guard{}
	}
	own, to := c.guards[path], max(s.Line-1, s.From)
	i := slices.IndexFunc(own, func(g *guard) bool { return g.from == s.From })
	if i < 0 {
		c.guards[path] = append(own, &guard{path, s.Function, s.From, to, []int{s.Line}, ""})
	} else if !slices.Contains(own[i].handlers, s.Line) {
		own[i].to, own[i].handlers = min(own[i].to, to), append(own[i].handlers, s.Line)
	}
}

// atNewLine is called when a thread reaches a line for the first time. It ends the visits that this line shows to be over.
//
// Agents send no stack with a line. So a function that was known before a visit counts as its caller, and a new function counts as
// one that the guarded lines have called.
func (c *codeGuards) atNewLine(now time.Duration, thread int, at CodeFrame) {
	number := c.numberFunction(at)
	c.visits = slices.DeleteFunc(c.visits, func(v guardVisit) bool {
		inSameFunction := at.Path == v.path && at.Function == v.function
		inCaller := thread == v.thread && number <= v.knownFunctions
		return !v.has(at) && (inSameFunction || inCaller)
	})
	c.enter(now, thread, at)
}

// numberFunction returns the number of a frame's function. A new function gets the next number.
func (c *codeGuards) numberFunction(at CodeFrame) int {
	function := CodeFrame{Path: at.Path, Function: at.Function}
	if c.functions == nil {
		c.functions = map[CodeFrame]int{}
	}
	if c.functions[function] == 0 {
		c.functions[function] = len(c.functions) + 1
	}
	return c.functions[function]
}

// atEvent gets a stack, which tells exactly in which guards a thread is.
func (c *codeGuards) atEvent(e *CodeEvent, thread int) {
	c.visits = slices.DeleteFunc(c.visits, func(v guardVisit) bool { return v.thread == thread && !slices.ContainsFunc(e.Frames, v.has) })
	if e.Kind == Called {
		for _, f := range e.Frames {
			c.enter(e.At, thread, f)
		}
	}
}

func (c *codeGuards) enter(now time.Duration, thread int, at CodeFrame) {
	for _, g := range c.guards[at.Path] {
		if g.has(at) {
			c.visits = slices.DeleteFunc(c.visits, func(v guardVisit) bool { return v.guard == g })
			c.visits = append(c.visits, guardVisit{g, at.Line, thread, now, len(c.functions)})
		}
	}
}

// calledFor are the Kafka requests that a call of the application causes. Clients send the others by themselves.
var calledFor = []kmsg.Key{kmsg.Produce, kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.EndTxn, kmsg.ShareAcknowledge}

// sendsWithinGuards gives a request to the visits. A fetch may belong to another thread, so it does not end them.
func (m *Machine) sendsWithinGuards(a Act) {
	c := &m.code.codeGuards
	c.visits = slices.DeleteFunc(c.visits, func(v guardVisit) bool { return m.w.Now() > v.at+longestVisit })
	if len(c.visits) == 0 {
		return
	}
	isRequest, key := a.Kind == faults.NamedRequest, kmsg.Key(a.Key)
	isOwn := a.Statement != nil && len(a.Statement.Errors()) > 0 || isRequest && (a.Key == NoKey || slices.Contains(calledFor, key))
	if fetches := isRequest && (key == kmsg.Fetch || key == kmsg.ShareFetch); !isOwn && !fetches {
		return
	}
	for _, v := range c.visits {
		if v.file == "" {
			v.file, _ = splitLine(m.w.codeText(v.path, v.line))
		}
		for clause, line := range v.handlers {
			m.cover(v.path, line, LineCoverage{Guards: true})
			if m.w.OnGuarded != nil {
				m.w.OnGuarded(m, Guarded{a, fmt.Sprint(v.file, ":", line), fmt.Sprint(v.file, ":", v.line), clause})
			}
		}
	}
	if isOwn {
		c.visits = nil
	}
}
