package scripted

import (
	"slices"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/world"
)

// Code is what the caller of a Stage runs in a Process.
type Code interface {
	// Continue is called after each event of the process, before any other event, unless a fault has ended or paused it.
	Continue()
	// Stop is called when a clean shutdown begins.
	Stop()
	// Ended is the last call.
	Ended()
}

// Process is one incarnation of a machine on which the caller of a Stage runs a service. Its clients end with it.
type Process struct {
	incarnation
	s       *Clients
	start   func(*Process) Code
	code    Code // nil before Boot and after the end
	clients []*world.ManualClient
	closing bool
	resume  func() // continueCode, bound once

	wakeTimer, killTimer engine.Timer
}

// StartMachine adds a machine for a service. start is called for each of its processes.
func (s *Clients) StartMachine(name string, start func(*Process) Code) error {
	node, err := s.newClient(name, workload.Worker, func() program { return &Process{s: s, start: start} })
	if err == nil {
		node.Service = true
	}
	return err
}

// EndMachines closes the clients of all machines of services, which do not start again.
func (s *Clients) EndMachines() {
	s.machinesEnded = true
	for _, node := range s.w.ManualClients {
		node.Closed = node.Closed || node.Service
		if p, running := node.Program.(*Process); running {
			p.Close()
		}
	}
}

// Boot implements engine.Program.
func (p *Process) Boot(h engine.Host) {
	p.wakeTimer.Fire, p.killTimer.Fire, p.resume = func() {}, p.exit, p.continueCode
	p.boot(h)
	p.code = p.start(p)
}

// Stop gives the code the time to end that KafkaConsumer.close has. Kubernetes gives a pod as much.
func (p *Process) Stop() {
	if !p.killTimer.Armed() {
		p.h.SetTimer(&p.killTimer, p.h.Now().Add(closeLimit))
	}
	p.code.Stop()
	for _, c := range p.clients {
		if consumer, polls := c.Program.(*groupProgram); polls && !p.closing {
			consumer.wakeUp()
		}
	}
}

// AfterEvent is called by the simulator.
func (p *Process) AfterEvent() {
	if p.closing && !slices.ContainsFunc(p.clients, func(c *world.ManualClient) bool { return c.Program != nil }) {
		p.exit()
		return
	}
	p.s.w.Soon(p.resume)
}

func (p *Process) continueCode() {
	switch {
	case p.code == nil:
	case p.s.w.World.Paused(p.node.ID):
		p.Wake()
	default:
		p.code.Continue()
	}
}

// Lost implements world.ManualProgram.
func (p *Process) Lost() {
	for _, c := range p.clients {
		c.Ended()
	}
	if p.code != nil {
		p.code.Ended()
		p.code = nil
	}
}

// Starts calls a function that starts a client of the Stage. That client runs in the process, and not on a node of its own.
func (p *Process) Starts(client func()) {
	p.s.starter = p
	defer func() { p.s.starter = nil }()
	client()
}

func (p *Process) addClient(role workload.Role, l program) *world.ManualClient {
	c := p.node.AddPart(role, l)
	l.base().node = c
	p.clients = append(p.clients, c)
	p.node.Call(func() { l.Boot(p.h) })
	return c
}

// Wake causes an event of the process as soon as it is not paused.
func (p *Process) Wake() { p.node.Call(func() {}) }

// WakeAt causes an event at a time, in place of that of the call before.
func (p *Process) WakeAt(at clock.Instant) { p.h.SetTimer(&p.wakeTimer, at) }

// Close closes the clients and ends the process.
func (p *Process) Close() {
	p.node.Call(func() {
		if p.closing {
			return
		}
		p.closing = true
		p.Stop()
		for _, c := range p.clients {
			if c.Program != nil {
				c.Program.Stop()
			}
		}
	})
}

// Finish is Close for a machine that has done its work. It does not start again.
func (p *Process) Finish() {
	p.node.Closed = true
	p.Close()
}

// Crash ends the process without closing its clients. The machine starts again after some time.
func (p *Process) Crash(restartAfter clock.Duration) {
	t, name := p.s.w.Target(), p.node.Name
	life := t.Life(name)
	p.exit()
	p.s.w.At(p.s.w.Now().Add(max(restartAfter, 0)), func() {
		if t.Life(name) == life {
			t.Start(name)
		}
	})
}

func (p *Process) exit() { p.node.Exit(p.h, nil) }
