package bubble

import (
	"context"
	"net"
	"strconv"

	"trial/engine"
)

// Machine is a node in the simulated network that runs clients or a service. Faults target it by name, as in "cut app |
// n1 for 5s".
//
// Each process of a Service gets its own Machine, which loses its network access when that process ends. A Machine from
// [Cluster.Machine] works whenever the node is up.
type Machine struct {
	n *node
	p *incarnation // nil for programs of the test function
}

// Name returns the name of the node, which is also its host name in the simulated network.
func (m *Machine) Name() string { return m.n.name }

// DialContext connects to a broker by its advertised address, or to a listener of another machine
// ("payments-1:8080", see Listen). Its signature is the one that clients expect (kgo.Dialer,
// kafka.Dialer.DialFunc, http.Transport.DialContext).
func (m *Machine) DialContext(ctx context.Context, network, to string) (net.Conn, error) {
	if !isTCP(network) {
		return nil, &net.OpError{Op: "dial", Net: network, Addr: addr(to), Err: net.UnknownNetworkError(network)}
	}
	if err := ctx.Err(); err != nil {
		return nil, dialError(network, to, cancelled(err))
	}
	c := newConn(m, m.n.c.withHostName(to), m.n.c.dials())
	if !m.n.d.box.ring(c) {
		return nil, dialError(network, to, refused(to, engine.ErrRefused))
	}
	select {
	case <-c.opened:
	case <-ctx.Done():
		_ = c.Close()
		return nil, dialError(network, to, cancelled(ctx.Err()))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.dialErr != nil {
		return nil, dialError(network, to, refused(to, c.dialErr))
	}
	return c.user(), nil
}

func isTCP(network string) bool {
	return network == "tcp" || network == "tcp4" || network == "tcp6"
}

// Dial is DialContext without a context, as in proxy.Dialer (sarama's
// Config.Net.Proxy).
func (m *Machine) Dial(network, to string) (net.Conn, error) {
	return m.DialContext(context.Background(), network, to)
}

// dialled sets the number and the local port of the connection.
func (c *Conn) dialled(num int) {
	c.num = num
	c.mu.Lock()
	c.local = addr(c.n.name + ":" + strconv.Itoa(40_000+num))
	c.mu.Unlock()
}
