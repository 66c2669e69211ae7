package host

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"trial/engine"
	"trial/internal/machine/freeport"
	"trial/sim/testkit/enginetest"
	"trial/sim/testkit/tlstest"
)

// mutual is a TLS with one certificate for servers and clients.
type mutual struct{ server, client *tls.Config }

func newMutual(t *testing.T) mutual {
	ca := tlstest.NewCA(t, "ca")
	own := ca.Issue(t, "node", []string{"localhost"}, nil)
	client := own.Client(ca)
	server := &tls.Config{ClientAuth: tls.VerifyClientCertIfGiven, ClientCAs: client.RootCAs, Certificates: []tls.Certificate{{Certificate: [][]byte{own.X509.Raw}, PrivateKey: own.Key}}}
	return mutual{server, client}
}

func (m mutual) Accept(ctx context.Context, nc net.Conn) (*tls.Conn, string, bool, error) {
	c := tls.Server(nc, m.server)
	if err := c.HandshakeContext(ctx); err != nil {
		return nil, "", false, err
	}
	var names []*x509.Certificate
	if names = c.ConnectionState().PeerCertificates; len(names) == 0 {
		return c, "", false, nil
	}
	return c, names[0].Subject.CommonName, true, nil
}

func (m mutual) Connect(ctx context.Context, nc net.Conn, _ string) (*tls.Conn, error) {
	c := tls.Client(nc, m.client)
	return c, c.HandshakeContext(ctx)
}

func (mutual) CheckConfigs(map[string]string) error { return nil }
func (mutual) UseConfigs(map[string]string) bool    { return false }
func (mutual) Reload()                              {}

// encrypting is a program whose host encrypts every connection.
type encrypting struct{ engine.Program }

type encryptingHost struct{ engine.Host }

func (p encrypting) Boot(h engine.Host) { p.Program.Boot(encryptingHost{h}) }

func (h encryptingHost) Dial(addr string, handler engine.ConnHandler) engine.ConnID {
	return h.Host.(engine.Encryption).DialEncrypted(addr, 0, handler)
}

// Programs do not notice the encryption.
func TestPassesTheSuiteOfProgramsWithTLS(t *testing.T) {
	m := newMutual(t)
	enginetest.Run(t, func(t *testing.T, spec enginetest.Spec) enginetest.Harness {
		h := newHarness(t, spec).(*harness)
		for _, s := range h.specs {
			inner := s.Factory
			s.Factory = func() engine.Program { return encrypting{inner()} }
			if len(s.Listeners) == 0 {
				s.Listeners = []Listener{{Addr: freeport.Addrs(t, 1)[0]}}
			}
			for i := range s.Listeners {
				s.Listeners[i].TLS = m
			}
		}
		return h
	})
}

// A client that sends nothing, or no TLS, delays nobody, and the node can end meanwhile.
func TestSilentAndPlainClientsDelayNobody(t *testing.T) {
	var names []string
	s := &funcProgram{window: 1}
	s.frame = func(c engine.ConnID, b *engine.Buf) {
		name, ok := s.h.(engine.Encryption).Certified(c)
		if ok {
			names = append(names, name)
		}
		s.h.Send(c, b)
	}
	m := newMutual(t)
	s.boot = func(h engine.Host) { h.Listen(0) }
	node := func(id engine.NodeID, limit time.Duration) *Node {
		spec := Spec{ID: id, Factory: func() engine.Program { return s }, Listeners: []Listener{{Addr: "127.0.0.1:0", TLS: m}}}
		spec.Limits.Handshake = limit
		return start(t, spec)
	}
	awaitEnd := func(c client) {
		t.Helper()
		for b := make([]byte, 64); ; {
			if _, err := c.Read(b); errors.Is(err, os.ErrDeadlineExceeded) {
				t.Error("the connection of a client without TLS stays open")
			} else if err == nil {
				continue
			}
			return
		}
	}
	awaitEnd(dial(t, node(2, 10*time.Millisecond).Addr(0)))
	n := node(1, time.Minute)
	dial(t, n.Addr(0)) // silent, and still open at the end
	plain := dial(t, n.Addr(0))
	plain.Write(framed("not TLS"))
	awaitEnd(plain)
	nc, err := tls.Dial("tcp", n.Addr(0), m.client)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	good := client{t, nc}
	good.Write(framed("x"))
	if got := good.read(5); string(got) != string(framed("x")) {
		t.Errorf("got %q", got)
	}
	n.Kill()
	if len(names) != 1 || names[0] != "node" {
		t.Errorf("names of clients: %q", names)
	}
}
