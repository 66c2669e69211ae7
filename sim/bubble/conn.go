package bubble

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"trial/sim/linux/clientlink"
)

// sendBuffer is the number of bytes that a client can write before the broker has read
// them. After that, Write blocks.
const sendBuffer = 1 << 20

// receiveBuffer is the limit of received bytes that the client has not read. When it is
// reached, the client node stops reading from the network, so the broker's send window
// fills up. It reads again when half of the buffer is free.
const receiveBuffer = 1 << 20

// maxFrame limits the length of a frame; a longer frame ends the connection at the client.
// The limit is larger than any request that a broker can be configured to read. It is
// smaller than the length that results when the text of another protocol is read as a
// Kafka frame. Brokers have their own limit, socket.request.max.bytes.
const maxFrame = 1 << 30

// Conn is a client's end of a connection to a simulated broker or to another client node. It behaves like a TCP
// connection: partial reads, deadlines, blocking writes, ECONNRESET when the broker is
// killed, and EOF when the broker closes the connection.
type Conn struct {
	n             *node
	p             *incarnation // that uses it; nil for the test function
	to            string
	local, remote addr
	order         int // order of the dial calls

	// Used only by the driver.
	num   int              // order in which the driver processed the dials
	link  *clientlink.Link // nil before the dial
	seen  bool             // established, and the observer does not know its end
	over  bool             // has ended; the client may not have noticed
	spoke bool             // has sent a frame
	rung  bool             // in the driver's box already; guarded by the box

	// Of a connection between client nodes.
	stream   bool      // set before the dial has succeeded
	listener *listener // that accepts it

	mu     sync.Mutex
	change sync.Cond

	opened  chan struct{} // closed when the dial has succeeded or failed
	dialErr error

	certificate string // the name with which the client has authenticated in TLS

	in    []byte
	stuck bool  // in is full, so the node does not read
	eof   bool  // the peer has closed
	gone  error // the connection has broken
	late  bool  // data was written after eof
	ended bool  // Close was called

	readEnded, writeEnded bool // one direction has ended, see streamConn.CloseWrite

	splitter clientlink.Splitter
	frames   []clientlink.Message // complete frames or segments for the driver
	pending  int                  // bytes in frames
	unsent   int                  // bytes that the driver has sent and the peer has not read
	wantDial bool
	wantEnd  bool

	readBy, writeBy deadline
}

// deadline is a time at which blocked calls return.
type deadline struct {
	at    time.Time
	timer *time.Timer
	// world is at in the time of the world, which can be ahead, see driver.skip. late means that it has passed.
	world time.Duration
	late  bool
}

func newConn(m *Machine, to string, order int) *Conn {
	c := &Conn{n: m.n, p: m.p, to: to, order: order, wantDial: true, opened: make(chan struct{}), remote: addr(to), local: addr(m.n.name + ":0")}
	c.change.L = &c.mu
	return c
}

// Read reads data from the peer.
func (c *Conn) Read(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		switch {
		case c.ended:
			return 0, c.fail("read", net.ErrClosed)
		case c.readBy.passed():
			return 0, c.fail("read", os.ErrDeadlineExceeded)
		case len(p) == 0:
			return 0, nil
		case len(c.in) > 0:
			n := copy(p, c.in)
			c.in = c.in[n:]
			if len(c.in) == 0 {
				c.in = nil
			}
			if c.stuck && len(c.in) <= receiveBuffer/2 {
				c.n.d.box.ring(c)
			}
			return n, nil
		case c.gone != nil:
			return 0, c.fail("read", c.gone)
		case c.eof, c.readEnded:
			return 0, io.EOF
		}
		c.change.Wait()
	}
}

// Write splits p into frames, if the peer is a broker. Complete frames are sent at the current virtual
// time. Write blocks while the send buffer is full.
func (c *Conn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	written := 0
	for {
		switch {
		case c.ended:
			return written, c.fail("write", net.ErrClosed)
		case c.writeBy.passed():
			return written, c.fail("write", os.ErrDeadlineExceeded)
		case c.gone != nil:
			return written, c.fail("write", c.gone)
		case c.eof && c.late, c.writeEnded:
			return written, c.fail("write", syscall.EPIPE)
		case len(p) == 0:
			return written, nil
		case c.eof: // a real operating system accepts the data, and the peer responds with a reset
			c.late = true
			return written + len(p), nil
		case c.pending+c.unsent < sendBuffer:
			n := c.cut(p)
			p, written = p[n:], written+n
			continue
		}
		c.change.Wait()
	}
}

