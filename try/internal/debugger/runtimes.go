package debugger

import (
	_ "embed" // for the module that starts debugpy
	"net/netip"
	"path"
	"regexp"
	"strings"

	"trial/internal/file/input"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// agentHost is the address of loopback at which agents listen, each at a free port. No service uses it, so it identifies them.
var agentHost = netip.AddrFrom4([4]byte{127, 77, 0, 1})

// runtime is what differs between the languages.
type runtime struct {
	programs *regexp.Regexp // the base names of its executables
	protocol string
	port     int    // the default of IDEs
	attach   string // how to attach; ADDRESS stands for the port
	// own matches the options with which a user has started the agent already.
	own *regexp.Regexp
	// missing says why the agent may not start.
	missing string
	// hasPaths says that debuggers find the sources by their paths on the machine.
	hasPaths bool
	files    map[string][]byte
	// prefixes add the agent to the variables of a start. With suspend the program waits for the debugger before its first line.
	prefixes func(s start) []supervisor.Prefix
	// read returns the reader of a new connection.
	read func(l *Link, suspended bool) Protocol
	// release lets a suspended program begin without the user's debugger.
	release func(dial func() *talk)
}

// start is one start of the program of a machine.
type start struct {
	m       *linux.Machine
	suspend bool
	forked  bool // see Target
}

//go:embed sitecustomize.py
var startDebugpy []byte

const debugpyStarter = "debugpy-starter/sitecustomize.py"

var runtimes = []*runtime{{
	programs: regexp.MustCompile(`^java$`), protocol: "JDWP", port: 5005, attach: "your IDE, or: jdb -attach ADDRESS",
	own:     regexp.MustCompile(`-agentlib:jdwp|-Xrunjdwp`),
	missing: "The JVM must read the variable JAVA_TOOL_OPTIONS, and have the module jdk.jdwp.agent",
	prefixes: func(s start) []supervisor.Prefix {
		option := "-agentlib:jdwp=transport=dt_socket,server=y,quiet=y,address=" + agentHost.String() + ":0,suspend=" + choose(s.suspend, "y", "n")
		return []supervisor.Prefix{{Variable: "JAVA_TOOL_OPTIONS", Value: option, Separator: " "}}
	},
	read: NewJDWP, release: releaseJVM,
}, {
	programs: regexp.MustCompile(`^node(js)?(-?\d+)?$`), protocol: "Node's inspector", port: 9229, attach: "your IDE, or: node inspect ADDRESS", hasPaths: true,
	own:     regexp.MustCompile(`--inspect\b`),
	missing: "Node must read the variable NODE_OPTIONS, and be built with its inspector",
	prefixes: func(s start) []supervisor.Prefix {
		option := choose(s.suspend, "--inspect-brk=", "--inspect=") + agentHost.String() + ":0 --inspect-publish-uid=http"
		return []supervisor.Prefix{{Variable: "NODE_OPTIONS", Value: option, Separator: " "}}
	},
	read: NewInspector, release: releaseNode,
}, {
	programs: regexp.MustCompile(`^(python|pypy)[\d.]*[a-z]?$`), protocol: "debugpy", port: 5678, attach: "VS Code, or another DAP client", hasPaths: true,
	own: regexp.MustCompile(`\x00debugpy\x00`),
	missing: "Install debugpy in the environment or the image of the service (pip install debugpy). " +
		"Python must also read the variable PYTHONPATH, so leave out -E, -I and -S",
	// A file in the place of the cache keeps Python from writing one, which would count as a file of the service.
	files: map[string][]byte{debugpyStarter: startDebugpy, path.Join(path.Dir(debugpyStarter), "__pycache__"): {}},
	prefixes: func(s start) []supervisor.Prefix {
		return []supervisor.Prefix{
			{Variable: "PYTHONPATH", Value: path.Dir(s.m.File(debugpyStarter)), Separator: ":"},
			{Variable: "TRIAL_DEBUGPY", Value: agentHost.String() + choose(s.suspend, " wait", "") + choose(s.forked, " forked", ""), Separator: " "},
			{Variable: "PYDEVD_DISABLE_FILE_VALIDATION", Value: "1"},
		}
	},
	read: NewDAP, release: releasePython,
}}

func choose(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

// runtimeOf returns nil for a program that has no agent.
func runtimeOf(program string) *runtime {
	for _, r := range runtimes {
		if r.programs.MatchString(path.Base(program)) {
			return r
		}
	}
	return nil
}

// Supports reports whether an executable can be debugged.
func Supports(program string) bool { return runtimeOf(program) != nil }

// Target is the process to debug.
type Target struct {
	Machine string
	runtime *runtime
	args    string // without digits, which may be ids and times; "" stands for any
	forked  bool   // it is a worker that its parent has forked
	options string // the arguments and variables with which the process may have started an agent
}

var digits = regexp.MustCompile(`\d+`)

func (t Target) is(s supervisor.Socket) bool {
	return runtimeOf(s.Program) == t.runtime && s.Forked == t.forked && (t.args == "" || digits.ReplaceAllString(s.Args, "") == t.args)
}

// Finder watches a run without changing it, and finds the service among the processes of each machine. Scripts, npm and migrations
// run before it, so the service is the process that has last used the network.
type Finder map[string]Target

// Files implements linux.Debugger.
func (Finder) Files(*linux.Machine) map[string][]byte { return nil }

// Attend implements linux.Debugger.
func (Finder) Attend() error { return nil }

// Prepare implements linux.Debugger.
func (f Finder) Prepare(m *linux.Machine, c *supervisor.Command) {
	name := m.Name()
	var options string
	for _, v := range c.Env {
		if variable, _, _ := strings.Cut(v, "="); strings.HasSuffix(variable, "_OPTIONS") {
			options += " " + v
		}
	}
	for _, word := range strings.Fields(strings.Join(c.Args, " ")) { // for a program that fails before it uses the network
		if r := runtimeOf(word); r != nil && f[name].runtime == nil {
			f[name] = Target{Machine: name, runtime: r, options: options}
		}
	}
	c.OnSocket = func(s supervisor.Socket) {
		if r := runtimeOf(s.Program); r != nil {
			f[name] = Target{Machine: name, runtime: r, args: digits.ReplaceAllString(s.Args, ""), forked: s.Forked, options: s.Args + options}
		}
	}
}

// Target returns the service of a machine.
func (f Finder) Target(machine string) (Target, error) {
	t, found := f[machine]
	if !found {
		return t, input.Errorf("--debug: %s ran no JVM, Node or Python process, and only these can be debugged; --on chooses another machine", machine)
	} else if t.runtime.own.MatchString(t.options) {
		return t, input.Errorf("--debug: %s starts %s itself; leave out that option, because Trial adds its own", machine, t.runtime.protocol)
	}
	return t, nil
}
