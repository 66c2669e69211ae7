package kafka

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Administer sends an administrative request to the active controller, with the principal of this
// node. The version of req must be set. done gets the response, whose byte slices are valid only
// during the call, or an error after request.timeout.ms. It is not called if the node ends first.
func (b *Broker) Administer(req kmsg.Request, done func(kmsg.Response, error)) {
	if b.node == nil {
		done(nil, errors.New("the node has not read its log directories yet"))
		return
	}
	// The controller may throttle the connection, so forwarded requests of clients must not share it.
	own := b.node.Channel(b.clientID("admin"))
	own.Send(req, b.settings.ms("request.timeout.ms"), func(resp kmsg.Response, err error) {
		done(resp, err)
		own.Close()
	})
}

// EndSilentSessions is for a caller that has started all brokers of a cluster again after a crash. The
// active controller ends the sessions of the crashed brokers, so that the new ones can register at
// once. It returns false on other nodes.
func (b *Broker) EndSilentSessions() bool {
	return b.node != nil && !b.stopped && b.node.EndSilentSessions()
}

// RefusedIncarnation returns the incarnation of a broker that cannot register, because the session
// of an earlier one has not ended.
func (b *Broker) RefusedIncarnation() (id [16]byte, refused bool) {
	l := &b.lifecycle
	return l.incarnation, l.state == Starting && l.duplicate && !l.registered
}

// EndOldSession is for a caller that knows that only the current incarnation of a broker runs. The
// active controller ends the session of an earlier one. It reports whether there was such a session.
func (b *Broker) EndOldSession(broker int32, current [16]byte) bool {
	return b.node != nil && !b.stopped && b.node.EndOldSession(broker, current)
}

// RegisterNow makes a broker whose registration was refused try again without a backoff.
func (b *Broker) RegisterNow() {
	if _, refused := b.RefusedIncarnation(); refused {
		b.lifecycle.failures = 0
		b.lifecycle.sendSoon()
	}
}
