package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/machine/parallel"
	"trial/sim/brokers"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/strimzi"
	"trial/sim/verdict"
)

// clusterFlags are the options for runs of a Strimzi cluster (simrun run --cluster).
type clusterFlags struct {
	files     []string
	update    []string
	topics    []string
	zones     int
	only      []string
	output    string
	write     []string
	elr       bool
	rates     []strimzi.WriteRate // of write
	statedELR bool
	engine    string // "" for Trial's own
}

// Defaults of simrun run --cluster.
const (
	clusterSeeds = 3
	clusterZones = 3
)

func (c *clusterFlags) register(f *pflag.FlagSet) {
	f.StringArrayVar(&c.files, "cluster", nil, "Strimzi `file` or folder (Kafka, KafkaNodePool, KafkaTopic, KafkaUser), a Compose file with --engine, or - for standard input: test which failures the cluster survives; repeatable")
	f.StringArrayVar(&c.update, "update", nil, "with --cluster: changed Strimzi `file`: test whether the cluster survives a live update to it; repeatable")
	f.StringSliceVar(&c.topics, "topics", nil, "with --cluster: additional `topics`, as name:partitions:replicas")
	f.IntVar(&c.zones, "zones", clusterZones, "with --cluster: zones that the pods are spread over, unless the files pin them or name more; 1 for none")
	f.BoolVar(&c.elr, "elr", false, "with --cluster: whether the cluster has eligible leader replicas; use --elr=false if it was created before Kafka 4.1 (default: by its version)")
	f.StringSliceVar(&c.write, "write", nil, "with --cluster: write `rates` for the disk-space check, as in orders=5MB/s for a topic, or 20MB/s for all others")
	f.StringSliceVar(&c.only, "only", nil, "with --cluster: run only these fault `scenarios`, as in rolling-update,zone-loss-a or shop/rolling-update")
	f.StringVarP(&c.output, "output", "o", "", "with --cluster: write the worst plan of each fault scenario into `directory`")
}

// notWithCluster are options that are not allowed with --cluster, because the files and
// the questions set these values.
var notWithCluster = []string{"for", "brokers", "mode", "scenario", "acks", "mutant", "verify", "rounds"}

// onlyWithCluster are options that need --cluster.
var onlyWithCluster = []string{"update", "topics", "zones", "only", "output", "elr", "write"}

// runCluster simulates the questions for each cluster in the files.
func (r *runCommand) runCluster(cmd *cobra.Command) error {
	for _, name := range notWithCluster {
		if cmd.Flags().Changed(name) {
			return usagef("--%s has no effect with --cluster: the files and the scenarios set it", name)
		}
	}
	seeds := clusterSeeds
	if brokers.IsOther(r.plan.engine) {
		r.cluster.engine, seeds = r.plan.engine, 1
	}
	if !cmd.Flags().Changed("seeds") {
		r.seeds = seeds
	}
	first, err := r.firstSeed()
	if err != nil {
		return err
	}
	if r.cluster.zones < 1 || r.cluster.zones > strimzi.MaxZones {
		return usagef("--zones %d: must be 1 to %d", r.cluster.zones, strimzi.MaxZones)
	}
	r.cluster.statedELR = cmd.Flags().Changed("elr")
	trials, err := r.trials(cmd, first)
	if err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	failed := false
	for i, t := range trials {
		if i > 0 && !r.json {
			t.out.Say(0, "")
		}
		switch err := t.run(ctx); {
		case errors.Is(err, cli.ErrVerdict):
			failed = true
		case err != nil:
			return err
		}
	}
	return conclude(cmd, verdict.Facts{Failed: failed})
}

// trials reads the files and selects the questions for each cluster in them.
func (r *runCommand) trials(cmd *cobra.Command, first uint64) ([]*clusterTrial, error) {
	all, err := r.cluster.load(cmd.InOrStdin(), "--cluster", r.cluster.files, r.plan.set)
	if err != nil {
		return nil, err
	}
	var changed []*strimzi.Cluster
	if len(r.cluster.update) > 0 {
		if changed, err = r.cluster.load(cmd.InOrStdin(), "--update", r.cluster.update, r.plan.set); err != nil {
			return nil, err
		}
	}
	if r.cluster.rates, err = parseRates(r.cluster.write, slices.Concat(all, changed)); err != nil {
		return nil, err
	}
	var trials []*clusterTrial
	for _, c := range all {
		t := &clusterTrial{runCommand: r, first: first, out: cli.NewScreen(cmd.OutOrStdout()), errs: cmd.ErrOrStderr(), c: c, label: label(c, all), onEngine: map[string]engineJSON{}}
		if changed != nil {
			to := sameName(c, changed)
			if to == nil && len(all) > 1 {
				continue // the changed files do not contain this cluster
			}
			if to == nil {
				to = changed[0]
			}
			if t.change, err = c.Update(to, r.cluster.zones); err != nil {
				return nil, usagef("--update: %w", err)
			}
		}
		trials = append(trials, t)
	}
	return trials, r.choose(trials)
}

