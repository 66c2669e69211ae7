package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/hunt"
	"trial/internal/cli"
	"trial/sim/cluster/plan"
	"trial/sim/service/digest"
	"trial/try/command"
)

// checkServiceFlags rejects the flags that describe generated plans.
func checkServiceFlags(f *pflag.FlagSet) error {
	for _, name := range []string{"scenario", "virtual", "rounds", "mode", "brokers", "set", "acks", "mutant", "unreached"} {
		if f.Changed(name) {
			return usagef("--%s has no effect with --try: the file describes the cluster, the workload and the faults", name)
		}
	}
	return nil
}

// runService runs a hunt with --try. Its JSON has the objects of other hunts, so collect reads it.
func (h *huntCommand) runService(cmd *cobra.Command, found *hunt.Hunt) error {
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	seeds, err := cli.UnlessInterrupted(ctx, func() (*command.Hunt, error) {
		return command.ReadHunt(command.HuntFlags{File: h.service, Engine: h.plan.engine, Corpus: h.corpus, FirstSeed: found.FirstSeed(), Jobs: h.jobs})
	})
	if err != nil {
		return err
	}
	status := cli.StartStatus(cmd.ErrOrStderr(), h.seeds, "runs")
	out := &huntReport{h, found, cli.NewScreen(cmd.OutOrStdout()), status}
	out.start()
	out.oneSearch = len(seeds.Trial.Situations) > 0
	seeds.Open(ctx, status.Does)
	var endDigest func() *digest.Digest
	if h.shards.digest != nil {
		endDigest = seeds.BeginDigest()
	}
	err = hunt.RunSeeds(ctx, found, seeds.Choose, func(x command.HuntRun) error { return out.serviceRan(ctx, seeds, x) })
	all, unreported := seeds.Close(ctx)
	status.End()
	if err := cmp.Or(err, unreported); err != nil {
		return err
	}
	found.Undone = all.Undone
	if endDigest != nil {
		flags := h.shards.digest
		h.shards.digest = endDigest()
		maps.Copy(h.shards.digest.Given, flags.Given)
	}
	if seeds.Trial.OtherEngine() {
		h.engine = seeds.Trial.Engine
	}
	notes := cmd.OutOrStdout()
	if h.json {
		notes = cmd.ErrOrStderr()
	}
	fmt.Fprint(notes, command.HuntNotes(all))
	out.summary(ctx.Err() != nil)
	return out.exit(cmd, ctx.Err() != nil)
}

func (h *huntCommand) serviceRun(seed uint64, faults string) *hunt.ServiceRun {
	return &hunt.ServiceRun{File: h.service, Engine: h.plan.engine, Seed: shortSeed(seed), Faults: faults}
}

// serviceRan counts and prints a run. It shrinks the first failure of each kind at once.
func (r *huntReport) serviceRan(ctx context.Context, seeds *command.Hunt, x command.HuntRun) error {
	seeds.Add(x)
	if x.Interrupted {
		return nil
	}
	h := r.hunt
	verdict := string(x.Verdict)
	if r.json { // before shrinking, which may be killed
		r.object(passJSON{Shard: r.shards.shard, Seed: plan.SeedString(x.Seed), Hash: x.Hash, Verdict: verdict, Hunt: r.shards.shard == ""})
	}
	found, err := seeds.Examine(ctx, x)
	if err != nil {
		return err
	}
	h.Count(true, found.Kind)
	r.progress.Set(h.Runs, failures(h.Failed))
	rep := found.Report
	if rep == nil {
		return nil
	}
	if r.json {
		o := failureJSON{Type: "failure", Kind: found.Kind, Rule: verdict, Reason: verdict + ": " + rep.Failure, Runs: h.Runs, CPUSeconds: h.CPUSeconds(),
			Try: r.serviceRun(rep.Seed, found.Faults)}
		o.Try.Mistake = found.Mistake
		o.Try.File, o.Try.Engine = seeds.Trial.Hide(o.Try.File), seeds.Trial.Hide(o.Try.Engine)
		if file := rep.Artifacts["output"]; file != "" {
			o.Logs = filepath.Dir(file)
		}
		r.object(o)
	} else {
		r.progress.Above(func() { fmt.Fprintf(r.screen.W, "after %s  %s\n", times(h.Runs, "run"), rep.Text()) })
	}
	if x.Final {
		return hunt.ErrEnough
	}
	return nil
}
