package driver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/machine/testcache"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/report"
	"trial/sim/service/coverage"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/verdict"
)

// Conclude gives a test its verdict, however its runs were chosen and executed.
func (x *Executor) Conclude() {
	t := x.t
	t.Helper()
	x.PrintWarnings(t)
	isSkipped := x.Skipped > 0 && x.Passes == 0 && !x.Search.HasEnded()
	if !t.Failed() && !x.found && !isSkipped {
		x.decide()
	}
	x.printIgnored(t)
	if (t.Failed() || testconfig.IsTiny(x.Config.FaultsFor, 0)) && !x.toldTiny { // a pass without faults would mislead, too
		if notes := x.durationNotes(x.tiny); notes != nil {
			t.Log(gotest.Text(notes))
		}
	}
	x.writeOffers()
	x.writePage(t)
	if isSkipped && !t.Failed() && !x.found {
		t.Skip("every run was skipped")
	}
}

func (x *Executor) decide() {
	t, s := x.t, x.Search
	t.Helper()
	f := s.Facts()
	if !s.HasEnded() && len(x.facts.Undone) == 0 {
		x.runWithoutFaults()
	}
	if len(x.facts.Undone) == 0 && (len(f.Undone) == 0 || !s.HasEnded()) {
		x.complain(f.Shortfalls)
	}
	f.Failed, f.Shortfalls, f.Strict, f.Warnings = f.Failed || t.Failed(), nil, x.Config.Strict, f.Warnings+len(x.Warnings)
	f.Join(x.facts)
	switch v := verdict.Decide(f); {
	case x.found:
	case v == verdict.Fail:
		t.Fail()
	case v == verdict.None:
		x.fail(noVerdictKind, "", "NO VERDICT after "+count(x.Passes, "run")+": "+strings.Join(f.Undone, "; ")+x.remedy())
	case x.Config.ExpectsFailure() && x.Passes > 0:
		t.Errorf("%s (%s, with %v)", x.Config.NotFoundText(), count(x.Passes, "run"), x.occurred)
	case v == verdict.FailStrict:
		x.fail(strictKind, "", "Config.Strict: "+x.strictText(f))
	case x.Passes > 0:
		t.Log(escape.Text(x.PassText()))
	}
}

// The kinds of failures that belong to no run, in the data of the HTML report.
const (
	noVerdictKind = "no-verdict"
	strictKind    = "strict"
	uncheckedKind = "nothing-checked"
)

func (x *Executor) fail(kind, subject, text string) {
	x.t.Helper()
	x.showFinding(text, kind, subject, false)
	x.t.Error(escape.Text(text))
}

func (x *Executor) remedy() string {
	if !x.Search.HasEnded() && len(x.facts.Undone) == 0 {
		return "\nfix: make the fault-free run pass, and check at least one guarantee in it"
	}
	return "\nfix: raise -timeout, as in go test -timeout 30m; it also covers Live's rebuild and all earlier tests in the package\n" + x.lastWords
}

func (x *Executor) strictText(f verdict.Facts) string {
	reasons := xslices.Map(coverage.Texts(x.facts.Shortfalls), func(text string) string { return "INCOMPLETE: " + text })
	if groups := report.GroupsOf(x.Warnings); len(groups) > 0 {
		head := count(len(groups), "new warning")
		if len(groups) > 1 {
			head += " (go test -v shows all in full), of which the most serious is"
		}
		reasons = append(reasons, head+":\n"+groups[0][0].Lines("").String())
	}
	if !gotest.KeepsArtifacts() && len(x.offers)+f.Warnings > 0 {
		reasons = append(reasons, "hint: add -artifacts for a command that accepts this")
	}
	return strings.Join(reasons, "\n")
}

// complain reports the shortfalls of a search that has done its least work, and fails a test that tests nothing.
func (x *Executor) complain(shortfalls []verdict.Shortfall) {
	t, s := x.t, x.Search
	t.Helper()
	if t.Failed() || x.found {
		return
	}
	complaints := x.Complaints(t)
	if _, ended := s.BudgetEnded(); ended {
		testcache.Avoid()
		x.leaveOut(t, "timeout", "go test's -timeout stopped the test after "+count(x.Passes, "run")+"; raise -timeout to run the rest")
	}
	if s.Deselected > 0 && x.selected == 0 {
		none := verdict.Shortfall{Text: "-run and -skip select none of the runs"} // no entry accepts it; the pattern may be for another test
		x.facts.Shortfalls = append(x.facts.Shortfalls, none)
		x.warnOfGap(t, none)
	} else if s.Deselected == 0 {
		shortfalls = append(shortfalls, s.Kills.Shortfalls()...)
		if e := s.Situations; e != nil && e.Coverage.Gap() != "" && !s.Selection.HasOnlyNames() {
			complaints = append(complaints, verdict.Shortfall{Text: e.Coverage.Gap() + ": start a service, and send records for several seconds, as with SendEvery"})
		}
	}
	if x.Skipped > x.Passes {
		x.leaveOut(t, "skipped runs", "the test skipped "+count(x.Skipped, "run"))
	}
	if n := x.weak.unchecked; 2*n > x.Passes {
		x.leaveOut(t, "unchecked runs", fmt.Sprintf("not checked: %d of %s, in which a random crash overlapped another one; "+
			"remove the test's own crashes, or use simtest.NoFaults", n, count(x.Passes, "run")))
	}
	for _, shortfall := range shortfalls {
		x.leaveOut(t, shortfall.Subject, shortfall.Text)
	}
	if i := slices.IndexFunc(complaints, func(c verdict.Shortfall) bool { return x.Config.Wants(c.Text) }); i >= 0 {
		t.Log("the wanted failure: ", escape.Text(complaints[i].Text))
		x.found = true
		return
	}
	for _, c := range complaints {
		x.fail(uncheckedKind, c.Subject, c.Text)
	}
}

