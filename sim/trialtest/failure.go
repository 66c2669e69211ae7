package trialtest

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/internal/file/atomicfile"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/internal/gotest"
	"trial/sim/report"
	"trial/sim/trialrun"
	"trial/sim/trialtest/internal/describe"
)

// failed shrinks, stores and reports a failure. took is the real time of its runs.
func (x *test) failed(t testing.TB, in input, r trialrun.Result, took time.Duration) {
	t.Helper()
	isWanted, isNew := x.wants(&r), !in.final && r.Verdict == trialrun.Failed
	x.found, x.facts.Failed = isWanted, !isWanted
	l := describe.Of(&r, "")
	mayStore := isNew && !x.seeds.Pinned && x.cfg.Options.Mutant == "" && (x.cfg.WantFailure == "" || isWanted)
	if mayStore {
		x.store.KeepUnshrunk(in.plan.Seed, x.caseText(in.plan))
	}
	if isNew && !isWanted {
		defer gotest.Announce(t, gotest.Text(l), gotest.Command(x.variables(in), x.name))()
	}
	if isNew {
		if small, lines := x.shrink(r, took); x.wants(&small) == isWanted {
			r, in.plan, l = small, small.Plan, lines
		}
	}
	if mayStore {
		in.stored = x.store.Keep(t, in.plan.Seed, x.caseText(in.plan))
	}
	l.Add("log", x.logs(&r)...)
	l.Add("kept", gotest.Kept(in.stored))
	l.Add("replay", gotest.Command(x.variables(in), x.name))
	switch {
	case isWanted:
		t.Log("the wanted failure: " + gotest.Text(l))
		return
	case gotest.KeepsArtifacts():
		x.writeArtifacts(t, &r, &l)
	case r.First() == trialrun.RuleLinearizable:
		l.Add("hint", "add -artifacts for a visualization of the history, the trace and the plan")
	default:
		l.Add("hint", "add -artifacts for the trace and the plan")
	}
	t.Error(gotest.Text(l))
}

// caseText returns the file of a regression case.
func (x *test) caseText(p trialrun.Plan) string {
	about := x.name + " failed with this plan, and now runs it first as a regression case.\n" +
		"The test uses its current number of servers, liveness limit and Config.Options.Knobs."
	return gotest.Comment(escape.Text(about)) + p.String()
}

func (x *test) wants(r *trialrun.Result) bool {
	return x.cfg.WantFailure != "" && strings.Contains(describe.Headline(r), x.cfg.WantFailure)
}

// shrink returns the smallest failure that it finds, and its report.
func (x *test) shrink(r trialrun.Result, took time.Duration) (trialrun.Result, report.Lines) {
	limit, cause := x.cfg.ShrinkRuns, "Config.ShrinkRuns"
	if room := int(time.Until(x.end) / max(took, time.Microsecond)); !x.end.IsZero() && room < limit {
		limit, cause = room, "go test's -timeout"
	}
	_, small, runs := x.sys.Shrink(r.Plan, limit, nil)
	if small.First() != r.First() { // it is nondeterministic, although three runs were equal
		return r, describe.Of(&r, "")
	}
	how := ""
	if len(small.Plan.Faults) < len(r.Plan.Faults) {
		how = fmt.Sprintf(" (shrunk from %d in %s)", len(r.Plan.Faults), phrase.Count(runs, "run"))
	}
	l := describe.Of(&small, how)
	if runs >= limit {
		l.Add("note", cause+" stopped shrinking; fewer faults may fail, too")
	}
	return small, l
}

// fewLines is the number of log lines in a report.
const fewLines = 10

// logs returns the last lines that the programs logged before the violation.
func (x *test) logs(r *trialrun.Result) (lines []string) {
	if r.Verdict != trialrun.Failed {
		return nil
	}
	x.sys.Run(r.Plan, trialrun.RunOptions{OnLog: func(at clock.Instant, node engine.NodeID, _ engine.Level, line string) {
		if at <= r.Violations[0].At {
			lines = append(lines[max(0, len(lines)-fewLines+1):], fmt.Sprintf("%v  %s: %s", at, trialrun.Name(node), line))
		}
	}})
	return lines
}

// writeArtifacts repeats a failure to write its files, and adds their names to its report.
func (x *test) writeArtifacts(t testing.TB, r *trialrun.Result, l *report.Lines) {
	t.Helper()
	write := func(label, suffix string, content func(w io.Writer) error) {
		t.Helper()
		file := filepath.Join(t.ArtifactDir(), trialrun.SeedString(r.Plan.Seed)+suffix)
		if err := atomicfile.SaveFrom(file, content); err != nil {
			t.Errorf("cannot write %s: %v", file, err)
			return
		}
		l.Add(label, file)
	}
	write("plan", gotest.PlanSuffix, func(w io.Writer) error {
		_, err := io.WriteString(w, gotest.Comment(gotest.Text(*l))+r.Plan.String())
		return err
	})
	var cast *trialrun.Cast
	write("trace", ".trace", func(w io.Writer) error {
		sys := *x.sys
		sys.New = func(p *trialrun.Plan) *trialrun.Cast {
			cast = x.sys.New(p)
			return cast
		}
		sys.Run(r.Plan, trialrun.RunOptions{Trace: w})
		return nil
	})
	if cast != nil && r.First() == trialrun.RuleLinearizable {
		if h, can := cast.History.(interface{ Visualize(io.Writer) error }); can {
			write("see", ".html", h.Visualize)
		}
	}
}
