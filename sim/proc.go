package sim

import (
	"fmt"

	"trial/clock"
	"trial/clock/virtual"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/internal/must"
	"trial/net/simnet"
)

// proc is one incarnation of a node's process. It is the engine.Host of its program.
type proc struct {
	n       *node
	w       *World
	inc     engine.Incarnation
	program engine.Program
	dead    bool
	// watcher is the program if it has this method, which then ends each of its events.
	watcher interface{ AfterEvent() }

	conns     []*simnet.End // indexed by the low bits of the connection id
	freeConns []int32
	numConns  uint64

	streams map[string]*engine.Stream
	sites   map[string]*engine.Site
	jobs    *jobTask // free list

	numTimers uint64
	held      func(*timerTask) bool // nil before Freeze
}

// A connection id is a running number above connBits bits, which are the index in
// proc.conns.
const (
	connBits = 20
	connMask = 1<<connBits - 1
)

func (p *proc) register(e *simnet.End) engine.ConnID {
	var slot int32
	if k := len(p.freeConns); k > 0 {
		slot = p.freeConns[k-1]
		p.freeConns = p.freeConns[:k-1]
		p.conns[slot] = e
	} else {
		slot = int32(len(p.conns))
		must.Hold(slot < connMask, "sim: node %d has %d connections", p.n.id, slot)
		p.conns = append(p.conns, e)
	}
	p.numConns++
	e.ID = engine.ConnID(p.numConns<<connBits | uint64(slot))
	return e.ID
}

// end returns the end of a connection by its id, or nil if it is closed.
func (p *proc) end(c engine.ConnID) *simnet.End {
	if slot := int(c & connMask); slot < len(p.conns) {
		if e := p.conns[slot]; e != nil && e.ID == c {
			return e
		}
	}
	return nil
}

func (p *proc) unregister(c engine.ConnID) {
	slot := int32(c & connMask)
	p.conns[slot].Handler = nil // see node.end
	p.conns[slot] = nil
	p.freeConns = append(p.freeConns, slot)
}

// free is the instant at which the actions of the current event start: when its processing time
// ends. A caller of World.Host may act between events; then it is now.
func (p *proc) free() clock.Instant { return max(p.n.busy, p.w.tl.Now()) }

// deliver passes one event to the program. It returns false if the event is obsolete:
// its timer was stopped or its connection closed while it waited.
func (p *proc) deliver(v *work) bool {
	n, w := p.n, p.w
	switch v.kind {
	case workEnd:
		return p.deliverEnd(v.end)
	case workTimer:
		t := v.timer
		if t.gen != v.gen || p.held != nil && p.held(t) {
			return false
		}
		n.serve(0)
		w.note(n.id, kindTimer, t.number, 0, 0, 0)
		n.running = true
		t.fire()
	case workDisk:
		p.deliverDisk(v.op)
	case workJob:
		n.serve(0)
		w.note(n.id, kindJob, uint64(v.job.Bytes), 0, 0, 0)
		n.running = true
		v.job.Done()
	case workBoot:
		n.serve(0)
		w.note(n.id, kindBoot, uint64(p.inc), 0, 0, 0)
		n.running = true
		p.program.Boot(p)
	case workStop:
		n.serve(0)
		w.note(n.id, kindStop, uint64(p.inc), 0, 0, 0)
		n.running = true
		p.program.Stop()
	case workCall:
		n.serve(0)
		w.note(n.id, kindCall, 0, 0, 0, 0)
		n.running = true
		v.fn(p)
	}
	n.running = false
	return true
}

