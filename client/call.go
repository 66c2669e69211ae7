package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
)

// Reply is the result of a request: a response or an error. It is valid only during the callback.
type Reply struct {
	Resp kmsg.Response
	Err  error
	// Sent reports whether the request was handed to the network. If not, it certainly had no
	// effect.
	Sent bool
	Node int32

	buf *engine.Buf
}

// take keeps the buffer of the response after the callback. The caller releases it; it is nil if
// there was no response.
func (r *Reply) take() *engine.Buf {
	b := r.buf
	r.buf = nil
	return b
}

// call is one request that has no result yet.
type call struct {
	req      kmsg.Request
	resp     kmsg.Response // memory for the response, nil for a new one
	done     func(*Reply)
	timeout  clock.Duration
	deadline clock.Instant
	corr     int32
	max      int16 // highest version to use, -1: no limit for this request
	anyNode  bool  // may move to another broker until it is sent
	oneWay   bool  // no response follows (Produce with acks=0)
}
