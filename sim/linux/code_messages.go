package linux

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	"trial/sim/linux/supervisor"
)

// An agent rewrites the code of the user when it is loaded. Each site, which is the first statement of a line or the beginning of
// an error handler, tests one byte of a table of flags, and sends the message hit unless that is zero. Trial writes to these tables,
// so a fault can wait for a line that a process has reached before. All runs gather the same, because more work of an agent
// would change the run.
//
// The Java agent only hands each class to Trial, because the rewriting would be slow in a JVM that has just started. An agent keeps
// no value alive, except in Go until the end of a call or of a turn of a loop. In a JVM a handler reads the locals of its method,
// which therefore live as long as in the interpreter.

// The bits of a flag.
const (
	flagNew      = 1 << iota // the process has not reached the site; the agent clears it
	flagAwaited              // a fault waits for the site
	flagDetails              // the site is a handler or has a notable call, and is not muted
	flagStacks               // the agent must print the stacks
	flagFollowed             // each hit is a step; see code_steps.go
)

// message is what an agent sends, as JSON.
type message struct {
	Op      string
	Signal  int     // hello: the agent prints the stacks at this signal
	Worker  bool    // hello: the flags of this thread end with it
	Path    string  // owns, file, serve, problem; keep, recall: a key
	Library *string // owns: see CodeSetting.owns
	Sites   []site  // file
	// Flags has two meanings. In the message "file" it is the address of the table of flags; an agent that cannot know this address
	// passes the table to pwrite instead. In the message "hit" it is the flag of the site that was reached.
	Flags      uint64
	File, Site int    // hit, raised, uncaught: the reply to the message file, and an index of its sites
	Text       string // problem: why Path runs as it is; failure: an error of the agent; serve, keep: a part of the content, in hexadecimal
	Call, Ends string
	Goroutine  int    // the sender, in Go
	Trimmed    string // file, in Go: the path with -trimpath
	details
}

// details are the parts of a message that a CodeEvent keeps.
type details struct {
	Frames                   []CodeFrame
	Thread, Receiver, Values string
	Record                   *CodeRecord
	Error                    *CodeError
}

// site is a place at which the code tests a flag. One without a line is the end of a function.
type site struct {
	Line     int
	Function string // "" repeats that of the site before
	Handler  bool
	From     int // of a handler: the first line that it guards, if that is known
	Call     string
	Receiver string // of the call, in Go

	reached bool
	// busyUntil is when the events so far would have been sent at the rate of one each eventGap.
	busyUntil time.Duration
}

// A site may have mostEvents in a burst, and then one each eventGap. Otherwise it is muted for some time.
const mostEvents, eventGap, mutedFor = 1000, 20 * time.Millisecond, 2 * time.Second

// codePart is a file, or a class of one, as a process has loaded it.
type codePart struct {
	table   int
	path    string
	sites   []site
	trimmed string // see message
}

// machineCode is what the agents of a machine have told since its start.
type machineCode struct {
	parts  []*codePart  // the tables count from 1
	jvms   map[int]*jvm // by the ids of their processes
	drafts map[draft][]byte
	codeMoments
	codeGuards
}

