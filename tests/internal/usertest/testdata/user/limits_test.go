package user

import (
	"context"
	"crypto/tls"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"trial/sim/simtest"
)

// TestAssertion makes the type assertion that MODE selects.
func TestAssertion(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "t"}}, Idle: true, Seeds: 1, ShrinkRuns: 1}, func(c *simtest.LiveCluster) {
		c.Service("store", 1, func(ctx context.Context, m *simtest.Machine) error {
			l, err := net.Listen("tcp", ":7000")
			c.Must(err)
			conn, err := net.Dial("tcp", "localhost:7000")
			c.Must(err)
			switch os.Getenv("MODE") {
			case "listener":
				_ = l.(*net.TCPListener)
			case "conn":
				_ = conn.(*net.TCPConn)
			case "method":
				_ = conn.(syscall.Conn)
			case "address":
				l, err = m.Listen("tcp", ":7001")
				c.Must(err)
				_ = l.Addr().(*net.TCPAddr)
			case "outside":
				toClose <- make(chan struct{})
				toClose <- nil // waits until the first one is closed
			case "tls":
				_ = conn.(*tls.Conn)
			case "unix":
				_ = l.(*net.UnixListener)
			case "flush":
				_ = conn.(interface{ Flush() })
			}
			<-ctx.Done()
			return nil
		})
		if os.Getenv("MODE") == "test" {
			conn, err := c.Dial("tcp", c.Addrs()[0])
			c.Must(err)
			_ = conn.(*net.TCPConn)
		}
		c.RunFor(time.Second)
	})
}

// toClose feeds a goroutine outside the simulation.
var toClose = make(chan chan struct{})

func init() {
	if os.Getenv("MODE") == "outside" {
		go func() {
			close(<-toClose)
		}()
	}
}
