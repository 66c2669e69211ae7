//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// execute is execve and execveat.
func (t *thread) execute(a at, args, env, flags uint64) int64 {
	name := a.name
	if t.nr == unix.SYS_EXECVEAT && t.int(0) != unix.AT_FDCWD && !path.IsAbs(name) && (name != "" || flags&unix.AT_EMPTY_PATH != 0) {
		name = path.Join("/dev/fd", strconv.Itoa(t.int(0)), name)
	}
	follow := flags&unix.AT_SYMLINK_NOFOLLOW == 0 || a.name == ""
	f, no := t.findProgram(name, follow)
	for depth, script := 0, name; no == 0; depth++ {
		line := t.p.m.interpreterLine(f.found)
		if len(line) == 0 {
			break
		} else if depth == mostInterpreters {
			return fail(unix.ELOOP)
		}
		args, script = t.scriptArguments(line, script, args), line[0]
		f, no = t.findProgram(script, true)
	}
	var beside *binaryFile
	if no == 0 && t.p.m.hasRoot() {
		f.inode, beside, no = t.p.m.withLoader(t.p.cwd, f.inode)
	}
	if no != 0 {
		return fail(no)
	}
	if len(t.p.mappings) > 0 { // afterwards the memory is gone
		t.abandonLocks()
	}
	ret := t.loadFile(f, args, t.withPrefixes(args, env, f.found))
	if ret < 0 {
		return ret
	}
	t.executed(path.Join(f.dir.path(), f.name), path.Base(name), beside)
	return handled
}

// mostInterpreters is the number of scripts that may interpret each other.
const mostInterpreters = 5

// program is an executable file of a machine.
type program struct {
	found
	host string // the path by which the kernel finds it, if that is not the inode's
}

func (t *thread) findProgram(name string, follow bool) (program, unix.Errno) {
	f, no := t.walk(t.p.cwd, name, follow)
	in := f.inode
	t.p.lookups.looked(name, in != nil, true)
	switch {
	case no != 0 || in == nil:
		return program{}, cmp.Or(no, unix.ENOENT)
	case in.kind() != unix.S_IFREG || in.mode&0o111 == 0 || in.denies(t, unix.X_OK):
		return program{}, unix.EACCES
	case in.data == nil && in.guarded && !t.s.hostAllows(in.host, unix.X_OK): // only the machine has made it executable
		return program{found: f}, t.own(in, false)
	case f.plain && path.IsAbs(name): // a script may depend on the name of a link to it
		return program{f, name}, 0
	case f.plain:
		return program{f, t.p.cwd.host + "/" + name}, 0
	}
	return program{found: f}, 0
}

// interpreterLine returns the interpreter of a script, and its option if it has one. Only scripts that the host has at the same
// path are left to the kernel. For others it would give the interpreter another path than the caller has used.
func (m *Machine) interpreterLine(f found) []string {
	if f.plain {
		return nil
	}
	line, _, _ := strings.Cut(string(m.readAt(f.inode, 0, 256)), "\n")
	line, isScript := strings.CutPrefix(line, "#!")
	line = strings.Trim(line, " \t")
	switch i := strings.IndexAny(line, " \t"); {
	case !isScript || line == "":
		return nil
	case i >= 0:
		return []string{line[:i], strings.TrimLeft(line[i:], " \t")}
	}
	return []string{line}
}

// scriptArguments returns the address of the arguments for the interpreter of a script.
func (t *thread) scriptArguments(line []string, script string, args uint64) uint64 {
	var list []uint64
	for _, word := range append(line, script) {
		list = append(list, t.scratch(word))
	}
	given := t.loadPointers(args)
	return t.s.shared.scratch(words(slices.Concat(list, given[min(1, len(given)):], []uint64{0})...))
}

// loadFile lets the kernel load a file of the host or of the machine.
func (t *thread) loadFile(f program, args, env uint64) int64 {
	in := f.inode
	switch {
	case in.data == nil:
		t.s.markRead(in.host)
		return t.loadProgram(cmp.Or(f.host, in.host), args, env)
	case in.links > 0:
		return t.loadProgram(in.data.path(), args, env)
	}
	// Linux executes a memfd that is open for writing. Here the kernel would refuse that, so it gets a copy.
	copied := t.s.newContent()
	defer copied.free()
	copied.copyFrom(in.data.path())
	return t.loadProgram(copied.path(), args, env)
}

// loadProgram lets the kernel load a program. The other threads end, and the caller gets the id of the process.
func (t *thread) loadProgram(real string, args, env uint64) int64 {
	t.replace(unix.SYS_EXECVE, [6]uint64{t.scratch(real), args, env})
	status := t.advanceExec()
	if !status.Stopped() {
		t.lost()
	} else if status.TrapCause() != unix.PTRACE_EVENT_EXEC {
		return t.result(0)
	}
	t.real, t.id = t.p.real, t.p.id
	return t.result(1)
}

// executed resets what a new program does not inherit.
func (t *thread) executed(file, name string, beside *binaryFile) {
	p := t.p
	for _, other := range p.threads {
		if other != t {
			other.remove()
		}
	}
	t.closeOnExec()
	for i, a := range p.actions {
		p.actions[i] = sigaction{handler: when[uint64](a.handler == sigIgnore, sigIgnore)}
	}
	maps.DeleteFunc(p.timers, func(id int, v *interval) bool {
		if id >= 0 {
			v.stop()
		}
		return id >= 0
	})
	p.threads, p.exe = []*thread{t}, t.executable(file)
	p.hasExecuted, p.exitSignal, p.inherited = true, unix.SIGCHLD, 0
	t.name, t.urgent, t.clearTID = name[:min(len(name), longestName)], false, 0
	p.agent = agentState{}
	p.beginProgram()
	t.loaded(beside)
	p.releaseParent()
}
