package supervisor

import (
	"io/fs"
	"slices"
	"strings"
	"time"
)

// agentPath begins the paths by which an agent in a program calls MachineConfig.OnAgent. The agent reads the link
// agentPath+MESSAGE, and the target is the reply. Such a call needs no descriptor, takes no time, and is no event.
const agentPath = "/run/trial/agent/"

// AgentCall is a call of an agent.
type AgentCall interface {
	// Thread returns the id and the name of the calling thread.
	Thread() (id int, name string)
	// SetFlags tells where the process has a table of flags. Its children inherit the table; see Machine.ChangeFlag.
	SetFlags(table int, address uint64)
	// ChangeFlag is Machine.ChangeFlag for the calling process.
	ChangeFlag(table, index int, set, unset byte)
	// Greet names the signal at which the agent prints the stacks of its process, or 0. The flags of a worker end with its thread.
	Greet(stackSignal int, worker bool)
	// Serve appends to what the process gets when it opens a path, in place of the file. No content ends that.
	Serve(path string, content []byte)
	// Process returns the id of the calling process.
	Process() int
	// Read and Write reach the memory of the process.
	Read(address uint64, n int) []byte
	Write(address uint64, data []byte)
	// Files returns the directories and regular files of the machine, for this call. They implement io.ReaderAt, and need not be
	// closed. Sys of a file of the host is a comparable value that stands for its content; such a file stays readable.
	// All runs of a seed must look up the same names, but a run need not open or read such a file again.
	Files() fs.FS
	// Hold lets Step return before the thread continues.
	Hold()
	// Stall delays a held thread.
	Stall(d time.Duration)
}

// Prefix is the beginning of the value of a variable, such as the first directory of a search path.
type Prefix struct {
	Variable, Value, Separator string
	// StaysFirst moves the Value to the front again if a program has put something before it.
	StaysFirst bool
	// Refuses, unless it is nil, reports whether a program that starts in dir would fail with the prefix.
	// The prefix is then removed, and so is the variable if nothing else is in it.
	Refuses func(machine fs.FS, dir, program string, args, env []string) bool
}

// WithPrefixes returns a copy of env in which the Value of each prefix stands before the value of its variable. A variable that already
// contains that Value does not get it twice.
func WithPrefixes(env []string, prefixes []Prefix) []string {
	env = slices.Clone(env)
	for _, p := range prefixes {
		name := p.Variable + "="
		switch i := slices.IndexFunc(env, func(x string) bool { return strings.HasPrefix(x, name) }); {
		case i < 0:
			env = append(env, name+p.Value)
		case env[i] == name:
			env[i] += p.Value
		case !strings.Contains(env[i], p.Value):
			env[i] = name + p.Value + p.Separator + env[i][len(name):]
		case p.StaysFirst:
			others := slices.DeleteFunc(strings.Split(env[i][len(name):], p.Separator), func(x string) bool { return x == p.Value })
			env[i] = name + strings.Join(slices.Insert(others, 0, p.Value), p.Separator)
		}
	}
	return env
}