// onAgent returns the reply to a message.
func (m *Machine) onAgent(c supervisor.AgentCall, text string) string {
	x, err := m.parseMessage(text)
	if _, isBroken := errors.AsType[*json.SyntaxError](err); isBroken { // a variable of the user may be too large for its field
		m.agentFailed("it sent an invalid message: " + err.Error())
		return "invalid"
	}
	part, known := m.partOf(&x)
	if known && x.Goroutine != 0 {
		c = m.fromGoroutine(c, &x, part.sites[x.Site])
	}
	switch x.Op {
	case "hello":
		c.Greet(x.Signal, x.Worker)
		return notableCalls
	case "settings":
		return map[bool]string{true: "guess", false: "ask"}[m.Service.Code.includesNothing()]
	case "owns":
		return map[bool]string{true: "yes", false: "no"}[m.Service.Code.owns(x.Path, x.Library)]
	case "file":
		part = m.declare(x.Path, x.Sites)
		part.trimmed = x.Trimmed
		m.coverPart(part)
		if x.Flags != 0 {
			m.onFlags(c, part.table, x.Flags)
		}
		return strconv.Itoa(part.table)
	case "serve":
		content, _ := hex.DecodeString(x.Text)
		c.Serve(x.Path, content)
	case "keep":
		m.keep(c, x.Path, x.Text)
	case "recall":
		return m.recall(c, x.Path)
	case "problem":
		m.addProblem(x.Path, x.Text)
	case "failure":
		m.agentFailed(x.Text)
	case "hit":
		if known {
			return m.hit(part, x.Site, byte(x.Flags), x.details, c)
		}
	case "step":
		if known {
			m.completeStep(part, x.Site, x.details, c)
		}
	case "raised":
		if known {
			m.raised(part.place(x.Site), x.Error, c)
		}
	case "exits":
		if known {
			m.exitsIn(part.place(x.Site), c)
		}
	case "uncaught", "call":
		m.addCallOrUncaught(&x, c)
		if known {
			m.countEvent(part, x.Site)
		}
	default:
		for _, a := range agents {
			if a.handle == nil {
				continue
			}
			if reply := a.handle(m, c, x.Op, text); reply != "" {
				return reply
			}
		}
	}
	return "ok"
}

// parseMessage returns a message with real paths. Only a file that the process will open keeps its fixed path.
func (m *Machine) parseMessage(text string) (x message, err error) {
	err = json.Unmarshal([]byte(text), &x)
	real := m.w.paths.Real
	if x.Op != "serve" {
		x.Path, x.Text = real(x.Path), real(x.Text)
	}
	if x.Library != nil {
		x.Library = new(real(*x.Library))
	}
	e := cmp.Or(x.Error, &CodeError{})
	e.Message = m.w.paths.Message(e.Message)
	for _, frames := range [][]CodeFrame{x.Frames, e.Frames} {
		for i := range frames {
			frames[i].Path = real(frames[i].Path)
		}
	}
	return x, err
}

func (m *Machine) addCallOrUncaught(x *message, c supervisor.AgentCall) {
	e := m.newEvent(map[string]CodeEventKind{"uncaught": Uncaught, "call": Called}[x.Op], x.details, c)
	e.Call, e.Ends = x.Call, x.Ends
	m.w.addEvent(e)
	if len(e.Frames) > 0 && !m.Watched() { // a file with a single statement may have no site
		m.cover(e.Place.Path, e.Place.Line, LineCoverage{Reached: true})
	}
}

// partOf returns the part whose site a message names. A function that was copied from another process may name a wrong one.
func (m *Machine) partOf(x *message) (*codePart, bool) {
	if x.File < 1 || x.File > len(m.code.parts) {
		return nil, false
	}
	part := m.code.parts[x.File-1]
	return part, 0 <= x.Site && x.Site < len(part.sites)
}

func (p *codePart) place(index int) CodeFrame {
	return CodeFrame{p.path, p.sites[index].Line, p.sites[index].Function}
}

// declare adds the sites of a file. They count for the coverage after coverPart.
func (m *Machine) declare(path string, sites []site) *codePart {
	part := &codePart{table: len(m.code.parts) + 1, path: path, sites: sites}
	m.code.parts = append(m.code.parts, part)
	function := ""
	for i := range sites {
		function = cmp.Or(sites[i].Function, function)
		sites[i].Function = function
		m.code.declareGuard(path, sites[i])
	}
	return part
}

func (m *Machine) coverPart(part *codePart) {
	for _, s := range part.sites {
		m.cover(part.path, s.Line, LineCoverage{Handler: s.Handler})
	}
}

// cover adds to what is known of a line.
func (m *Machine) cover(path string, line int, l LineCoverage) {
	add := func(files *map[string]FileCoverage) {
		if *files == nil {
			*files = map[string]FileCoverage{}
		}
		if (*files)[path] == nil {
			(*files)[path] = FileCoverage{}
		}
		(*files)[path][line] = (*files)[path][line].with(l)
	}
	if line == 0 {
		return
	}
	add(&m.Service.code.files)
	if !m.previous {
		add(&m.Service.code.coverage)
	}
}

