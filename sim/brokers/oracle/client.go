package oracle

import (
	"bytes"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/plan"
)

// The listeners of the node.
var brokerAddr, controllerAddr = plan.BrokerAddr(nil, brokerID), plan.ControllerAddr(nil, brokerID)

// Client is the program that sends the requests, to either engine. The zero value is ready to use.
type Client struct {
	h     engine.Host
	links map[Conn]*link
	to    *plan.Engine // it decides the ports
}

// Boot implements engine.Program.
func (c *Client) Boot(h engine.Host) { c.h, c.links = h, map[Conn]*link{} }

// Accept implements engine.Program.
func (*Client) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// Stop implements engine.Program.
func (c *Client) Stop() { c.h.Exit(nil) }

// Lost implements world.ManualProgram.
func (*Client) Lost() {}

// Send sends a request in an event of the client, or closes the connection if there is none. It calls done at most once, and
// only before the next request of the connection.
func (c *Client) Send(conn Conn, request []byte, done func(Outcome)) {
	l := c.links[conn]
	if request == nil {
		if l != nil {
			c.h.Close(l.id)
			delete(c.links, conn)
		}
		return
	}
	if l == nil {
		addr := plan.BrokerAddr(c.to, brokerID)
		if conn.Controller {
			addr = plan.ControllerAddr(c.to, brokerID)
		}
		l = &link{client: c, conn: conn}
		l.id, c.links[conn] = c.h.Dial(addr, l), l
	}
	l.correlation, l.sent, l.done = request[4:8], c.h.Now(), done
	b := c.h.Buf(len(request))
	b.B = append(b.B, request...)
	c.h.Send(l.id, b)
}

// link is a connection with its latest request. It implements engine.ConnHandler.
type link struct {
	client      *Client
	conn        Conn
	id          engine.ConnID
	correlation []byte
	sent        clock.Instant
	done        func(Outcome)
}

func (*link) Opened(engine.ConnID) {}

func (l *link) Frame(_ engine.ConnID, b *engine.Buf) {
	if bytes.HasPrefix(b.B, l.correlation) {
		l.end(Outcome{Response: slices.Clone(b.B)})
	}
	l.client.h.Release(b)
}

func (l *link) Closed(engine.ConnID, error) {
	delete(l.client.links, l.conn)
	l.end(Outcome{Closed: true})
}

func (l *link) end(o Outcome) {
	if done := l.done; done != nil {
		o.Took, l.done = l.client.h.Now().Sub(l.sent), nil
		done(o)
	}
}

// Key returns the API of the request.
func (x *Exchange) Key() kmsg.Key { return kmsg.Key(x.Request[0])<<8 | kmsg.Key(x.Request[1]) }

func (x *Exchange) version() int16 { return int16(x.Request[2])<<8 | int16(x.Request[3]) }

// request decodes a copy of the request. It returns nil if that is not possible.
func (x *Exchange) request() (wire.Header, kmsg.Request) {
	h, body, err := wire.ParseRequest(slices.Clone(x.Request))
	if err != nil {
		return h, nil
	}
	req, err := wire.DecodeRequest(h, body)
	if err != nil {
		return h, nil
	}
	return h, req
}

// Decode decodes a response to the request. It returns nil if there is none, or if it is malformed.
func (x *Exchange) Decode(o Outcome) kmsg.Response {
	if o.Response == nil {
		return nil
	}
	resp := x.Key().Response()
	if x.version() >= 0 && x.version() <= resp.MaxVersion() { // otherwise only ApiVersions is answered, in version 0
		resp.SetVersion(x.version())
	}
	_, err := wire.ParseResponse(slices.Clone(o.Response), resp)
	if err != nil {
		return nil
	}
	return resp
}
