package main

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/explore"
	"trial/cmd/simrun/internal/hunt"
	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

// huntCommand has the flags of a hunt.
type huntCommand struct {
	time      time.Duration
	seeds     int
	first     string
	jobs      int
	json      bool
	corpus    string
	scenarios []string
	plan      planFlags
	unreached bool
	shards    shardFlags
	service   string

	engine string // its name; "" for Trial's own

	// oneSearch says that each run is chosen from the results of earlier ones, so the runs are not independent samples.
	oneSearch bool
}

const defaultHunt = 10 * time.Minute

func newHunt() *cobra.Command {
	h := &huntCommand{}
	cmd := &cobra.Command{
		Use:   "hunt",
		Short: "Search for failures for a set time, and save what it finds",
		Long: `hunt keeps running new seeds until its time is up. It prints each new failure
with its plan, shrinks the failures at the end, and reports what no run covered.
With --corpus, a later hunt resumes where this one stopped.

By default it tests Trial's own broker, which follows Kafka 4.4. --engine tests
other brokers: each run starts from a snapshot of a warmed-up cluster, and
injects faults at the requests seen in earlier runs. --try tests your services.

To pass, a broker hunt must rerun the failures in its corpus and finish 10 runs
(2 on Apache Kafka or ZooKeeper). If --for expires first, there is no verdict,
and the exit status is 3.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return h.run(cmd) },
	}
	f := cmd.Flags()
	h.time = defaultHunt
	f.Var(cli.TimeFlag(&h.time), "for", "`time` limit, as in 30s, 2h or 3d; a fifth of it goes to shrinking if something fails")
	f.IntVar(&h.seeds, "seeds", 0, "number of runs, instead of --for")
	f.StringVar(&h.first, "first-seed", "1", "first `seed`, decimal or 0x…; \"random\" chooses one")
	f.IntVar(&h.jobs, "jobs", runtime.GOMAXPROCS(0), "number of parallel runs")
	f.BoolVar(&h.json, "json", false, "print JSON, one object per line")
	f.StringVar(&h.corpus, "corpus", "", "`directory` that stores failures, and plans that reached new coverage")
	f.StringSliceVar(&h.scenarios, "scenario", []string{plan.All}, "scenario `names` (see simrun scenarios); with --engine the default is \"situations\", or \"all,core,situations\" for a broker described in YAML")
	f.StringVar(&h.plan.duration, "virtual", plan.DefaultFor.String(), "virtual `time` during which each new plan injects faults")
	f.StringVar(&h.plan.mode, "mode", "", "budget, lossless or unbounded, as in simrun run (default: budget and unbounded for half of the seeds each; unbounded in the scenario \"situations\")")
	h.plan.registerBrokers(f)
	h.plan.registerEngine(f)
	h.plan.forFlag = f.Lookup("virtual")
	f.Lookup("rounds").Usage = fmt.Sprintf("with --engine: rounds of faults in each run, instead of --virtual (default %d in the scenario \"situations\", otherwise %d)",
		situationRounds, scenario.DefaultRounds)
	f.StringVar(&h.service, "try", "", "test the services in this simrun try `FILE`, such as trial.yaml")
	f.StringArrayVar(&h.plan.set, "set", nil, "Kafka topic or broker config as `config=value`; repeatable")
	f.StringVar(&h.plan.acks, "acks", "", "acks of every producer: 0, 1 or all (default: chosen by the seed)")
	f.StringVar(&h.plan.mutant, "mutant", "", "`ID` of a mutant, a historical bug (REP-01 needs -tags mutants; see go doc ./tools/mutants for the others)")
	f.BoolVar(&h.unreached, "unreached", false, "at the end, list the rare code paths and rules that no run covered")
	h.shards.register(f)
	return cmd
}

func (h *huntCommand) run(cmd *cobra.Command) error {
	o, err := h.options(cmd)
	if err != nil {
		return err
	}
	if h.shards.manifest {
		return h.printManifest(cmd.Context(), cmd.OutOrStdout(), cmd.Flags())
	}
	cfg := hunt.Config{Search: o, Shard: h.shards.index, Runs: h.seeds, Time: h.time, Jobs: h.jobs, Corpus: h.corpus, Warnings: cmd.ErrOrStderr()}
	if h.service != "" {
		return h.runService(cmd, hunt.New(cfg))
	}
	noteIgnoredFlags(cmd, o.Draw)
	cfg.Check = func(r *run.Result) error { return checkStall(r, o.Draw) }
	found, err := hunt.Open(cfg)
	if err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	found.Broken = offerFeatures(o.Draw.Engine, cmd.ErrOrStderr())
	out := &huntReport{h, found, cli.NewScreen(cmd.OutOrStdout()), h.startProgress(cmd)}
	out.start()
	err = found.Run(ctx, out)
	out.progress.End()
	lost := found.Save()
	if err != nil {
		return err
	}
	out.summary(ctx.Err() != nil)
	if h.corpus != "" && !h.json {
		out.screen.Command(0, "continue", cli.Command("simrun hunt"+givenFlags(cmd.Flags())))
	}
	return cmp.Or(out.exit(cmd, ctx.Err() != nil), lost)
}

func (h *huntCommand) startProgress(cmd *cobra.Command) *cli.Progress {
	if h.seeds == 0 {
		return cli.StartProgress(cmd.ErrOrStderr(), int(h.time/time.Second), "seconds")
	}
	return cli.StartProgress(cmd.ErrOrStderr(), h.seeds, "runs")
}

// options checks the flags.
func (h *huntCommand) options(cmd *cobra.Command) (explore.Options, error) {
	var o explore.Options
	timed, counted := cmd.Flags().Changed("for"), cmd.Flags().Changed("seeds")
	switch {
	case timed && counted:
		return o, usagef("--for and --seeds: a hunt ends after a time or after a number of runs; give one of them")
	case h.time < time.Second:
		return o, usagef("--for %v: a hunt takes at least 1s", h.time)
	case counted && h.seeds < 1:
		return o, usagef("--seeds %d: at least one run is needed", h.seeds)
	}
	err := h.shards.parse(cmd.Flags())
	if err != nil {
		return o, err
	}
	if o.First, err = (&runCommand{seeds: max(h.seeds, 1), jobs: h.jobs, first: h.first}).firstSeed(); err != nil {
		return o, err
	}
	flags := h.plan
	other := brokers.IsOther(h.plan.engine)
	switch h.shards.job.Programs = other || h.service != ""; {
	case h.service != "":
		return o, checkServiceFlags(cmd.Flags())
	case other && h.shards.manifest: // the engine is in the image, and need not be here
		flags.engine, flags.rounds = "", 0
	}
	both := h.plan.mode == ""
	if both {
		flags.mode = string(plan.Budget)
	}
	if o.Draw, err = flags.options(); err != nil {
		return o, input.Wrong(errors.New(strings.Replace(err.Error(), "--for", "--virtual", 1)))
	}
	if both {
		o.Draw.Mode = ""
	}
	err = h.preferSituations(cmd.Flags(), &o)
	if err != nil {
		return o, err
	}
	if o.Scenarios, err = scenariosOf(h.scenarios); err != nil {
		return o, err
	}
	err = checkScenarios(&o, cmd.ErrOrStderr())
	if o.Draw.Engine != nil {
		h.engine = o.Draw.Engine.Name
	}
	return o, err
}

// scenariosOf returns the scenarios that --scenario names.
func scenariosOf(names []string) ([]string, error) {
	all := xslices.Map(scenario.Scenarios, func(s scenario.Scenario) string { return s.Name })
	for _, n := range names {
		if !slices.Contains(all, n) {
			return nil, usagef("--scenario %q%s; choose from %s", n, cli.DidYouMean(n, all), strings.Join(all, ", "))
		}
	}
	if len(names) == 0 {
		return nil, usagef("--scenario needs a name; choose from %s", strings.Join(all, ", "))
	}
	return names, nil
}