// onFlags gets the address of the flags of a part.
func (m *Machine) onFlags(c supervisor.AgentCall, table int, address uint64) {
	if part, known := m.partOf(&message{File: table}); known {
		c.SetFlags(table, address)
		m.eachAwaited(part, func(index int) { c.ChangeFlag(table, index, flagAwaited, 0) })
	}
}

// hit is called before a thread executes a site whose flag is set. The reply "step" asks for that message.
func (m *Machine) hit(part *codePart, index int, flag byte, d details, c supervisor.AgentCall) (reply string) {
	s := part.sites[index]
	if flag&flagNew != 0 {
		part.sites[index].reached = true
		m.cover(part.path, s.Line, LineCoverage{Reached: true, Handled: s.Handler})
		thread, _ := c.Thread()
		m.code.atNewLine(m.w.Now(), thread, part.place(index))
		if m.w.OnCode != nil {
			m.w.OnCode(m, CodeLine{part.path, s.Line, s.Function, s.Handler, m.w.codeText(part.path, s.Line)})
		}
	}
	if flag&flagDetails != 0 {
		if s.Handler {
			e := m.newEvent(Caught, d, c)
			e.Place = part.place(index)
			m.w.addEvent(e)
		}
		if s.Call != "" {
			e := m.newEvent(Called, d, c)
			e.Place, e.Call, e.Error = part.place(index), s.Call, nil
			m.w.addEvent(e)
		}
		m.countEvent(part, index)
	}
	if flag&flagStacks != 0 { // calls of an agent take no time, so a loop that kept this flag would never let the dump end
		c.ChangeFlag(part.table, index, 0, flagStacks)
	}
	if flag&flagAwaited != 0 {
		m.reachLine(part.place(index), c)
	}
	wantsVariables := m.follow(part, index, flag, d, c)
	if wantsVariables {
		return "step"
	}
	return "ok"
}

func (m *Machine) newEvent(kind CodeEventKind, d details, c supervisor.AgentCall) CodeEvent {
	id, name := c.Thread()
	e := CodeEvent{At: m.w.Now(), Machine: m.name, Kind: kind, Thread: id, ThreadName: cmp.Or(d.Thread, name), Frames: d.Frames,
		Receiver: d.Receiver, Error: d.Error, Values: d.Values, Record: d.Record}
	if len(d.Frames) > 0 {
		e.Place = d.Frames[0]
		m.code.atEvent(&e, id)
	}
	return e
}

// raised completes the event of the latest start of a handler.
func (m *Machine) raised(handler CodeFrame, err *CodeError, c supervisor.AgentCall) {
	thread, _ := c.Thread()
	for i := len(m.w.events) - 1; i >= 0; i-- {
		if e := &m.w.events[i]; e.Kind == Caught && e.Machine == m.name && e.Thread == thread && e.Place == handler && e.Raised == nil {
			e.Raised = cmp.Or(err, e.Error, &CodeError{})
			return
		}
	}
}

// countEvent mutes a site that has too many events. A loop that uses exceptions would else take a stop in each turn.
func (m *Machine) countEvent(part *codePart, index int) {
	s, now := &part.sites[index], m.w.Now()
	s.busyUntil = max(s.busyUntil, now) + eventGap
	if s.busyUntil <= now+mostEvents*eventGap {
		return
	}
	m.w.addEvent(CodeEvent{At: now, Machine: m.name, Kind: Muted, Place: part.place(index), Until: now + mutedFor})
	m.changeFlag(part, index, 0, flagDetails)
	m.later(func() { m.whileRunning(mutedFor, func() { m.changeFlag(part, index, flagDetails, 0) }) })
}

func (m *Machine) changeFlag(part *codePart, index int, set, unset byte) {
	if c, ok := m.agentHost(); ok {
		c.ChangeFlag(part.table, index, set, unset)
	}
}

// askAgentsForStacks reaches the agents that get no signal while the code of the user is in a loop.
func (m *Machine) askAgentsForStacks() {
	for _, part := range m.code.parts {
		for i := range part.sites {
			m.changeFlag(part, i, flagStacks, flagAwaited)
		}
	}
}
