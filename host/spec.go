package host

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"time"

	"trial/engine"
	"trial/net/tcpnet"
)

// Spec is the configuration of a node.
type Spec struct {
	ID engine.NodeID
	// Factory creates the program each time the node starts.
	Factory func() engine.Program
	// Listeners are numbered from 0.
	Listeners []Listener
	// Encrypt does the TLS handshake of each connection that the program opens with Dial; nil: they are not encrypted.
	// host is the host in the address. Any goroutine may call it.
	Encrypt func(ctx context.Context, nc net.Conn, host string) (*tls.Conn, error)
	// Volumes are existing, writable directories that no other node uses.
	Volumes []string
	// AllowBroken accepts directories that cannot be used, as long as another one can. Their volumes
	// behave like failed disks.
	AllowBroken bool
	// Volatile reports that the volumes are removed at the end. They are not synced.
	Volatile bool
	// Incarnation is the number of this incarnation of the node; 1 if zero.
	Incarnation engine.Incarnation
	// Seed fixes the random streams, for tests; 0: a random seed.
	Seed uint64
	// Limits sets memory and time limits; zero fields use the defaults.
	Limits Limits
	// Logger gets the log lines of the program and of the host; nil drops them.
	Logger *slog.Logger
	// Facts receives the events that the program reports to checkers, on its event loop. If nil, they are dropped.
	Facts func(engine.NodeID, engine.Fact)
}

// Listener is an address to listen on.
type Listener struct {
	// Addr is "host:port". With port 0 it gets a free port; see Node.Addr.
	Addr string
	// Bound is an already bound listener to use instead of Addr. The node takes it over and closes
	// it. The system accepts connections before the program has called Listen.
	Bound net.Listener
	// TLS encrypts the connections of the listener; nil: they are not encrypted. For engine.Encryption it also encrypts
	// connections to other nodes.
	TLS TLS
	// Hold delays accepting connections: they wait in the kernel's backlog until this channel is closed. nil means no
	// delay.
	Hold <-chan struct{}
}

// TLS does the handshakes of a listener. If ctx ends, they end with an error. Any goroutine may call its methods.
type TLS interface {
	// Accept does the handshake with a client. If the client has a certificate, certified is true and name is the
	// client's name for the program.
	Accept(ctx context.Context, nc net.Conn) (conn *tls.Conn, name string, certified bool, err error)
	// Connect does the handshake with another node. host is the host in its address.
	Connect(ctx context.Context, nc net.Conn, host string) (*tls.Conn, error)
	// CheckConfigs returns an error if the listener could not continue with these configs of the program. It may read files.
	CheckConfigs(configs map[string]string) error
	// UseConfigs sets the configs of the program for later handshakes, and reports whether they change something. It must
	// not block.
	UseConfigs(configs map[string]string) (changed bool)
	// Reload reads the files of changed configs.
	Reload()
}

// Limits are the resource limits of a node.
type Limits struct {
	tcpnet.Options
	// DiskWorkers is the number of goroutines per volume; the default is 32.
	DiskWorkers int
	// Workers is the number of goroutines for offloaded jobs; the default is one per CPU.
	Workers int
	// Descriptors is the number of descriptors that the node may use for files and sockets. It is
	// the node's share of the limit of the process (ulimit -n). Zero: all of them.
	Descriptors int
	// Handshake limits the time for the TLS handshake of an accepted connection; the default is 30s.
	Handshake time.Duration
	// ExitGrace limits how long a node continues to send queued frames after a graceful shutdown; the default is 1s.
	ExitGrace time.Duration
}
