package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/blame"
	"trial/sim/service/identity"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/try/internal/ruling"
)

// cause is what a run shows about the origin of a warning.
type cause struct {
	report.Cause
	// Facts has the coded cause and facts of an advisory situation's failure.
	Facts []promise.Remark `json:"facts,omitempty"`
	// Why is that cause in words, and NamesBug says that it ends with a known bug of a library.
	Why      string `json:"why,omitempty"`
	NamesBug bool   `json:"namesBug,omitempty"`
	// Helps is what helps on real Kafka if one of its weaknesses is the cause.
	Helps string `json:"helps,omitempty"`
}

// Warn keeps the harm, the cause and the code of a situation whose failure is only a warning.
func (r *Report) Warn(o *Run) {
	f := o.Failure
	if f == nil {
		return
	}
	if r.Harms == nil {
		r.Harms, r.causes = map[string]promise.Harm{}, map[string]cause{}
	}
	c := cause{Cause: report.Cause{Code: string(f.Kind), Service: f.Service, Subject: r.hide(f.Subject), Proven: string(f.Advice.Cause)}}
	c.Why, c.NamesBug = r.hide(f.Reason), f.NamesBug
	for _, x := range append([]promise.Remark{{Code: f.Code, Text: cmp.Or(f.Reason, f.Headline)}}, f.Facts...) {
		if x.Code != "" {
			c.Facts = append(c.Facts, promise.Remark{Code: x.Code, Text: r.hide(x.Text)})
		}
	}
	if f.Known != nil {
		c.Known = f.Known.Name
	}
	if f.Weakness != nil {
		c.Helps = f.Advice.Text
	}
	for _, found := range findings(r.spec, f) {
		found.Situation = o.Situation.Name
		r.InCode = append(r.InCode, found)
		if p := xslices.Find(found.Places, func(p *Place) bool { return p.Role == blame.Exception }); p != nil && !found.Aside {
			c.Raised = cmp.Or(c.Raised, fmt.Sprint(p.short, ":", p.Line))
		}
	}
	name := r.hide(o.Situation.Name)
	r.Harms[name], r.causes[name] = f.Harm(), c
}

// WarnOfRepair adds a warning of a run that has passed, unless an earlier run has shown the same bug.
func (r *Report) WarnOfRepair(o *Run, w exits.Warning) {
	w.Scenario = o.Summary().Situation
	r.warnOfPassed(o, w)
}

func (r *Report) warnOfPassed(o *Run, list ...exits.Warning) {
	for i := range list {
		list[i].Replay = r.options.Line.Of(o).Text(r.spec)
	}
	for _, w := range r.addRepairs(hidden(r.spec, list)) {
		s, e := overview.StoryOfWarning(search.WarningOf(w)), &r.evidence
		s.Rows = []string{o.name()}
		e.undrawn = append(e.undrawn, undrawn{len(e.Stories), &ruling.Failure{At: cmp.Or(w.At, o.Virtual), Failure: promise.Failure{Headline: s.Headline}}})
		e.Stories = append(e.Stories, s)
	}
}

// addRepairs adds and returns the warnings of a run or a shard that no earlier one has given.
func (r *Report) addRepairs(list []exits.Warning) []exits.Warning {
	list = slices.DeleteFunc(list, r.repairs.Has)
	r.repairs = append(r.repairs, list...)
	return list
}

// warnings returns those of the advisory scenarios, and those of the runs that passed.
func (r *Report) warnings() []report.Warning {
	return append(xslices.Map(xslices.Filter(r.Situations, service.Result.Apart), r.warningOf), xslices.Map(r.repairs, search.WarningOf)...)
}

// warningOf returns the warning of a failed advisory scenario.
func (r *Report) warningOf(x service.Result) report.Warning {
	c := r.causes[x.Name]
	w := report.Warning{Cause: c.Cause, Harm: int(identity.NoHarmShown), Scenario: x.Name, Headline: strings.TrimPrefix(x.Where()+": "+x.Why, ": "),
		Replay: x.Replay, Hint: "--situations " + string(x.Family) + " makes this a failure"}
	if harm, known := r.Harms[x.Name]; known {
		w.Harm = int(harm)
	}
	if c.Known != "" { // the end of the headline names it, but the reader must know first that the service is not to blame
		w.Headline = c.Known + ": " + strings.Replace(w.Headline, " ["+c.Known+"]", "", 1)
	} else if c.NamesBug {
		w.Headline = "a known bug of the client library: " + w.Headline
	}
	_, w.Details = promise.Lines(strings.TrimSuffix("\n"+x.Story, "\n"))
	w.Pointers = report.Failure{Cause: c.Why, Should: c.Helps}.Lines().Strings()
	if c.Helps != "" {
		w.Details = slices.Insert(w.Details, min(len(w.Details), 1), "fix: "+c.Helps) // after the cause
	}
	if f := xslices.Find(r.InCode, func(f *Finding) bool { return f.Situation == x.Name && !f.Aside && len(f.Places) > 0 }); f != nil {
		w.Pointers = append(w.Pointers, "at: "+f.Places[0].String())
	}
	return w
}