// runWithoutFaults adds such a run if the faults of a few seeds may be why a promise has checked nothing.
func (x *Executor) runWithoutFaults() {
	r := x.Runner
	x.t.Helper()
	isOpen := slices.ContainsFunc(r.claims, func(x testrun.Claim) bool {
		_, certain := r.account.StatedShortfall(x.Name)
		return x.Kind != testrun.OfFault && !certain && !r.account.Of(x.Name).Shown(0)
	})
	if !isOpen || r.Case != nil {
		return
	}
	in := r.InputOf(r.firstSeed).withRound("", nil)
	o := r.once(x.t, in.Attempt)
	if o.Key() != "" {
		x.failed(x.Judged(in.Planned(), &Ran{In: in, Outcome: o}))
		return
	}
	r.Passed(x.t, in.Attempt, &o)
}

// Complaints says why runs without a failure are no pass. What faults or chance may explain is a shortfall.
func (r *Runner) Complaints(t testing.TB) (list []verdict.Shortfall) {
	t.Helper()
	add := func(subject, text string, certain bool) {
		t.Helper()
		if certain {
			list = append(list, verdict.Shortfall{Subject: subject, Text: text})
		} else if text != "" {
			r.leaveOut(t, subject, text)
		}
	}
	for _, x := range r.claims {
		p, name := r.account.Of(x.Name), r.WithoutLines(x.Name.String())
		text, certain := r.account.StatedShortfall(x.Name)
		switch n := p.Records; {
		case x.Kind == testrun.OfFault && r.Config.Live && !p.Shown(0):
			add("fault "+name, text, false)
		case x.Kind == testrun.OfFault && (r.Config.Live || !certain || r.Seeds.Single):
		case x.Kind == testrun.OfFault && r.Config.Faults != testconfig.NoFaults && r.Passes < coverage.EnoughRounds: // its trigger may need a random fault
		case text == "" && n.Unreadable > 2*n.Checked:
			add("ids of "+name, fmt.Sprintf("%q checked only %d of %d records, because the others have no unique id", x.Name, n.Checked, n.Checked+n.Unreadable), false)
		case r.Case != nil: // rapid has no run without faults on demand, and one case may have drawn no work
			add("checks of "+name, text, r.Passes > 1 && (certain || p.Rounds[x.Status] == r.Passes && !x.Status.Held()))
		default:
			add("checks of "+name, text, certain)
		}
	}
	meantForClients := r.hasTargets && r.Config.Faults.HitsServices() || r.Config.Faults.SparesBrokers()
	if meantForClients && r.Passes >= coverage.EnoughRounds && len(r.occurred.Of(testrun.OfClients)) == 0 {
		add("faults of clients", fmt.Sprintf("no fault hit a client in %d runs, so Config.Faults was not tested: "+
			"start a Service and send it records before Calm, or use simtest.Brokers", r.Passes), !r.Config.Live && r.Case == nil) // only their faults wait for work
	} else if r.Config.Faults != testconfig.NoFaults && r.Passes >= coverage.EnoughRounds && len(r.occurred) == 0 && !r.Config.Idle {
		add("faults", fmt.Sprintf("no fault occurred in %d runs, so Config.Faults was not tested: "+
			"send records for several seconds before Calm, as with SendEvery", r.Passes), r.Case == nil)
	}
	if risks := r.Durability.Risks; len(risks) > 0 && r.Config.Cluster().Mode == plan.Lossless {
		add("unsafe settings", "no acknowledged record was lost, but these settings allow it: "+listRisks(risks), false)
	}
	if n := len(r.Incomplete); n > 0 {
		add(weakRuntime, fmt.Sprintf("not checked: %d of %s, which only the deterministic runtime can finish:\n  %s", n, count(n+r.Passes, "run"), strings.Join(r.Incomplete, "\n  ")), n > r.Passes)
	}
	return list
}
