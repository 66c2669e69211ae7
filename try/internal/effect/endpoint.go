package effect

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
)

// endpoint is a server whose calls are effects. Like a payment provider, it finishes a call although its client has died, and
// it executes calls with the same Idempotency-Key only once.
type endpoint struct {
	t        *Tracker
	keys     map[string]bool
	refusals []*refusal
	calls    []endpointCall
}

// endpointCall is a call with its target and its body, in which a story looks for the id of its record.
type endpointCall struct {
	promise.Call
	path, target, body string
}

// longestCall is how long a correct client may wait for a response. It is the default of Node's fetch, and is not on the wire.
const longestCall = 5 * time.Minute

// callsFor returns the calls of a promise that have the id of a record.
func (e *endpoint) callsFor(f *flow, id string) (list []promise.Call) {
	for _, c := range e.calls {
		if strings.HasPrefix(c.path, *f.Calls) && slices.Contains(f.ids(promise.Text(c.At, c.target, c.body, nil)), id) {
			list = append(list, c.Call)
		}
	}
	return list
}

// refusal is a fault that makes the endpoint respond with an error.
type refusal struct {
	status      int
	afterEffect bool
	single      bool   // it concerns only one call and its retries
	call        string // the target and the body of the first call
}

// covers reports whether a call is refused.
func (x *refusal) covers(call string) bool { return !x.single || x.call == call }

func (e *endpoint) refuse(class, status string) (end func()) {
	x := &refusal{afterEffect: class == service.CallAnswer, single: class == service.OneCall}
	x.status, _ = strconv.Atoi(status) // it is 0 for service.NoResponse
	e.refusals = append(e.refusals, x)
	return func() { e.refusals = slices.DeleteFunc(e.refusals, func(y *refusal) bool { return x == y }) }
}

func (e *endpoint) handle(from string, q *http.Request, body []byte, reply func(http.Handler)) {
	t := e.t
	t.w.At(t.w.Now()+t.w.Spec.Takes, func() {
		result, call := refusal{status: http.StatusOK, afterEffect: true}, q.RequestURI+" "+string(body)
		for _, x := range slices.Backward(e.refusals) {
			x.call = cmp.Or(x.call, call)
			if x.covers(call) {
				result = *x
			}
		}
		key := q.Header.Get("Idempotency-Key")
		effect := result.afterEffect && (key == "" || !e.keys[q.URL.Path+" "+key])
		e.calls = append(e.calls, endpointCall{promise.Call{At: t.w.Now(), Machine: from, Status: result.status, Key: key, Effect: effect}, q.URL.Path, targetOf(q),
			string(body)})
		if effect {
			e.keys[q.URL.Path+" "+key] = true
			t.called(from, q, body)
		}
		if result.status == 0 {
			t.CallsHangUntil = t.w.Now() + longestCall
			return
		}
		reply(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			if result.status == http.StatusTooManyRequests {
				w.Header().Set("Retry-After", "1")
			}
			w.WriteHeader(result.status)
			_, _ = io.WriteString(w, fmt.Sprintf(`{"ok":%t}`, result.status == http.StatusOK))
		}))
	})
}
