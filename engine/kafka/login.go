package kafka

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/sasl"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// loginHost authenticates every connection that the node opens to another node (SaslClientAuthenticator). The
// owner of a connection does not notice it: frames that it sends earlier wait.
type loginHost struct {
	engine.Host
	login sasl.Login
	nonce func() string
	conns map[engine.ConnID]*loginConn
}

// withLogin returns a host that authenticates with l, or h itself if l is empty.
func withLogin(h engine.Host, l sasl.Login, nonce func() string) engine.Host {
	if l.Mechanism == "" {
		return h
	}
	return &loginHost{Host: h, login: l, nonce: nonce, conns: map[engine.ConnID]*loginConn{}}
}

// loginConn is a connection to another node.
type loginConn struct {
	h       *loginHost
	id      engine.ConnID
	handler engine.ConnHandler

	client   *sasl.Client // nil: authenticated
	next     kmsg.Request // whose response is awaited
	waiting  []*engine.Buf
	inFlight int           // requests of the owner without a response
	again    clock.Instant // time of the next authentication
}

// Dial implements engine.Host.
func (h *loginHost) Dial(addr string, handler engine.ConnHandler) engine.ConnID {
	c := &loginConn{h: h, handler: handler}
	c.id = h.Host.Dial(addr, c)
	h.conns[c.id] = c
	c.begin()
	return c.id
}

// Send implements engine.Host.
func (h *loginHost) Send(id engine.ConnID, b *engine.Buf) {
	c := h.conns[id]
	if c == nil {
		h.Host.Send(id, b)
		return
	}
	if c.client != nil || h.Now() >= c.again {
		c.waiting = append(c.waiting, b)
		c.beginAgain()
		return
	}
	c.inFlight++
	h.Host.Send(id, b)
}

// Close implements engine.Host.
func (h *loginHost) Close(id engine.ConnID) {
	if c := h.conns[id]; c != nil {
		c.forget()
	}
	h.Host.Close(id)
}

func (c *loginConn) forget() {
	delete(c.h.conns, c.id)
	for _, b := range c.waiting {
		c.h.Release(b)
	}
	c.waiting = nil
}

// begin starts an exchange.
func (c *loginConn) begin() {
	client, err := sasl.NewClient(c.h.login, c.h.nonce)
	if err != nil { // Config.Validate has checked the mechanism
		c.h.Logf(engine.Error, "cannot authenticate at other nodes: %v", err)
		return
	}
	c.client = client
	req := kmsg.NewPtrSASLHandshakeRequest()
	req.Version, req.Mechanism = 1, c.h.login.Mechanism
	c.ask(req)
}

// beginAgain starts the next exchange when frames wait for it, and all earlier requests have their responses.
func (c *loginConn) beginAgain() {
	if c.client == nil && c.inFlight == 0 && len(c.waiting) > 0 {
		c.begin()
	}
}

func (c *loginConn) ask(req kmsg.Request) {
	c.next = req
	b := c.h.Buf(replySizeHint)
	b.B = wire.AppendRequest(b.B, req, 0, nil)
	c.h.Host.Send(c.id, b)
}

// Opened implements engine.ConnHandler.
func (c *loginConn) Opened(id engine.ConnID) { c.handler.Opened(id) }

// Closed implements engine.ConnHandler.
func (c *loginConn) Closed(id engine.ConnID, err error) {
	c.forget()
	c.handler.Closed(id, err)
}

// Frame implements engine.ConnHandler.
func (c *loginConn) Frame(id engine.ConnID, b *engine.Buf) {
	if c.client == nil {
		c.inFlight--
		c.handler.Frame(id, b)
		c.beginAgain()
		return
	}
	err := c.advance(b)
	c.h.Release(b)
	if err != nil {
		c.h.Logf(engine.Error, "another node does not accept the credential of this node: %v", err)
		c.forget()
		c.h.Host.Close(id)
		c.handler.Closed(id, fmt.Errorf("authentication failed: %w", err))
	}
}

// advance processes a response of the exchange. After the last one it sends the frames that wait.
func (c *loginConn) advance(b *engine.Buf) error {
	resp := c.next.ResponseKind()
	if _, err := wire.ParseResponse(b.B, resp); err != nil {
		return err
	}
	var message []byte
	switch resp := resp.(type) {
	case *kmsg.SASLHandshakeResponse:
		if resp.ErrorCode != 0 {
			return xkerr.ErrorForCode(resp.ErrorCode)
		}
	case *kmsg.SASLAuthenticateResponse:
		if resp.ErrorCode != 0 {
			if resp.ErrorMessage != nil {
				return errors.New(*resp.ErrorMessage)
			}
			return xkerr.ErrorForCode(resp.ErrorCode)
		}
		message = resp.SASLAuthBytes
		c.again = clock.Never
		if life := resp.SessionLifetimeMillis; life > 0 {
			c.again = c.h.Now().Add(clock.Ms(life) / 100 * 85) // SaslClientAuthenticator: 85 to 95 %
		}
	}
	answer, err := c.client.Step(message)
	if err != nil {
		return err
	}
	if answer != nil {
		req := kmsg.NewPtrSASLAuthenticateRequest()
		req.Version, req.SASLAuthBytes = 2, answer
		c.ask(req)
		return nil
	}
	c.client = nil
	waiting := c.waiting
	c.waiting = nil
	for _, b := range waiting {
		c.inFlight++
		c.h.Host.Send(c.id, b)
	}
	return nil
}
