package linux_test

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/world"
	"trial/sim/linux/clientlink"
)

func TestFramesDoNotDependOnTheSizeOfWrites(t *testing.T) {
	stream := slices.Concat(clientlink.Sized([]byte("first")), clientlink.Sized(nil), clientlink.Sized([]byte("x")), clientlink.Sized([]byte("too long"))[:4])
	for size := 1; size <= len(stream); size++ {
		var s clientlink.Splitter
		var frames [][]byte
		ok := true
		for b := range slices.Chunk(stream, size) {
			ok = s.Split(b, 5, func(frame []byte) { frames = append(frames, frame) })
		}
		if got := fmt.Sprintf("%q", frames); ok || got != `["first" "" "x"]` {
			t.Errorf("writes of %d bytes: %s, %v", size, got, ok)
		}
	}
}

func TestTheBackOffDoublesUntilALongRun(t *testing.T) {
	var b clientlink.BackOff
	var waits []time.Duration
	for _, seconds := range []time.Duration{0, 0, 59, 0, 0, 0, 0, 60, 0} {
		waits = append(waits, b.Failed(seconds*time.Second))
	}
	if got := fmt.Sprint(waits); got != "[1s 2s 4s 8s 16s 30s 30s 1s 2s]" {
		t.Error(got)
	}
}

// peer is a guest with one link, which keeps its events.
type peer struct {
	*clientlink.Node
	stage  *run.Stage
	id     engine.NodeID
	link   *clientlink.Link
	ports  clientlink.Ports[bool]
	events []string
}

func (*peer) Boot(engine.Host) {}
func (*peer) Stop()            {}
func (p *peer) Opened()        { p.events = append(p.events, "opened") }

func (p *peer) Received(m clientlink.Message) {
	p.events = append(p.events, fmt.Sprintf("%d:%s", m.Kind, m.Data))
}
func (p *peer) Closed(err error) { p.events = append(p.events, closed(p.link.Errno(err))) }

func (p *peer) Accept(id engine.ConnID, _ engine.ListenerID, _ string) engine.ConnHandler {
	return p.link.Accept(id)
}

func closed(no syscall.Errno) string { return fmt.Sprint("closed ", int(no)) }

// do runs f as an event, and lets a second pass.
func (p *peer) do(f func()) {
	w := run.NetworkOf(p.stage)
	w.Call(p.id, func(engine.Host) { f() })
	w.RunUntil(w.Now().Add(clock.Second))
}

func (p *peer) expect(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(p.events, want) {
		t.Errorf("%s has %q, want %q", p.stage.NodeName(p.id), p.events, want)
	}
}

// newPeers returns the guests app and db, which listens at db:80.
func newPeers(t *testing.T, f clientlink.Framing) (app, db *peer) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: "calm", Mode: plan.Unbounded, Brokers: 1, NoClients: true})
	if err != nil {
		t.Fatal(err)
	}
	app, db, p.Faults = &peer{}, &peer{}, nil
	live, err := run.OpenLive(p, run.RunOptions{}, 0, world.Guest{Name: "app", Program: app}, world.Guest{Name: "db", Program: db})
	if err != nil {
		t.Fatal(err)
	}
	for i, x := range []*peer{app, db} {
		x.Node, x.stage, x.id = clientlink.Client(live.Stage(), i), live.Stage(), world.GuestID(i)
		x.link = x.NewLink(f, x)
	}
	db.do(db.ports.At(db.Node, "db:80").Open)
	return app, db
}

func TestALinkCarriesMessagesWithoutResponses(t *testing.T) {
	for framing, last := range map[clientlink.Framing]clientlink.Kind{clientlink.Kafka: clientlink.Data, clientlink.Segments: clientlink.Reset, clientlink.Marked: clientlink.End} {
		app, db := newPeers(t, framing)
		app.do(func() {
			app.link.Dial("db:80")
			app.link.Send(clientlink.Message{Data: []byte("question")})
			app.link.Send(clientlink.Message{Kind: last})
		})
		db.do(db.link.Close)
		db.expect(t, "0:question", fmt.Sprint(last, ":"))
		app.expect(t, "opened", closed(0))
	}
}

func TestAClosedPortRefuses(t *testing.T) {
	app, db := newPeers(t, clientlink.Segments)
	db.ports.At(db.Node, "db:80").Close()
	app.do(func() { app.link.Dial("db:80") })
	app.expect(t, closed(syscall.ECONNREFUSED))
}

func TestACallLastsUntilItsResponse(t *testing.T) {
	app, _ := newPeers(t, clientlink.Segments)
	app.link.Callee = "db"
	if err := app.stage.Fault("kill app after call 2 to db for 1s"); err != nil {
		t.Fatal(err)
	}
	var up []bool
	for _, kind := range []clientlink.Kind{clientlink.Hello, clientlink.Data, clientlink.Data} {
		app.link.Leaving(clientlink.Message{Kind: kind})
		app.link.Leaving(clientlink.Message{Kind: kind})
		app.link.Arriving(clientlink.Response{})
		app.link.Arriving(clientlink.Response{})
		up = append(up, app.stage.Up("app"))
	}
	calls := run.CallsOf(app.stage, "app")
	if !slices.Equal(calls, []run.Calls{{Peer: "db", Count: 2}}) || !slices.Equal(up, []bool{true, true, false}) {
		t.Errorf("calls %v, up %v", calls, up)
	}
}
