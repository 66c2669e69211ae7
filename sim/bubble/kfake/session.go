package kfake

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"syscall"

	"trial/internal/kafka/wire"
)

// session is a connection of a client. It passes requests to the control functions and to the broker, and sends
// the responses in the order of the requests.
type session struct {
	share          shareSession
	c              *Cluster
	node           int32
	client, broker net.Conn
	replies        chan *reply   // in the order of the requests
	sending        chan struct{} // capacity 1: full while a request is sent to the broker
	end            sync.Once
	ended          chan struct{}
	brokerEnded    chan struct{} // the broker sends no more responses

	mu      sync.Mutex
	waiting map[int32]*reply // at the broker, by correlation id
}

// reply is the place of a response in the order.
type reply struct {
	wire.Header
	frame  chan []byte // capacity 1
	faults *faulted    // for some parts of the request, or nil
	all    bool        // the request is about all topics
}

// pipeline is the number of requests that a connection accepts without a response.
const pipeline = 1000

// maxFrame is larger than any request that a broker can be configured to read.
const maxFrame = 1 << 30

func (c *Cluster) accept(node int32, l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go c.serve(node, conn)
	}
}

// serve handles a connection until one of its ends has closed it.
func (c *Cluster) serve(node int32, client net.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	broker, err := c.brokers.DialContext(ctx, "tcp", c.brokers.Addrs()[node])
	cancel()
	if err != nil {
		c.cfg.logger.Logf(LogLevelInfo, "broker %d is not available: %v", node, err)
		_ = client.Close()
		return
	}
	s := &session{c: c, node: node, client: client, broker: broker, replies: make(chan *reply, pipeline), sending: make(chan struct{}, 1), ended: make(chan struct{}), brokerEnded: make(chan struct{}), waiting: map[int32]*reply{}}
	go func() {
		defer s.close() // also if a control function ends the goroutine
		s.log(s.read())
	}()
	go func() {
		defer s.close()
		s.log(s.write())
	}()
	go func() {
		defer close(s.brokerEnded)
		s.log(s.receive())
	}()
	select {
	case <-s.ended:
	case <-c.closed:
		s.close()
	}
}

func (s *session) log(err error) {
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) && !errors.Is(err, syscall.EPIPE) {
		s.c.cfg.logger.Logf(LogLevelInfo, "connection of %v to broker %d: %v", s.client.RemoteAddr(), s.node, err)
	}
}

func (s *session) close() {
	s.end.Do(func() {
		close(s.ended)
		_ = s.client.Close()
		_ = s.broker.Close()
	})
}
