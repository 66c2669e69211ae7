package runner

import (
	"syscall"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/sim/linux"
	"trial/sim/linux/clientlink"
	"trial/sim/linux/supervisor"
	"trial/try/internal/world"
)

// machineHost runs Trial's own Kafka clients on a machine, for one start of its program. They use the machine's connections, so
// faults, injection points and reports treat their requests as that program's.
type machineHost struct {
	engine.Host // nil, because clients need only the methods below
	w           *world.World
	m           *linux.Machine
	start       int
	conns       []*machineConn
}

func (h *machineHost) isAlive() bool {
	return h.m.Starts == h.start && h.m.Running() && h.w.Stage.Up(h.m.Name())
}

// at calls f at a time, or after the pause that the machine is in by then. It drops the call if the program has ended.
func (h *machineHost) at(when time.Duration, f func()) {
	h.w.At(when, func() {
		switch {
		case !h.isAlive():
		case h.w.Stage.Paused(h.m.Name()):
			h.at(h.w.Now()+world.Tick, f)
		default:
			f()
		}
	})
}

func (h *machineHost) Now() clock.Instant { return clock.Instant(h.w.Now()) }
func (h *machineHost) WallMs() int64      { return h.w.Epoch.Add(h.w.Now()).UnixMilli() }
func (h *machineHost) Stream(name string) *engine.Stream {
	return engine.NewStream(h.w.Seed, h.m.Name()+name)
}
func (h *machineHost) Buf(n int) *engine.Buf             { return &engine.Buf{B: make([]byte, 0, n)} }
func (h *machineHost) Release(*engine.Buf)               {}
func (h *machineHost) Observed() bool                    { return false }
func (h *machineHost) Probe(string)                      {}
func (h *machineHost) Site(string) *engine.Site          { return nil }
func (h *machineHost) Logf(engine.Level, string, ...any) {}
func (h *machineHost) StopTimer(t *engine.Timer)         { t.Host.Index = 0 }

func (h *machineHost) SetTimer(t *engine.Timer, at clock.Instant) {
	set := engine.HostTimer{At: at, Seq: t.Host.Seq + 1, Index: 1}
	t.Host = set
	h.at(time.Duration(at), func() {
		if t.Host == set {
			h.StopTimer(t)
			t.Fire()
		}
	})
}

func (h *machineHost) Dial(addr string, handler engine.ConnHandler) engine.ConnID {
	c := &machineConn{id: engine.ConnID(len(h.conns) + 1), handler: handler}
	c.link, h.conns = h.m.Connect(addr, c), append(h.conns, c)
	return c.id
}

func (h *machineHost) Send(c engine.ConnID, b *engine.Buf) {
	h.conns[c-1].link.Write(clientlink.Sized(b.B))
}
func (h *machineHost) Close(c engine.ConnID) { h.conns[c-1].link.Close(false) }

// machineConn implements supervisor.Peer.
type machineConn struct {
	id      engine.ConnID
	handler engine.ConnHandler
	link    supervisor.Conn
	frames  clientlink.Splitter
}

func (c *machineConn) Opened()             { c.handler.Opened(c.id) }
func (c *machineConn) Drained()            {}
func (c *machineConn) EOF()                {}
func (c *machineConn) Ended(syscall.Errno) { c.handler.Closed(c.id, engine.ErrClosed) }

func (c *machineConn) Data(b []byte) {
	c.frames.Split(b, clientlink.NoLimit, func(frame []byte) { c.handler.Frame(c.id, &engine.Buf{B: frame}) })
}
