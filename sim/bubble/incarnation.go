package bubble

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/sim/internal/process"
	"trial/sim/linux/clientlink"
)

// incarnation is one process of a service's machine: a goroutine that calls the service's function, and
// all goroutines that these start.
type incarnation struct {
	id     uint32
	r      *replica
	begun  time.Time
	ctx    context.Context
	cancel context.CancelCauseFunc
	cutOff atomic.Bool  // it has no network any more
	ended  atomic.Int64 // when that happened
	called atomic.Int64 // see Config.OnEnd

	// Used only by the driver.
	dead     bool // its goroutines were killed
	returned bool // its function has returned
}

// lastProcess is the id of the latest process. The runtime needs ids that are unique in the program.
var lastProcess atomic.Uint32

// Reasons why the context of a service ends.
var (
	errStopped = errors.New("the service was asked to stop")
	errKilled  = errors.New("the service was killed")
	errGoexit  = errors.New("the function of the service has ended its goroutine with runtime.Goexit, as t.FailNow does; it is not started again")
)

// main is the first function of the process.
func (p *incarnation) main() {
	err := errGoexit
	exited := func() { p.r.n.d.box.post(func() { p.r.exited(p, err) }) }
	defer exited()
	process.OnExit(p.id, func(code int) {
		if err = nil; code != 0 {
			err = statusOfCaller(code)
		}
		exited()
	})
	err = p.r.s.run(p.ctx, &Machine{n: p.r.n, p: p})
}

func (p *incarnation) noteCall() {
	d := p.r.n.d
	p.called.Store(int64(d.since()))
	d.called.Store(p.called.Load())
}

// kill is process.Kill.
func (p *incarnation) kill() (locks []string) {
	locks = process.Kill(p.id)
	if tell := p.r.n.d.onEnd; tell != nil {
		tell(p.r.n.name, time.Duration(p.called.Load()))
	}
	return locks
}

// replica is a machine of a service. Only the driver uses it.
type replica struct {
	s        *Service
	n        *node
	proc     *incarnation   // the running process, or nil
	old      []*incarnation // killed ones whose function has not returned: Go's own runtime cannot end them
	done     bool           // the function has returned nil: nothing is left to do
	stopping bool
	backOff  clientlink.BackOff
}

// boot starts a process, because the node has started.
func (r *replica) boot() {
	if r.done || r.s.over || r.n.d.broken != nil {
		return
	}
	r.stopping = false
	r.proc = &incarnation{id: lastProcess.Add(1), r: r, begun: time.Now()}
	r.proc.ctx, r.proc.cancel = context.WithCancelCause(context.Background())
	r.s.c.callers.Store(r.proc.id, r.proc)
	r.n.d.arrived(arrival{start: r.proc})
}

// killed ends the process at this instant.
func (r *replica) killed() {
	p := r.proc
	r.proc = nil
	if p == nil {
		return
	}
	p.cutOff.Store(true)
	p.ended.Store(int64(r.n.d.now()))
	if process.CanKill {
		p.dead = true
		r.s.locks = append(r.s.locks, p.kill()...)
		return
	}
	r.s.survived++
	r.old = append(r.old, p)
	r.n.d.waking()
	p.cancel(errKilled)
}

// pause pauses the process, or lets it continue.
func (r *replica) pause(on bool) {
	switch {
	case r.proc == nil:
	case process.CanKill:
		process.Pause(r.proc.id, on)
	case on:
		r.s.survived++
	}
}

// askToEnd cancels the context of the process, and sends it SIGTERM.
func (r *replica) askToEnd() {
	if !r.stopping { // many programs give up their clean stop at a second signal
		process.Terminate(r.proc.id)
	}
	r.stopping = true
	r.proc.cancel(errStopped)
}

// stop asks the process to end. It is killed if it takes too long.
func (r *replica) stop() {
	p := r.proc
	r.n.d.waking()
	r.askToEnd()
	r.n.d.live.At(r.n.d.now().Add(clock.Duration(clientlink.StopGrace)), func() {
		if r.proc != p {
			return
		}
		r.n.d.waking()
		spared := r.n.d.onOverdue != nil && r.n.d.onOverdue(r.s.name, r.n.name)
		if !spared {
			r.n.d.live.KillGuest(r.n.index)
		}
	})
}

// exited is called when the function of a process has returned. All that is left of the process ends with it.
func (r *replica) exited(p *incarnation, err error) {
	p.returned = true
	if r.proc != p { // it was killed before
		return
	}
	r.proc = nil
	p.cutOff.Store(true)
	p.ended.Store(int64(r.n.d.now()))
	p.dead = process.CanKill
	if process.CanKill {
		p.kill()
	} else {
		p.cancel(errStopped) // for goroutines that it has left
	}
	if r.stopping {
		r.exit(nil)
		return
	}
	r.s.exits = append(r.s.exits, Exit{At: time.Duration(r.n.d.now()), Machine: r.n.name, Err: err})
	r.done = err == nil || err == errGoexit
	r.exit(err)
	if !r.done {
		r.restart(p)
	}
	if r.n.d.broken == nil {
		r.n.net().GiveUp()
	}
}

// exit ends the process in the simulated world, which closes its connections.
func (r *replica) exit(err error) {
	r.n.leave()
	if r.n.d.broken == nil {
		r.n.d.live.Call(r.n.index, func(h engine.Host) { h.Exit(err) })
	}
}

// restart starts the node again after a failure, unless a fault has done so before.
func (r *replica) restart(p *incarnation) {
	wait := r.backOff.Failed(time.Since(p.begun))
	life := r.n.life
	if r.n.d.broken == nil {
		r.n.d.live.At(r.n.d.now().Add(clock.Duration(wait)), func() {
			if r.n.life == life {
				r.n.d.live.StartGuest(r.n.index)
			}
		})
	}
}
