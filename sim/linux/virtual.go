//go:build linux && (amd64 || arm64)

package linux

import (
	"fmt"
	"os"
	"path"
	"syscall"
	"time"

	"trial/clock"
	"trial/sim/linux/supervisor"
)

// VirtualTime returns nil if programs can run in virtual time here, else the reason why they cannot.
func VirtualTime() error { return supervisor.Available() }

// virtual runs the programs under the supervisor.
type virtual struct {
	w *World
	*supervisor.Supervisor
}

func newVirtual(w *World, seed uint64, cfg Config) (computers, error) {
	s, err := supervisor.New(supervisor.Config{Seed: seed, Epoch: cfg.Epoch, Patience: cfg.Patience, Hidden: cfg.Hidden, Paths: cfg.Paths,
		Trace: cfg.Trace, Branch: cfg.Branch, Shortcuts: cfg.Shortcuts < NoShortcuts, Punctual: cfg.Shortcuts == NoShortcuts})
	if err != nil {
		return nil, err
	}
	s.AdvanceTo(w.clusterTime())
	w.idle = idle{on: cfg.Shortcuts == AllShortcuts, within: cfg.Within}
	cfg.Go(s.Watch)
	return &virtual{w: w, Supervisor: s}, nil
}

func (v *virtual) now() time.Duration { return v.Now() }
func (v *virtual) close()             { v.Close() }

func (v *virtual) report() (uint64, []string, []string) {
	return v.Hash(), v.HostFiles(), v.Refused()
}

func (v *virtual) run(until time.Duration) error {
	w, s := v.w, v.Supervisor
	for s.Now() < until {
		if w.due(s.Now()) {
			if err := w.sync(s.Now()); err != nil {
				return err
			}
		}
		if err := s.Step(); err != nil {
			return err
		}
		if err := w.attend(); err != nil {
			return err
		}
		if len(w.queue) == 0 {
			s.AdvanceTo(min(s.Next(), until, time.Duration(w.live.NextAt())))
		}
	}
	return w.sync(until)
}

// RunCluster is Run, as long as only the cluster has work. It reports whether it has reached the time; otherwise Run must go on.
// It touches no process, so any thread may call it between two calls of Run.
func (w *World) RunCluster(until time.Duration) bool {
	s, ok := w.computers.(*virtual)
	for ok && w.err == nil && len(w.queue) == 0 && !w.idle.on {
		now := min(s.Now(), until)
		if now == until || w.due(now) {
			w.fail(w.live.Advance(max(clock.Instant(now), w.live.Stage().Now())))
			if w.err != nil || len(w.queue) > 0 {
				break
			}
			w.tellDrained()
		}
		if now == until || s.Next() <= now {
			return now == until
		}
		s.AdvanceTo(min(s.Next(), until, time.Duration(w.live.NextAt())))
	}
	return false
}

// Next returns the time up to which Run would do nothing for the programs.
func (w *World) Next() time.Duration {
	if v, ok := w.computers.(*virtual); ok && len(w.queue) == 0 {
		return v.Next()
	}
	return w.Now()
}

type virtualComputer struct {
	m *Machine
	*supervisor.Machine
}

func (v *virtual) add(m *Machine) (computer, error) {
	return virtualComputer{m, v.NewMachine(v.configOf(m))}, nil
}

func (v *virtual) addSpare(x *spare) spareComputer {
	m := x.owner.machine
	cfg := v.configOf(m)
	if m.watches() {
		cfg.OnAgent = func(c supervisor.AgentCall, text string) string { return x.owner.onAgent(c, text) }
		cfg.OnAgentFlags = func(c supervisor.AgentCall, table int, address uint64) { x.owner.onFlags(c, table, address) }
	}
	return virtualComputer{m, v.NewSpare(cfg)}
}

func (c virtualComputer) canReplace(old computer) bool {
	own, ok := old.(virtualComputer) // it may be frozen
	return ok && c.CanReplace(own.Machine)
}

func (c virtualComputer) replace(old computer) time.Duration {
	return c.Replace(old.(virtualComputer).Machine)
}

func (v *virtual) configOf(m *Machine) supervisor.MachineConfig {
	home, _ := os.UserHomeDir() // programs look for their libraries there
	cfg := supervisor.MachineConfig{Name: m.name, IP: v.w.ip(m.name), Net: m.Node, Hosts: v.w.hosts, Domains: v.w.domains, Home: home}
	cfg.AtSync, cfg.AtRename, cfg.Root, cfg.Hostname = m.atSync, m.atRename, m.Release().Root, m.hostname()
	cfg.Files, cfg.Volumes = m.filesByPath(), m.volumePaths()
	cfg.MemoryLimit = m.Service.MemoryLimit
	if m.watches() {
		cfg.OnAgent, cfg.OnAgentFlags = m.onAgent, m.onFlags
	}
	if v.w.idle.on {
		cfg.Leeway = m.leeway
	}
	if v.w.host != nil { // the durability of a broker's store is not on trial
		cfg.Leeway, cfg.KeepsFiles = punctual, true
	}
	return cfg
}

func (m *Machine) filesByPath() map[string][]byte {
	files := map[string][]byte{}
	for name, content := range m.files() {
		if !path.IsAbs(name) {
			name = path.Join(filesAt, name)
		}
		files[name] = content
	}
	return files
}

func (m *Machine) volumePaths() (paths []string) {
	for _, dir := range m.Service.Volumes {
		if !path.IsAbs(dir) {
			dir = path.Join(m.Release().Dir, dir)
		}
		paths = append(paths, dir)
	}
	return paths
}

func (c virtualComputer) install() {
	c.Install(c.m.Release().Root, c.m.filesByPath(), c.m.volumePaths())
}

func (c virtualComputer) start(command supervisor.Command) (func(syscall.Signal), error) {
	p, err := c.Start(command)
	return p.SignalService, err
}

func (c virtualComputer) kill() []string                   { return c.Kill() }
func (c virtualComputer) powerFail() []supervisor.FileLoss { return c.PowerFail() }
func (c virtualComputer) pause(on bool)                    { c.Pause(on) }
func (c virtualComputer) address(to string) string         { return to }
func (c virtualComputer) port() int                        { return c.m.Service.Port }
func (c virtualComputer) file(name string) string          { return path.Join(filesAt, name) }
func (c virtualComputer) readFile(path string) []byte      { return c.ReadFile(path) }
func (c virtualComputer) waiting() []string                { return c.Waiting() }

func (c virtualComputer) stall(calls int, d time.Duration, began func(string)) {
	c.Stall(calls, d, began)
}

func (c virtualComputer) listens() bool {
	return c.m.ports.Listener(fmt.Sprint(c.m.name, ":", c.port())) != nil
}

func (c virtualComputer) visit(command supervisor.Command, write func(int, []byte)) (visitor, error) {
	return c.Visit(command, write)
}

func (c virtualComputer) tell(n news) {
	c.Stir()
	switch n {
	case progress:
		c.Progress()
	case workElsewhere:
		c.m.w.computers.(*virtual).Progress()
	}
}
