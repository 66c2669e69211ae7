package linux

import (
	"encoding/json"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"

	"trial/sim/linux/jvmcode"
	"trial/sim/linux/supervisor"
)

const jvmAgentFile = "agent.jar"

var jvmAgent = agent{files: map[string][]byte{jvmAgentFile: jvmcode.Agent}, handle: (*Machine).onJVM, whyNot: jvmcode.WhyNoAgent,
	prefix: supervisor.Prefix{Variable: toolOptions, Value: "-javaagent:" + filesAt + "/" + jvmAgentFile, Separator: " "}}

// jvmMessage is a message that only the agent for JVMs sends. That agent leaves the rewriting of classes to Trial.
type jvmMessage struct {
	At, FlagsAt   uint64 // the addresses of its buffer, and of its only table of flags
	Size, Room    int    // of the data in the buffer, and of that table
	Class, Reason string // class, unwatched
	Loader        string // class: the type of its class loader
	Site          int
	Flags         byte
	VirtualThread int // the id of the sender, if it is one
	Stack         jvmStack
	// Caller is the first class below the method of the site that is not the runtime's.
	Caller    string
	Exception *struct {
		Type, Message string
		Stack         jvmStack
	}
	details
}

type jvmStack []struct {
	Class, Method string
	Line          int
}

// jvm is a process with the agent.
type jvm struct {
	m           *Machine
	properties  string          // of its launch
	apart       map[string]bool // see jvmcode.Found
	flagsAt     uint64
	sites, room int               // in the table of flags
	paths       map[string]string // of the user's classes that it could load
	loaded      []*jvmClass       // in the order of their sites
	own         map[string]*jvmClass
	answer      []byte // that the agent has not fetched yet
}

type jvmClass struct {
	*jvmcode.Class
	first int // the number of its first site
	part  *codePart
	// dormant says that the class is apart and has not run. Its lines do not count yet.
	dormant bool
}

// jvmLoaders is what the JVMs of a run with the same launch have shown of their class loaders.
//
// While a JVM has a transformer, it reads each class of its archive from the jar again, which makes a start a fifth more costly. So
// a JVM may load all wanted classes at once and remove the transformer. It would then miss the classes of another loader. Therefore
// an earlier JVM must have got as far as a client library without one.
type jvmLoaders struct{ hasLibrary, hasOther bool }

const (
	applicationLoader = "jdk.internal.loader.ClassLoaders$AppClassLoader"
	// loadAll is a line among the names of the wanted classes.
	loadAll = "load all"
	// mostLoadedAtOnce is the number of classes above which that may cost more than it saves.
	mostLoadedAtOnce = 200
)

// onJVM returns the reply to a message of the agent. That to a question is the size of its answer.
func (m *Machine) onJVM(c supervisor.AgentCall, op, text string) string {
	var x jvmMessage
	op, isJVM := strings.CutPrefix(op, "jvm-")
	if !isJVM || json.Unmarshal([]byte(text), &x) != nil {
		return ""
	}
	if op == "launch" {
		if m.code.jvms == nil {
			m.code.jvms = map[int]*jvm{}
		}
		m.code.jvms[c.Process()] = &jvm{m: m, flagsAt: x.FlagsAt, room: x.Room, paths: map[string]string{}, own: map[string]*jvmClass{},
			apart: map[string]bool{}}
	}
	j := m.code.jvms[c.Process()]
	switch {
	case op == "unwatched":
		m.leaveOutClass(j, x.Class, x.Reason)
	case j == nil:
	case op == "launch":
		j.answer = j.launch(c, m.w.paths.Real(string(c.Read(x.At, x.Size))))
		return strconv.Itoa(len(j.answer))
	case op == "class":
		j.answer = j.load(c, x.Class, c.Read(x.At, x.Size))
		j.noteLoader(x.Class, x.Loader)
		return strconv.Itoa(len(j.answer))
	case op == "answer":
		c.Write(x.At, j.answer)
	case x.Site >= 0 && x.Site < j.sites:
		j.report(c, op, &x)
	}
	return "ok"
}

// leaveOutClass notes a class that runs as it is. Its lines must not count as never reached.
func (m *Machine) leaveOutClass(j *jvm, name, reason string) {
	if name == "" {
		m.addProblem("its JVM", reason)
	} else if j != nil && j.paths[name] != "" {
		delete(m.Service.code.coverage, j.paths[name])
		m.addProblem(j.paths[name], reason)
	} else if j != nil && j.isFromSource(name) {
		m.addProblem("the class "+strings.ReplaceAll(name, "/", "."), reason)
	}
}