func (p *proc) deliverEnd(e *simnet.End) bool {
	n, w := p.n, p.w
	ev, ok := e.Take()
	if !ok {
		return false
	}
	n.running = true
	switch ev.Kind {
	case simnet.Frame:
		size := len(ev.Buf.B)
		n.serve(size)
		w.note(n.id, kindFrame, uint64(e.ID), uint64(size), 0, checksum(ev.Buf.B))
		if w.opt.OnLate != nil && e.PeerGone() {
			w.opt.OnLate(w.Now(), n.id, e.PeerID(), ev.Buf.B)
		}
		if w.opt.OnFrame != nil {
			d := e.Dialed()
			w.opt.OnFrame(Frame{w.Now(), e.PeerID(), n.id, d.ID, d == e, ev.Buf.B, e.AcceptedID()})
		}
		e.Handler.Frame(e.ID, ev.Buf)
	case simnet.Accepted:
		n.serve(0)
		id := p.register(e)
		w.note(n.id, kindAccept, uint64(id), uint64(e.Listener), uint64(e.PeerID()), 0)
		e.Handler = p.program.Accept(id, e.Listener, e.Peer())
		if e.Handler == nil && p.end(id) == e {
			p.unregister(id)
			e.Refuse()
		}
	case simnet.Opened:
		n.serve(0)
		w.note(n.id, kindOpened, uint64(e.ID), 0, 0, 0)
		e.Handler.Opened(e.ID)
	case simnet.Closed:
		n.serve(0)
		w.note(n.id, kindClosed, uint64(e.ID), errorCode(ev.Err), 0, 0)
		handler := e.Handler
		p.reportClose(e)
		p.unregister(e.ID)
		handler.Closed(e.ID, ev.Err)
	}
	n.running = false
	if !p.dead {
		e.Next()
	}
	return true
}

func (p *proc) deliverDisk(op *engine.DiskOp) {
	var sum uint64
	moved := 0
	switch op.Kind {
	case engine.OpAppend, engine.OpWriteAt, engine.OpReadAt:
		moved = op.N
		sum = checksum(op.Data[:op.N])
	case engine.OpStat, engine.OpOpen, engine.OpFree:
		sum = uint64(op.Size)
	case engine.OpList:
		for i := range op.Entries {
			sum = mix(sum^checksum([]byte(op.Entries[i].Name)), uint64(op.Entries[i].Size)^k0)
		}
	}
	p.n.serve(moved)
	id := uint64(op.Kind) | errorCode(op.Err)<<8 | uint64(op.File)<<16
	p.w.note(p.n.id, kindDisk, id, uint64(op.Pos), uint64(op.N), sum)
	if op.Done != nil {
		p.n.running = true
		op.Done(op)
	}
}

// The following methods implement engine.Host.
func (p *proc) Node() engine.NodeID             { return p.n.id }
func (p *proc) Incarnation() engine.Incarnation { return p.inc }
func (p *proc) Now() clock.Instant              { return p.w.tl.Now() }

func (p *proc) WallMs() int64 {
	return p.w.opt.EpochMs + p.w.tl.Now().Add(p.w.jumped+p.n.wall).Ms()
}

func (p *proc) Stream(name string) *engine.Stream {
	s := p.streams[name]
	if s == nil {
		s = engine.NewStream(p.w.opt.Seed, fmt.Sprintf("node.%d.%d.%s", p.n.id, p.inc, name))
		p.streams[name] = s
	}
	return s
}

func (p *proc) Listen(l engine.ListenerID) {
	if !p.dead {
		p.n.machine.Listen(l)
	}
}

func (p *proc) Dial(addr string, handler engine.ConnHandler) engine.ConnID {
	if p.dead {
		return 0
	}
	e := p.n.machine.Dial(addr, p.free())
	e.Handler = handler
	return p.register(e)
}

func (p *proc) Send(c engine.ConnID, b *engine.Buf) {
	if e := p.end(c); e != nil && !p.dead {
		e.Send(b, p.free())
		return
	}
	p.w.pool.Put(b)
}

func (p *proc) SendParts(c engine.ConnID, parts []engine.Part) {
	if e := p.end(c); e != nil && !p.dead {
		e.SendParts(parts, p.free())
		return
	}
	for i := range parts {
		p.w.pool.Put(parts[i].Buf)
	}
}

func (p *proc) Queued(c engine.ConnID) int64 {
	if e := p.end(c); e != nil && !p.dead {
		return e.Queued()
	}
	return 0
}

func (p *proc) Unmute(c engine.ConnID) {
	if e := p.end(c); e != nil && !p.dead {
		e.Unmute()
	}
}

func (p *proc) SetWindow(c engine.ConnID, size int) {
	if e := p.end(c); e != nil && !p.dead {
		e.SetWindow(size)
	}
}

func (p *proc) Close(c engine.ConnID) {
	if e := p.end(c); e != nil && !p.dead {
		p.reportClose(e)
		p.unregister(c)
		e.Close(p.free())
	}
}

func (p *proc) reportClose(e *simnet.End) {
	if on := p.w.opt.OnClose; on != nil && e.Dialed() != e {
		on(p.n.id, e.PeerID(), e.ID)
	}
}

