package run

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/client/workload"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/world"
)

// TapClients gives a run without guests a tap. It then treats the producers and group members of its caller as it treats
// guests: the tap reads their frames, and faults can wait for their moments. Call it before virtual time passes.
func TapClients(s *Stage) {
	s.run.startTap()
	s.run.tap.ValueOf = history.UnwrapPayload
	conns := new(int)
	s.run.WrapHost = func(node *world.ManualClient, h engine.Host) (engine.Host, func()) {
		if !hasMoments(node.Role) {
			return h, nil
		}
		t := &tappedHost{Host: h, s: s, node: node, numbers: conns, committed: node.Processed}
		return t, t.ended
	}
}

// WatchMoments calls f at each injection point in the requests of a Process, except before a fetch. It adds no event to the run.
func WatchMoments(s *Stage, f func(machine string, moment faults.RequestFault)) { s.onMoment = f }

func hasMoments(role workload.Role) bool { return role == workload.Producer || world.IsWorker(role) }

// tappedHost is the host of one process of a client, as its program sees it.
type tappedHost struct {
	engine.Host
	s       *Stage
	node    *world.ManualClient
	numbers *int // of all tapped connections of the run
	conns   []*tappedConn

	delayed   int // requests that wait for a later event, so that a fault can begin before them
	committed int // node.Processed at the latest OffsetCommit
}

type tappedConn struct {
	engine.ConnHandler
	t      *tappedHost
	id     engine.ConnID
	number int
	// repeats says that the latest commit has covered no new record. A fault at such a commit would show nothing.
	repeats bool
}

func (t *tappedHost) index(id engine.ConnID) int {
	return slices.IndexFunc(t.conns, func(c *tappedConn) bool { return c.id == id })
}

// Dial implements engine.Host.
func (t *tappedHost) Dial(addr string, handler engine.ConnHandler) engine.ConnID {
	*t.numbers++
	c := &tappedConn{ConnHandler: handler, t: t, number: *t.numbers}
	c.id = t.Host.Dial(addr, c)
	t.conns = append(t.conns, c)
	t.s.run.tap.Opened(c.number, int32(t.node.ID), t.node.Name, addr)
	return c.id
}

// Groupless returns the host for a consumer without a group, so that the tap can tell it from a group member in the same process.
func (t *tappedHost) Groupless() engine.Host { return grouplessHost{t} }

type grouplessHost struct{ *tappedHost }

// Dial implements engine.Host.
func (t grouplessHost) Dial(addr string, handler engine.ConnHandler) engine.ConnID {
	id := t.tappedHost.Dial(addr, handler)
	t.s.run.tap.MarkGroupless(t.conns[t.index(id)].number)
	return id
}

// Send implements engine.Host.
func (t *tappedHost) Send(id engine.ConnID, b *engine.Buf) {
	moment, awaited := t.before(id, b.B)
	if !awaited && t.delayed == 0 {
		t.send(id, b)
		return
	}
	if awaited {
		t.s.run.Soon(func() { Reached(t.s, t.node.Name, moment) })
	}
	t.delayed++
	t.node.Call(func() {
		t.delayed--
		t.send(id, b)
	})
}

// before returns the moment before a request, and whether a fault waits for it.
func (t *tappedHost) before(id engine.ConnID, frame []byte) (moment faults.RequestFault, awaited bool) {
	key := kmsg.Key(binary.BigEndian.Uint16(frame))
	if i := t.index(id); i >= 0 && key == kmsg.OffsetCommit {
		t.conns[i].repeats, t.committed = t.committed == t.node.Processed, t.node.Processed
		if t.conns[i].repeats {
			return moment, false
		}
	}
	isWatched := t.isWatched() && key != kmsg.Fetch
	if !isWatched && !AwaitsMoment(t.s, t.node.Name) {
		return moment, false
	}
	moment = faults.RequestFault{When: faults.Before, Kind: faults.RequestKind(wiretap.StepOf(frame))}
	if isWatched && moment.Kind != "" {
		t.s.onMoment(t.node.Name, moment)
	}
	return moment, moment.Kind != "" && AwaitsAt(t.s, t.node.Name, moment)
}

func (t *tappedHost) isWatched() bool { return t.s.onMoment != nil && t.node.Service }

func (t *tappedHost) send(id engine.ConnID, b *engine.Buf) {
	if i := t.index(id); i >= 0 {
		t.s.run.tap.Sent(wiretap.Time(t.s.Now()), t.conns[i].number, b.B)
	}
	t.Host.Send(id, b)
}

// Close implements engine.Host.
func (t *tappedHost) Close(id engine.ConnID) {
	t.closed(id)
	t.Host.Close(id)
}

func (t *tappedHost) closed(id engine.ConnID) {
	if i := t.index(id); i >= 0 {
		t.s.run.tap.Closed(wiretap.Time(t.s.Now()), t.conns[i].number)
		t.conns = slices.Delete(t.conns, i, i+1)
	}
}

func (t *tappedHost) ended() {
	for len(t.conns) > 0 {
		t.closed(t.conns[0].id)
	}
}

// Frame implements engine.ConnHandler. A fault after the response begins before the caller of the client gets the result.
func (c *tappedConn) Frame(id engine.ConnID, b *engine.Buf) {
	t := c.t
	step := t.s.run.tap.Received(wiretap.Time(t.s.Now()), c.number, bytes.Clone(b.B))
	if step != "" && (step != wiretap.Commit || !c.repeats) {
		if t.isWatched() {
			t.s.onMoment(t.node.Name, faults.RequestFault{When: faults.After, Kind: faults.RequestKind(step)})
		}
		t.s.run.Soon(func() { AfterResponse(t.s, t.node.Name, string(step)) })
	}
	c.ConnHandler.Frame(id, b)
}

// Closed implements engine.ConnHandler.
func (c *tappedConn) Closed(id engine.ConnID, err error) {
	c.t.closed(id)
	c.ConnHandler.Closed(id, err)
}
