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
	"trial/sim/service/spec"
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
	method, path string
	content      promise.Record // see recordOf
}

// longestCall is how long a correct client may wait for a response. It is the default of Node's fetch, and is not on the wire.
const longestCall = 5 * time.Minute

// callsFor returns the calls of a promise that have the id of a record.
func (e *endpoint) callsFor(f *Flow, id string) (list []promise.Call) {
	for _, c := range e.calls {
		if strings.HasPrefix(c.path, *f.Calls) && slices.Contains(f.ids(c.content), id) {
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
		response, executes := e.decide(q, body)
		key, content := q.Header.Get("Idempotency-Key"), RecordOf(t.w.Now(), q, body)
		effect := executes && (key == "" || !e.keys[q.URL.Path+" "+key])
		call := promise.Call{At: t.w.Now(), Machine: from, Status: response.Status, Key: key, Effect: effect}
		if q.Method != http.MethodGet && q.Method != http.MethodHead { // a service may look something up any number of times
			call.Content = q.Method + " " + content.Key + " " + content.Value
		}
		e.calls = append(e.calls, endpointCall{call, q.Method, q.URL.Path, content})
		if effect {
			e.keys[q.URL.Path+" "+key] = true
			t.called(e.calls[len(e.calls)-1])
		}
		if response.Status == 0 {
			t.CallsHangUntil = t.w.Now() + longestCall
			return
		}
		reply(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if kind := response.ContentType(); kind != "" {
				w.Header().Set("Content-Type", kind)
			}
			if response.Status == http.StatusTooManyRequests {
				w.Header().Set("Retry-After", "1")
			}
			w.WriteHeader(response.Status)
			_, _ = io.WriteString(w, response.Body)
		}))
	})
}

// decide returns the response to a call under the present faults. No fault executes a call that its usual response refuses.
func (e *endpoint) decide(q *http.Request, body []byte) (response spec.Response, executes bool) {
	usual, call := e.t.w.Spec.ResponseTo(q.Method, q.URL.Path), q.RequestURI+" "+string(body)
	response, executes = usual, usual.Accepts()
	for _, x := range slices.Backward(e.refusals) {
		x.call = cmp.Or(x.call, call)
		if x.covers(call) {
			response, executes = spec.Response{Status: x.status, Body: `{"ok":false}`}, x.afterEffect && usual.Accepts()
		}
	}
	return response, executes
}

// advice continues a text about programs that have had no effect, if the response to their last call may be the reason.
func (e *endpoint) advice() string {
	if len(e.calls) == 0 {
		return ""
	}
	s, last := e.t.w.Spec, e.calls[len(e.calls)-1]
	text := fmt.Sprintf(". Their last call to the endpoint was %s %s", last.method, s.Hide(last.path))
	switch response := s.ResponseTo(last.method, last.path); {
	case response == spec.DefaultResponse:
		return fmt.Sprintf("%s, which got %s. If they need another response, add --response '%s=200 BODY'", text, response.Body, s.Hide(last.path))
	case !response.Accepts():
		return fmt.Sprintf("%s, which got your status %d. Only calls that get a 2xx status count as outputs", text, response.Status)
	}
	return text
}
