package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/clock"
	"trial/cmd/simrun/internal/hunt"
	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/machine/lessgc"
	"trial/internal/machine/parallel"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
	"trial/sim/service/failure"
	"trial/sim/verdict"
)

// runCommand runs a range of seeds.
type runCommand struct {
	plan    planFlags
	seeds   int
	first   string
	jobs    int
	verify  bool
	json    bool
	verbose bool

	keepsResults bool          // see maxKeptSeeds
	limited      bool          // see eachInTime
	cancels      bool          // the user has not chosen the length of a run
	used         time.Duration // by its runs, summed over all jobs
	facts        verdict.Facts // of the runs so far
	controls     failure.Controls

	cluster clusterFlags
}

func newRun() *cobra.Command {
	r := &runCommand{}
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Test brokers under faults, and check Kafka's guarantees",
		Long: `run generates a plan (a cluster, clients and faults) from each seed, runs it, and
checks Kafka's guarantees. The default scenario covers replication, consumer
groups with stalled heartbeats, and transactions. With the default flags, a
failure is a bug in Trial. The first failure of each rule is shrunk and
explained.

--mode lossless tests whether your settings can lose acknowledged records. Nodes
are delayed, partitioned and shut down, and one at a time may crash. A passing
seed is rerun with a power failure timed for when a record has the fewest copies.

--cluster tests which failures the cluster in your Strimzi files survives.

--engine tests another broker. The default is then 2 seeds on Apache Kafka, and
10 on a broker that you describe in YAML. Such a broker also fails if it
advertises a feature that doesn't work.

Exit status: 0 if every seed passed, 1 for any other verdict, 2 for a usage
error, 3 for no verdict because a run hit its wall-clock limit.`,
		Example: `  simrun run
  simrun run --mode lossless --acks all --set min.insync.replicas=1`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return r.run(cmd) },
	}
	r.flags(cmd)
	r.cluster.register(cmd.Flags())
	return cmd
}

func (r *runCommand) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	r.common(f, 125)
	f.BoolVar(&r.verify, "verify", false, "run every seed twice to check determinism (default: one in 64)")
	f.BoolVarP(&r.verbose, "verbose", "v", false, "also print per-rule counts, every failed seed with its commands, and the full event history of each failure")
	r.plan.scenario = plan.Core
	r.plan.register(f)
}

// common registers the flags of all commands that run many seeds.
func (r *runCommand) common(f *pflag.FlagSet, seeds int) {
	f.IntVar(&r.seeds, "seeds", seeds, "number of seeds")
	f.StringVar(&r.first, "first-seed", "1", "first `seed`, decimal or 0x…; \"random\" chooses one")
	f.IntVar(&r.jobs, "jobs", runtime.GOMAXPROCS(0), "number of parallel runs")
	f.BoolVar(&r.json, "json", false, "print JSON, one object per line")
}

// verifyOneIn: one of this many seeds runs twice, also without --verify.
const verifyOneIn = 64

func (r *runCommand) run(cmd *cobra.Command) error {
	if len(r.cluster.files) > 0 {
		return r.runCluster(cmd)
	}
	for _, name := range onlyWithCluster {
		if cmd.Flags().Changed(name) {
			return usagef("--%s needs --cluster", name)
		}
	}
	opts, err := r.plan.options()
	if err != nil {
		return err
	}
	if opts.Engine != nil && !cmd.Flags().Changed("seeds") {
		r.seeds = hunt.EngineSeeds
		if opts.Engine.Described {
			r.seeds, r.limited = hunt.DescribedSeeds, true
			r.cancels = !cmd.Flags().Changed("rounds") && !cmd.Flags().Changed("for")
		}
	}
	first, err := r.firstSeed()
	if err != nil {
		return err
	}
	if err := checkOptions(first, r.seeds, opts); err != nil {
		return input.Wrong(err)
	}
	noteIgnoredFlags(cmd, opts)
	broken := offerFeatures(opts.Engine, cmd.ErrOrStderr())
	r.facts.Failed = len(broken) > 0
	watch := cli.StartProgress(cmd.ErrOrStderr(), r.seeds, "seeds")
	out := r.reporter(cmd.OutOrStdout(), watch, opts, broken)
	start := time.Now()
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	seeds, abort := context.WithCancel(ctx)
	defer abort()
	var unworkable error
	whole := r.each(seeds, first, opts, func(t timed) {
		if unworkable != nil {
			return
		}
		if unworkable = checkStall(&t.Result, opts); unworkable != nil {
			abort()
			return
		}
		out.seed(t)
	})
	watch.End()
	if unworkable != nil {
		return unworkable
	}
	wall := time.Since(start)
	out.shrink(ctx, failure.ShrinkTimeAfter(r.used), cmd.ErrOrStderr())
	out.end(wall)
	if whole && ctx.Err() == nil {
		return conclude(cmd, r.facts)
	}
	return cli.ErrInterrupted
}

