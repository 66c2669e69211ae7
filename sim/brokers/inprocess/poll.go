package inprocess

import (
	"trial/engine"
	"trial/sim/brokers/internal/observe"
)

// poller sends the requests of an observe.Poll from a node to itself, so that no fault of the network hides its metadata.
// It implements engine.ConnHandler.
type poller struct {
	h     engine.Host
	addr  string
	poll  *observe.Poll
	timer engine.Timer
	conn  engine.ConnID
	waits bool
}

func startPolling(h engine.Host, addr string, poll *observe.Poll) {
	p := &poller{h: h, addr: addr, poll: poll}
	p.timer.Fire = p.send
	h.SetTimer(&p.timer, h.Now())
}

func (p *poller) send() {
	p.h.SetTimer(&p.timer, p.h.Now().Add(p.poll.Every()))
	if p.waits {
		return
	}
	if p.conn == 0 {
		p.conn = p.h.Dial(p.addr, p)
	}
	request := p.poll.Request()
	b := p.h.Buf(len(request))
	b.B, p.waits = append(b.B, request...), true
	p.h.Send(p.conn, b)
}

func (p *poller) Frame(_ engine.ConnID, b *engine.Buf) {
	p.waits = false
	p.poll.Response(b.B)
	p.h.Release(b)
}

func (p *poller) Opened(engine.ConnID)        {}
func (p *poller) Closed(engine.ConnID, error) { p.conn, p.waits = 0, false }
