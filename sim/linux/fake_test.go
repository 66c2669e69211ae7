package linux

import (
	"errors"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/linux/supervisor"
)

// fakeWorld has a real cluster of one broker, and computers whose processes do what a test says.
type fakeWorld struct {
	*World
	t     *testing.T
	clock time.Duration
	// began is when the first service was added. Tests count their times from it.
	began time.Duration
	// programs has the behaviour of each command, by its first word. A command without one runs for ever.
	programs map[string]func(p *fakeProcess)
}

// openCalmCluster starts one broker without faults.
func openCalmCluster(t *testing.T) *run.Live {
	t.Helper()
	p, err := scenario.Draw(1, scenario.Options{Scenario: "calm", Mode: plan.Unbounded, Brokers: 1, NoClients: true})
	if err != nil {
		t.Fatal(err)
	}
	p.Faults = nil
	live, err := run.OpenLive(p, run.RunOptions{}, 0)
	if err == nil {
		err = live.Advance(clock.Instant(time.Second))
	}
	if err != nil {
		t.Fatal(err)
	}
	return live
}

func newFakeWorld(t *testing.T) *fakeWorld {
	t.Helper()
	w := &fakeWorld{World: newWorld(openCalmCluster(t)), t: t, programs: map[string]func(*fakeProcess){}}
	w.computers, w.clock, w.began = fakeComputers{w}, w.clusterTime(), w.clusterTime()
	t.Cleanup(w.Close)
	return w
}

// start adds a service with one machine, whose command is its name.
func (w *fakeWorld) start(s *Service) (*Machine, *fakeComputer) {
	w.t.Helper()
	if s.Names == nil {
		s.Names = []string{s.Name}
	}
	s.Dir, s.Command = "/work", func(*Machine) ([]string, []string) { return []string{s.Name}, nil }
	if err := w.Add(s); err != nil {
		w.t.Fatal(err)
	}
	return s.machines[0], s.machines[0].computer.(*fakeComputer)
}

// until runs up to a number of seconds after the beginning.
func (w *fakeWorld) until(seconds float64) {
	w.t.Helper()
	if err := w.Run(w.began + time.Duration(seconds*float64(time.Second))); err != nil {
		w.t.Fatal(err)
	}
}

func (w *fakeWorld) fault(line string) {
	w.t.Helper()
	if err := w.live.Fault(line); err != nil {
		w.t.Fatal(err)
	}
}

func (w *fakeWorld) notes(machine string) (notes []string) {
	for _, l := range w.Output {
		if l.Machine == machine && l.Stream == 0 {
			notes = append(notes, l.Text)
		}
	}
	return notes
}

func fakeCommand(line string) func(*Machine) []string {
	return func(*Machine) []string { return strings.Fields(line) }
}

type fakeComputers struct{ w *fakeWorld }

func (c fakeComputers) add(m *Machine) (computer, error)     { return &fakeComputer{w: c.w, m: m}, nil }
func (c fakeComputers) now() time.Duration                   { return c.w.clock }
func (c fakeComputers) report() (uint64, []string, []string) { return 0, nil, nil }
func (c fakeComputers) close()                               {}

func (c fakeComputers) run(until time.Duration) error {
	for w := c.w; ; w.clock = min(until, time.Duration(w.live.NextAt())) {
		if err := w.sync(w.clock); err != nil || w.clock >= until {
			return err
		}
	}
}

type fakeComputer struct {
	computer  // a test that calls another method fails
	w         *fakeWorld
	m         *Machine
	processes []*fakeProcess
	listening bool
	syncs     int
}

type fakeProcess struct {
	supervisor.Command
	c        *fakeComputer
	at       float64 // seconds after the beginning
	n        int     // the number of earlier starts of its command
	ended    bool
	signals  []syscall.Signal
	onSignal func()
}

func (c *fakeComputer) start(command supervisor.Command) (func(syscall.Signal), error) {
	name := command.Args[0]
	if name == "missing" {
		return nil, errors.New("there is no such program")
	}
	p := &fakeProcess{Command: command, c: c, at: (c.w.clock - c.w.began).Seconds(), n: len(c.starts(name))}
	c.processes = append(c.processes, p)
	if program := c.w.programs[name]; program != nil {
		program(p)
	}
	return func(sig syscall.Signal) {
		p.signals = append(p.signals, sig)
		if p.onSignal != nil {
			p.onSignal()
		}
	}, nil
}

// starts returns the times at which a command has started.
func (c *fakeComputer) starts(name string) (times []float64) {
	for _, p := range c.processes {
		if p.Args[0] == name {
			times = append(times, p.at)
		}
	}
	return times
}

func (c *fakeComputer) wantStarts(name string, want ...float64) {
	c.w.t.Helper()
	if got := c.starts(name); !slices.EqualFunc(got, want, func(a, b float64) bool { return a > b-0.01 && a < b+0.01 }) {
		c.w.t.Errorf("%s has started at %v, want %v", name, got, want)
	}
}

func (c *fakeComputer) kill() []string {
	for _, p := range c.processes {
		p.ended = true
	}
	c.listening = false
	return nil
}

func (c *fakeComputer) assumeSynced(bool)        { c.syncs++ }
func (c *fakeComputer) dir() string              { return c.m.Service.Dir }
func (c *fakeComputer) address(to string) string { return to }
func (c *fakeComputer) port() int                { return c.m.Service.Port }
func (c *fakeComputer) listens() bool            { return c.listening }

// after calls f after some seconds, if the process still runs.
func (p *fakeProcess) after(seconds float64, f func()) {
	p.c.w.At(p.c.w.clock+time.Duration(seconds*float64(time.Second)), func() {
		if !p.ended {
			f()
		}
	})
}

func (p *fakeProcess) exit(seconds float64, code int) {
	p.after(seconds, func() {
		p.ended = true
		p.Exited(supervisor.Status{Code: code})
	})
}

// exitsWith is a program that ends at once, with one code for each start. Further starts run for ever.
func exitsWith(codes ...int) func(*fakeProcess) {
	return func(p *fakeProcess) {
		if p.n < len(codes) {
			p.exit(0, codes[p.n])
		}
	}
}

func (c *fakeComputer) file(name string) string { return "/files/" + name }
func (c *fakeComputer) tell(news)               {}
