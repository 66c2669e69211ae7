package world

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"trial/internal/data/xslices"
)

// Route is a request of the load as the user wrote it, with the machine that gets it. A load command has no machine.
type Route struct{ Machine, Request string }

// Result is what became of a request.
type Result int

// The results.
const (
	Succeeded Result = iota
	Rejected         // as with a status of 4xx, for which the request itself may be to blame
	Failed           // with a status of 5xx or 429, or by a broken connection
	TimedOut
)

func resultOf(status int, err error) Result {
	switch {
	case errors.Is(err, errNoResponse):
		return TimedOut
	case err != nil, status >= http.StatusInternalServerError, status == http.StatusTooManyRequests:
		return Failed
	case status >= http.StatusBadRequest:
		return Rejected
	}
	return Succeeded
}

// RouteHistory says how a machine has treated the requests of a route.
type RouteHistory struct {
	Route
	// Failures has the times at which the requests since the last success were sent. Last and Why describe the latest of them.
	Failures []time.Duration
	Last     Result
	Why      string

	succeeded time.Duration
	usual     []Result // before the first fault
}

// NoteResult adds the result of a request that was sent at some time.
func (w *World) NoteResult(to Route, sent time.Duration, result Result, why string) {
	r := xslices.FindOrAdd(&w.Routes, RouteHistory{Route: to}, func(r *RouteHistory) bool { return r.Route == to })
	if len(w.Faults()) == 0 {
		r.usual = xslices.AppendNew(r.usual, result)
	}
	if result == Succeeded || result == Rejected && w.anyInstance(to, func(x RouteHistory) bool { return slices.Contains(x.usual, Rejected) }) {
		r.succeeded, r.Failures = w.Now(), nil
	} else if sent >= r.succeeded {
		r.Failures, r.Last, r.Why = append(r.Failures, sent), result, why
	}
}

func (w *World) anyInstance(to Route, is func(RouteHistory) bool) bool {
	return slices.ContainsFunc(w.Routes, func(x RouteHistory) bool { return x.Request == to.Request && is(x) })
}

// FailingRoutes returns those that have worked, and whose latest requests have failed. If some requests failed even without faults,
// the service may have a leader and standbys. One instance that works is then enough, as long as the others respond.
func (w *World) FailingRoutes() []RouteHistory {
	return xslices.Filter(w.Routes, func(r RouteHistory) bool {
		if len(r.Failures) == 0 || !w.anyInstance(r.Route, func(x RouteHistory) bool { return x.succeeded > 0 }) {
			return false
		}
		mayStandBy := r.succeeded == 0 || w.anyInstance(r.Route, func(x RouteHistory) bool { return slices.Contains(x.usual, Failed) })
		return r.Last == TimedOut || !mayStandBy || !w.anyInstance(r.Route, func(x RouteHistory) bool { return x.succeeded > r.Failures[0] && len(x.Failures) == 0 })
	})
}
