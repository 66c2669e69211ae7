package tlsend

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"net"
	"time"
)

// Begins reports whether the first bytes of a connection begin a handshake. As the first byte of a Kafka frame, this one would
// mean more than 350 MB.
func Begins(first []byte) bool { return len(first) > 0 && first[0] == 0x16 }

// Server is the brokers' side of one connection, with ssl.client.auth=requested. It never waits, and is not safe for concurrent use.
type Server struct {
	conn      *tls.Conn
	wire      wire
	handshake func() (struct{}, bool) // continues the handshake; nil after its end
	stop      func()
	client    string
	err       error
}

// Accept prepares a handshake. The number of the connection selects its random bytes.
func (a *Authority) Accept(number uint64) *Server {
	s := &Server{}
	s.conn = tls.Server(&s.wire, &tls.Config{
		Certificates: []tls.Certificate{a.brokers}, ClientCAs: a.pool, ClientAuth: tls.VerifyClientCertIfGiven, SessionTicketsDisabled: true,
		CurvePreferences: []tls.CurveID{tls.X25519, tls.CurveP256}, // ML-KEM does not use Rand
		//lint:ignore SA1019 each connection needs its own seeded source; the alternative is global and needs a testing.T
		Rand: seeded{rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, a.seed, number)))},
	})
	// The handshake is a coroutine, because crypto/tls can only wait for bytes by blocking.
	s.handshake, s.stop = iter.Pull(func(yield func(struct{}) bool) {
		s.wire.wait = func() bool { return yield(struct{}{}) }
		if s.err = s.conn.Handshake(); s.err == nil && len(s.conn.ConnectionState().PeerCertificates) > 0 {
			s.client = s.conn.ConnectionState().PeerCertificates[0].Subject.CommonName
		}
	})
	return s
}

// seeded is a source of random bytes. Go's libraries read a single byte at random, so such a read must not change it.
type seeded struct{ *rand.ChaCha8 }

// Read implements io.Reader.
func (s seeded) Read(p []byte) (int, error) {
	if len(p) == 1 {
		p[0] = 0
		return 1, nil
	}
	return s.ChaCha8.Read(p)
}

// Decrypt takes bytes of the client, and returns the plain text that is complete with them.
func (s *Server) Decrypt(p []byte) []byte {
	s.wire.in.Write(p)
	if s.handshake != nil {
		if _, waits := s.handshake(); waits {
			return nil
		}
		s.handshake, s.wire.wait = nil, nil
	}
	var out bytes.Buffer
	if s.err == nil {
		_, _ = out.ReadFrom(s.conn) // it ends when the bytes are used up, or with the client's close_notify
	}
	return out.Bytes()
}

// Encrypt adds plain text, which may be empty, to the bytes for the client. The caller reads these from the result.
func (s *Server) Encrypt(plain []byte) *bytes.Buffer {
	if len(plain) > 0 && s.err == nil {
		_, s.err = s.conn.Write(plain)
	}
	return &s.wire.out
}

// Client returns the name in the client's certificate, or "".
func (s *Server) Client() string { return s.client }

// Err returns why the connection has failed, or nil.
func (s *Server) Err() error { return s.err }

// Close ends a handshake that is not complete.
func (s *Server) Close() { s.stop() }

// wire has the encrypted bytes from the client and for it.
type wire struct {
	net.Conn // only for its other methods, which are not called
	in, out  bytes.Buffer
	wait     func() bool // for more bytes, during the handshake; false if none will come
}

// Read implements net.Conn.
func (w *wire) Read(p []byte) (int, error) {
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

// Write implements net.Conn.
func (w *wire) Write(p []byte) (int, error) { return w.out.Write(p) }

// SetWriteDeadline implements net.Conn.
func (*wire) SetWriteDeadline(time.Time) error { return nil }

// usedUp says that there are no bytes now. crypto/tls continues to read after a temporary error.
type usedUp struct{}

func (usedUp) Error() string { return "no bytes" }

// Timeout implements net.Error.
func (usedUp) Timeout() bool { return true }

// Temporary implements net.Error.
func (usedUp) Temporary() bool { return true }
