package process

import (
	"context"
	"net"
)

// Network is a simulated network that the packages net and net/http use in a bubble; see UseNetwork. The goroutine that
// dials, listens or looks up a name calls the methods, so Current is its process.
//
// The edited standard library declares these methods again (sim/detruntime/_src/net).
type Network interface {
	// Dial makes a TCP connection for net.Dialer. If simulated is false, the dialler uses a real socket.
	Dial(ctx context.Context, network, address string) (c net.Conn, simulated bool, err error)
	// Listen opens a TCP port for net.ListenConfig. If simulated is false, the port is a real one.
	Listen(network, address string) (l net.Listener, simulated bool, err error)
	// Lookup returns the IP address of a simulated host, and nil for other names.
	Lookup(host string) net.IP
	// Host is the inverse of Lookup. It is empty for other addresses and for nil.
	Host(ip net.IP) string
	// Private returns the value that the calling process has for a key. The first call creates it.
	Private(key any, create func() any) any
}
