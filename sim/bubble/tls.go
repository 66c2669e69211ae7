package bubble

import (
	"crypto/tls"
	"sync"

	"trial/sim/internal/tlsend"
)

// tlsConn is a connection to a broker on which the client may speak TLS. The broker's side of TLS ends here, on the
// client's machine, and the simulated network carries the frames in plain text. So the handshake takes no virtual time.
type tlsConn struct {
	*Conn
	authority *tlsend.Authority

	lock    sync.Mutex     // guards the fields below; it is not held while Conn blocks
	decided bool           // the client has written its first bytes
	server  *tlsend.Server // nil: the client does not speak TLS
}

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
		if c.decided = true; tlsend.Begins(p) {
			c.server = c.authority.Accept(uint64(c.order))
		}
	}
	if c.server == nil {
		return nil, false, nil
	}
	if err := c.server.Err(); err != nil {
		return nil, true, c.fail("write", err)
	}
	plain = c.server.Decrypt(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.certificate = c.server.Client()
	return plain, true, nil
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
	if n, _ := c.server.Encrypt(plain).Read(p); n > 0 || c.server.Err() == nil {
		return n, nil
	}
	return 0, c.fail("read", c.server.Err())
}

// Close ends the connection, and a handshake that is not complete.
func (c *tlsConn) Close() error {
	c.lock.Lock()
	if c.server != nil {
		c.server.Close()
	}
	c.lock.Unlock()
	return c.Conn.Close()
}

// TLSConfig returns a TLS client configuration for the brokers. After the first call, every broker address accepts TLS
// on new connections. If user isn't empty, the configuration includes a client certificate with that name, which
// authenticates the client at TLSAddrs.
func (c *Cluster) TLSConfig(user string) *tls.Config {
	if c.authority.Load() == nil {
		c.authority.CompareAndSwap(nil, tlsend.NewAuthority(c.plan.Seed, append(c.plan.BrokerNames(), loopback)))
	}
	return c.authority.Load().Client(user)
}

// TLSAddrs returns the addresses at which brokers authenticate clients by their certificates instead of SASL. They exist
// if the plan has a user with the mechanism TLS.
func (c *Cluster) TLSAddrs() []string { return c.d.live.TLSAddrs() }
