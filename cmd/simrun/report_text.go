package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/internal/cli"
	"trial/internal/text/phrase"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report"
	"trial/sim/service/failure"
)

// show prints the lines of a report with an indentation.
func show(out *cli.Screen, indent int, lines report.Lines) {
	for _, l := range lines {
		switch {
		case l.Style != report.Verbatim:
			out.Say(indent+2, strings.Repeat(" ", indent)+report.Lines{l}.String())
		case l.Label != "":
			out.Command(indent, l.Label, l.Text)
		default:
			fmt.Fprintln(out.W, l.Text)
		}
	}
}

// textReport prints each failure at once, and a summary at the end.
type textReport struct {
	tally
	out      *cli.Screen
	progress *cli.Progress
	opts     scenario.Options
	verbose  bool
	planned  int // seeds
	broken   []failure.Feature

	firsts  []run.Result // the first failure of each rule
	further int          // the other failures
}

// mostFurtherSeeds is the number of failed seeds that get a line, apart from the first one of each rule.
const mostFurtherSeeds = 5

func (r *textReport) seed(t timed) {
	r.add(t)
	if t.Failed() {
		r.progress.Clear()
		r.printFailed(&t)
	}
	r.progress.Set(r.seeds, failures(r.failed))
}

func (r *textReport) printFailed(t *timed) {
	isFirst := !slices.ContainsFunc(r.firsts, func(f run.Result) bool { return f.First() == t.First() })
	if isFirst {
		r.firsts = append(r.firsts, t.Result)
	}
	isExplainedLater := len(t.Violations) > 0 && (t.Plan.Engine == nil || t.Described() && t.Verdict == run.Failed)
	isBrief := !r.verbose && (isExplainedLater || t.Plan.Engine == nil && !isFirst)
	text, verbs := t.Sentence(), []string{"replay", "explain", "shrink"}
	if isBrief {
		text = headline(&t.Result)
	}
	switch {
	case isBrief && !isFirst:
		if verbs, r.further = nil, r.further+1; r.further > mostFurtherSeeds {
			return
		}
	case t.overruled: // its plan is among the logs
		verbs = nil
	case isBrief || t.Described(): // this command does the other two
		verbs = verbs[:1]
	}
	r.out.Say(4, "seed "+shortSeed(t.Plan.Seed)+"  "+r.out.Verdict(text))
	for _, verb := range verbs {
		r.out.Command(2, verb, r.command(verb, t.Plan.Seed))
	}
	if !isBrief {
		show(r.out, 2, logLines(&t.Result))
	}
}

func (r *textReport) command(verb string, seed uint64) string {
	return cli.Command(scenario.ReplayLine(verb, seed, r.opts))
}

func (r *textReport) shrink(ctx context.Context, within time.Duration, progress io.Writer) {
	if n := r.further - mostFurtherSeeds; n > 0 {
		r.out.Say(4, fmt.Sprintf("and %s; -v or --json lists all", times(n, "more failed seed")))
	}
	for i := range r.firsts {
		if found := &r.firsts[i]; found.Plan.Engine == nil && len(found.Violations) > 0 {
			show(r.out, 2, explainShrunk(ctx, found, progress))
		}
	}
	if r.sum.Kinds() > 0 {
		fmt.Fprintf(progress, "simrun: shrinking %s; Ctrl-C prints the report at once\n", kinds(r.sum.Kinds()))
	}
	short := (*failure.Report).Brief
	shrinkFailures(ctx, &r.sum, within, func(f *failure.Report) {
		text := f.Text()
		if !r.verbose {
			text, short = short(f), (*failure.Report).Head // the replay of a further kind tells its story
		}
		show(r.out, 2, saveFailure(f).lines(text))
	})
	if r.failed > 0 {
		r.out.Say(0, "")
	}
}

func (r *textReport) end(wall time.Duration) {
	if r.seeds == 0 {
		r.out.Say(0, "no seed finished")
	} else {
		r.out.Say(4, r.verdictText())
		show(r.out, 2, r.summary(wall))
	}
	if r.seeds < r.planned && r.failed+len(r.broken) > 0 {
		r.out.Say(4, fmt.Sprintf("not run: %d of %s; --seeds %d runs all", r.planned-r.seeds, times(r.planned, "seed"), r.planned))
	}
	printFeatures(r.out, r.broken)
}

