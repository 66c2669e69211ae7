//go:build linux && (amd64 || arm64)

package engines

import (
	"trial/sim/guest"
	"trial/sim/program/supervisor"
)

// localConn is the simulator's own connection to a server on a node. It bypasses the simulated network, so network
// faults do not affect it.
type localConn struct {
	n        *node
	socket   supervisor.Peer // nil without a connection
	written  guest.Splitter
	response func(frame []byte) // runs as an event of the node
}

// Write implements supervisor.Conn.
func (c *localConn) Write(b []byte) {
	c.written.Split(b, guest.NoLimit, func(frame []byte) { c.n.post(func() { c.response(frame) }) })
}

// Unsent implements supervisor.Conn.
func (c *localConn) Unsent() int { return 0 }

// SetReading implements supervisor.Conn. The requests are few and small, so they need no flow control.
func (c *localConn) SetReading(bool) {}

// CloseWrite implements supervisor.Conn.
func (c *localConn) CloseWrite() {}

// Close implements supervisor.Conn.
func (c *localConn) Close(bool) { c.socket = nil }
