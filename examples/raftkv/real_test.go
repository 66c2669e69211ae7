package raftkv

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

// The same programs run on sockets and files: three servers, which are killed and
// restarted one after the other while a client works. One server is down for so long
// that it needs a snapshot.
func TestTheStoreRunsOnSocketsAndFiles(t *testing.T) {
	t.Parallel()
	var listeners [][2]net.Listener
	var servers, peers []string
	for range 3 {
		var pair [2]net.Listener
		for i := range pair {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			pair[i] = l
		}
		listeners = append(listeners, pair)
		servers, peers = append(servers, pair[ForClients].Addr().String()), append(peers, pair[ForPeers].Addr().String())
	}
	group := host.NewGroup()
	defer group.Kill()
	var running [3]*Server // current program of each server
	for i, l := range listeners {
		cfg := ServerConfig{Peers: peers, Self: i, SnapshotEvery: 30, Keep: 5, Sessions: 10}
		_, err := group.Start(host.Spec{
			ID: trialrun.ServerID(i),
			Factory: func() engine.Program {
				running[i] = NewServer(cfg)
				return running[i]
			},
			Listeners: []host.Listener{{Bound: l[0]}, {Bound: l[1]}}, Volumes: []string{t.TempDir()},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	h := linear.NewKV()
	life := engine.Incarnation(0) // incarnation of the client: its values must be unique across restarts
	work := func(requests int) {
		t.Helper()
		life++
		cfg := ClientConfig{Servers: servers, Keys: 2, WritePercent: 70, Think: clock.Microsecond, Requests: requests, History: h}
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
	restart := func(i int) {
		t.Helper()
		if _, err := group.Restart(trialrun.ServerID(i)); err != nil {
			t.Fatal(err)
		}
	}
	work(50)
	group.Node(trialrun.ServerID(1)).Kill()
	work(150)
	restart(1)
	group.Node(trialrun.ServerID(0)).Kill()
	work(50) // with the server that was down
	if n := group.Node(trialrun.ServerID(1)).Probes()["raftkv.restored"]; n == 0 {
		t.Error("it has caught up without a snapshot")
	}
	restart(0)
	same(t, group, &running)
	if err := h.Check(); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := group.Stop(ctx); err != nil {
		t.Error(err)
	}
}

// same waits until all servers have applied the same log.
func same(t *testing.T, group *host.Group, running *[3]*Server) {
	t.Helper()
	var states [3]Applied
	for end := time.Now().Add(20 * time.Second); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		for i := range states {
			if err := group.Node(trialrun.ServerID(i)).Do(func() { states[i] = running[i].State() }); err != nil {
				t.Fatal(err)
			}
		}
		if states[0].Index > 1 && states[0] == states[1] && states[1] == states[2] {
			return
		}
	}
	t.Errorf("the servers have not come to the same: %+v", states)
}
