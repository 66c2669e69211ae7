package control

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/peer"
	"trial/engine/timers"
)

// errTimeout means that no active controller responded within the timeout.
var errTimeout = errors.New("control: no response from the active controller within the timeout")

// The pause before a retry doubles from firstBackoff to lastBackoff. It is short because a
// newly elected controller becomes active within milliseconds.
const (
	firstBackoff = 5 * clock.Millisecond
	lastBackoff  = 50 * clock.Millisecond
)

// Channel sends requests to the active controller over its own connection
// (NodeToControllerChannelManager). The controller is the leader of the quorum; when that
// changes, the channel connects to the new one. It sends a request again after a disconnect or
// NOT_CONTROLLER, until the request's timeout. So a request may be executed twice.
type Channel struct {
	n         *Node
	clientID  string
	conn      *peer.Conn // connection to the controller; nil while that is unknown
	leader    int32
	calls     []*channelCall // in the order of Send
	retry     engine.Timer
	moveTimer engine.Timer // delay before disconnecting from a controller that is no longer the leader
	failures  int          // retry pauses since the last response
	closed    bool
}

type channelCall struct {
	req   kmsg.Request
	until clock.Instant
	done  func(kmsg.Response, error)
	sent  bool
	tried bool // sent at least once
	timer engine.Timer
}

// Channel returns a new channel. clientID is sent in the request headers.
func (n *Node) Channel(clientID string) *Channel {
	ch := &Channel{n: n, clientID: clientID, leader: -1}
	ch.retry.Class, ch.retry.Fire = timers.ControllerChannel, ch.sendWaiting
	ch.moveTimer.Class, ch.moveTimer.Fire = timers.ControllerChannel, ch.connectToNewLeader
	n.channels = append(n.channels, ch)
	return ch
}

// Send sends req, whose version must be set. done is called in a later event, with errTimeout
// or with a response other than NOT_CONTROLLER. The byte slices of the response are valid only
// until done returns.
func (ch *Channel) Send(req kmsg.Request, timeout clock.Duration, done func(resp kmsg.Response, err error)) {
	if ch.closed {
		return
	}
	w := &channelCall{req: req, until: ch.n.h.Now().Add(timeout), done: done}
	w.timer.Class, w.timer.Fire = timers.RequestTimeout, func() { ch.expire(w) }
	ch.n.h.SetTimer(&w.timer, w.until)
	ch.calls = append(ch.calls, w)
	ch.sendWaiting()
}

// Sent reports whether a request without a response has been sent, so that the controller may
// have executed it.
func (ch *Channel) Sent() bool {
	return slices.ContainsFunc(ch.calls, func(w *channelCall) bool { return w.tried })
}

// Close drops all waiting requests without calling done.
func (ch *Channel) Close() {
	ch.closed = true
	for _, w := range ch.calls {
		ch.n.h.StopTimer(&w.timer)
	}
	ch.calls = nil
	ch.n.h.StopTimer(&ch.retry)
	ch.n.h.StopTimer(&ch.moveTimer)
	ch.disconnect()
}

func (ch *Channel) disconnect() {
	if ch.conn != nil {
		ch.conn.Close()
		ch.conn = nil
	}
}

// leaderChanged moves all requests to the new controller. The old controller still sends the
// responses to completed requests, and rejects the others. The channel waits a short time for
// these responses. Otherwise it would send completed requests again, and the new controller
// would reject them.
func (ch *Channel) leaderChanged() {
	switch {
	case ch.closed || ch.moveTimer.Armed() || ch.n.q.Leader() == ch.leader:
	case ch.conn != nil && ch.conn.Waiting() > 0:
		ch.n.h.SetTimer(&ch.moveTimer, ch.n.h.Now().Add(lastBackoff))
	default:
		ch.connectToNewLeader()
	}
}

func (ch *Channel) connectToNewLeader() {
	ch.n.h.StopTimer(&ch.moveTimer)
	ch.disconnect()
	for _, w := range ch.calls {
		w.sent = false
	}
	ch.sendWaiting()
}

// sendWaiting sends all requests that are not in flight.
func (ch *Channel) sendWaiting() {
	if ch.closed || len(ch.calls) == 0 || ch.retry.Armed() || ch.moveTimer.Armed() {
		return
	}
	ch.leader = ch.n.q.Leader()
	if ch.leader < 0 {
		return // leaderChanged will call sendWaiting again
	}
	if ch.conn == nil {
		ch.conn = peer.New(ch.n.h, ch.n.q.LeaderAddr(), ch.clientID)
	}
	conn := ch.conn
	for _, w := range ch.calls {
		if w.sent {
			continue
		}
		w.sent, w.tried = true, true
		conn.Send(w.req, w.until.Sub(ch.n.h.Now()), func(resp kmsg.Response, err error) {
			if conn != ch.conn {
				return
			}
			ch.onResponse(w, resp, err)
			if ch.moveTimer.Armed() && conn.Waiting() == 0 {
				ch.connectToNewLeader()
			}
		})
	}
}

func (ch *Channel) onResponse(w *channelCall, resp kmsg.Response, err error) {
	i := slices.Index(ch.calls, w)
	if i < 0 || !w.sent {
		return
	}
	if err != nil || Moved(resp) {
		w.sent = false
		if !ch.retry.Armed() {
			pause := min(firstBackoff<<min(ch.failures, 8), lastBackoff)
			ch.failures++
			ch.n.h.SetTimer(&ch.retry, ch.n.h.Now().Add(pause))
		}
		return
	}
	ch.failures = 0
	ch.calls = slices.Delete(ch.calls, i, i+1)
	ch.n.h.StopTimer(&w.timer)
	w.done(resp, nil)
}

func (ch *Channel) expire(w *channelCall) {
	if i := slices.Index(ch.calls, w); i >= 0 {
		ch.calls = slices.Delete(ch.calls, i, i+1)
		w.done(nil, errTimeout)
	}
}
