package tcpnet

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"trial/engine"
)

// Options has the limits for the connections of a node. Zero fields get the defaults.
type Options struct {
	// FrameLimit is the largest frame of an accepted connection; 100 MiB as Kafka's
	// socket.request.max.bytes.
	FrameLimit int
	// ReadAhead is how many bytes of frames a reader may deliver beyond the request window; 256 KiB.
	ReadAhead int
	// OutputPerConn is how many bytes can be queued on an accepted connection before its reader
	// stops; 8 MiB.
	OutputPerConn int
	// OutputLimit is how many bytes can be queued on any connection before it is ended; 1 GiB.
	OutputLimit int
	// DialTimeout limits the setup of a connection; 10 s as Kafka's
	// socket.connection.setup.timeout.ms.
	DialTimeout time.Duration
	// CloseTimeout limits how long a closed connection continues to send queued frames; 30 s. Linger
	// limits how long it then waits for the peer to close; 2 s.
	CloseTimeout, Linger time.Duration
	// Budget limits the memory of the node.
	Budget BudgetLimits
	// Poison makes the use of a released buffer visible, for tests.
	Poison bool
}

func (o Options) withDefaults() Options {
	def := func(v *int, d int) {
		if *v <= 0 {
			*v = d
		}
	}
	def64 := func(v *int64, d int64) {
		if *v <= 0 {
			*v = d
		}
	}
	def(&o.FrameLimit, 100<<20)
	def(&o.ReadAhead, 256<<10)
	def(&o.OutputPerConn, 8<<20)
	def(&o.OutputLimit, 1<<30)
	def64((*int64)(&o.DialTimeout), int64(10*time.Second))
	def64((*int64)(&o.CloseTimeout), int64(30*time.Second))
	def64((*int64)(&o.Linger), int64(2*time.Second))
	def64(&o.Budget.Requests, 256<<20)
	def64(&o.Budget.Output, 256<<20)
	def64(&o.Budget.Appends, 256<<20)
	return o
}

// Edge is the common state of all connections of one node: limits, buffers, and the list of open
// connections. It is safe for concurrent use.
type Edge struct {
	Pool   *Pool
	Budget *Budget

	opt    Options
	ctx    context.Context // cancelled by Kill
	cancel context.CancelFunc
	tasks  sync.WaitGroup // all goroutines of all connections

	mu     sync.Mutex
	closed bool
	open   map[*Conn]struct{} // with a socket
}

// NewEdge returns an Edge without connections.
func NewEdge(opt Options) *Edge {
	opt = opt.withDefaults()
	e := &Edge{Pool: newPool(opt.Poison), Budget: newBudget(opt.Budget), opt: opt, open: make(map[*Conn]struct{})}
	e.ctx, e.cancel = context.WithCancel(context.Background())
	return e
}

// Prepare does a handshake on a new connection and returns the connection to use. After an error, nc is closed.
type Prepare func(ctx context.Context, nc net.Conn) (net.Conn, error)

// Dial connects in the background and calls done from another goroutine. prepare is called before; it may be nil. If it fails,
// done gets an error of package engine. After Kill, done may not be called.
func (e *Edge) Dial(addr string, prepare Prepare, done func(net.Conn, error)) {
	if !e.begin() {
		return
	}
	go func() {
		defer e.tasks.Done()
		nc, err := e.connect(addr, prepare)
		switch {
		case e.ctx.Err() != nil:
			if nc != nil {
				nc.Close()
			}
		case err != nil:
			done(nil, failure(err))
		default:
			done(nc, nil)
		}
	}()
}

func (e *Edge) connect(addr string, prepare Prepare) (net.Conn, error) {
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return nil, err
	}
	d := net.Dialer{Timeout: e.opt.DialTimeout}
	nc, err := d.DialContext(e.ctx, "tcp", addr)
	if err != nil || prepare == nil {
		return nc, err
	}
	ctx, cancel := context.WithTimeout(e.ctx, e.opt.DialTimeout)
	defer cancel()
	ready, err := prepare(ctx, nc)
	if err != nil {
		nc.Close()
		return nil, err
	}
	return ready, nil
}

// begin counts a goroutine that is about to start. It returns false after Kill.
func (e *Edge) begin() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return false
	}
	e.tasks.Add(1)
	return true
}

// attach adds an open connection. It returns false after Kill.
func (e *Edge) attach(c *Conn) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return false
	}
	e.open[c] = struct{}{}
	return true
}

func (e *Edge) detach(c *Conn) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.open, c)
}

// Sockets returns the number of open connections.
func (e *Edge) Sockets() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.open)
}

func (e *Edge) conns() []*Conn {
	e.mu.Lock()
	defer e.mu.Unlock()
	all := make([]*Conn, 0, len(e.open))
	for c := range e.open {
		all = append(all, c)
	}
	return all
}

// Truncating breaks every connection that still has to send a region of the file which ends after
// size.
func (e *Edge) Truncating(file engine.FileID, size int64) {
	for _, c := range e.conns() {
		if c.Holds(file, size) {
			c.Break(fmt.Errorf("%w (a region to be sent is truncated)", engine.ErrReset))
		}
	}
}

// idleGrace is how long Shutdown waits for peers to close their side after all frames have been sent.
// Many clients notice the end of an idle connection only when they use it again.
const idleGrace = 50 * time.Millisecond

// Shutdown closes every connection cleanly, waits at most grace until all queued frames have been
// sent, and then kills the remaining connections.
func (e *Edge) Shutdown(grace time.Duration) {
	for _, c := range e.conns() {
		c.Close()
	}
	sent := time.Now()
	for end := sent.Add(grace); time.Now().Before(end); time.Sleep(time.Millisecond) {
		open := e.conns()
		if slices.ContainsFunc(open, func(c *Conn) bool { return c.out.sending() }) {
			sent = time.Now()
		} else if len(open) == 0 || time.Since(sent) > idleGrace {
			break
		}
	}
	e.Kill()
}

// Kill ends every connection at once and returns when all goroutines have ended.
func (e *Edge) Kill() {
	e.mu.Lock()
	e.closed = true
	e.mu.Unlock()
	e.cancel()
	for _, c := range e.conns() {
		c.Abort()
	}
	e.tasks.Wait()
}
