package bubble

import (
	"bytes"
	"crypto/tls"
	"errors"
	"iter"
	"net"
	"sync"
	"time"
)

// tlsConn is a connection to a broker on which the client may speak TLS. The broker's side of TLS ends here, on the
// client's machine, and the simulated network carries the frames in plain text. So the handshake takes no virtual time.
type tlsConn struct {
	*Conn
	authority *authority

	lock      sync.Mutex // guards the fields below; it is not held while Conn blocks
	decided   bool       // the client has written its first bytes
	server    *tls.Conn  // nil: the client does not speak TLS
	wire      tlsWire
	handshake func() (struct{}, bool) // continues the handshake; nil after its end
	stop      func()
	failed    error
}

// tlsRecord is the first byte of a handshake. As the first byte of a Kafka frame it would mean more than 350 MB.
const tlsRecord = 0x16

// Write passes the client's bytes to the broker. With TLS it decrypts them first.
func (c *tlsConn) Write(p []byte) (int, error) {
	plain, encrypted, err := c.decrypt(p)
	if !encrypted {
		return c.Conn.Write(p)
	}
	if err == nil {
		_, err = c.Conn.Write(plain)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

func (c *tlsConn) decrypt(p []byte) (plain []byte, encrypted bool, err error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if !c.decided && len(p) > 0 {
		if c.decided = true; p[0] == tlsRecord {
			c.accept()
		}
	}
	if c.server == nil {
		return nil, false, nil
	}
	if c.failed != nil {
		return nil, true, c.fail("write", c.failed)
	}
	c.wire.in.Write(p)
	if c.handshake != nil {
		if _, waits := c.handshake(); waits {
			return nil, true, nil
		}
		c.handshake, c.wire.wait = nil, nil
	}
	var out bytes.Buffer
	if c.failed == nil {
		_, _ = out.ReadFrom(c.server) // it ends when the bytes are used up, or with the client's close_notify
	}
	return out.Bytes(), true, nil
}

// accept prepares the handshake. It is a coroutine, because crypto/tls can only wait for bytes by blocking.
func (c *tlsConn) accept() {
	c.server = tls.Server(&c.wire, c.authority.server())
	c.handshake, c.stop = iter.Pull(func(yield func(struct{}) bool) {
		c.wire.wait = func() bool { return yield(struct{}{}) }
		if c.failed = c.server.Handshake(); c.failed != nil {
			return
		}
		if peer := c.server.ConnectionState().PeerCertificates; len(peer) > 0 {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.certificate = peer[0].Subject.CommonName
		}
	})
}

// Read returns the broker's bytes. With TLS it encrypts them first.
func (c *tlsConn) Read(p []byte) (int, error) {
	if n, err := c.encrypt(nil, p); n > 0 || err != nil {
		return n, err
	}
	n, err := c.Conn.Read(p)
	if n == 0 {
		return 0, err
	}
	return c.encrypt(p[:n], p)
}

// encrypt adds plain text to the bytes for the client, and moves as many of these as fit to p.
func (c *tlsConn) encrypt(plain, p []byte) (int, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.server == nil {
		return len(plain), nil
	}
	if len(plain) > 0 && c.failed == nil {
		_, c.failed = c.server.Write(plain)
	}
	if n, _ := c.wire.out.Read(p); n > 0 || c.failed == nil {
		return n, nil
	}
	return 0, c.fail("read", c.failed)
}

// Close ends the connection, and a handshake that is not complete.
func (c *tlsConn) Close() error {
	c.lock.Lock()
	if c.stop != nil {
		c.stop()
	}
	c.lock.Unlock()
	return c.Conn.Close()
}

// tlsWire has the encrypted bytes from the client and for it.
type tlsWire struct {
	in, out bytes.Buffer
	wait    func() bool // for more bytes, during the handshake; false if none will come
}

func (w *tlsWire) Read(p []byte) (int, error) {
	for w.in.Len() == 0 {
		if w.wait == nil {
			return 0, usedUp{}
		}
		if !w.wait() {
			return 0, errors.New("the client has closed the connection")
		}
	}
	return w.in.Read(p)
}

func (w *tlsWire) Write(p []byte) (int, error)    { return w.out.Write(p) }
func (*tlsWire) Close() error                     { return nil }
func (*tlsWire) LocalAddr() net.Addr              { return addr("broker") }
func (*tlsWire) RemoteAddr() net.Addr             { return addr("client") }
func (*tlsWire) SetDeadline(time.Time) error      { return nil }
func (*tlsWire) SetReadDeadline(time.Time) error  { return nil }
func (*tlsWire) SetWriteDeadline(time.Time) error { return nil }

// usedUp says that there are no bytes now. crypto/tls continues to read after a temporary error.
type usedUp struct{}

func (usedUp) Error() string   { return "no bytes" }
func (usedUp) Timeout() bool   { return true }
func (usedUp) Temporary() bool { return true }
