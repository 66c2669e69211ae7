//go:build linux && (amd64 || arm64)

package supervisor

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// flagsDescriptor is for agents that cannot tell an address: pwrite(flagsDescriptor, flags, n, table) is AgentCall.SetFlags.
const flagsDescriptor = 0x7fff7472

// agentState is what the agent of a process has told. A fork inherits it, and a new program drops it.
type agentState struct {
	flags       map[int]flagTable
	served      map[string][]byte
	stackSignal int
}

// flagTable is where a process has some flags.
type flagTable struct {
	address uint64
	owner   *thread // frees them at its end; nil if they last as long as the process
}

func (a agentState) inherited() agentState {
	return agentState{maps.Clone(a.flags), maps.Clone(a.served), a.stackSignal}
}

// agentCall implements AgentCall.
type agentCall struct {
	t    *thread
	held bool
}

func (c *agentCall) Thread() (int, string) { return c.t.id, c.t.name }
func (c *agentCall) Hold()                 { c.held = true }
func (c *agentCall) Stall(d time.Duration) { c.t.stalled = c.t.s.now + int64(d) }

func (c *agentCall) Greet(stackSignal int, worker bool) {
	c.t.p.agent.stackSignal, c.t.ownsFlags = stackSignal, worker
}

func (c *agentCall) Process() int { return c.t.p.id }
func (c *agentCall) Files() fs.FS { return view{c.t.p.m} }

func (c *agentCall) Read(address uint64, n int) []byte {
	const most = 16 << 20
	return c.t.peek(address, min(max(n, 0), most))
}

func (c *agentCall) Write(address uint64, data []byte) {
	c.t.scatter(data, span{address, uint64(len(data))})
}

func (c *agentCall) SetFlags(table int, address uint64) {
	a := &c.t.p.agent
	if a.flags == nil {
		a.flags = map[int]flagTable{}
	}
	a.flags[table] = flagTable{address, when(c.t.ownsFlags, c.t)}
}

func (c *agentCall) ChangeFlag(table, index int, set, unset byte) {
	c.t.p.changeFlag(table, index, set, unset)
}

func (c *agentCall) Serve(name string, content []byte) {
	a := &c.t.p.agent
	if len(content) == 0 {
		delete(a.served, name)
		return
	} else if a.served == nil {
		a.served = map[string][]byte{}
	}
	a.served[name] = slices.Concat(a.served[name], content)
}

// readLinkOrCall is readlink. arg is the argument with the buffer.
func (t *thread) readLinkOrCall(a at, arg int) int64 {
	message, isCall := strings.CutPrefix(a.name, agentPath)
	if !isCall || t.p.m.cfg.OnAgent == nil {
		return t.on(a, false, t.readlink(arg))
	}
	c := &agentCall{t: t}
	reply := t.p.m.cfg.OnAgent(c, message)
	answer := func() int64 { return t.readlink(arg)(&inode{mode: unix.S_IFLNK, target: reply}) }
	if c.held {
		return t.continueIn(callTakes, answer)
	}
	return answer()
}

// pwrite is pwrite64.
func (t *thread) pwrite(at int64) int64 {
	if onFlags := t.p.m.cfg.OnAgentFlags; t.int(0) == flagsDescriptor && onFlags != nil {
		onFlags(&agentCall{t: t}, int(at), t.arg[1])
		return int64(t.arg[2])
	}
	return t.writeFile(t.file(0), at, span{t.arg[1], t.arg[2]})
}

// ChangeFlag sets and clears bits of a flag, in all processes that have its table.
func (m *Machine) ChangeFlag(table, index int, set, unset byte) {
	if m.frozen != nil {
		m.s.forgetStuck()
	}
	_ = m.s.guard(func() { // Step reports a failure
		for _, p := range m.processes {
			p.changeFlag(table, index, set, unset)
		}
	})
}

func (p *Process) changeFlag(table, index int, set, unset byte) {
	if f, ok := p.agent.flags[table]; ok && !p.ended && (f.owner == nil || !f.owner.gone) {
		t, at := p.threads[0], f.address+uint64(index)
		t.scatter([]byte{t.peek(at, 1)[0]&^unset | set}, span{at, 1})
	}
}

