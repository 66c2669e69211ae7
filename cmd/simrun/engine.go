package main

import (
	"fmt"
	"os"
	"path/filepath"

	"trial/internal/cli"
	"trial/internal/text/phrase"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report"
	"trial/sim/service/enginefile"
	"trial/sim/service/failure"
)

// loadEngine returns the engine of --engine; nil for Trial's own.
func loadEngine(name string) (*plan.Engine, error) {
	if name == "" {
		return nil, nil
	}
	e, err := enginefile.Load(name, os.Stderr)
	if err != nil {
		return nil, usagef("--engine: %w", err)
	}
	return e, failure.ReadAccepted(e)
}

// engineOfPlan returns the name of the engine for a plan from a file. A plan may come from anybody, so only the flag can name a
// program on this computer.
func engineOfPlan(p *plan.Plan, flag, file string) (string, error) {
	switch {
	case flag != "" || p.Engine == nil:
		return flag, nil
	case brokers.IsRelease(p.Engine.Name) || p.Engine.Name == brokers.Own:
		return p.Engine.Name, nil
	}
	return "", usagef("%s names the engine %q. For safety, a plan file can't start a program: pass that engine or another one with --engine", file, p.Engine.Name)
}

// engineFlag returns the flag for an engine after a space; "" for Trial's own.
func engineFlag(e *plan.Engine) string {
	if e == nil {
		return ""
	}
	return namedEngineFlag(e.Name)
}

// namedEngineFlag returns " --engine NAME", quoted for a shell, or "" if the name is empty.
func namedEngineFlag(name string) string {
	if name == "" {
		return ""
	}
	return " --engine " + scenario.ShellWord(name)
}

// replayFile returns the simrun replay command for a plan file, with --engine if it needs that flag.
func replayFile(file string, e *plan.Engine) string {
	return cli.Command("simrun replay " + planArg(file) + engineFlag(e))
}

// printEngineOf prints the engine of a run with its limits and its logs, unless it is Trial's own.
func printEngineOf(s *cli.Screen, r *run.Result) {
	if e := r.Plan.Engine; e != nil {
		s.Say(8, "engine: "+e.Name)
		show(s, 0, append(tallyOf(r).engineLines(true), logLines(r)...))
	}
}

// limitLines says what the verdict on another engine does not cover.
func limitLines(notes, unchecked []string) (l report.Lines) {
	l.Add("note", notes...)
	l.Add("not checked on this engine", phrase.Ranges(unchecked))
	return l
}

// defaultLogs is the directory for the plans and logs of failed runs.
const defaultLogs = brokers.DefaultLogs

// saveLogs writes the plan of a run, and on another engine the output of its nodes. It returns their directory.
func saveLogs(root string, r *run.Result) (string, error) {
	dir := filepath.Join(root, fmt.Sprintf("%#x-%08x", r.Plan.Seed, uint32(r.Hash)))
	if err := failure.WriteLogs(dir, r); err != nil {
		return "", fmt.Errorf("the plan and the logs are not saved: %w", err)
	}
	return dir, nil
}

// logLines saves the logs of a run on another engine, and says where they are.
func logLines(r *run.Result) (l report.Lines) {
	if r.Logs == nil {
		return nil
	}
	if dir, err := saveLogs(defaultLogs, r); err != nil {
		l.Add("", err.Error())
	} else {
		l.Add("logs", dir)
	}
	return l
}
