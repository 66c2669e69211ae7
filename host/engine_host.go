package host

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"trial/clock"
	"trial/clock/real"
	"trial/disk/osdisk"
	"trial/engine"
	"trial/net/tcpnet"
)

// engineHost is the engine.Host of one incarnation, with its event loop. Only the event loop uses its
// fields, unless a comment says otherwise.
type engineHost struct {
	node    *Node
	spec    Spec
	log     *slog.Logger
	program engine.Program

	in        eventQueue // shared with other goroutines
	edge      *tcpnet.Edge
	disk      *osdisk.Disk
	appends   *osdisk.Appends
	stall     stallWatch // shared with other goroutines
	jobs      jobs
	listeners []*listener
	share     share
	edgeTasks sync.WaitGroup // goroutines that accept connections and do handshakes
	shakes    handshakes

	clock   *real.Clock
	now     clock.Instant
	fresh   bool // now was set in this event
	timers  timers
	alarm   *time.Timer
	alarmAt clock.Instant

	conns  map[engine.ConnID]*conn
	lastID engine.ConnID
	dirty  []*conn             // with frames to flush
	cut    cut                 // addresses that Dial cannot reach, see Node.Cut
	local  []event             // events that the event loop itself has created
	frames map[*engine.Buf]int // frames that the program owns, with their size
	parts  []tcpnet.Part

	first, last *engine.DiskOp // operations to submit
	streams     map[string]*engine.Stream
	seed        uint64

	exited  bool
	exitErr error
	failed  error // of the host or by a panic

	counts    counts
	published struct{ events, batches, sleeps, framesIn, framesOut atomic.Int64 }
	probeMu   sync.Mutex
	probes    map[string]int64 // guarded by probeMu
}

type counts struct{ events, batches, sleeps, framesIn, framesOut int64 }

func newEngineHost(n *Node, spec Spec) (*engineHost, error) {
	if spec.Incarnation == 0 {
		spec.Incarnation = 1
	}
	if spec.Limits.ExitGrace <= 0 {
		spec.Limits.ExitGrace = time.Second
	}
	if spec.Limits.Handshake <= 0 {
		spec.Limits.Handshake = 30 * time.Second
	}
	m := &engineHost{
		node: n, spec: spec, log: spec.Logger, clock: real.New(),
		conns: make(map[engine.ConnID]*conn), frames: make(map[*engine.Buf]int),
		streams: make(map[string]*engine.Stream), probes: make(map[string]int64),
	}
	if m.log == nil {
		m.log = slog.New(slog.DiscardHandler)
	}
	m.in.wake = make(chan struct{}, 1)
	m.shakes.ctx, m.shakes.cancel = context.WithCancel(context.Background())
	m.jobs.init(m, spec.Limits.Workers)
	if m.seed = spec.Seed; m.seed == 0 {
		var b [8]byte
		rand.Read(b[:]) // never fails
		m.seed = binary.LittleEndian.Uint64(b[:])
	}
	m.share = shareOf(spec.Limits.Descriptors)
	disk, err := osdisk.Open(osdisk.Config{
		MaxOpen: m.share.files, Full: m.manyFiles,
		Dirs: spec.Volumes, AllowBroken: spec.AllowBroken, Volatile: spec.Volatile, Workers: spec.Limits.DiskWorkers,
		Complete: func(first *engine.DiskOp) { m.in.post(event{kind: evDisk, op: first}) },
	})
	if err != nil {
		return nil, err
	}
	m.disk, m.appends = disk, disk.NewAppends()
	m.stall.takeOver = func() { m.run(func() {}) }
	for i, l := range spec.Listeners {
		bound, err := bind(l)
		if err != nil {
			m.closeListeners()
			disk.Close()
			return nil, fmt.Errorf("listener %d: cannot bind %s: %w", i, l.Addr, err)
		}
		m.listeners = append(m.listeners, bound)
	}
	m.edge = tcpnet.NewEdge(spec.Limits.Options)
	m.program = spec.Factory()
	return m, nil
}

func (m *engineHost) Node() engine.NodeID             { return m.spec.ID }
func (m *engineHost) Incarnation() engine.Incarnation { return m.spec.Incarnation }

func (m *engineHost) Now() clock.Instant {
	if !m.fresh {
		m.now, m.fresh = m.clock.Now(), true
	}
	return m.now
}

func (m *engineHost) WallMs() int64 { return m.clock.WallMs() }

func (m *engineHost) Stream(name string) *engine.Stream {
	s := m.streams[name]
	if s == nil {
		// With a fixed seed each node and each incarnation still has its own streams.
		s = engine.NewStream(m.seed, fmt.Sprintf("%d/%d/%s", m.spec.ID, m.spec.Incarnation, name))
		m.streams[name] = s
	}
	return s
}

// Secret implements engine.Secrets.
func (m *engineHost) Secret(b []byte) { _, _ = rand.Read(b) } // never fails, as its documentation says

func (m *engineHost) SetTimer(t *engine.Timer, at clock.Instant) { m.timers.set(t, at) }
func (m *engineHost) StopTimer(t *engine.Timer)                  { m.timers.stop(t) }

func (m *engineHost) Buf(n int) *engine.Buf { return m.edge.Pool.Get(n) }

func (m *engineHost) Release(b *engine.Buf) {
	m.disown(b)
	m.edge.Pool.Put(b)
}

// disown notes that the program no longer owns a buffer, which may have been a frame.
func (m *engineHost) disown(b *engine.Buf) {
	if size, ok := m.frames[b]; ok {
		delete(m.frames, b)
		m.edge.Budget.Released(size)
	}
}

func (m *engineHost) Observed() bool { return m.spec.Facts != nil }

func (m *engineHost) Emit(f engine.Fact) {
	if m.spec.Facts == nil {
		return
	}
	if lent, ok := f.(*engine.LentFact); ok {
		f = lent.Copy()
	}
	m.spec.Facts(m.spec.ID, f)
}

func (m *engineHost) Site(string) *engine.Site { return &engine.Site{} }

func (m *engineHost) Probe(name string) {
	m.probeMu.Lock()
	m.probes[name]++
	m.probeMu.Unlock()
}

var levels = [...]slog.Level{
	engine.Debug: slog.LevelDebug, engine.Info: slog.LevelInfo, engine.Warn: slog.LevelWarn, engine.Error: slog.LevelError,
}

func (m *engineHost) Logf(level engine.Level, format string, args ...any) {
	at := levels[max(engine.Debug, min(level, engine.Error))]
	if ctx := context.Background(); m.log.Enabled(ctx, at) {
		m.log.LogAttrs(ctx, at, fmt.Sprintf(format, args...), slog.Int("node", int(m.spec.ID)))
	}
}

func (m *engineHost) Exit(err error) {
	if !m.exited {
		m.exited, m.exitErr = true, err
	}
}