// launch returns the names of the classes that the agent must hand over, one a line.
func (j *jvm) launch(c supervisor.AgentCall, properties string) []byte {
	p := append(strings.Split(properties, "\x00"), "", "", "")
	l := jvmcode.Launch{Dir: p[0], ClassPath: p[1], ModulePath: p[2], Command: p[3]}
	j.properties = fmt.Sprint(j.m.previous, properties)
	var names []string
	for _, class := range jvmcode.Find(c.Files(), l, j.owns) {
		names, j.paths[class.Name] = append(names, class.Name), class.Path
		j.apart[class.Name] = class.Apart
		for _, s := range class.Sites {
			if !class.Apart {
				j.m.cover(class.Path, s.Line, LineCoverage{Handler: s.Kind == jvmcode.Handler})
			}
		}
	}
	if names == nil && !l.IsSource() {
		return nil
	}
	if seen := j.m.Service.code.loaders[j.properties]; seen.hasLibrary && !seen.hasOther && len(names) <= mostLoadedAtOnce {
		names = append(names, loadAll)
	}
	for _, name := range jvmcode.Libraries() {
		names = append(names, name, "library "+name)
	}
	return []byte(strings.Join(names, "\n"))
}

func (j *jvm) noteLoader(class, loader string) {
	code := &j.m.Service.code
	if code.loaders == nil {
		code.loaders = map[string]jvmLoaders{}
	}
	seen := code.loaders[j.properties]
	code.loaders[j.properties] = jvmLoaders{seen.hasLibrary || j.paths[class] == "", seen.hasOther || loader != applicationLoader}
}

// isFromSource reports whether a class that the agent has handed over was compiled by the launcher, as for "java Main.java".
func (j *jvm) isFromSource(class string) bool {
	return j.paths[class] == "" && !slices.Contains(jvmcode.Libraries(), class)
}

func (j *jvm) owns(path string, guess bool) bool {
	setting := j.m.Service.Code
	if guess {
		return setting.owns(path, nil)
	}
	return !setting.includesNothing() && setting.owns(path, new(""))
}

// load returns a class with the calls of the agent, or nil.
func (j *jvm) load(c supervisor.AgentCall, name string, data []byte) []byte {
	class, data, err := jvmcode.Rewrite(data, j.sites)
	switch {
	case err != nil:
		j.m.leaveOutClass(j, name, err.Error())
		return nil
	case j.sites+len(class.Sites) > j.room:
		j.m.leaveOutClass(j, name, fmt.Sprintf("the JVM has loaded more than %d lines; --code can leave some out", j.room))
		return nil
	case len(class.Sites) == 0:
		return nil
	case j.isFromSource(name) && !j.owns(class.Path, true):
		return nil
	}
	sites, flags := make([]site, len(class.Sites)), make([]byte, len(class.Sites))
	for i, s := range class.Sites {
		sites[i] = site{Line: s.Line, Function: s.Function, Handler: s.Kind == jvmcode.Handler, From: s.From}
		if s.Line != 0 {
			flags[i] = flagNew
		}
		if s.Kind != jvmcode.Line {
			flags[i] |= flagDetails
		}
	}
	loaded, at := &jvmClass{class, j.sites, j.m.declare(class.Path, sites), j.apart[name]}, j.flagsAt+uint64(j.sites)
	if !loaded.dormant {
		j.m.coverPart(loaded.part)
	}
	c.Write(at, flags)
	j.m.onFlags(c, loaded.part.table, at)
	j.loaded, j.sites = append(j.loaded, loaded), j.sites+len(sites)
	if class.Sites[0].Kind != jvmcode.Call {
		j.own[strings.ReplaceAll(class.Name, "/", ".")] = loaded
	}
	return data
}

// report handles the messages hit and raised.
func (j *jvm) report(c supervisor.AgentCall, op string, x *jvmMessage) {
	class := j.loaded[sort.Search(len(j.loaded), func(i int) bool { return j.loaded[i].first > x.Site })-1]
	if class.dormant {
		class.dormant = false
		j.m.coverPart(class.part)
	}
	if x.VirtualThread != 0 {
		c = userThreadCall{c, virtualThread, x.VirtualThread}
	}
	index := x.Site - class.first
	x.Frames = j.frames(x.Stack)
	if e := x.Exception; e != nil {
		x.Error = &CodeError{e.Type, j.m.w.paths.Message(e.Message), j.frames(e.Stack)}
	}
	switch s := class.Sites[index]; {
	case op == "raised":
		j.m.raised(class.part.place(index), x.Error, c)
	case s.Line != 0:
		j.m.hit(class.part, index, x.Flags, x.details, c)
	default:
		e := j.m.newEvent(Called, x.details, c)
		if j.own[x.Caller] == nil {
			e.Library = x.Caller
		}
		if s.Kind == jvmcode.Exit {
			e.Kind, e.Ends = Uncaught, endsOf(x.Caller)
		} else {
			e.Call, e.Receiver = s.Function, strings.ReplaceAll(class.Name, "/", ".")
		}
		j.m.w.addEvent(e)
		j.m.countEvent(class.part, index)
	}
}

// endsOf returns CodeEvent.Ends for the class that gets an exception of the user.
func endsOf(caller string) string {
	switch {
	case caller == "":
		return "thread"
	case jvmcode.IsRuntime(caller):
		return "task"
	}
	return "call"
}

func (j *jvm) frames(stack jvmStack) (frames []CodeFrame) {
	for _, f := range stack {
		if class := j.own[f.Class]; class != nil && class.SourceLine(f.Line) != 0 {
			frames = append(frames, CodeFrame{class.Path, class.SourceLine(f.Line), class.Function(f.Method)})
		}
	}
	return frames
}
