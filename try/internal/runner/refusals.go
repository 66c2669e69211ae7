package runner

import (
	"slices"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/rounds"
)

// requestOf returns the kind of a statement or an HTTP request, or false for another act.
func (r *run) requestOf(a linux.Act) (service.Request, bool) {
	switch s := a.Statement; {
	case s != nil:
		errs := xslices.Map(s.Errors(), func(e wiretap.StoreError) service.PeerError {
			return service.PeerError{Name: e.Name, Advisory: e.Conditional}
		})
		return service.Request{Class: service.EachStatement, Peer: r.peerOf(a.Node), Text: r.observer.TextFor(s.Kind(), s.Phrases()), Writes: s.Writes, Errors: errs}, true
	case a.Kind == faults.NamedRequest && a.Key == linux.NoKey:
		return service.NewCall(r.peerOf(a.Node), a.Text), true
	}
	return service.Request{}, false
}

// guarded is linux.World.OnGuarded.
func (r *run) guarded(m *linux.Machine, g linux.Guarded) {
	request, ok := r.requestOf(g.Act)
	if !ok {
		request.Class = service.ClassOf(g.Key)
	}
	r.observer.Guarded(service.Guard{Request: request, Service: m.Service.Name, Machine: m.Name(), Handler: g.Handler, Line: g.Line, Clause: g.Clause,
		At: clock.Duration(r.w.Now())})
}

// expectRefusal reports a fault at a program if it refuses nothing, as with a misspelled text.
func (r *run) expectRefusal(in *rounds.Injection, f faults.Fault) {
	if !plan.RefusesCalls(f) || f.Until.When != "" {
		return
	}
	isOwn := func(x linux.Refused) bool { return x.Fault.At == f.At && x.Fault.String() == f.String() }
	in.Expect(func() bool { return slices.ContainsFunc(r.w.Refused, isOwn) },
		"the services made no matching statement or call; Trial reads only PostgreSQL, MySQL, Redis and HTTP/1 without TLS")
}
