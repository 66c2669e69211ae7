package kafka

import (
	"maps"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/sim"
	"trial/sim/testhost"
)

// setBroker sets a config for all brokers at run time.
func (r *rawConn) setBroker(name, value string) {
	r.c.t.Helper()
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = append(req.Resources, alterReq(kmsg.ConfigResourceTypeBroker, "", alterOp{setConfig, name, value}))
	if got := r.call(req, 1).(*kmsg.IncrementalAlterConfigsResponse).Resources[0]; got.ErrorCode != 0 {
		r.c.t.Fatalf("%s=%s: code %d", name, value, got.ErrorCode)
	}
}

// A connection above max.connections is not rejected: it waits for a free slot. When the config
// is lowered, the least recently used connections are closed. (The controller in the node has
// the same limit for its own listener, and needs some connections.)
func TestConnectionsWaitAtMaxConnections(t *testing.T) {
	const most = 8
	c := single(t, "max.connections", "8")
	ask := kmsg.NewPtrApiVersionsRequest()
	var conns []*rawConn
	for range most {
		conns = append(conns, c.conn(1))
		conns[len(conns)-1].call(ask, 0)
	}
	end := func(r *rawConn) { r.c.h.Close(r.id) }
	late, later := c.conn(1), c.conn(1)
	late.send(ask)
	later.send(ask)
	c.Run(clock.Second)
	if len(late.frames) > 0 || late.closed != nil {
		t.Fatalf("one connection too many has %d answers, closed: %v", len(late.frames), late.closed)
	}
	end(conns[1])
	late.receive(ask, clock.Second)
	if len(later.frames) > 0 {
		t.Error("one place was given twice")
	}
	end(later)
	c.Run(clock.Second)

	last := conns[most-1]
	last.setBroker("max.connections", "6")
	c.Run(clock.Second)
	if conns[0].closed == nil || conns[2].closed == nil || conns[3].closed != nil || late.closed != nil {
		t.Error("other connections were closed than those that were used longest ago")
	}
	later = c.conn(1)
	later.send(ask)
	last.setBroker("max.connections", "7")
	later.receive(ask, clock.Second)
	if a := &c.broker(1).acceptors[clientListener]; a.open != 7 || len(a.waiting) != 0 {
		t.Errorf("%d connections are open, %d wait", a.open, len(a.waiting))
	}
}

// Connections are accepted at the rate of max.connection.creation.rate, after the first ones,
// which the windows of the quota allow at once.
func TestConnectionsAreAcceptedAtARate(t *testing.T) {
	c := single(t)
	c.conn(1).setBroker("max.connection.creation.rate", "2")
	c.Run(clock.Second)
	ask := kmsg.NewPtrApiVersionsRequest()
	conns := make([]*rawConn, 40)
	for i := range conns {
		conns[i] = c.conn(1)
		conns[i].send(ask)
	}
	answered := func() (n int) {
		for _, r := range conns {
			n += len(r.frames)
		}
		return n
	}
	c.Run(100 * clock.Millisecond)
	if n := answered(); n != 20 {
		t.Errorf("%d connections were accepted at once, want 2 a second in 10 seconds", n)
	}
	start := c.Now()
	c.Until("all are accepted", 30*clock.Second, func() bool { return answered() == len(conns) })
	if took := c.Now().Sub(start); took < 5*clock.Second {
		t.Errorf("the others were accepted within %s", took)
	}
}

// threeListeners starts a broker with the listeners A and B for clients, at ports 9094 and 9095. Brokers use the first one.
func threeListeners(t *testing.T, settings map[string]string) *cluster {
	c := &cluster{t: t, brokers: make([]*Broker, 1), config: func(cfg *Config) {
		cfg.More = []Listener{{Name: "A", Addr: "n1:9094"}, {Name: "B", Addr: "n1:9095"}}
		maps.Copy(cfg.Settings, settings)
	}}
	c.World = testhost.New(t, sim.Options{Nodes: []sim.NodeSpec{
		{ID: 1, Volumes: 1, Listeners: []string{"n1:9092", "n1:9093", "n1:9094", "n1:9095"}, Factory: func() engine.Program {
			c.brokers[0] = New(c.configOf(1))
			return c.brokers[0]
		}},
		{ID: 101, Factory: func() engine.Program { return c.client }},
	}})
	c.client = &caller{t: t, w: c.World}
	c.Start(1)
	c.Start(101)
	c.Run(0)
	c.up()
	return c
}

// open opens n connections that each send a request.
func (c *cluster) open(addr string, n int) (conns []*rawConn) {
	for range n {
		conns = append(conns, c.client.dial(addr))
		conns[len(conns)-1].send(kmsg.NewPtrApiVersionsRequest())
	}
	c.Run(100 * clock.Millisecond)
	return conns
}

// served counts the connections that have a response and are open.
func served(conns []*rawConn) (n int) {
	for _, r := range conns {
		if len(r.frames) > 0 && r.closed == nil {
			n++
		}
	}
	return n
}

// max.connections counts all listeners together. Other brokers always get a connection, and a client loses one.
func TestListenersShareTheConnectionsOfTheBroker(t *testing.T) {
	c := threeListeners(t, map[string]string{"max.connections": "8", "listener.name.a.max.connections": "2"})
	a, b := c.open("n1:9094", 3), c.open("n1:9095", 7)
	if served(a) != 2 || served(b) != 6 {
		t.Fatalf("A has %d connections and B %d, want 2 and 6", served(a), served(b))
	}
	c.client.h.Close(a[2].id)
	c.client.h.Close(a[1].id)
	if c.Run(clock.Second); served(b) != 7 {
		t.Errorf("B has %d connections after A has lost one, want 7", served(b))
	}
	if own := c.open("n1:9092", 1); served(own) != 1 || a[0].closed == nil || served(b) != 7 {
		t.Errorf("a broker has %d connections, B %d; the oldest one was closed: %v", served(own), served(b), a[0].closed)
	}
}

func TestListenersShareTheRateOfTheBroker(t *testing.T) {
	c := threeListeners(t, nil)
	own := c.conn(1)
	own.setBroker("max.connection.creation.rate", "3")
	own.setBroker("listener.name.a.max.connection.creation.rate", "1")
	c.Run(clock.Second)
	// The windows allow ten seconds' worth at once. The first connection that waits at A counts, too.
	if a, b, brokers := served(c.open("n1:9094", 15)), served(c.open("n1:9095", 25)), served(c.open("n1:9092", 25)); a != 10 || b != 19 || brokers != 25 {
		t.Errorf("A has accepted %d connections, B %d, and the listener for brokers %d; want 10, 19 and 25", a, b, brokers)
	}
}

func TestListenersShareTheConnectionsOfAHost(t *testing.T) {
	c := threeListeners(t, map[string]string{"max.connections.per.ip": "8"})
	if a, b := served(c.open("n1:9094", 5)), served(c.open("n1:9095", 5)); a != 5 || b != 3 {
		t.Errorf("A has %d connections and B %d, want 5 and 3", a, b)
	}
}
