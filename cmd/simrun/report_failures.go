package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/shrink"
	"trial/sim/report"
	"trial/sim/report/recording"
	"trial/sim/service/baseline"
	"trial/sim/service/failure"
)

// shrunkJSON is one kind of failure of a described engine. Its field names must not change.
type shrunkJSON struct {
	Rule   string   `json:"rule"`
	Kind   string   `json:"kind"`
	Seeds  []string `json:"seeds"`
	Story  string   `json:"story"`
	Plan   string   `json:"plan"`
	Logs   string   `json:"logs,omitempty"`
	Replay string   `json:"replay,omitempty"`
	Accept string   `json:"accept,omitempty"`
	Error  string   `json:"error,omitempty"` // why files are missing
}

// shrinkFailures shrinks each kind of failure of a described engine. After an interruption each one ends with its best plan.
func shrinkFailures(ctx context.Context, sum *failure.Summary, within time.Duration, done func(*failure.Report)) {
	sum.Shrink(failure.Options{Time: within, Stop: func() bool { return ctx.Err() != nil }, Done: done})
}

func saveFailure(r *failure.Report) shrunkJSON {
	v := r.Result.Violations[0]
	o := shrunkJSON{Rule: v.Rule, Kind: v.Kind(), Seeds: xslices.Map(r.Seeds, plan.SeedString), Story: r.Story, Plan: r.Plan.String()}
	dir, err := saveLogs(defaultLogs, &r.Result)
	if err == nil {
		o.Logs, o.Replay = dir, replayFile(filepath.Join(dir, "run.plan"), r.Plan.Engine)
		o.Accept, err = acceptLine(r)
	}
	if err != nil {
		o.Error = err.Error()
	}
	return o
}

// acceptLine returns the command that accepts a failure, or "".
func acceptLine(r interface{ Offer(string) (string, error) }) (string, error) {
	file, err := r.Offer(defaultLogs)
	if file == "" || err != nil {
		return "", err
	}
	return cli.Command("simrun " + escape.ShellLine([]string{"accept", file, baseline.ReasonPlaceholder})), nil
}

// lines returns a story, and then the commands and the files of its failure. Without files they have the plan.
func (o shrunkJSON) lines(story string) (l report.Lines) {
	l.AddVerbatim("", "\n"+story)
	if o.Error != "" {
		l.Add("", o.Error)
		l.AddVerbatim("", o.Plan)
		return l
	}
	l.AddVerbatim("replay", o.Replay)
	l.AddVerbatim("accept", o.Accept)
	l.Add("logs", o.Logs)
	return l
}

const (
	// reportBudget limits the runs that simplify faults and remove clients. Single faults are removed beyond it.
	reportBudget = 200
	// mostFaultLines limits the faults that are listed after an interruption.
	mostFaultLines = 10
)

// explainShrunk shrinks and explains a violation on Trial's own engine. After an interruption it uses the best plan so far.
func explainShrunk(ctx context.Context, found *run.Result, progress io.Writer) (l report.Lines) {
	stop := func() bool { return ctx.Err() != nil }
	watch := cli.StartProgress(progress, 0, "runs")
	defer watch.End()
	watch.Does("shrinking seed " + shortSeed(found.Plan.Seed) + ", Ctrl-C prints the report at once")
	p, small, _ := shrink.Plan(found.Plan, shrink.Options{Budget: reportBudget, Minimal: true, KeepTimes: true, Stop: stop,
		Progress: func(used int, best plan.Plan) {
			watch.Set(used, fmt.Sprintf("%d of %d faults left", len(best.Faults), len(found.Plan.Faults)))
		}})
	text := fmt.Sprintf("seed %s, shrunk from %s to %d", shortSeed(p.Seed), times(len(found.Plan.Faults), "fault"), len(p.Faults))
	if stop() {
		text += " before the interruption"
	}
	if faults := faultLines(&p); faults != "" && (!stop() || len(p.Faults) <= mostFaultLines) {
		text += ":\n" + faults
	}
	story := verdictStory(ctx, recording.Run(p))
	l.AddVerbatim("", "\n"+story.Text()+text)
	if rule := small.First(); rule == run.LossRule || rule == "L3" || len(p.Pinned()) > 0 {
		if needs := neededSettings(&small, stop); len(needs) > 0 {
			l.AddVerbatim("needs", strings.TrimSpace(repeated("--set", needs)))
		} else if needs != nil {
			l.Add("needs", "no broker or topic config that differs from Kafka's defaults")
		}
	}
	if dir, err := saveLogs(defaultLogs, &small); err != nil {
		l.Add("", err.Error())
		l.AddVerbatim("", p.String())
	} else {
		l.AddVerbatim("replay", replayFile(filepath.Join(dir, "run.plan"), nil))
	}
	return l
}

// offerFeatures returns the broken features of an engine, each with the command that accepts it.
func offerFeatures(e *plan.Engine, warnings io.Writer) []failure.Feature {
	list := failure.BrokenFeatures(e)
	for i := range list {
		var err error
		list[i].Accept, err = acceptLine(list[i])
		if err != nil {
			fmt.Fprintln(warnings, "simrun: the file for simrun accept is not saved:", err)
		}
	}
	return list
}

func printFeatures(s *cli.Screen, list []failure.Feature) {
	for _, f := range list {
		s.Say(4, s.Verdict(f.Reason))
		if f.Accept != "" {
			s.Command(2, "accept", f.Accept)
		}
	}
	if len(list) > 0 {
		s.Say(0, "The runs skip broken features. Fix the broker or its description, remove the requests from ApiVersions, or accept each failure.")
	}
}
