package report

import (
	"fmt"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/compare"
	"trial/sim/service/coverage"
	"trial/sim/service/spec"
	"trial/try/internal/result"
)

// comparisons joins those of the runs that have passed.
type comparisons struct {
	result.Comparison
}

func (all *comparisons) add(c result.Comparison) {
	all.Unknown = xslices.Union(all.Unknown, c.Unknown)
	for _, p := range c.OnlyWithFaults {
		all.OnlyWithFaults = xslices.AppendNew(all.OnlyWithFaults, p)
	}
	for _, s := range c.Scopes {
		sum := xslices.FindOrAdd(&all.Scopes, s, func(x *compare.Scope) bool { return x.Part == s.Part })
		sum.LeftOut, sum.Masked = xslices.Union(sum.LeftOut, s.LeftOut), xslices.Union(sum.Masked, s.Masked)
		sum.Skipped, sum.Uncounted = sum.Skipped || s.Skipped, sum.Uncounted || s.Uncounted
	}
}

// report lists the compared and the omitted parts of the result in the report of a pass.
func (all *comparisons) report(rep *Report) {
	for _, s := range all.Scopes {
		if s.Skipped {
			rep.LeftOut = append(rep.LeftOut, "all of "+s.Part.String())
			continue
		}
		rep.Compared = append(rep.Compared, s.Part.String())
		if text := leftOutOf(s); text != "" {
			rep.LeftOut = append(rep.LeftOut, fmt.Sprintf("in %v: %s", s.Part, text))
		}
	}
	rep.LeftOut = append(rep.LeftOut, all.Unknown...)
	for _, p := range all.OnlyWithFaults {
		rep.LeftOut = append(rep.LeftOut, fmt.Sprintf("%v, which is empty without faults", p))
	}
	if p := rep.spec.SameResult(); p != nil {
		rep.LeftOut = append(rep.LeftOut, rep.uncompared(p.String())...)
	}
}

// uncompared counts the rounds in which the promise same-result, which has this name, has not compared all.
func (r *Report) uncompared(name string) (list []string) {
	p := xslices.Find(r.Account, func(p *coverage.PromiseAccount) bool { return p.Promise == name })
	if p == nil {
		return nil
	}
	part := func(n int) string {
		if r.countsScenarios() { // the result counts scenarios, and a scenario can have several rounds
			return fmt.Sprintf("%d%% of the test", max(100*n/max(r.RoundsPassed, n), 1))
		}
		return fmt.Sprintf("%d of %s", n, phrase.Count(r.RoundsPassed, "round"))
	}
	if n := p.Rounds[coverage.Partly]; n > 0 {
		list = append(list, "in "+part(n)+", values that unacknowledged inputs may have changed")
	}
	if n := p.Rounds[coverage.Suspended]; n > 0 {
		list = append(list, part(n)+", which had faults listed in unless")
	}
	return list
}

// reportCalls says that the calls between services on trial are no part of the result.
func (all *comparisons) reportCalls(rep *Report, s *spec.Spec) {
	if len(all.Scopes) > 0 && xslices.Count(s.Services, func(v *spec.Service) bool { return !v.Single }) > 1 {
		rep.LeftOut = append(rep.LeftOut, "calls between the services, log output and in-memory state")
	}
}

func leftOutOf(s compare.Scope) string {
	var parts []string
	if len(s.LeftOut) > 0 {
		parts = append(parts, someOf(s.LeftOut))
	}
	if len(s.Masked) > 0 {
		parts = append(parts, "timestamps and generated ids in "+someOf(s.Masked))
	}
	if s.Uncounted {
		parts = append(parts, "the number of entries")
	}
	return strings.Join(parts, "; ")
}

// someOf lists fields. Many of one object are one entry.
func someOf(fields []string) string {
	const many = 6
	var names []string
	for _, f := range fields {
		object, _, _ := strings.Cut(f, ".")
		if n := xslices.Count(fields, func(x string) bool { return strings.HasPrefix(x, object+".") }); n >= many {
			f = fmt.Sprintf("%d fields of %s", n, object)
		}
		names = xslices.AppendNew(names, f)
	}
	return strings.Join(names, ", ")
}
