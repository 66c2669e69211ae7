//go:build linux && (amd64 || arm64)

package brokers

import (
	"trial/engine"
	"trial/sim/brokers/internal/observe"
	"trial/sim/linux"
)

// poller sends the requests of an observe.Poll, one at a time.
type poller struct {
	n     *node
	conn  *linux.Local
	poll  *observe.Poll
	waits bool
	timer engine.Timer
}

func (n *node) poll() {
	p := &poller{n: n, poll: n.b.seen.Poll(n.id)}
	p.timer.Fire = p.send
	p.send()
}

func (p *poller) send() {
	p.n.h.SetTimer(&p.timer, p.n.h.Now().Add(p.poll.Every()))
	if !p.conn.IsOpen() {
		p.conn, p.waits = p.n.Local(uint16(p.n.values.Port), 19999, p.received), false
	}
	if p.conn.IsOpen() && !p.waits {
		p.waits = true
		p.conn.Send(p.poll.Request())
	}
}

func (p *poller) received(frame []byte) {
	p.waits = false
	p.poll.Response(frame)
}