// firstSeed checks --seeds and --jobs, and returns the first seed.
func (r *runCommand) firstSeed() (uint64, error) {
	most := maxSeeds
	if r.keepsResults || len(r.cluster.files) > 0 {
		most = maxKeptSeeds
	}
	if err := cmp.Or(checkCount("seeds", r.seeds, most), checkCount("jobs", r.jobs, maxJobs)); err != nil {
		return 0, err
	}
	switch {
	case r.seeds < 1:
		return 0, usagef("--seeds %d: at least one seed is needed", r.seeds)
	case r.jobs < 1:
		return 0, usagef("--jobs %d: at least one run at a time is needed", r.jobs)
	}
	if r.first == "random" {
		return rand.Uint64(), nil
	}
	seed, err := plan.ParseSeed(r.first)
	if err != nil {
		return 0, usagef("--first-seed: %w", err)
	}
	return seed, nil
}

// timed is a result with the duration of its run.
type timed struct {
	run.Result
	wall     time.Duration
	recorded *recording.Recording // only of a failed run on a described engine

	control   *recording.Recording // of the same plan without faults, or nil
	overruled bool                 // the result is that of the control, so the seed does not replay it
}

// facts returns what a run of simrun run adds to the verdict.
func (t *timed) facts() verdict.Facts {
	if run.Undecided(&t.Result) { // the broker may stand still, or the computer may be slow
		return verdict.Facts{Undone: []string{fmt.Sprintf("seed %#x has reached the limit of real time; with --seeds %d the same plans run without a limit",
			t.Plan.Seed, hunt.DescribedSeeds)}}
	}
	return verdict.Facts{Failed: t.Failed()}
}

func (t *timed) addTo(sum *failure.Summary) {
	if t.recorded != nil {
		sum.AddRecorded(t.recorded)
	} else {
		sum.Add(&t.Result)
	}
	if t.control != nil {
		sum.AddControl(t.control)
	}
}

// each runs the seeds, with up to --jobs runs at the same time, and reports the results
// in the order of the seeds. It returns false if the context ended first.
func (r *runCommand) each(ctx context.Context, first uint64, opts scenario.Options, report func(timed)) bool {
	if opts.For >= longRun {
		lessgc.ForLongRuns(min(r.seeds, parallel.Workers(r.jobs)))
	}
	count := func(t timed) {
		t = r.withControl(ctx, t)
		r.facts.Join(t.facts())
		report(t)
	}
	if r.limited {
		return r.eachInTime(ctx, func(i int, limit time.Duration) timed { return r.one(first+uint64(i), opts, i, limit) }, count)
	}
	return parallel.InOrder(ctx, r.seeds, r.jobs, func(i int) timed { return r.one(first+uint64(i), opts, i, 0) }, count)
}

// longRun is the length of the fault phase from which garbage is collected more often, see lessgc.ForLongRuns.
const longRun = 2 * clock.Minute

// one runs a seed. A limit other than 0 cancels it, except with --verify, whose two runs would differ then.
func (r *runCommand) one(seed uint64, opts scenario.Options, i int, limit time.Duration) timed {
	start := time.Now()
	p, err := scenario.Draw(seed, opts)
	if err != nil {
		return timed{Result: run.Result{Plan: p, Verdict: run.Failed, Note: "the plan generated from this seed is not valid: " + err.Error()}}
	}
	rec, o := &recording.Recording{Plan: p}, run.RunOptions{}
	tells := p.Engine != nil && p.Engine.Described && !r.keepsResults
	if tells {
		o = rec.Options()
	}
	once := run.Verify
	if !r.verify && (i%verifyOneIn != 0 || opts.Engine != nil) {
		once, o.Cancelled = run.Run, func() bool { return limit != 0 && time.Since(start) > limit }
	}
	rec.Result = run.WithAim(p, func(p plan.Plan) run.Result { return once(p, o) })
	t := timed{Result: rec.Result, wall: time.Since(start)}
	if tells && t.Failed() {
		t.recorded = rec
	}
	return t
}

func (r *runCommand) reporter(stdout io.Writer, watch *cli.Progress, opts scenario.Options, broken []failure.Feature) reporter {
	if r.json {
		return &jsonReport{out: stdout, progress: watch, planned: r.seeds, broken: broken}
	}
	return &textReport{out: cli.NewScreen(stdout), progress: watch, opts: opts, verbose: r.verbose, planned: r.seeds, broken: broken}
}

// reporter receives the result of every seed, in order, and a call at the end.
type reporter interface {
	seed(timed)
	// shrink reports each kind of failure, after the last seed. The time limits only those of a described engine.
	shrink(ctx context.Context, within time.Duration, progress io.Writer)
	end(wall time.Duration)
}
