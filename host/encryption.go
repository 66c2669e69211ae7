package host

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"trial/engine"
	"trial/net/tcpnet"
)

// encrypted is a connection after its handshake.
type encrypted struct {
	*tls.Conn
	name      string // of an accepted connection's client
	certified bool
}

// Close closes the socket at once. tls.Conn.Close could wait until the peer reads.
func (c *encrypted) Close() error { return c.NetConn().Close() }

// CloseWrite implements the interface that tcpnet uses for a clean end. Peers that do not know the message of TLS notice the
// end of the stream.
func (c *encrypted) CloseWrite() error {
	err := c.Conn.CloseWrite()
	if half, ok := c.NetConn().(interface{ CloseWrite() error }); ok && err == nil {
		err = half.CloseWrite()
	}
	return err
}

// handshakes are those in progress.
type handshakes struct {
	ctx    context.Context // ends with the listeners
	cancel context.CancelFunc
	open   atomic.Int32
	failed sync.Map // last error by address, of connections to other nodes
}

// startHandshake encrypts an accepted connection in a separate goroutine, and then passes it to the event loop. A client that
// sends nothing delays nobody.
func (m *engineHost) startHandshake(t TLS, l *listener, id engine.ListenerID, nc net.Conn) {
	m.shakes.open.Add(1)
	m.edgeTasks.Go(func() {
		defer m.shakes.open.Add(-1)
		ctx, cancel := context.WithTimeout(m.shakes.ctx, m.spec.Limits.Handshake)
		defer cancel()
		conn, name, certified, err := t.Accept(ctx, nc)
		if err != nil {
			nc.Close()
			m.logHandshake(l, nc, err)
			return
		}
		m.postAccepted(id, &encrypted{conn, name, certified})
	})
}

// logHandshake logs why a client was rejected. Many load balancers connect and close at once, to see whether the port is
// open.
func (m *engineHost) logHandshake(l *listener, nc net.Conn, err error) {
	var other tls.RecordHeaderError
	switch {
	case m.shakes.ctx.Err() != nil || errors.Is(err, io.EOF):
		return
	case errors.As(err, &other):
		err = errors.New("the client does not use TLS, which this listener needs: set its security.protocol to SSL or SASL_SSL")
	}
	m.log.Info("TLS handshake failed", "node", m.spec.ID, "listener", l.addr, "client", nc.RemoteAddr().String(), "error", err)
}

var errNoTLS = errors.New("this node has no TLS configs for the connection")

// DialEncrypted implements engine.Encryption.
func (m *engineHost) DialEncrypted(addr string, l engine.ListenerID, h engine.ConnHandler) engine.ConnID {
	return m.dial(addr, m.handshakeWith(addr, func(ctx context.Context, nc net.Conn, host string) (*tls.Conn, error) {
		t := m.spec.Listeners[l].TLS
		if t == nil {
			return nil, errNoTLS
		}
		return t.Connect(ctx, nc, host)
	}), h)
}

// handshakeWith returns the function that encrypts a new connection to an address.
func (m *engineHost) handshakeWith(addr string, connect func(context.Context, net.Conn, string) (*tls.Conn, error)) tcpnet.Prepare {
	return func(ctx context.Context, nc net.Conn) (net.Conn, error) {
		host, _, err := net.SplitHostPort(addr)
		if err != nil {
			return nil, err
		}
		conn, err := connect(ctx, nc, host)
		if err != nil {
			m.logConnect(addr, err)
			return nil, err
		}
		m.shakes.failed.Delete(addr)
		return &encrypted{Conn: conn}, nil
	}
}

// logConnect logs why another node was rejected, once for repeated errors.
func (m *engineHost) logConnect(addr string, err error) {
	if last, _ := m.shakes.failed.Swap(addr, err.Error()); last != err.Error() && m.shakes.ctx.Err() == nil {
		m.log.Warn("cannot connect to another node with TLS", "node", m.spec.ID, "address", addr, "error", err)
	}
}

// Certified implements engine.Encryption.
func (m *engineHost) Certified(id engine.ConnID) (name string, ok bool) {
	if c := m.conn(id); c != nil && c.client != nil {
		return c.client.name, c.client.certified
	}
	return "", false
}

// CheckTLS implements engine.Encryption.
func (m *engineHost) CheckTLS(configs map[string]string, done func(error)) {
	var err error
	check := func() {
		for _, l := range m.spec.Listeners {
			if l.TLS != nil && err == nil {
				err = l.TLS.CheckConfigs(configs)
			}
		}
	}
	m.Offload(&engine.Job{Run: check, Done: func() { done(err) }})
}

// UseTLS implements engine.Encryption. The files are read at once, because they may be gone when the next client connects.
func (m *engineHost) UseTLS(configs map[string]string) {
	for _, l := range m.spec.Listeners {
		if l.TLS != nil && l.TLS.UseConfigs(configs) {
			m.Offload(&engine.Job{Run: l.TLS.Reload, Done: func() {}})
		}
	}
}
