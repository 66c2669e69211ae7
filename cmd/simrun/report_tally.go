package main

import (
	"cmp"
	"slices"
	"strings"

	"trial/checks"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report"
	"trial/sim/service/failure"
)

// tally sums up runs. It keeps no results, so any number of seeds can run. The commands that run one plan use a tally of one.
type tally struct {
	total    run.Result // with the plan of the first run
	seeds    int
	failed   int
	excused  int // seeds that pass with accepted failures
	lossy    int // seeds that violate L3
	verdicts map[run.Verdict]int
	brokers  []int32 // the sizes of the clusters
	had      subjectsOfPlans
	sum      failure.Summary

	allowed        []allowance
	idle           map[string]int // by rule, the seeds in which it checked nothing
	suspended      []uint64       // the seeds in which faults damaged an internal log
	suspendedRules []string

	copies  int // the smallest margin in mode lossless; 0 if no record was acknowledged
	outside int // see run.Result.OutsideModel
}

// allowance sums up one kind of loss or duplicate that fails no run.
type allowance struct {
	lossCase, what string // what continues "3 records"
	isWeakness     bool
	records, seeds int64
	example        uint64
}

func tallyOf(res *run.Result) *tally {
	t := new(tally)
	t.add(timed{Result: *res})
	return t
}

func (t *tally) add(x timed) {
	res, total := &x.Result, &t.total
	if t.seeds++; t.seeds == 1 {
		total.Plan, t.verdicts, t.idle = res.Plan, map[run.Verdict]int{}, map[string]int{}
	}
	brokers := res.Plan.Brokers
	if res.Plan.UsesZooKeeper() {
		brokers = int32(len(res.Plan.Hosts()))
	}
	t.brokers = xslices.AppendNew(t.brokers, brokers)
	t.verdicts[res.Verdict]++
	t.had.add(res)
	x.addTo(&t.sum)
	if res.Failed() {
		t.failed++
	} else if res.Accepted != nil {
		t.excused++
	}
	if slices.Contains(res.Rules(), "L3") {
		t.lossy++
	}
	total.Events += res.Events
	total.Virtual += res.Virtual
	total.Acked += res.Acked
	total.Delivered += res.Delivered
	total.Faults += res.Faults
	total.Blackouts += res.Blackouts
	total.Skipped += res.Skipped
	total.Elections += res.Elections
	total.ISRChanges += res.ISRChanges
	total.Activity.Add(res.Activity)
	total.Evaluations = checks.MergeEvaluations(total.Evaluations, res.Evaluations)
	total.Excused.Add(res.Excused)
	for _, note := range res.Notes {
		total.Notes = xslices.AppendNew(total.Notes, note)
	}
	for _, rule := range checkedNothing(res) {
		t.idle[rule]++
	}
	if rules := res.LogStates.Suspended(); rules != nil {
		t.suspended, t.suspendedRules = append(t.suspended, res.Plan.Seed), xslices.Union(t.suspendedRules, rules)
	}
	t.addLosses(res)
}

func (t *tally) addLosses(res *run.Result) {
	add := func(a allowance, records int64) {
		a.example = res.Plan.Seed
		sum := xslices.FindOrAdd(&t.allowed, a, func(old *allowance) bool { return old.what == a.what })
		sum.records, sum.seeds = sum.records+records, sum.seeds+1
	}
	for _, l := range res.Losses {
		add(allowance{lossCase: l.Case, what: "lost " + cmp.Or(checks.LossCaseOf(l.Case).Allowed, "by loss case "+l.Case)}, l.Lost)
	}
	for _, a := range res.Allowed {
		if a.Bug != "" && a.What == "duplicated" { // Kafka's Java producer has the same bug
			add(allowance{isWeakness: true, what: "written twice by an idempotent producer (" + a.Bug + ")"}, a.Count)
		} else if a.Case == checks.CaseMissingMarker {
			add(allowance{isWeakness: true, what: a.What + " after a dropped transaction marker"}, a.Count)
		}
	}
	if n := res.Margin.Copies; n > 0 {
		t.copies = min(cmp.Or(t.copies, n), n)
	}
	if res.OutsideModel {
		t.outside++
	}
	for _, risk := range res.Risks {
		xslices.FindOrAdd(&t.total.Risks, risk, func(known *run.Risk) bool { return known.Same(risk) })
	}
}

// lossLines returns the losses and duplicates that fail no run. replay returns the command for a seed.
func (t *tally) lossLines(verbose bool, replay func(seed uint64) string) (l report.Lines) {
	p := &t.total.Plan
	isLoss := func(a allowance) bool { return !a.isWeakness }
	// Other rules show losses, too, and a failed run may lack its final read.
	if !slices.ContainsFunc(t.allowed, isLoss) && t.failed+t.excused == 0 {
		l.Add("", "no acknowledged record was lost")
	}
	lossLabel, weaknessLabel := "allowed by Kafka", "known Kafka weakness"
	if p.Engine == nil {
		weaknessLabel += ", reproduced by Trial"
	}
	if p.Engine == nil && p.Mode != plan.Lossless {
		lossLabel += ", but not by --mode lossless"
	}
	brief := map[bool][]string{} // by isWeakness
	for _, a := range t.allowed {
		text := phrase.Count(a.records, "record") + " " + a.what
		surprises := isLoss(a) && a.lossCase != checks.CaseAcksZero && a.lossCase != checks.CaseAcksOne
		switch {
		case isLoss(a) && p.Mode == plan.Lossless && t.failed > 0: // it is not allowed
		case verbose || surprises:
			l.Add(map[bool]string{true: lossLabel, false: weaknessLabel}[isLoss(a)], text+", in "+phrase.Count(a.seeds, "seed"))
			l.AddVerbatim("  replay", replay(a.example))
		default:
			brief[a.isWeakness] = append(brief[a.isWeakness], text)
		}
	}
	l.Add(lossLabel, strings.Join(brief[false], ", "))
	l.Add(weaknessLabel, strings.Join(brief[true], ", "))
	return l
}

// durabilityLines returns what mode lossless has found: the margin of a pass, and the unsafe settings.
func (t *tally) durabilityLines() (l report.Lines) {
	if t.total.Plan.Mode != plan.Lossless {
		return nil
	}
	if t.copies > 0 && t.failed == 0 {
		l.Add("margin", "even at the worst moment, each acknowledged record was still on at least "+times(t.copies, "broker")+
			" that could become leader (1 is enough; crash recovery is not counted)")
	}
	if t.outside > 0 {
		l.Add("note", "losses do not count in "+times(t.outside, "run")+" in which two crashes overlapped")
	}
	l.Add("unsafe", xslices.Map(t.total.Risks, run.Risk.String)...)
	return l
}

// engineLines returns the limits of another engine, its differences from Kafka and its accepted failures.
func (t *tally) engineLines(verbose bool) report.Lines {
	if verbose {
		return append(limitLines(t.total.Notes, run.Unchecked(t.total.Plan.Engine)), t.sum.Lines(true)...)
	}
	var l report.Lines
	var leftOut []string
	for _, note := range t.total.Notes {
		if rest, is := strings.CutPrefix(note, "left out: "); is { // this only shortens it for the reader
			subject, _, _ := strings.Cut(rest, ": ")
			leftOut = xslices.AppendNew(leftOut, subject)
		} else {
			l.Add("note", note)
		}
	}
	l.Add("left out", strings.Join(leftOut, "; "))
	return append(l, t.sum.Lines(false)...)
}
