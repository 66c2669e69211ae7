package workload

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/requests"
	"trial/clock"
	"trial/internal/data/xslices"
)

// Retries is the task of a requester that starts in a healthy cluster. It sends only usual values, and repeats each
// request until its transient errors have ended.
type Retries struct {
	Left  int           // number of requests that it has not completed
	Since clock.Instant // when it first sent the current one
	// Errors describes the errors that each response to the current request has had; empty if there are none.
	Errors string
}

const retryBackoff = 50 * clock.Millisecond

// retried is a request that is sent until its transient errors have ended.
type retried struct {
	req      kmsg.Request
	attempts int
	errors   []requests.Transient // of the subjects for which no broker has had another result
	names    []string             // of all errors so far
}

// beginRetried sends the next request of Run.Retries. The first two create the topics of the coordinators.
func (w *requester) beginRetried() {
	task := w.run.Retries
	if task.Left == 0 {
		return
	}
	req := w.next()
	if req != nil && w.coordinators < 2 {
		req = &kmsg.FindCoordinatorRequest{Version: 2, CoordinatorKey: w.name("g"), CoordinatorType: w.coordinators}
		w.coordinators++
	}
	if req == nil {
		w.after(retryBackoff, w.beginRetried)
		return
	}
	task.Since = w.h.Now()
	w.attempt(&retried{req: req})
}

// attempt sends a request to the responsible broker, and in between to each broker in turn: its parts may have
// different leaders or coordinators.
func (w *requester) attempt(r *retried) {
	c := w.a.Cluster()
	send := func(node int32) { c.DoVersion(node, r.req, func(reply *client.Reply) { w.onAttempt(r, reply.Resp) }) }
	if brokers := c.Brokers(); r.attempts%2 == 1 && len(brokers) > 0 {
		send(brokers[r.attempts/2%len(brokers)])
	} else {
		w.route(r.req, send)
	}
}

func (w *requester) onAttempt(r *retried, resp kmsg.Response) {
	w.learn(r.req, resp)
	if resp != nil {
		before := r.errors
		r.errors = xslices.Filter(requests.TransientErrors(resp), func(e requests.Transient) bool {
			return r.attempts == 0 || slices.ContainsFunc(before, func(b requests.Transient) bool { return b.Of == e.Of })
		})
	}
	task := w.run.Retries
	if r.attempts++; len(r.errors) == 0 {
		task.Left, task.Errors = task.Left-1, ""
		w.after(0, w.beginRetried)
		return
	}
	e := r.errors[0]
	r.names = xslices.AppendNew(r.names, e.Name)
	task.Errors = fmt.Sprintf("%s v%d%s gets only %s", kmsg.NameForKey(r.req.Key()), r.req.GetVersion(), e.Of, strings.Join(r.names, " and "))
	w.after(retryBackoff, func() { w.attempt(r) })
}
