package linux

import (
	_ "embed" // the agents
	"io/fs"
	"maps"
	"path"
	"time"

	"trial/sim/linux/supervisor"
)

// filesAt is the directory of Service.Files.
const filesAt = "/run/trial"

// agent is a program of Trial that a runtime loads before the code of the user.
type agent struct {
	files map[string][]byte // below filesAt
	// prefix makes the runtime load it. Only the command of the service gets it, and no health check.
	prefix supervisor.Prefix
	// whyNot, unless it is nil, returns why a program must start without the agent, or "".
	whyNot func(machine fs.FS, dir, program string, args, env []string) string
	// missed, unless it is nil, returns the code that a program runs without loading the agent, and why, or "".
	missed func(dir, program string, args []string) (code, why string)
	// handle, unless it is nil, returns the reply to a message that only this agent sends, or "".
	handle func(m *Machine, c supervisor.AgentCall, op, message string) string
}

var (
	//go:embed agents/sitecustomize.py
	pythonStart []byte
	//go:embed agents/_trial_agent.py
	pythonAgent []byte
	//go:embed agents/agent.cjs
	nodeAgent []byte
	//go:embed agents/rewrite.cjs
	nodeRewriter []byte
)

var agents = []agent{
	jvmAgent,
	// Python loads only the first sitecustomize, and launchers such as opentelemetry-instrument bring their own.
	{prefix: supervisor.Prefix{Variable: "PYTHONPATH", Value: path.Join(filesAt, "python"), Separator: ":", StaysFirst: true}, missed: isolatedPython,
		// A file in the place of the cache keeps Python from writing one, which would count as a file of the service.
		files: map[string][]byte{"python/sitecustomize.py": pythonStart, "python/_trial_agent.py": pythonAgent, "python/__pycache__": {}}},
	{prefix: supervisor.Prefix{Variable: "NODE_OPTIONS", Value: "--require " + path.Join(filesAt, "node/agent.cjs"), Separator: " "},
		files: map[string][]byte{"node/agent.cjs": nodeAgent, "node/rewrite.cjs": nodeRewriter}, whyNot: whyNoNodeAgent},
}

// notableCalls are the methods whose calls a report may show. Agents compare names in lower case, and without underscores.
const notableCalls = "commit commitsync commitasync commitoffsets commitoffsetsifnecessary commitmessage commitmessagesync storeoffsets " +
	"offsetsstore resolveoffset ack nack acknowledge seek pause resume unsubscribe close disconnect " +
	"send sendandwait sendbatch produce publish flush " +
	"begintransaction committransaction aborttransaction sendoffsetstotransaction sendoffsets abort rollback " +
	"execute executemany executeupdate executebatch query save insertone updateone " +
	"set hset hincrby incr incrby setnx setex sadd lpush rpush xadd post put patch request urlopen fetch"

// agentHost is a computer whose programs can have agents. None in real time is.
type agentHost interface {
	ChangeFlag(table, index int, set, unset byte)
	Content(path string) []byte
	HasThread(id int) bool
	ThreadExit(printed time.Duration) time.Duration
}

func (m *Machine) agentHost() (agentHost, bool) {
	c := m.computer
	if frozen, ok := c.(frozenComputer); ok {
		c = frozen.visitable
	}
	host, ok := c.(agentHost)
	return host, ok
}

// watches reports whether the programs of the machine get the agents.
func (m *Machine) watches() bool {
	_, inRealTime := m.w.computers.(*realTime)
	return m.Service.Code != nil && !inRealTime
}

func (m *Machine) addAgentFiles(files map[string][]byte) {
	for _, a := range agents {
		if m.watches() {
			maps.Copy(files, a.files)
		}
	}
}

func (m *Machine) agentPrefixes() (prefixes []supervisor.Prefix) {
	if !m.watches() {
		return nil
	}
	for _, a := range agents {
		if a.whyNot != nil {
			a.prefix.Refuses = func(machine fs.FS, dir, program string, args, env []string) bool {
				why := a.whyNot(machine, dir, program, args, env)
				if why != "" {
					m.addProblem(path.Base(program), m.w.paths.Real(why))
				}
				return why != ""
			}
		}
		if a.missed != nil {
			a.prefix.Refuses = func(_ fs.FS, dir, program string, args, _ []string) bool {
				code, why := a.missed(dir, program, args)
				if code = m.w.paths.Real(code); why != "" && (!path.IsAbs(code) || m.Service.Code.Owns(code)) {
					m.addProblem(code, why)
				}
				return false
			}
		}
		prefixes = append(prefixes, a.prefix)
	}
	return prefixes
}
