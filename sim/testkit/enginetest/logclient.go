package enginetest

import (
	"encoding/binary"

	"trial/clock"
	"trial/engine"
	"trial/internal/must"
)

// LogClient is a program that appends to the file of a LogServer, and reads random parts of it that
// must exist.
type LogClient struct {
	Addr  string
	Chunk int   // bytes of an append
	Until int64 // stop when the file has this length; 0: no limit
	Sync  int   // sync after that many appends; 0: never
	Reads int   // reads after each append
	// Keeps means that appended data survives even without a sync: the server never has a power
	// failure.
	Keeps bool
	// Alone means that no other client appends to this server's file or truncates it.
	Alone bool
	// Timeout ends a connection if a request gets no response in time; 0: no timeout.
	Timeout clock.Duration

	h         engine.Host
	conn      engine.ConnID
	retry     engine.Timer
	timeout   engine.Timer
	pick      *engine.Stream
	sinceSync int
	reads     int // reads before the next append

	// State of the file as far as the client knows.
	End, Acked, Synced int64
	// Counters.
	Refused, ReadBytes, Lost int64
}

// Boot dials the server.
func (c *LogClient) Boot(h engine.Host) {
	c.h = h
	c.pick = h.Stream("reads")
	c.retry.Fire = c.dial
	c.timeout.Fire = func() {
		c.h.Close(c.conn)
		c.Closed(c.conn, engine.ErrTimeout)
	}
	c.dial()
}

func (c *LogClient) dial() { c.conn = c.h.Dial(c.Addr, c) }

// Accept rejects connections: a client has no listener.
func (c *LogClient) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// Stop ends the process.
func (c *LogClient) Stop() { c.h.Exit(nil) }

// Opened queries the end of the file.
func (c *LogClient) Opened(engine.ConnID) { c.ask('E') }

// Closed dials again after a pause.
func (c *LogClient) Closed(engine.ConnID, error) {
	c.Lost++
	c.h.StopTimer(&c.timeout)
	c.h.SetTimer(&c.retry, c.h.Now().Add(50*clock.Millisecond))
}

// Done reports whether the file has the requested length, as far as the client knows.
func (c *LogClient) Done() bool { return c.Until > 0 && c.End >= c.Until }

func (c *LogClient) ask(kind byte) {
	b := c.h.Buf(32)
	b.B = append(b.B, kind)
	c.send(b)
}

func (c *LogClient) send(b *engine.Buf) {
	c.h.Send(c.conn, b)
	if c.Timeout > 0 {
		c.h.SetTimer(&c.timeout, c.h.Now().Add(c.Timeout))
	}
}

// Frame handles a response and sends the next request.
func (c *LogClient) Frame(_ engine.ConnID, b *engine.Buf) {
	must.Hold(len(b.B) >= 9, "log: an answer of %d bytes", len(b.B))
	kind, n := b.B[0], int64(binary.BigEndian.Uint64(b.B[1:]))
	switch kind {
	case 'e', 'x':
		c.learn(n)
	case 'a':
		c.sinceSync++
		c.reads = c.Reads
		c.Acked = max(c.Acked, n)
		c.End = n
	case 'f':
		c.Refused++
		c.learn(n)
		// An immediate retry would add too many events while the volume is full.
		c.h.Release(b)
		c.h.Close(c.conn)
		c.h.StopTimer(&c.timeout)
		c.h.SetTimer(&c.retry, c.h.Now().Add(50*clock.Millisecond))
		return
	case 's':
		c.Synced = max(c.Synced, n)
		c.sinceSync = 0
	case 'r':
		data := b.B[9:]
		good := IsPattern(data, n)
		must.Hold(good == len(data), "log: byte %d of the file came back wrong", n+int64(good))
		c.ReadBytes += int64(len(data))
	default:
		must.Fail("log: an answer of kind %q", kind)
	}
	c.h.Release(b)
	c.next()
}

// learn updates the end of the file from a response that does not follow an append.
func (c *LogClient) learn(end int64) {
	if c.Alone {
		must.Hold(end >= c.Synced, "log: synced up to %d, but the file ends at %d", c.Synced, end)
		must.Hold(!c.Keeps || end >= c.Acked, "log: acknowledged up to %d, but the file ends at %d", c.Acked, end)
		c.Acked = min(c.Acked, end)
	}
	c.End = end
}

func (c *LogClient) next() {
	switch {
	case c.reads > 0 && c.End > 0:
		c.reads--
		pos := c.pick.N(c.End)
		b := c.h.Buf(13)
		b.B = binary.BigEndian.AppendUint64(append(b.B, 'R'), uint64(pos))
		b.B = binary.BigEndian.AppendUint32(b.B, uint32(c.pick.Between(1, int64(4*c.Chunk))))
		c.send(b)
	case c.Sync > 0 && c.sinceSync >= c.Sync:
		c.ask('S')
	case !c.Done():
		b := c.h.Buf(9 + c.Chunk)
		b.B = binary.BigEndian.AppendUint64(append(b.B, 'A'), uint64(c.End))
		b.B = b.B[:9+c.Chunk]
		FillPattern(b.B[9:], c.End)
		c.send(b)
	default:
		c.h.StopTimer(&c.timeout)
	}
}
