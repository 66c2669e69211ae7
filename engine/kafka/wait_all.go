package kafka

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/must"
)

// pending calls a function when all operations have ended, possibly in the call that
// ends the last one. The code that starts the operations counts as one of them. It
// calls done after the last start, so that the function is not called too early:
//
//	all := newPending(then)
//	for _, x := range list {
//		all.add()
//		begin(x, all.done)
//	}
//	all.done()
type pending struct {
	left int
	then func()
}

func newPending(then func()) *pending { return &pending{left: 1, then: then} }

func (p *pending) add() { p.left++ }

func (p *pending) done() {
	if p.left--; p.left == 0 {
		p.then()
	} else if p.left < 0 {
		must.Fail("more operations have ended than were started")
	}
}

// whenAll returns a pending that does nothing if the node has ended meanwhile.
func (b *Broker) whenAll(then func()) *pending {
	return newPending(func() {
		if !b.stopped {
			then()
		}
	})
}

// replying returns a pending that sends a response, unless the connection has ended.
func (r *request) replying(resp kmsg.Response) *pending {
	return newPending(func() {
		if !r.dropped() {
			r.reply(resp)
		}
	})
}
