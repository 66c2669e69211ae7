package checker

import (
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// RestKinds are the promises that the services come to rest.
var RestKinds = []promise.Kind{promise.NoCrashLoop, promise.NoEndlessRebalancing}

// Rest checks one of RestKinds for the time since the services should have recovered.
func Rest(r Run, kind promise.Kind, since time.Duration) (v ruling.Ruling) {
	var f *promise.Failure
	if kind != promise.NoCrashLoop || !r.Spec.AllowsCrashLoops {
		f = r.Rest(kind, since)
	}
	if f == nil {
		for _, p := range xslices.Filter(r.Spec.Promises, func(p *spec.Promise) bool { return p.Kind == kind }) {
			v.Account = append(v.Account, r.Book(p, r.Round(), nil, coverage.Checked, ""))
		}
		return v
	}
	if kind == promise.NoCrashLoop && !r.Spec.Promised(kind) {
		v.Notes = []verdict.Note{verdict.Notef("crash-loop-check", "crash loops fail by default; to allow them, pass --promise no-crash-loop=false, or add no-crash-loop: false under promises:")}
	}
	v.Failure = ruling.OfReplica(f)
	return v
}
