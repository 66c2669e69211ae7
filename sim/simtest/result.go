package simtest

import (
	"cmp"
	"fmt"

	"trial/internal/report"
	"trial/internal/report/overview"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/coverage"
	"trial/internal/service/search"
	"trial/internal/verdict"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// result returns what the test has shown so far. Only the HTML report is verbose.
func (x *executor) result(verbose bool) report.Result {
	res := report.Result{Verdict: "pass", Words: "PASS", Notes: x.notes(verbose)}
	for _, e := range cmp.Or(x.file, new(baseline.List)).Accepted() {
		a := search.AcceptedOf(e)
		a.Runs = xslices.Count(x.accepted, func(id string) bool { return id == a.ID })
		if a.Runs > 0 || e.Trial != "" { // the others may be meant for other tests
			res.Accepted = append(res.Accepted, a)
		}
	}
	switch first := xslices.Find(x.shown.Stories, func(s *overview.Story) bool { return !s.Warning }); {
	case x.t.Failed():
		res.Verdict, res.Words = "fail", "FAIL"
		res.Headline = cmp.Or(first, &overview.Story{Headline: "The test failed; see go test's output"}).Headline
	case x.found:
		field, value := x.cfg.expectation()
		res.Headline = "The test found the failure that Config." + field + " expects: " + value
	case len(x.facts.Shortfalls) > 0:
		res.Words, res.Gaps = "PASS (INCOMPLETE)", coverage.Texts(x.facts.Shortfalls)
	}
	return res
}

// passText says what a pass has checked, and what it assumes.
func (x *executor) passText() string {
	text := count(x.passes-x.weak.unchecked, "run") + " passed"
	if e := x.search.Situations; e != nil {
		text += " (" + count(len(e.Coverage.With(service.Occurred)), "fault scenario") + ")"
	}
	text += fmt.Sprint(", with ", x.occurred)
	if w := x.weak; w.uninjected > 0 {
		text += fmt.Sprintf("; in %d of them a fault of the test was not injected, such as %q", w.uninjected, w.example)
	}
	if n := x.weak.unchecked + len(x.incomplete) + x.skipped; n > 0 {
		text += "; not checked: " + count(n, "more run")
	}
	res := x.result(false)
	res.Opening, res.Gaps = report.Lines{{Text: text}}, nil // gaps and warnings are printed even without -v
	return res.Lines(false).String()
}

// notes returns the remarks on the runs that passed.
func (x *executor) notes(verbose bool) (l report.Lines) {
	for _, p := range x.account.Promises {
		if p.Records.Checked > 0 {
			l.Add("checked", p.Promise+", on "+count(p.Records.Checked, "record"))
		}
	}
	if x.complete < x.passes {
		l.Add("checked", "the clients' history in every run, and all rules about the brokers' internals in "+count(x.complete, "run"))
	}
	d := &x.durability
	if x.cfg.Lossless && d.copies > 0 && !x.t.Failed() {
		text := "nothing was lost; at the worst moment outside crash recovery, a record was on " + count(d.copies, "broker") + " that could become leader"
		if d.aimed > 0 {
			text += ", and power failures at such moments lost nothing either"
		}
		l.Add("margin", text)
	}
	if len(d.risks) > 0 && x.cfg.cluster().Mode != plan.Lossless {
		l.Add("note", "one broker failure can lose acknowledged records (Config.Lossless with broker faults tests that): "+listRisks(d.risks))
	}
	l.AddNotes(x.codedNotes(), verbose)
	if verbose { // printIgnored prints them even without -v
		l.AddNotes(x.ignored.list(), true)
		l.Add("assumed", "a pass does not prove that there are no bugs")
	}
	if x.passes > 0 {
		l.Add("assumed", x.assumedSettings())
	}
	return l
}

func (x *executor) codedNotes() []verdict.Note {
	list := append(x.repairs.notes(), verdict.Detailf("windows", "").Each(x.search.Windows().String())...)
	list = append(list, xslices.Filter(x.search.Notes, func(n verdict.Note) bool { return n.Code == baseline.OldBaseline })...)
	for _, skipped := range x.unshared {
		list = append(list, verdict.Notef("share-start-offset", "%s in Config.Groups", skipped))
	}
	if n := x.durability.aimed; n > 0 {
		list = append(list, verdict.Detailf("aimed-power-failures", "%s also passed with a power failure at the instant when a record had the fewest copies", count(n, "run")))
	}
	if e := x.search.Situations; e != nil && e.Lacks() != "" {
		list = append(list, verdict.Notef("not-simulated", "not simulated: %s; use try.Test for these", e.Lacks()))
	}
	return list
}

// assumedSettings says how the cluster of the first pass differs from Kafka's defaults.
func (r *runner) assumedSettings() string {
	cfg := r.cfg
	cfg.Plan = nil // the user knows those changes, and may count the calls
	_, differences, _ := cfg.build(r.firstSeed, func(*plan.Plan) {})
	return fmt.Sprintf("%s (seed %s)", differences.Assumption(), plan.SeedString(r.firstSeed))
}
