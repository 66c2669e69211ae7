package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/hunt"
	"trial/cmd/simrun/internal/parallel"
	"trial/cmd/simrun/internal/report"
	"trial/cmd/simrun/internal/spec"
	"trial/cmd/simrun/internal/try"
	"trial/sim/cluster/plan"
)

// checkServiceFlags rejects the flags that describe generated plans.
func checkServiceFlags(f *pflag.FlagSet) error {
	for _, name := range []string{"scenario", "virtual", "rounds", "mode", "brokers", "set", "acks", "mutant", "unreached", "guided"} {
		if f.Changed(name) {
			return usagef("--%s has no effect with --try: the file describes the cluster, the load and the faults", name)
		}
	}
	return nil
}

// runService runs a hunt with --try. Its JSON has the objects of other hunts, so collect reads it.
func (h *huntCommand) runService(cmd *cobra.Command, found *hunt.Hunt) error {
	ctx, stop := interruptible(cmd)
	defer stop()
	trial, err := unlessInterrupted(ctx, h.readService)
	if err != nil {
		return err
	}
	o := try.Options{
		FirstSeed: found.FirstSeed(), Jobs: parallel.Workers(h.jobs), ShrinkRuns: tryShrinkRuns, Patience: tryPatience, PreferSituations: true, Corpus: h.corpus,
		Options: report.Options{Artifacts: cmp.Or(h.corpus, tryArtifacts), Line: serviceLine(h.serviceRun(0, ""))},
	}
	if _, why := try.Prepare(trial, &o); why != nil {
		return usagef("--try needs virtual time: %w", why)
	}
	status := startStatus(cmd.ErrOrStderr(), h.seeds, "runs")
	o.Progress = func(_ int, doing string) { status.does(doing) }
	out := &huntReport{h, found, newScreen(cmd.OutOrStdout()), status}
	out.start()
	out.oneSearch = len(trial.Situations) > 0
	seeds := try.OpenSeeds(ctx, trial, o)
	err = hunt.RunSeeds(ctx, found, seeds.Choose, func(x try.SeedRun) error { return out.serviceRan(ctx, trial, seeds, x) })
	all, unreported := seeds.Close(ctx)
	status.end()
	if err := cmp.Or(err, unreported); err != nil {
		return err
	}
	if trial.OtherEngine() {
		h.engine = trial.Engine
	}
	notes := cmd.OutOrStdout()
	if h.json {
		notes = cmd.ErrOrStderr()
	}
	fmt.Fprint(notes, serviceNotes(all))
	out.summary(ctx.Err() != nil)
	return out.exit(ctx.Err() != nil)
}

func (h *huntCommand) readService() (*spec.Spec, error) {
	trial, err := spec.ReadFile(h.service)
	if err != nil {
		return nil, err
	}
	return trial, cmp.Or(chooseEngine(trial, h.plan.engine, false), trial.Complete())
}

func (h *huntCommand) serviceRun(seed uint64, faults string) *hunt.ServiceRun {
	return &hunt.ServiceRun{File: h.service, Engine: h.plan.engine, Seed: shortSeed(seed), Faults: faults}
}

// serviceLine returns the replay line for a run of a hunt.
func serviceLine(r *hunt.ServiceRun) report.Line {
	line := report.Line{Command: command("simrun try"), Flags: []report.Flag{{Name: "file", Value: r.File}}, Faults: r.Faults, Hex: true}
	line.Seed, _ = plan.ParseSeed(r.Seed) // a hunt has written it
	if r.Engine != "" {
		line.Args = []string{"--engine", r.Engine}
	}
	return line
}

// serviceRan counts and prints a run. It shrinks the first failure of each kind at once.
func (r *huntReport) serviceRan(ctx context.Context, trial *spec.Spec, seeds *try.Seeds, x try.SeedRun) error {
	seeds.Add(x)
	if x.Interrupted {
		return nil
	}
	h := r.hunt
	first := h.Count(true, x.Kind)
	verdict, _, _ := strings.Cut(cmp.Or(x.Kind, string(report.Pass)), " ")
	if r.json {
		r.object(passJSON{Shard: r.shards.shard, Seed: plan.SeedString(x.Seed), Hash: x.Hash, Verdict: verdict})
	}
	r.progress.set(h.Runs, failures(h.Failed))
	if first == nil {
		return nil
	}
	rep, faults, err := seeds.Shrink(ctx, x)
	if err != nil {
		return err
	}
	if r.json {
		o := failureJSON{Type: "failure", Kind: x.Kind, Rule: verdict, Reason: verdict + ": " + rep.Failure, Runs: h.Runs, CPUSeconds: h.CPUSeconds(), Try: r.serviceRun(rep.Seed, faults)}
		o.Try.File, o.Try.Engine = trial.Hide(o.Try.File), trial.Hide(o.Try.Engine)
		if file := rep.Artifacts["output"]; file != "" {
			o.Logs = filepath.Dir(file)
		}
		r.object(o)
	} else {
		r.progress.above(func() { fmt.Fprintf(r.screen.w, "after %s  %s\n", times(h.Runs, "run"), rep.Text()) })
	}
	if x.Final {
		return hunt.ErrEnough
	}
	return nil
}

// serviceNotes says what the runs have left out, and where an interrupt has found the hunt.
func serviceNotes(r *report.Report) string {
	switch {
	case r.Verdict == report.Interrupted:
		return r.Text()
	case len(r.Shortfalls) > 0:
		return "INCOMPLETE: " + strings.Join(r.Shortfalls, "; ") + "\n" + r.Remarks()
	}
	return r.Remarks()
}
