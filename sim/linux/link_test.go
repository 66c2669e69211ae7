package linux

import (
	"fmt"
	"net/netip"
	"slices"
	"syscall"
	"testing"

	"trial/sim/linux/supervisor"
)

// recorder is a peer that keeps its events.
type recorder struct {
	conn   supervisor.Conn
	from   netip.AddrPort
	events []string
}

func (r *recorder) Opened()       { r.events = append(r.events, "opened") }
func (r *recorder) Data(b []byte) { r.events = append(r.events, string(b)) }
func (r *recorder) Drained()      {}
func (r *recorder) EOF()          { r.events = append(r.events, "EOF") }
func (r *recorder) Ended(err syscall.Errno) {
	r.events = append(r.events, fmt.Sprint("ended ", int(err)))
}

func ended(err syscall.Errno) string { return fmt.Sprint("ended ", int(err)) }

func (r *recorder) expect(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(r.events, want) {
		t.Errorf("events %q, want %q", r.events, want)
	}
}

func (w *fakeWorld) node(name string) *Node {
	w.t.Helper()
	n, err := w.AddNode(name)
	if err != nil {
		w.t.Fatal(err)
	}
	return n
}

// recordAt opens a port. The recorder gets its connections.
func recordAt(n *Node, port uint16) *recorder {
	r := &recorder{}
	n.Listen(port, func(c supervisor.Conn, from netip.AddrPort) supervisor.Peer {
		r.conn, r.from = c, from
		return r
	})
	return r
}

func (w *fakeWorld) dial(n *Node, to netip.Addr, port uint16) *recorder {
	r := &recorder{}
	r.conn = n.Dial(netip.AddrPortFrom(w.ip(n.name), 40001), netip.AddrPortFrom(to, port), r)
	return r
}

// connectedNodes returns a world in which the node a has connected to b at second 1.
func connectedNodes(t *testing.T) (w *fakeWorld, a *Node, client, server *recorder) {
	w = newFakeWorld(t)
	a, server = w.node("a"), recordAt(w.node("b"), 80)
	w.until(0.5)
	client = w.dial(a, w.ip("b"), 80)
	w.until(1)
	return w, a, client, server
}

func TestALinkCarriesBytesAndTheirEnd(t *testing.T) {
	w, _, client, server := connectedNodes(t)
	client.conn.Write([]byte("question"))
	client.conn.CloseWrite()
	w.until(2)
	server.conn.Write([]byte("answer"))
	server.conn.Close(false)
	w.until(3)
	server.expect(t, "question", "EOF")
	client.expect(t, "opened", "answer", ended(0))
	if want := netip.AddrPortFrom(w.ip("a"), 40001); server.from != want {
		t.Errorf("from %v, want %v", server.from, want)
	}
}

func TestALinkIsResetOrRefused(t *testing.T) {
	w, a, client, server := connectedNodes(t)
	server.conn.Close(true)
	refused := w.dial(a, w.ip("b"), 81)
	w.until(2)
	client.expect(t, "opened", ended(syscall.ECONNRESET))
	refused.expect(t, ended(syscall.ECONNREFUSED))
}

func TestUnreadBytesStayUnsent(t *testing.T) {
	w, _, client, server := connectedNodes(t)
	server.conn.SetReading(false)
	client.conn.Write([]byte("waits"))
	w.until(2)
	server.expect(t)
	if client.conn.Unsent() == 0 {
		t.Error("nothing is unsent")
	}
	server.conn.SetReading(true)
	w.until(3)
	server.expect(t, "waits")
	if client.conn.Unsent() != 0 {
		t.Errorf("%d bytes are unsent", client.conn.Unsent())
	}
}

func TestProbesAndPathsShowFaults(t *testing.T) {
	for _, c := range []struct {
		fault         string
		writes        bool
		during, after supervisor.Probe
	}{
		{"cut a | b for 3s", false, supervisor.Probe{Silent: true}, supervisor.Probe{}},
		{"clog a | b for 3s", true, supervisor.Probe{Silent: true, InFlight: true}, supervisor.Probe{}},
		{"pause b for 3s", true, supervisor.Probe{}, supervisor.Probe{}},
		{"power b for 3s", false, supervisor.Probe{Silent: true}, supervisor.Probe{Reset: true}},
	} {
		t.Run(c.fault, func(t *testing.T) {
			w, a, client, _ := connectedNodes(t)
			check := func(want supervisor.Probe) {
				t.Helper()
				got, path := client.conn.(supervisor.Prober).Probe(), a.Path(w.ip("b"))
				if got != want || !path.Known || path.Out == want.Silent || path.Latency <= 0 {
					t.Errorf("%+v and %+v, want %+v", got, path, want)
				}
			}
			check(supervisor.Probe{})
			w.fault(c.fault)
			w.until(1.5)
			if c.writes {
				client.conn.Write([]byte("x"))
			}
			w.until(2)
			check(c.during)
			w.until(8)
			check(c.after)
		})
	}
}