func (p *proc) Buf(size int) *engine.Buf { return p.w.pool.Get(size) }
func (p *proc) Release(b *engine.Buf)    { p.w.pool.Put(b) }
func (p *proc) Volumes() int             { return len(p.n.volumes) }

func (p *proc) Disk(op *engine.DiskOp) {
	if p.dead {
		return
	}
	volume := op.Volume
	if op.File != 0 {
		// A file handle contains its volume. An invalid handle fails on any volume.
		if v := simdisk.VolumeOf(op.File); v >= 0 && int(v) < len(p.n.volumes) {
			volume = v
		}
	}
	if volume < 0 || int(volume) >= len(p.n.volumes) {
		must.Fail("sim: node %d has no volume %d", p.n.id, volume)
	}
	if op.Kind == engine.OpAppend || op.Kind == engine.OpWriteAt {
		p.n.machine.Appends += int64(len(op.Data))
	}
	p.n.volumes[volume].Start(op, p.free())
}

// jobTask is a job in progress.
type jobTask struct {
	p    *proc
	job  *engine.Job
	next *jobTask
}

func (p *proc) Offload(job *engine.Job) {
	if p.dead {
		return
	}
	t := p.jobs
	if t == nil {
		t = &jobTask{p: p}
	} else {
		p.jobs = t.next
	}
	t.job = job
	s := &p.w.opt.Service
	d := 4*s.Base + s.PerKiB*clock.Duration(job.Bytes)>>10
	p.w.tl.Add(p.free().Add(d), t)
}

// Fire runs the job and schedules its completion, unless the process has ended.
func (t *jobTask) Fire() {
	p, job := t.p, t.job
	t.job = nil
	t.next, p.jobs = p.jobs, t
	if p.dead {
		return
	}
	p.n.running = true
	job.Run()
	p.n.running = false
	p.n.post(work{kind: workJob, job: job})
}

func (p *proc) Observed() bool { return p.w.opt.OnFact != nil || p.w.opt.Trace != nil }

func (p *proc) Emit(f engine.Fact) {
	if p.dead {
		return
	}
	lent, isLent := f.(*engine.LentFact)
	kept := func() engine.Fact {
		if isLent {
			return lent.Copy()
		}
		return f
	}
	if isLent && p.w.opt.OnLentFact != nil {
		p.w.opt.OnLentFact(p.w.tl.Now(), p.n.id, p.inc, lent)
	} else if p.w.opt.OnFact != nil {
		p.w.opt.OnFact(p.w.tl.Now(), p.n.id, p.inc, kept())
	}
	if p.w.opt.Trace != nil {
		p.w.line("n%d fact %s %+v", p.n.id, f.FactName(), kept())
	}
}

func (p *proc) Probe(name string) {
	p.w.probes[name]++
	if p.w.opt.OnProbe != nil {
		p.w.opt.OnProbe(p.w.tl.Now(), p.n.id, name)
	}
}

func (p *proc) Logf(level engine.Level, format string, args ...any) {
	if p.w.opt.OnLog != nil {
		p.w.opt.OnLog(p.w.tl.Now(), p.n.id, level, fmt.Sprintf(format, args...))
	}
	if p.w.opt.Trace != nil {
		p.w.line("n%d log "+format, append([]any{p.n.id}, args...)...)
	}
}

func (p *proc) Exit(err error) {
	if p.dead {
		return
	}
	p.w.note(p.n.id, kindExit, uint64(p.inc), errorCode(err), 0, 0)
	p.n.machine.Exit()
	for _, v := range p.n.volumes {
		v.Stop()
	}
	p.n.exit.ended, p.n.exit.err = true, err
	p.n.end()
	if p.w.opt.OnExit != nil {
		p.w.At(p.w.tl.Now(), func() { p.w.opt.OnExit(p.n.id, p.inc, err) })
	}
}

// end removes the process and its pending events.
func (n *node) end() {
	n.proc.dead = true
	n.proc.w.tl.Mute(timerOfEnded) // else a timer that is due in an hour keeps the whole program in memory
	// The other end of a connection refers to this one. With their handlers, each process would keep its former
	// peers in memory, and they would keep theirs.
	for _, e := range n.proc.conns {
		if e != nil {
			e.Handler = nil
		}
	}
	n.proc = nil
	n.inbox.clear()
	n.machine.Appends = 0
	n.paused = false
}

var (
	_ engine.Host  = (*proc)(nil)
	_ virtual.Task = (*node)(nil)
)
