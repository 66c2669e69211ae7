//go:build linux && amd64

package engines

import (
	"net/netip"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/supervisor"
	"trial/internal/wire"
)

// pollEvery is the time between two Metadata requests to a node whose engine shows its metadata in no other way.
const pollEvery = 100 * clock.Millisecond

// poller is the connection for these requests. It is on the loopback of the node, so no fault of the network hits it.
type poller struct {
	n       *node
	socket  supervisor.Peer // nil without a connection
	request kmsg.Request
	waits   bool
	written frames
	timer   engine.Timer
}

func (n *node) poll() {
	p := &poller{n: n, request: kmsg.NewPtrApiVersionsRequest()}
	p.timer.Fire = p.send
	p.send()
}

func (p *poller) send() {
	p.n.h.SetTimer(&p.timer, p.n.h.Now().Add(pollEvery))
	p.n.b.wake()
	if accept := p.n.ports[0].accept; p.socket == nil && accept != nil {
		p.socket, p.waits, p.written = accept(p, netip.AddrPortFrom(ipOf(p.n.id), 19999)), false, nil
	}
	if p.socket != nil && !p.waits {
		p.waits = true
		p.socket.Data(sized(wire.AppendRequest(nil, p.request, 0, kmsg.StringPtr("trial"))))
	}
}

func (p *poller) received(frame []byte) {
	resp := p.request.ResponseKind()
	_, err := wire.ParseResponse(frame, resp)
	if p.waits = false; err != nil {
		return
	}
	switch resp := resp.(type) {
	case *kmsg.MetadataResponse:
		p.n.b.seen.Polled(p.n.id, resp)
	case *kmsg.ApiVersionsResponse:
		for _, api := range resp.ApiKeys {
			if api.ApiKey == int16(kmsg.Metadata) {
				p.request = kmsg.NewPtrMetadataRequest()
				p.request.SetVersion(min(api.MaxVersion, p.request.MaxVersion()))
			}
		}
	}
}

// Write implements supervisor.Conn.
func (p *poller) Write(b []byte) {
	p.written.add(b, func(frame []byte) { p.n.post(func() { p.received(frame) }) })
}

// Unsent implements supervisor.Conn.
func (p *poller) Unsent() int { return 0 }

// SetReading implements supervisor.Conn. There is only one request at a time.
func (p *poller) SetReading(bool) {}

// CloseWrite implements supervisor.Conn.
func (p *poller) CloseWrite() {}

// Close implements supervisor.Conn.
func (p *poller) Close(bool) { p.socket = nil }
