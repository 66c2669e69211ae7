package bubble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"trial/internal/text/secret"
	"trial/sim/internal/process"
	"trial/sim/linux"
	"trial/sim/service/goprogram"
	"trial/sim/service/known"
)

// Program is an external program, in any language, that runs on its own machines in virtual time.
type Program struct {
	code
	c       *Cluster
	service *linux.Service
	onLine  []func(machine, line string)
}

type code = goprogram.Handle

// Program starts a command on new client nodes, name-1 to name-N for N instances, as simrun try does. It finds the
// brokers in KAFKA_BOOTSTRAP_SERVERS and in place of {{brokers}} in its arguments. Arguments such as NAME=VALUE before
// the command set environment variables. A Go package, as in "../cmd/billing" or after "go", "run", is built once.
// Program requires Linux, and a cluster started by Run or Open.
func (c *Cluster) Program(name string, replicas int, command ...string) (*Program, error) {
	first := slices.IndexFunc(command, func(arg string) bool { return !strings.Contains(arg, "=") })
	if first < 0 {
		return nil, errors.New("the program has no command")
	}
	dir, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	var built goprogram.Result
	if r, args := goprogram.OfCommand(dir, command[:first], command[first:]); r != nil {
		built, err = c.build(*r)
		if err != nil {
			return nil, err
		}
		command = slices.Concat(command[:first], []string{built.Path}, args)
	}
	p := &Program{c: c, service: &linux.Service{Name: name, Dir: dir, Restart: linux.OnFailure}}
	for i := range replicas {
		p.service.Names = append(p.service.Names, fmt.Sprint(name, "-", i+1))
	}
	p.service.Command = func(m *linux.Machine) (args, env []string) {
		for _, arg := range command {
			args = append(args, strings.ReplaceAll(arg, "{{brokers}}", m.Brokers()))
		}
		return args[first:], m.Environment(args[:first]...)
	}
	c.act(&err, func() {
		if err = c.d.openPrograms(); err == nil {
			c.d.world.AtLocalhost, p.code = c.fakeAt, goprogram.Watch(c.d.world, p.service, built)
			secrets := secret.Find(secret.Sources{Variables: slices.Concat(os.Environ(), command[:first]), Commands: [][]string{command[first:]}, Public: []string{name}})
			c.d.world.Secrets = c.d.world.Secrets.With(secrets)
			err = secrets.Error(c.d.world.Add(p.service))
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.d.programs, c.programHosts = append(c.d.programs, p), append(c.programHosts, p.Machines()...)
	})
	return p, err
}

// build builds a Go package. Virtual time stands still meanwhile, so the watchdog rests.
func (c *Cluster) build(r goprogram.Request) (built goprogram.Result, err error) {
	c.act(&err, func() {
		wasOff := c.d.watch.off.Swap(true)
		defer c.d.watch.off.Store(wasOff)
		built, err = r.Build(context.Background())
	})
	if built.Error != "" {
		err = errors.New(built.Error)
	}
	return built, err
}

// fakeAt returns the node of the test function if that listens at a port, as an httptest.Server does. Otherwise it returns "".
func (c *Cluster) fakeAt(port uint16) string {
	if app := c.first().n; app.listens(fmt.Sprint(app.name, ":", port)) {
		return app.name
	}
	return ""
}

// tracer is the goroutine that runs the programs while the driver waits. The supervisor locks it to its thread, which the
// coroutines of the driver would not allow.
type tracer struct {
	work chan func()
	done chan struct{}
}

func startTracer() *tracer {
	t := &tracer{make(chan func()), make(chan struct{})}
	go func() {
		process.Uninterrupted(true)
		for f := range t.work {
			f()
			t.done <- struct{}{}
		}
	}()
	return t
}

func (t *tracer) do(f func()) {
	t.work <- f
	<-t.done
}

// runPrograms advances the programs and the cluster. A switch to the tracer's thread costs more than most steps of the cluster.
func (d *driver) runPrograms(until time.Duration) (err error) {
	reached := d.world.RunCluster(until)
	if !reached {
		d.tracer.do(func() { err = d.world.Run(until) })
	}
	return err
}

func (d *driver) closePrograms() {
	if d.world != nil {
		d.tracer.do(d.world.Close)
	}
	if d.tracer != nil {
		close(d.tracer.work)
	}
}

func (d *driver) openPrograms() (err error) {
	if d.world != nil {
		return nil
	}
	if d.tracer == nil {
		d.tracer = startTracer()
	}
	var w *linux.World
	if d.tracer.do(func() {
		w, err = linux.Open(d.live, linux.Config{Epoch: d.start, Go: d.watch.outside, StopsAtFirstLoad: known.StopsAtFirstLoad})
	}); err != nil {
		return err
	}
	d.world, w.OnLine = w, func(m *linux.Machine, l linux.Line) {
		for _, p := range d.programs {
			for _, f := range p.onLine {
				if p.service == m.Service {
					f(l.Machine, l.Text)
				}
			}
		}
	}
	return nil
}

// programStep is the shortest time for which the driver lets programs run. What they send to goroutines may arrive so much later.
const programStep = time.Millisecond

// Name returns the name of the program.
func (p *Program) Name() string { return p.service.Name }

// Machines returns the names of its machines.
func (p *Program) Machines() (names []string) {
	for _, m := range p.service.Machines() {
		names = append(names, m.Name())
	}
	return names
}

// OnLine calls f for each line that the program prints from now on. f must not wait.
func (p *Program) OnLine(f func(machine, line string)) {
	p.c.do(func() { p.onLine = append(p.onLine, f) })
}

// Output returns the lines that the program has printed, each with its virtual time and its machine. Secrets from its
// command and variables are hidden.
func (p *Program) Output() (lines []string) {
	p.c.read(func() {
		for _, l := range p.c.d.world.Output {
			if slices.Contains(p.Machines(), l.Machine) {
				lines = append(lines, l.String())
			}
		}
	})
	return lines
}

// Exits returns the processes that exited on their own.
func (p *Program) Exits() (exits []Exit) {
	p.c.read(func() {
		for _, m := range p.service.Machines() {
			for _, e := range m.Exits {
				if exits = append(exits, Exit{At: e.At, Machine: m.Name()}); !e.Status.OK() {
					exits[len(exits)-1].Err = p.c.d.statusOf(m.Name(), e)
				}
			}
		}
	})
	slices.SortStableFunc(exits, func(a, b Exit) int { return cmp.Compare(a.At, b.At) })
	return exits
}
