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
	"trial/internal/atomicfile"
	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/sim/internal/gotest"
	"trial/sim/trialrun"
	"trial/sim/trialtest/internal/report"
)

// failed shrinks, stores and reports a failure. took is the real time of its runs.
func (x *test) failed(t testing.TB, in input, r trialrun.Result, took time.Duration) {
	t.Helper()
	isWanted, isNew := x.wants(&r), !in.final && r.Verdict == trialrun.Failed
	x.found, x.facts.Failed = isWanted, !isWanted
	text := report.Of(&r, "")
	mayStore := isNew && !x.seeds.Pinned && x.cfg.Options.Mutant == "" && (x.cfg.WantFailure == "" || isWanted)
	if mayStore {
		x.store.KeepUnshrunk(in.plan.Seed, x.caseText(in.plan))
	}
	if isNew && !isWanted {
		defer gotest.Announce(t, text, gotest.Command(x.variables(in), x.name))()
	}
	if isNew {
		if small, smallText := x.shrink(r, took); x.wants(&small) == isWanted {
			r, in.plan, text = small, small.Plan, smallText
		}
	}
	if mayStore {
		in.stored = x.store.Keep(t, in.plan.Seed, x.caseText(in.plan))
	}
	text += x.logs(&r)
	if in.stored != "" {
		text += gotest.KeptLine(in.stored)
	}
	text = escape.Text(text + "replay: " + gotest.Command(x.variables(in), x.name))
	switch {
	case isWanted:
		t.Log("the wanted failure: " + text)
	case gotest.KeepsArtifacts():
		t.Error(text + x.writeArtifacts(t, &r, text))
	case r.First() == trialrun.RuleLinearizable:
		t.Error(text + "\nhint:   add -artifacts for a visualization of the history, the trace and the plan")
	default:
		t.Error(text + "\nhint:   add -artifacts for the trace and the plan")
	}
}

// caseText returns the file of a regression case.
func (x *test) caseText(p trialrun.Plan) string {
	about := x.name + " failed with this plan, and now runs it first as a regression case.\n" +
		"The test uses its current number of servers, liveness limit and Config.Options.Knobs."
	return gotest.Comment(escape.Text(about)) + p.String()
}

func (x *test) wants(r *trialrun.Result) bool {
	return x.cfg.WantFailure != "" && strings.Contains(report.Headline(r), x.cfg.WantFailure)
}

// shrink returns the smallest failure that it finds, and its report.
func (x *test) shrink(r trialrun.Result, took time.Duration) (trialrun.Result, string) {
	limit, cause := x.cfg.ShrinkRuns, "Config.ShrinkRuns"
	if room := int(time.Until(x.end) / max(took, time.Microsecond)); !x.end.IsZero() && room < limit {
		limit, cause = room, "go test's -timeout"
	}
	_, small, runs := x.sys.Shrink(r.Plan, limit, nil)
	if small.First() != r.First() { // it is nondeterministic, although three runs were equal
		return r, report.Of(&r, "")
	}
	how := ""
	if len(small.Plan.Faults) < len(r.Plan.Faults) {
		how = fmt.Sprintf(" (shrunk from %d in %s)", len(r.Plan.Faults), phrase.Count(runs, "run"))
	}
	text := report.Of(&small, how)
	if runs >= limit {
		text += "note:   " + cause + " stopped shrinking; fewer faults may fail, too\n"
	}
	return small, text
}

// fewLines is the number of log lines in a report.
const fewLines = 10

// logs returns the last lines that the programs logged before the violation.
func (x *test) logs(r *trialrun.Result) string {
	if r.Verdict != trialrun.Failed {
		return ""
	}
	var lines []string
	x.sys.Run(r.Plan, trialrun.RunOptions{OnLog: func(at clock.Instant, node engine.NodeID, _ engine.Level, line string) {
		if at <= r.Violations[0].At {
			lines = append(lines[max(0, len(lines)-fewLines+1):], fmt.Sprintf("log:    %v  %s: %s\n", at, trialrun.Name(node), line))
		}
	}})
	return strings.Join(lines, "")
}

// writeArtifacts repeats a failure to write its files, and returns the lines that name them.
func (x *test) writeArtifacts(t testing.TB, r *trialrun.Result, text string) (lines string) {
	t.Helper()
	write := func(label, suffix string, content func(w io.Writer) error) {
		t.Helper()
		file := filepath.Join(t.ArtifactDir(), trialrun.SeedString(r.Plan.Seed)+suffix)
		if err := atomicfile.SaveFrom(file, content); err != nil {
			t.Errorf("cannot write %s: %v", file, err)
			return
		}
		lines += fmt.Sprintf("\n%-8s%s", label, file)
	}
	write("plan:", gotest.PlanSuffix, func(w io.Writer) error {
		_, err := io.WriteString(w, gotest.Comment(text)+r.Plan.String())
		return err
	})
	var cast *trialrun.Cast
	write("trace:", ".trace", func(w io.Writer) error {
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
			write("see:", ".html", h.Visualize)
		}
	}
	return lines
}
