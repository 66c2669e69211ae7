package supervisor

import (
	"errors"
	"net/netip"
	"syscall"
	"time"

	"trial/engine"
)

// Network connects a machine to others. It calls no Peer before its method has returned.
type Network interface {
	// Dial starts a connection. It returns nil if there is no route. It also gets the addresses of loopback at which the
	// machine itself does not listen.
	Dial(from, to netip.AddrPort, p Peer) Conn
	// Listen opens a port, or closes it if accept is nil. accept may return nil to refuse the connection.
	Listen(port uint16, accept func(c Conn, from netip.AddrPort) Peer)
}

// Conn is the sending side of a TCP connection.
type Conn interface {
	// Write takes all bytes. The caller limits them with Unsent.
	Write(b []byte)
	// Unsent returns the number of bytes that the other side has not read yet.
	Unsent() int
	// SetReading stops or continues the calls of Peer.Data.
	SetReading(on bool)
	CloseWrite()
	// Close ends the connection. With reset the other side gets ECONNRESET in place of the end of the data.
	Close(reset bool)
}

// Chatty is a Conn that may carry heartbeats and numbered requests. Its data is then neither news nor progress by itself: the
// caller reads it, and calls Machine.Stir and Machine.Progress.
type Chatty interface {
	Conn
	IsChatty() bool
}

// Peer is the receiving side of a TCP connection.
type Peer interface {
	// Opened is called when a Dial has succeeded.
	Opened()
	Data(b []byte)
	// Drained is called when Conn.Unsent has become smaller.
	Drained()
	// EOF is called when the other side writes no more.
	EOF()
	// Ended is the last call. The error is 0 if the other side has closed the connection.
	Ended(err syscall.Errno)
}

// ConnErrno returns the errno for Peer.Ended when a simulated connection ends with err; 0 for a normal close.
func ConnErrno(err error, opened bool) syscall.Errno {
	switch {
	case errors.Is(err, engine.ErrTimeout):
		return syscall.ETIMEDOUT
	case !opened:
		return syscall.ECONNREFUSED
	case errors.Is(err, engine.ErrClosed):
		return 0
	}
	return syscall.ECONNRESET
}

// Hairpin is a Network that also carries the connections of a machine to its own address, but not those to loopback.
type Hairpin interface {
	Network
	Hairpin()
}

// Router is a Network that tells what becomes of a datagram. The supervisor itself carries it to the other machine.
type Router interface {
	Network
	Path(to netip.Addr) Path
}

// Path is the state of the way to an address.
type Path struct {
	Known     bool // the address is a part of the simulation
	Out, Back bool // a packet gets there now; its answer gets back
	Latency   time.Duration
}

// Freezable is a Peer that is a socket of a machine.
type Freezable interface {
	Peer
	// OfFrozenProgram reports whether it belongs to a program from before Supervisor.Freeze, and not to a visitor.
	OfFrozenProgram() bool
}

// Prober is a Conn that faults can reach. Keepalive and TCP_USER_TIMEOUT never end another one.
type Prober interface {
	Conn
	Probe() Probe
}

// Probe is what would become of a packet of a connection that is sent now. The zero value is an acknowledgement, which the
// kernel of a paused or busy program sends, too.
type Probe struct {
	Silent   bool // no answer comes
	Reset    bool // the other side does not know the connection any more
	InFlight bool // data that was written has not reached the other machine yet
}