// servedFile returns what AgentCall.Serve has put in the place of a path, or nil.
func (t *thread) servedFile(a at) *found {
	if len(t.p.agent.served) == 0 || a.dir == nil {
		return nil
	}
	name := path.Clean(a.name)
	if !path.IsAbs(name) {
		name = path.Join(a.via.spell(a.dir.path()), name)
	}
	content, ok := t.p.agent.served[name]
	if !ok {
		return nil
	}
	m := t.p.m
	in := m.newInode(unix.S_IFREG | 0o444)
	in.parent, in.name, in.text = m.root, path.Base(name), func(*thread) string { return string(content) }
	return &found{dir: m.root, name: in.name, inode: in}
}

// environmentOf returns an environment with the prefixes that a program accepts.
func (m *Machine) environmentOf(dir *inode, program found, args, env []string, prefixes []Prefix) []string {
	env = WithPrefixes(env, prefixes)
	for _, p := range prefixes {
		if p.Refuses == nil || program.inode == nil || !p.Refuses(view{m}, dir.path(), path.Join(program.dir.path(), program.name), args, env) {
			continue
		}
		name := p.Variable + "="
		for i, x := range env {
			if strings.HasPrefix(x, name) {
				env[i] = strings.ReplaceAll(x, p.Value, "")
			}
		}
		env = slices.DeleteFunc(env, func(x string) bool { return x == name }) // an empty variable would still override a program's files
	}
	return env
}

// firstEnvironment is environmentOf for the program of a command.
func (m *Machine) firstEnvironment(c Command) []string {
	if len(c.Prefixes) == 0 {
		return c.Env
	}
	_ = m.s.guard(func() { // the start reports a failure
		c.Env = m.environmentOf(m.directory(c.Dir), m.programOf(c), c.Args, c.Env, c.Prefixes)
	})
	return c.Env
}

// programOf returns the file that a command executes. It has no inode if there is none.
func (m *Machine) programOf(c Command) found {
	for _, name := range c.candidates() {
		if f, no := m.executableAt(m.directory(c.Dir), name); no == 0 {
			return f
		}
	}
	return found{}
}

// withPrefixes returns the address of the environment for a new program. Start scripts often set a variable without its old value.
func (t *thread) withPrefixes(args, env uint64, f found) uint64 {
	const mostVariables, longestVariable = 2000, 8000 // they must fit into the scratch area
	if len(t.p.prefixes) == 0 || env == 0 {
		return env
	}
	pointers := t.loadPointers(env)
	given := t.stringsAt(pointers)
	var arguments []string
	if args != 0 {
		arguments = t.stringsAt(t.loadPointers(args))
	}
	wanted := t.p.m.environmentOf(t.p.cwd, f, arguments, given, t.p.prefixes)
	if t.faulted || len(wanted) > mostVariables || slices.Equal(given, wanted) {
		return env
	}
	var result []uint64
	for _, x := range wanted {
		i := slices.Index(given, x)
		if i < 0 && len(x) > longestVariable { // it stays as it is
			name, _, _ := strings.Cut(x, "=")
			i = slices.IndexFunc(given, func(old string) bool { return strings.HasPrefix(old, name+"=") })
		}
		if i < 0 {
			result = append(result, t.scratch(x))
		} else {
			result = append(result, pointers[i])
		}
	}
	return t.s.shared.scratch(words(append(result, 0)...))
}

func (t *thread) stringsAt(pointers []uint64) (texts []string) {
	for _, at := range pointers {
		texts = append(texts, t.readString(at))
	}
	return texts
}

// HasThread reports whether a thread with an id of AgentCall.Thread still runs.
func (m *Machine) HasThread(id int) bool {
	return slices.ContainsFunc(m.processes, func(p *Process) bool {
		return !p.ended && slices.ContainsFunc(p.threads, func(t *thread) bool { return t.id == id && !t.gone })
	})
}

// ThreadExit returns when the thread exited whose last output was at a time. It returns 0 if none did, or if it ended with its process.
func (m *Machine) ThreadExit(printed time.Duration) time.Duration { return m.threadExits[printed] }

// Content returns a regular file as the programs of the machine see it, or nil.
func (m *Machine) Content(name string) (content []byte) {
	_ = m.s.guard(func() { // without it there is no content
		if f, _ := m.walk(nil, m.root, name, true); f.inode != nil && f.inode.isRegular() && f.inode.text == nil {
			content = m.readAt(f.inode, 0, int(f.inode.size()))
		}
	})
	return content
}
