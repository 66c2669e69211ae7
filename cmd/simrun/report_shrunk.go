package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"trial/checks"
	"trial/internal/cli"
	"trial/internal/report/recording"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/shrink"
)

const (
	// mostFurtherSeeds is the number of failed seeds that get a line, apart from the first one of each rule.
	mostFurtherSeeds = 5
	// reportBudget limits the runs that simplify faults and remove clients. Single faults are removed beyond it.
	reportBudget = 200
	// mostFaultLines limits the faults that are listed after an interruption.
	mostFaultLines = 10
)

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

// keepFirst keeps a failure on Trial's own engine if it is the first one of its rule, and reports whether it is.
func (r *textReport) keepFirst(res *run.Result) bool {
	isFirst := res.Plan.Engine == nil && !slices.ContainsFunc(r.firsts, func(f run.Result) bool { return f.First() == res.First() })
	if isFirst {
		r.firsts = append(r.firsts, *res)
	}
	return isFirst
}

// printFailedSeed prints a failure on Trial's own engine as soon as it is found.
func (r *textReport) printFailedSeed(res *run.Result) {
	say := func(verdict string) { r.out.Say(4, "seed "+shortSeed(res.Plan.Seed)+"  "+r.out.Verdict(verdict)) }
	switch {
	case !r.keepFirst(res):
		if r.further++; r.further <= mostFurtherSeeds {
			say(headline(res))
		}
	case len(res.Violations) > 0: // explainFirsts gives the reason
		say(headline(res))
		r.replay(2, "replay", res.Plan.Seed)
	default:
		say(res.Sentence())
		for _, verb := range []string{"replay", "explain", "shrink"} {
			r.replay(2, verb, res.Plan.Seed)
		}
	}
}

// explainFirsts shrinks and explains the first violation of each rule. After an interruption it uses the best plan so far.
func (r *textReport) explainFirsts(ctx context.Context, progress io.Writer) {
	if n := r.further - mostFurtherSeeds; n > 0 {
		r.out.Say(4, fmt.Sprintf("and %s; -v or --json lists all", times(n, "more failed seed")))
	}
	separator := ""
	for i := range r.firsts {
		if found := &r.firsts[i]; len(found.Violations) > 0 {
			shrinkFound(ctx, found, progress).print(r.out)
			separator = "\n"
		}
	}
	fmt.Fprint(r.out.W, separator)
}

// shrunkFailure is a violation on Trial's own engine, with the smallest plan that has it.
type shrunkFailure struct {
	found, small *run.Result
	story        string
	interrupted  bool     // there may be a smaller plan
	needs        []string // see neededSettings; nil if they are not known
}

func shrinkFound(ctx context.Context, found *run.Result, progress io.Writer) *shrunkFailure {
	stop := func() bool { return ctx.Err() != nil }
	watch := cli.StartProgress(progress, 0, "runs")
	defer watch.End()
	watch.Does("shrinking seed " + shortSeed(found.Plan.Seed) + ", Ctrl-C prints the report at once")
	_, small, _ := shrink.Plan(found.Plan, shrink.Options{Budget: reportBudget, Minimal: true, KeepTimes: true, Stop: stop,
		Progress: func(used int, best plan.Plan) {
			watch.Set(used, fmt.Sprintf("%d of %d faults left", len(best.Faults), len(found.Plan.Faults)))
		}})
	f := &shrunkFailure{found: found, small: &small, interrupted: stop()}
	if rule := small.First(); rule == run.LossRule || rule == "L3" || len(small.Plan.Pinned()) > 0 {
		f.needs = neededSettings(&small, stop)
	}
	story := verdictStory(ctx, recording.Run(small.Plan))
	f.story = story.Text()
	return f
}

func (f *shrunkFailure) print(out *cli.Screen) {
	p := &f.small.Plan
	fmt.Fprint(out.W, "\n", f.story)
	line := fmt.Sprintf("seed %s, shrunk from %s to %d", shortSeed(p.Seed), times(len(f.found.Plan.Faults), "fault"), len(p.Faults))
	if f.interrupted {
		line += " before the interruption"
	}
	if faults := faultLines(p); faults == "" || f.interrupted && len(p.Faults) > mostFaultLines {
		out.Say(4, line)
	} else {
		out.Say(4, line+":")
		out.Plan(faults)
	}
	if f.found.First() == run.LossRule {
		printUnsafe(out, "  ", f.found.Risks)
	}
	switch {
	case len(f.needs) > 0:
		out.Command(2, "needs", strings.TrimSpace(repeated("--set", f.needs)))
	case f.needs != nil:
		out.Say(4, "  needs: no broker or topic config that differs from Kafka's defaults")
	}
	dir, err := saveLogs(defaultLogs, f.small)
	if err != nil {
		out.Say(4, "  "+err.Error())
		out.Plan(p.String())
		return
	}
	out.Command(2, "replay", replayFile(filepath.Join(dir, "run.plan"), nil))
}
