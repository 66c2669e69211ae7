package simtest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"trial/internal/escape"
	"trial/internal/testcache"
	"trial/internal/xslices"
	"trial/sim/cluster"
	"trial/sim/report/overview"
	"trial/sim/service/verdict"
)

// totals is what the runs of one test have shown so far.
type totals struct {
	account    verdict.Account[*failure]
	claims     []claim // the first one of each name
	passes     int
	emptyCases int    // passed cases of rapid that had no records
	firstSeed  uint64 // the seed of the first run that passed
	occurred   tally
	hasTargets bool // for the faults of services
	hasServers bool // a run has used a real server
	weakAcks   bool
	incomplete []string // runs that Go's own runtime could not complete, each with the reason
	cutShort   bool     // by the -timeout of go test, after a build
	warned     []string
	cases      map[string][]outcome // see runOrRecall
	clockUse   clockUse
	shown      overview.Evidence
	repairs    repairTotals
}

// passed notes a run without a failure.
func (r *runner) passed(t testing.TB, a attempt, o *outcome) {
	t.Helper()
	if r.passes == 0 {
		r.firstSeed = a.plan.Seed
	}
	r.passes++
	r.account.AddStated(ruling(o.Claims, min(len(a.plan.Faults)+len(a.round), 1)))
	for _, x := range o.Claims {
		xslices.FindOrAdd(&r.claims, x, func(old *claim) bool { return old.Name == x.Name })
	}
	r.occurred = append(r.occurred, o.script.tally...)
	r.hasTargets, r.weakAcks = r.hasTargets || o.Machines > 0, r.weakAcks || len(o.LostWrites) > 0
	if len(o.outside) > 0 && !r.hasServers {
		r.hasServers = true
		r.warn(t, o.realServers())
	}
	if r.clockUse.matters {
		r.warn(t, realClockText)
	}
}

// warn prints a line once, and adds it to the page.
func (r *runner) warn(t testing.TB, text string) {
	t.Helper()
	if !slices.Contains(r.warned, text) {
		r.showText(text, true)
	}
	r.printWarning(t, text)
}

// printWarning prints a line once. Without -v, go test drops the log of a test that passes.
func (r *runner) printWarning(t testing.TB, text string) {
	t.Helper()
	if slices.Contains(r.warned, text) {
		return
	}
	r.warned = append(r.warned, text)
	if testing.Verbose() {
		t.Log("warning: " + escape.Text(text))
	} else {
		fmt.Fprintf(os.Stderr, "warning: %s: %s\n", r.name, escape.Text(text))
	}
}

// conclude judges the runs of a test together, however they were chosen and executed.
func (r *runner) conclude(t testing.TB) {
	t.Helper()
	if t.Failed() || r.found {
		return
	}
	if r.cutShort {
		testcache.Avoid()
		r.warn(t, fmt.Sprintf("INCOMPLETE: the build has used a part of the -timeout, so the test ends after %s; run it again, or raise -timeout", count(r.passes, "run")))
		return
	}
	r.runWithoutFaults(t)
	complaints := r.complaints(t)
	if i := slices.IndexFunc(complaints, r.cfg.wants); i >= 0 {
		t.Log("the wanted failure: ", escape.Text(complaints[i]))
		r.found = true
		return
	}
	for _, text := range complaints {
		r.showText(text, false)
		t.Error(escape.Text(text))
	}
	switch {
	case t.Failed() || r.found || r.passes == 0:
	case r.cfg.WantFailure != "":
		t.Errorf("Config.WantFailure: no failure with %q in %s, with %v", r.cfg.WantFailure, count(r.passes, "run"), r.occurred)
	default:
		t.Log(escape.Text(r.passText()))
	}
}

// runWithoutFaults adds such a run if the faults of a few seeds may be why a promise has checked nothing.
func (r *runner) runWithoutFaults(t testing.TB) {
	t.Helper()
	isOpen := slices.ContainsFunc(r.claims, func(x claim) bool {
		_, certain := r.account.StatedShortfall(x.Name)
		return x.Kind != ofFault && !certain && !r.account.Of(x.Name).Shown(0)
	})
	if !isOpen || r.drawn != nil {
		return
	}
	in := r.inputOf(r.firstSeed).withRound("", nil)
	o := r.once(t, in.attempt)
	if o.key() != "" {
		r.failed(t, in, &o)
		return
	}
	r.passed(t, in.attempt, &o)
}

// complaints says why runs without a failure are no pass. It warns of what faults or chance may explain.
func (r *runner) complaints(t testing.TB) (list []string) {
	t.Helper()
	add := func(text string, certain bool) {
		t.Helper()
		if certain {
			list = append(list, text)
		} else if text != "" {
			r.warn(t, text)
		}
	}
	for _, x := range r.claims {
		p := r.account.Of(x.Name)
		text, certain := r.account.StatedShortfall(x.Name)
		switch n := p.Records; {
		case x.Kind == ofFault && (!certain || r.seeds.single):
		case text == "" && n.Unreadable > 2*n.Checked:
			add(fmt.Sprintf("%q has checked only %d of %d records, because the others have no id of their own", x.Name, n.Checked, n.Checked+n.Unreadable), false)
		case r.drawn != nil: // rapid has no run without faults on demand, and one case may have drawn no work
			add(text, r.passes > 1 && (certain || p.Rounds[x.Status] == r.passes && !x.Status.Held()))
		default:
			add(text, certain)
		}
	}
	meantForClients := r.hasTargets && r.cfg.Faults.hitsServices() || r.cfg.Faults.sparesBrokers()
	if meantForClients && r.passes >= verdict.EnoughRounds && len(r.occurred.of(ofClients)) == 0 {
		add(fmt.Sprintf("no fault has hit a client in %d runs, so they do not test what Config.Faults names: "+
			"start a Service and send it records before Calm, or write simtest.Brokers", r.passes), !r.live && r.drawn == nil) // only their faults wait for work
	}
	if n := len(r.incomplete); n > 0 {
		add(fmt.Sprintf("not checked: %d of %s, which only the deterministic runtime can complete:\n  %s", n, count(n+r.passes, "run"), strings.Join(r.incomplete, "\n  ")), n > r.passes)
	}
	return list
}

// passText says what a pass has checked, and what it assumes.
func (r *runner) passText() string {
	text := fmt.Sprintf("%s passed, with %v", count(r.passes, "run"), r.occurred)
	for _, p := range r.account.Promises {
		if p.Records.Checked > 0 {
			text += fmt.Sprintf("\nchecked: %s, on %s", p.Promise, count(p.Records.Checked, "record"))
		}
	}
	return text + r.repairs.text() + "\nassumed: a pass is no proof; " + r.assumedSettings()
}

// assumedSettings says how the cluster of the first pass differs from Kafka's defaults.
func (r *runner) assumedSettings() string {
	cfg := r.cfg
	cfg.Plan = nil // the user knows those changes, and may count the calls
	_, differences, _ := cfg.build(r.firstSeed, func(*cluster.Plan) {})
	return fmt.Sprintf("with the seed %s, %s", cluster.SeedString(r.firstSeed), differences.Assumption())
}
