package main

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"trial/internal/cli"
	"trial/internal/escape"
	"trial/internal/report/failure"
	"trial/internal/service/baseline"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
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

	text string
}

// shrinkFailures shrinks each kind of failure of a described engine. After an interruption each one ends with its best plan.
func shrinkFailures(ctx context.Context, sum *failure.Summary, within time.Duration, done func(*failure.Report)) {
	sum.Shrink(failure.Options{Time: within, Stop: func() bool { return ctx.Err() != nil }, Done: done})
}

func saveFailure(r *failure.Report) shrunkJSON {
	v := r.Result.Violations[0]
	o := shrunkJSON{Rule: v.Rule, Kind: v.Kind(), Seeds: xslices.Map(r.Seeds, plan.SeedString), Story: r.Story, Plan: r.Plan.String(), text: r.Text()}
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

func (o *shrunkJSON) print(s *cli.Screen) {
	fmt.Fprint(s.W, "\n", o.text)
	if o.Error != "" {
		s.Say(4, "  "+o.Error)
		s.Plan(o.Plan)
		return
	}
	s.Command(2, "replay", o.Replay)
	if o.Accept != "" {
		s.Command(2, "accept", o.Accept)
	}
	s.Say(8, "  logs: "+o.Logs)
}

// printDifferences prints what does not fail the run of a described engine.
func printDifferences(s *cli.Screen, r *run.Result) {
	sum := failure.Of(r)
	fmt.Fprint(s.W, sum.Text())
}