func (r *textReport) verdictText() string {
	var words []string
	for _, v := range []run.Verdict{run.Pass, run.Failed, run.Stuck, run.Empty, run.Nondeterministic, run.Exhausted} {
		if n := r.verdicts[v]; n > 0 {
			words = append(words, fmt.Sprintf("%d ", n)+r.out.Verdict(string(v)))
		}
	}
	if r.excused > 0 {
		words[0] += fmt.Sprintf(" (%d with accepted failures)", r.excused)
	}
	p, text := &r.total.Plan, fmt.Sprintf("%s of %d seeds: ", strings.Join(words, ", "), r.seeds)
	if p.Engine.IsEnsemble() {
		return text + phrase.Count(p.Brokers, "server") + " of " + p.Engine.Name
	}
	return text + fmt.Sprintf("%s brokers, scenario %s, mode %s", phrase.Range(int64(slices.Min(r.brokers)), int64(slices.Max(r.brokers))), p.Scenario, p.Mode)
}

// summary returns the lines below the verdict. A failure vouches for nothing, so only -v lists its checks.
func (r *textReport) summary(wall time.Duration) (l report.Lines) {
	total, p := &r.total, &r.total.Plan
	replay := func(seed uint64) string { return r.command("replay", seed) }
	if len(r.opts.Set) > 0 {
		l.Add("pinned by --set", strings.Join(p.Pinned(), ", "))
		l.Add("left out for that", strings.Join(scenario.LeftOut(p), ", "))
	}
	if r.verbose || p.Engine.IsEnsemble() {
		l.Add("", fmt.Sprintf("%v of faults each, %v virtual in %.1fs, %s events", p.For, time.Duration(total.Virtual).Round(time.Second), wall.Seconds(), group(total.Events)),
			fmt.Sprintf("%s faults injected (%s skipped), %s elections, %s power failures", group(total.Faults), group(total.Skipped), group(total.Elections), group(total.Blackouts)),
			acknowledged(total))
	} else {
		l.Add("", fmt.Sprintf("%s faults injected, %s records acknowledged; -v prints more", group(total.Faults), group(total.Acked)))
	}
	if p.Engine.IsEnsemble() {
		l.Add("rules", "linearizable znodes, order in sessions, equal servers, progress")
		l.Add("note", total.Notes...)
		return l
	}
	if r.lossy > 0 {
		l.Add("", fmt.Sprintf("in %d of %d seeds, records were lost in violation of rule L3", r.lossy, r.seeds))
	}
	if r.verbose {
		if p.Engine != nil {
			l.Add("", fmt.Sprintf("engine %s, %d rounds in all", p.Engine.Name, r.seeds*scenario.RoundsIn(p.For-p.Engine.Delay())))
		}
		l = slices.Concat(l, r.activityLines(), r.waiverLines())
		if n := len(r.suspended); n > 0 {
			l.Add("", fmt.Sprintf("in %d of %d seeds, faults damaged an internal log, which ended these checks early: %s", n, r.seeds, strings.Join(claimsOf(r.suspendedRules), ", ")))
			l.AddVerbatim("  replay", replay(r.suspended[0]))
		}
	} else if r.failed == 0 {
		l = append(l, r.claimLines()...)
	}
	if r.verbose || r.failed == 0 {
		l = append(l, r.lossLines(r.verbose, replay)...)
	}
	return slices.Concat(l, r.durabilityLines(), r.engineLines(r.verbose))
}

// acknowledged says how much the clients have done.
func acknowledged(r *run.Result) string {
	if r.Plan.Engine.IsEnsemble() {
		return fmt.Sprintf("%s writes acknowledged, %s reads answered", group(r.Acked), group(r.Delivered))
	}
	return fmt.Sprintf("%s records acknowledged, %s delivered", group(r.Acked), group(r.Delivered))
}

// headline returns the verdict of a run with the violated rule, but without the reason.
func headline(r *run.Result) string {
	if len(r.Violations) == 0 {
		return string(r.Verdict)
	}
	detail := "at " + r.Violations[0].At.String()
	if r.First() == run.LossRule && r.Lost == 0 { // its time is the end of the run
		detail = "(in an internal topic)"
	} else if r.First() == run.LossRule {
		detail = fmt.Sprintf("(%s of %s)", group(r.Lost), group(r.Acked+r.SentZero))
	}
	return fmt.Sprintf("%s: rule %s %s", r.Verdict, checks.RuleTitle(r.First()), detail)
}

// failures describes the number of failures for a report of progress.
func failures(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%d failed", n)
}

// shortSeed returns a seed as it is printed for people.
func shortSeed(seed uint64) string { return fmt.Sprintf("%#x", seed) }