// label returns a prefix that identifies a cluster, such as shop/ or staging/shop/. It
// is empty if the files contain only one cluster.
func label(c *strimzi.Cluster, all []*strimzi.Cluster) string {
	twins := xslices.Count(all, func(o *strimzi.Cluster) bool { return o.Name == c.Name })
	switch {
	case len(all) == 1:
		return ""
	case twins > 1 && c.Namespace != "":
		return c.Namespace + "/" + c.Name + "/"
	}
	return c.Name + "/"
}

func sameName(c *strimzi.Cluster, list []*strimzi.Cluster) *strimzi.Cluster {
	i := slices.IndexFunc(list, func(o *strimzi.Cluster) bool { return o.Name == c.Name && o.Namespace == c.Namespace })
	if i < 0 {
		i = slices.IndexFunc(list, func(o *strimzi.Cluster) bool { return o.Name == c.Name })
	}
	if i < 0 {
		return nil
	}
	return list[i]
}

// clusterTrial holds the runs for one cluster.
type clusterTrial struct {
	*runCommand
	c         *strimzi.Cluster
	label     string                // prefix of question keys, "" if there is only one cluster
	change    *strimzi.Change       // nil without --update
	questions []strimzi.Question    // those that are simulated
	disks     bool                  // the question about disks is asked
	onEngine  map[string]engineJSON // by the key of the question
	first     uint64
	out       *cli.Screen
	errs      io.Writer
}

// choose selects the questions of --only and checks that their plans are valid. A key
// may contain the cluster, as in shop/zone-loss-a.
func (r *runCommand) choose(trials []*clusterTrial) error {
	var keys []string
	used := map[string]bool{}
	for _, t := range trials {
		all := t.c.Questions(r.cluster.zones)
		if len(r.cluster.only) > 0 {
			all = append(all, t.c.Drastic()...)
		}
		if t.change != nil {
			if t.change.Nothing() {
				return usagef("--update: the files contain no change")
			}
			all = []strimzi.Question{t.change.Question()}
		}
		if t.change == nil || len(r.cluster.rates) > 0 {
			all = append(all, strimzi.DiskQuestion())
		}
		for _, q := range all {
			keys = xslices.AppendNew(keys, q.Key)
			asked := len(r.cluster.only) == 0
			for _, k := range r.cluster.only {
				if k == q.Key || k == t.label+q.Key {
					asked, used[k] = true, true
				}
			}
			if q.Key == strimzi.DiskQuestion().Key {
				t.disks = asked
			} else if asked {
				t.questions = append(t.questions, q)
			}
		}
	}
	for _, k := range r.cluster.only {
		if !used[k] {
			return usagef("--only %s: choose from %s", k, strings.Join(keys, ", "))
		}
	}
	for _, t := range trials {
		if err := t.check(); err != nil {
			return err
		}
	}
	return makeOutput(r.cluster.output)
}

// check generates the first plan of each question, to find invalid ones.
func (t *clusterTrial) check() error {
	for _, q := range t.questions {
		if _, err := t.c.Plan(q, t.first, t.cluster.zones); err != nil {
			if t.change != nil {
				return usagef("--update: %s", strings.TrimPrefix(err.Error(), "update: "))
			}
			return usagef("--cluster: %w", err)
		}
	}
	return nil
}

