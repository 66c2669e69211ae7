package driver

import (
	"cmp"
	"fmt"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/overview"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// result returns what the test has shown so far. Only the HTML report is verbose.
func (x *Executor) result(verbose bool) report.Result {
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
		field, value := x.Config.Expectation()
		res.Headline = "The test found the failure that Config." + field + " expects: " + value
	case len(x.facts.Shortfalls) > 0:
		res.Words, res.Gaps = "PASS (INCOMPLETE)", coverage.Texts(x.facts.Shortfalls)
	}
	return res
}

// PassText says what a pass has checked, and what it assumes.
func (x *Executor) PassText() string {
	text := count(x.Passes-x.weak.unchecked, "run") + " passed"
	if e := x.Search.Situations; e != nil {
		text += " (" + count(len(e.Coverage.With(service.Occurred)), "fault scenario") + ")"
	}
	text += fmt.Sprint(", with ", x.occurred)
	if w := x.weak; w.uninjected > 0 {
		text += fmt.Sprintf("; in %d of them a fault of the test was not injected, such as %q", w.uninjected, w.example)
	}
	if n := x.weak.unchecked + len(x.Incomplete) + x.Skipped; n > 0 {
		text += "; not checked: " + count(n, "more run")
	}
	res := x.result(false)
	res.Opening, res.Gaps = report.Lines{{Text: text}}, nil // gaps and warnings are printed even without -v
	return res.Lines(false).String()
}

// notes returns the remarks on the runs that passed.
func (x *Executor) notes(verbose bool) (l report.Lines) {
	for _, p := range x.account.Promises {
		if p.Records.Checked > 0 {
			l.Add("checked", p.Promise+", on "+count(p.Records.Checked, "record"))
		}
	}
	if x.Complete < x.Passes {
		l.Add("checked", "the clients' history in every run, and all rules about the brokers' internals in "+count(x.Complete, "run"))
	}
	d := &x.Durability
	if x.Config.Lossless && d.Copies > 0 && !x.t.Failed() {
		text := "nothing was lost; at the worst moment outside crash recovery, a record was on " + count(d.Copies, "broker") + " that could become leader"
		if d.Aimed > 0 {
			text += ", and power failures at such moments lost nothing either"
		}
		l.Add("margin", text)
	}
	if len(d.Risks) > 0 && x.Config.Cluster().Mode != plan.Lossless {
		l.Add("note", "one broker failure can lose acknowledged records (Config.Lossless with broker faults tests that): "+listRisks(d.Risks))
	}
	l.AddNotes(x.codedNotes(), verbose)
	if verbose { // printIgnored prints them even without -v
		l.AddNotes(x.Ignored.List(), true)
		l.Add("assumed", "a pass does not prove that there are no bugs")
	}
	if x.Passes > 0 {
		l.Add("assumed", x.assumedSettings())
	}
	return l
}

func (x *Executor) codedNotes() []verdict.Note {
	list := append(x.repairs.notes(), verdict.Detailf("windows", "").Each(x.Search.Windows().String())...)
	list = append(list, xslices.Filter(x.Search.Notes, func(n verdict.Note) bool { return n.Code == baseline.OldBaseline })...)
	for _, skipped := range x.Unshared {
		list = append(list, verdict.Notef("share-start-offset", "%s in Config.Groups", skipped))
	}
	if n := x.Durability.Aimed; n > 0 {
		list = append(list, verdict.Detailf("aimed-power-failures", "%s also passed with a power failure at the instant when a record had the fewest copies", count(n, "run")))
	}
	if e := x.Search.Situations; e != nil && e.Lacks() != "" {
		list = append(list, verdict.Notef("not-simulated", "not simulated: %s; use try.Test for these", e.Lacks()))
	}
	return list
}

// assumedSettings says how the cluster of the first pass differs from Kafka's defaults.
func (r *Runner) assumedSettings() string {
	cfg := r.Config
	cfg.Plan = nil // the user knows those changes, and may count the calls
	_, differences, _ := cfg.Build(r.firstSeed, func(*plan.Plan) {})
	return fmt.Sprintf("%s (seed %s)", differences.Assumption(), plan.SeedString(r.firstSeed))
}
