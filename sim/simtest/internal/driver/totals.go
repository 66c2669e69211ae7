package driver

import (
	"cmp"
	"slices"
	"sync"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/overview"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/verdict"
)

// totals is what the runs of one test have shown so far.
type totals struct {
	account      coverage.Account[*testrun.Failure]
	claims       []testrun.Claim // the first one of each name
	Passes       int
	weak         weakPasses
	Complete     int // passes with all rules
	Screening    screening
	emptyCases   int    // passed cases of rapid that had no records
	firstSeed    uint64 // the seed of the first run that passed
	occurred     testrun.Tally
	hasTargets   bool // for the faults of services
	hasServers   bool // a run has used a real server
	weakAcks     bool
	Unshared     []string       // Seen.SkippedShares of the first run that has any
	Incomplete   []string       // runs that Go's own runtime could not complete, each with the reason
	Skipped      int            // runs
	facts        verdict.Facts  // beside those of the search
	file         *baseline.List // see mistakes
	accepted     []string       // the ids of baseline entries, once for each run that needed one
	offers       baseline.List
	Warnings     []report.Warning
	WarningLines []string    // those that were printed
	calls        []*caseCall // of gen.Run
	examined     []string    // the kinds of survivors, once for each examined run, and the subjects of their shortfalls
	blamed       sync.Map    // see blameVariables
	references   keptReferences
	shown        overview.Evidence
	repairs      repairTotals
	Ignored      ignoredInput
	Durability   DurabilityTotals
	progress     shrinkProgress
	tiny         []string // Seen.TinyDurations of all runs
	toldTiny     bool     // a report has named them
}

// weakPasses counts the runs that have passed without testing what the function asks for.
type weakPasses struct {
	unchecked  int
	uninjected int    // a fault of the function had no effect
	example    string // the first such fault
}

func (w *weakPasses) add(o *testrun.Outcome) {
	if o.Unchecked {
		w.unchecked++
	} else if len(o.Uninjected) > 0 {
		w.uninjected, w.example = w.uninjected+1, cmp.Or(w.example, o.Uninjected[0])
	}
}

// Passed notes a run without a failure.
func (r *Runner) Passed(t testing.TB, a testrun.Attempt, o *testrun.Outcome) {
	t.Helper()
	if r.Passes == 0 {
		r.firstSeed = a.Plan.Seed
	}
	r.Passes++
	r.weak.add(o)
	if !o.Screened {
		r.Complete++
	}
	r.Ignored.addRun(&a.Plan, o)
	r.account.AddStated(testrun.Ruling(o.Claims, min(len(a.Plan.Faults)+len(a.Round), 1)))
	for _, x := range o.Claims {
		xslices.FindOrAdd(&r.claims, x, func(old *testrun.Claim) bool { return old.Name == x.Name })
	}
	r.occurred = append(r.occurred, o.Script.Tally...)
	r.hasTargets, r.weakAcks = r.hasTargets || o.Machines > 0, r.weakAcks || len(o.LostWrites) > 0
	if len(o.Outside) > 0 && !r.hasServers {
		r.hasServers = true
		r.leaveOut(t, "real servers", o.RealServers())
	}
	for _, gap := range o.Gaps {
		r.leaveOut(t, gap.Subject, gap.Text)
	}
	r.Durability.add(o.Durability)
	if r.Unshared == nil {
		r.Unshared = o.SkippedShares
	}
	r.checkSurvivors(t, a, o)
	r.checkVariables(t, a, o)
}

// warnOfGap prints a coverage gap once, and adds it to the page.
func (r *Runner) warnOfGap(t testing.TB, s verdict.Shortfall) {
	t.Helper()
	text := "INCOMPLETE: " + s.Text
	if !slices.Contains(r.WarningLines, text) {
		r.showFinding(text, string(baseline.Incomplete), s.Subject, true)
	}
	r.printWarning(t, text)
}

// leaveOut makes a pass incomplete, unless the user has accepted that.
func (r *Runner) leaveOut(t testing.TB, subject, text string) {
	t.Helper()
	s := verdict.Shortfall{Subject: subject, Text: text}
	if e := r.mistakes(t).Excusing(s); e != nil {
		r.accepted = append(r.accepted, e.ID())
		return
	}
	r.facts.Shortfalls = xslices.AppendNew(r.facts.Shortfalls, s)
	r.offer(baseline.OfShortfall(r.TrialName(), s))
	r.warnOfGap(t, s)
}

// repairTotals is that of all runs that have passed.
type repairTotals struct {
	exits   exits.Tally
	told    exits.Told
	overdue int
	outputs []verdict.Note
	longest service.LongestStandstill
}

func (x *repairTotals) add(run string, own *testrun.Seen) {
	x.exits.Add(run, own.Exits)
	x.longest.Add(run, own.Standstill)
	x.overdue += len(own.Overdue)
	for _, n := range own.Notes {
		x.outputs = xslices.AppendNew(x.outputs, n)
	}
}

// notes returns the notes of a pass.
func (x *repairTotals) notes() []verdict.Note {
	list := append(x.exits.Notes(), x.outputs...)
	if x.overdue > 0 {
		list = append(list, verdict.Notef("overdue-shutdowns", "%s exceeded the grace period and ended in a kill", count(x.overdue, "graceful shutdown")))
	}
	return append(list, verdict.Detailf("longest-stall", "").Each(x.longest.String())...)
}
