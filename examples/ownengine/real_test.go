package ownengine

import (
	"context"
	"net"
	"testing"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/host"
	"trial/sim/linear"
	"trial/sim/trialrun"
)

// The same programs run on sockets and files: three servers, one of which is killed and
// restarted while a client works.
func TestTheStoreRunsOnSocketsAndFiles(t *testing.T) {
	var listeners []net.Listener
	var servers []string
	for range 3 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		listeners, servers = append(listeners, l), append(servers, l.Addr().String())
	}
	group := host.NewGroup()
	defer group.Kill()
	for i, l := range listeners {
		_, err := group.Start(host.Spec{
			ID: trialrun.ServerID(i), Factory: func() engine.Program { return NewServer(ServerConfig{Servers: servers, Self: i}) },
			Listeners: []host.Listener{{Bound: l}}, Volumes: []string{t.TempDir()},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	h := linear.NewKV()
	life := engine.Incarnation(0) // incarnation of the client: its values must be unique across restarts
	work := func(ops int) {
		t.Helper()
		life++
		cfg := ClientConfig{Servers: servers, Keys: 2, WritePercent: 50, Think: clock.Microsecond, Ops: ops, History: h}
		n, err := host.Start(host.Spec{
			ID: trialrun.ClientID(0), Incarnation: life, Factory: func() engine.Program { return NewClient(cfg) },
		})
		if err != nil {
			t.Fatal(err)
		}
		select {
		case <-n.Done():
			if err := n.Wait(); err != nil {
				t.Fatal(err)
			}
		case <-time.After(30 * time.Second):
			n.Kill()
			t.Fatal("the client got stuck")
		}
	}
	work(100)
	group.Node(trialrun.ServerID(1)).Kill()
	work(100)
	if _, err := group.Restart(trialrun.ServerID(1)); err != nil {
		t.Fatal(err)
	}
	group.Node(trialrun.ServerID(0)).Kill()
	work(100)
	if err := h.Check(); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := group.Stop(ctx); err != nil {
		t.Error(err)
	}
}