// cut adds bytes to the current frame, up to its end, and returns their number.
func (c *Conn) cut(p []byte) int {
	if c.stream {
		if c.p != nil && c.listener == nil {
			c.p.noteCall()
		}
		return c.segment(p)
	}
	n, frame, ok := c.splitter.Cut(p, maxFrame)
	if !ok {
		c.breaks(syscall.ECONNRESET)
		c.wantEnd = true
		c.n.d.box.ring(c)
	} else if frame != nil {
		c.frames = append(c.frames, clientlink.Message{Data: frame})
		c.pending += 4 + len(frame)
		c.n.d.box.ring(c)
	}
	return n
}

// dropWritten forgets what the client has written, because the peer is gone.
func (c *Conn) dropWritten() {
	c.frames, c.splitter, c.pending, c.unsent = nil, clientlink.Splitter{}, 0, 0
}

// breaks reports a broken connection to the client.
func (c *Conn) breaks(err error) {
	if c.gone == nil && !c.eof {
		c.gone = err
	}
	c.dropWritten()
	c.change.Broadcast()
}

// Close ends the connection after all written data has been sent.
func (c *Conn) Close() error {
	c.n.d.standIns.recall()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return c.fail("close", net.ErrClosed)
	}
	c.ended, c.wantEnd = true, true
	c.in, c.splitter = nil, clientlink.Splitter{}
	c.readBy.stop()
	c.writeBy.stop()
	c.change.Broadcast()
	c.n.d.box.ring(c)
	return nil
}

func (c *Conn) closed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended
}

// LocalAddr returns the name of the client node, with a port that is unique per
// connection.
func (c *Conn) LocalAddr() net.Addr { return c.local }

// RemoteAddr returns the peer's address as it was dialled; on an accepted connection, that of the client.
func (c *Conn) RemoteAddr() net.Addr { return c.remote }

// SetDeadline sets both deadlines.
func (c *Conn) SetDeadline(t time.Time) error {
	return c.set("set", t, &c.readBy, &c.writeBy)
}

// SetReadDeadline sets the time at which a blocked Read fails with os.ErrDeadlineExceeded.
func (c *Conn) SetReadDeadline(t time.Time) error { return c.set("set", t, &c.readBy) }

// SetWriteDeadline sets the same for Write.
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.set("set", t, &c.writeBy) }

func (c *Conn) set(op string, t time.Time, which ...*deadline) error {
	c.n.d.standIns.recall() // clients interrupt a request in this way
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return c.fail(op, net.ErrClosed)
	}
	for _, d := range which {
		d.set(t, c.wakeAll)
		d.world = c.n.d.since() + time.Until(t)
	}
	c.change.Broadcast()
	return nil
}

func (c *Conn) wakeAll() {
	c.n.d.standIns.recall()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.change.Broadcast()
}

func (d *deadline) set(t time.Time, wake func()) {
	d.stop()
	d.at, d.late = t, false
	if left := time.Until(t); !t.IsZero() && left > 0 {
		d.timer = time.AfterFunc(left, wake)
	}
}

func (d *deadline) stop() {
	if d.timer != nil {
		d.timer.Stop()
		d.timer = nil
	}
}

func (d *deadline) passed() bool { return !d.at.IsZero() && (d.late || !time.Now().Before(d.at)) }

// untilDeadline returns the time until the next deadline in the time of the world.
func (c *Conn) untilDeadline(now time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := longestSkip
	for _, d := range []*deadline{&c.readBy, &c.writeBy} {
		if !d.at.IsZero() && !d.passed() {
			next = min(next, d.world-now)
		}
	}
	return next
}

// expire makes blocked calls return whose deadline has passed in the time of the world. It returns false if there
// is none.
func (c *Conn) expire(now time.Duration) (any bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range []*deadline{&c.readBy, &c.writeBy} {
		if !d.at.IsZero() && !d.passed() && d.world <= now {
			d.late, any = true, true
		}
	}
	if any {
		c.change.Broadcast()
	}
	return any
}

var _ net.Conn = (*Conn)(nil)
