package tcpnet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"

	"trial/engine"
)

// frameReader is the receiving half of a connection.
type frameReader struct {
	conn *Conn

	mu        sync.Mutex
	cond      *sync.Cond
	window    int  // request window; not used if dialed
	pending   int  // frames that were delivered and have no response yet
	readAhead int  // bytes that were delivered and not taken by the program yet
	waiting   bool // the reader waits for a change of the fields above

	// Only the reader uses the following fields.
	socket socketReader
	buf    []byte // the part of the stream that was read and not split into frames yet: buf[start:end]
	start  int
	end    int
	frames []*engine.Buf // split and not delivered yet
	bytes  int
}

const (
	prefixBytes  = 4
	minReadBytes = 4 << 10
	maxReadBytes = 64 << 10
	// trustedBytes is how much of a frame is allocated before any of its bytes has arrived.
	trustedBytes = 2 << 20
	maxSplit     = 512    // frames delivered at once
	tlsHandshake = 0x1603 // first two bytes of a client that uses TLS
)

func (in *frameReader) init(c *Conn, window int) {
	in.conn, in.socket.conn, in.window = c, c, window
	in.cond = sync.NewCond(&in.mu)
}

// update counts responses and taken bytes, and wakes the reader.
func (in *frameReader) update(answered, taken int) {
	in.mu.Lock()
	in.pending = max(0, in.pending-answered)
	in.readAhead -= taken
	// Wake the reader only when half of the read-ahead is free. Otherwise a client that sends many
	// requests at once would cost a goroutine switch for each frame.
	if in.waiting && (in.pending == 0 || in.pending < in.window || in.readAhead <= in.conn.edge.opt.ReadAhead/2) {
		in.cond.Signal()
	}
	in.mu.Unlock()
}

func (in *frameReader) setWindow(n int) {
	in.mu.Lock()
	in.window = max(1, n)
	in.cond.Signal()
	in.mu.Unlock()
}

func (in *frameReader) wake() {
	in.mu.Lock()
	in.cond.Signal()
	in.mu.Unlock()
}

// room reports whether a frame of size bytes can be delivered. Called with mu held.
func (in *frameReader) room(size int) bool {
	c := in.conn
	if c.stopped.Load() {
		return true
	}
	if c.queued.Load() > int64(c.edge.opt.OutputPerConn) {
		return false
	}
	return in.pending+len(in.frames) < in.window || in.readAhead+in.bytes+size <= c.edge.opt.ReadAhead
}

// admit waits until a frame of size bytes can be delivered. It returns false when the connection
// has ended.
func (in *frameReader) admit(size int) bool {
	c := in.conn
	if c.dialed {
		return !c.stopped.Load()
	}
	in.mu.Lock()
	if !in.room(size) {
		in.mu.Unlock()
		in.deliver()
		in.mu.Lock()
		in.waiting = true
		for !in.room(size) {
			in.cond.Wait()
		}
		in.waiting = false
	}
	in.mu.Unlock()
	if c.edge.Budget.over(size) {
		in.deliver()
		c.edge.Budget.wait(size, c.stopped.Load)
	}
	return !c.stopped.Load()
}

// deliver delivers all split frames.
func (in *frameReader) deliver() {
	if len(in.frames) == 0 {
		return
	}
	if !in.conn.dialed {
		in.mu.Lock()
		in.pending += len(in.frames)
		in.readAhead += in.bytes
		in.mu.Unlock()
	}
	in.conn.sink.Frames(in.frames)
	clear(in.frames)
	in.frames, in.bytes = in.frames[:0], 0
}

// read is the main loop of the reader.
func (in *frameReader) read() {
	c := in.conn
	defer c.edge.tasks.Done()
	defer c.out.readerEnded()
	in.buf = make([]byte, minReadBytes)
	for {
		err := in.split()
		in.deliver()
		if err == nil {
			err = in.fill()
		}
		if err != nil && !c.stopped.Load() {
			c.ended(err)
			return
		}
		if c.stopped.Load() {
			in.drain()
			return
		}
	}
}

// fill reads more of the stream into buf. It grows buf as long as the peer fills it.
func (in *frameReader) fill() error {
	if in.end == len(in.buf) && in.start == 0 && len(in.buf) < maxReadBytes {
		in.buf = append(in.buf, make([]byte, len(in.buf))...)
	}
	if in.start > 0 {
		in.end = copy(in.buf, in.buf[in.start:in.end])
		in.start = 0
	}
	n, err := in.socket.Read(in.buf[in.end:])
	if n > 0 {
		full := in.end+n == len(in.buf)
		in.end += n
		if full && len(in.buf) < maxReadBytes {
			in.buf = append(in.buf, make([]byte, len(in.buf))...)
		}
		return nil
	}
	if err == nil {
		err = io.ErrNoProgress
	}
	return err
}

// split takes complete frames out of buf. A frame that is larger than buf is read completely.
func (in *frameReader) split() error {
	for in.end-in.start >= prefixBytes {
		size := int(int32(binary.BigEndian.Uint32(in.buf[in.start:])))
		if limit := in.conn.edge.opt.FrameLimit; size < 0 || size > limit && !in.conn.dialed { // responses have no limit (NetworkClient)
			if size>>16 == tlsHandshake {
				return fmt.Errorf("%w: the client uses TLS, and this listener does not", engine.ErrFrameSize)
			}
			return fmt.Errorf("%w (%d bytes, the limit is %d)", engine.ErrFrameSize, size, limit)
		}
		have := in.end - in.start - prefixBytes
		if have < size && prefixBytes+size <= len(in.buf) {
			return nil // the rest fits into buf
		}
		if !in.admit(size) {
			return errStopped
		}
		b, err := in.frame(size, min(have, size))
		if err != nil {
			return err
		}
		in.frames, in.bytes = append(in.frames, b), in.bytes+size
		if len(in.frames) == maxSplit {
			in.deliver()
		}
	}
	if in.start == in.end {
		in.start, in.end = 0, 0
	}
	return nil
}

var errStopped = errors.New("connection is over")

// frame returns the next frame in a buffer. have of its bytes are in buf.
func (in *frameReader) frame(size, have int) (*engine.Buf, error) {
	c := in.conn
	b := c.edge.Pool.Get(min(size, trustedBytes))
	from := in.start + prefixBytes
	b.B = append(b.B, in.buf[from:from+have]...)
	in.start = from + have
	c.edge.Budget.requests.add(int64(size))
	for have < size {
		if have == len(b.B) && have == cap(b.B) {
			b.B = append(b.B, make([]byte, min(size-have, have))...)[:have]
		}
		b.B = b.B[:min(size, cap(b.B))]
		n, err := io.ReadFull(&in.socket, b.B[have:])
		have += n
		if err != nil {
			c.edge.Pool.Put(b)
			c.edge.Budget.Released(size)
			return nil, err
		}
	}
	return b, nil
}

// drain reads and drops the data that the peer still sends to a closed connection, until the peer
// has closed it, too. Closing a socket with unread data would reset the connection, and the last
// frames could be lost.
func (in *frameReader) drain() {
	c := in.conn
	for _, b := range in.frames {
		c.edge.Budget.Released(len(b.B))
		c.edge.Pool.Put(b)
	}
	in.frames = nil
	for {
		if _, err := c.nc.Read(in.buf); err != nil {
			return
		}
	}
}