func (t *clusterTrial) run(ctx context.Context) error {
	if len(t.questions) == 0 && !t.disks {
		return nil // --only selects no question of this cluster
	}
	if !t.json {
		t.head()
	}
	var answers []strimzi.Answer
	t.announce()
	results, aimed := t.results(ctx)
	whole := len(results) == len(t.questions)*t.seeds
	if !whole { // after an interrupt, leave out questions without a result for every seed
		t.questions = t.questions[:len(results)/t.seeds]
	}
	for i, q := range t.questions {
		runs := results[i*t.seeds : (i+1)*t.seeds]
		answers = append(answers, t.c.Judge(q, runs))
		answers[i].Aimed = aimed[i]
		t.keepEngine(&answers[i], runs)
	}
	if t.disks && t.change != nil {
		answers = append(answers, t.change.After().JudgeDisks(t.cluster.rates, t.cluster.zones))
	} else if t.disks {
		answers = append(answers, t.c.JudgeDisks(t.cluster.rates, t.cluster.zones))
	}
	var replays []string
	for i := range answers {
		line, err := t.replay(&answers[i])
		if err != nil {
			return err
		}
		replays = append(replays, line)
	}
	if t.json {
		t.printJSON(answers, replays)
	} else {
		t.print(answers, replays)
	}
	if !whole {
		return cli.ErrInterrupted
	}
	bad := func(a strimzi.Answer) bool {
		return a.Word == strimzi.Loses || a.Word == strimzi.Broken || a.Word == strimzi.Fills && len(t.cluster.rates) > 0
	}
	if slices.ContainsFunc(answers, bad) {
		return cli.ErrVerdict
	}
	return nil
}

// results runs every question with every seed, with up to --jobs runs at the same time. It also returns the number of aimed
// repeats of each question.
func (t *clusterTrial) results(ctx context.Context) (out []run.Result, aimed []int) {
	type seedResult struct {
		worst run.Result
		aimed int
	}
	out, aimed = make([]run.Result, 0, len(t.questions)*t.seeds), make([]int, len(t.questions))
	watch := cli.StartProgress(t.errs, cap(out), "runs")
	defer watch.End()
	parallel.InOrder(ctx, cap(out), t.jobs, func(i int) (r seedResult) {
		q := t.questions[i/t.seeds]
		p, err := t.c.Plan(q, t.first+uint64(i%t.seeds), t.cluster.zones)
		if err != nil { // choose has checked the plan of the first seed; other seeds only change values that are always valid
			return seedResult{worst: run.Result{Plan: p, Verdict: run.Failed, Note: err.Error()}}
		}
		r.worst, r.aimed = t.c.Run(q, p)
		return r
	}, func(r seedResult) {
		aimed[len(out)/t.seeds] += r.aimed
		out = append(out, r.worst)
		watch.Set(len(out), "")
	})
	return out, aimed
}

// replay returns the command that repeats the worst run of a question.
func (t *clusterTrial) replay(a *strimzi.Answer) (string, error) {
	if t.cluster.output != "" && a.Runs > 0 {
		path := filepath.Join(t.cluster.output, strings.ReplaceAll(t.label, "/", "-")+a.Question.Key+".plan")
		story := fmt.Sprintf("# %s: %s\n", a.Question.Name, a.Word)
		if a.Reason != "" {
			story += "# " + strings.ReplaceAll(a.Reason, "\n", "\n# ") + "\n"
		}
		for _, x := range a.Assumptions {
			story += "# Assumption: " + strings.ReplaceAll(x.String(), "\n", " ") + "\n"
		}
		return cli.Command("simrun replay " + planArg(path) + namedEngineFlag(t.onEngine[a.Question.Key].Engine)), writeOutput(path, story+a.Plan.String())
	}
	line := "simrun run" + repeated("--cluster", t.cluster.files) + repeated("--update", t.cluster.update)
	line += repeated("--topics", t.cluster.topics) + repeated("--set", t.plan.set) + namedEngineFlag(t.cluster.engine)
	if t.cluster.zones != clusterZones {
		line += fmt.Sprintf(" --zones %d", t.cluster.zones)
	}
	if t.cluster.statedELR {
		line += fmt.Sprintf(" --elr=%t", t.cluster.elr)
	}
	only := " --only " + scenario.ShellWord(t.label+a.Question.Key)
	if a.Runs > 0 {
		return cli.Command(line) + only + fmt.Sprintf(" --seeds 1 --first-seed %#x", a.Plan.Seed), nil
	}
	return cli.Command(line+repeated("--write", t.cluster.write)) + only, nil
}

// repeated returns a flag with each of its values, for a shell.
func repeated(flag string, values []string) string {
	return strings.Join(xslices.Map(values, func(v string) string { return " " + flag + " " + scenario.ShellWord(v) }), "")
}
