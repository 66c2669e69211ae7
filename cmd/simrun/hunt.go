package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"trial/checks"
	"trial/sim/cluster/explore"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

// huntCommand searches for failures, with new seeds or guided by what earlier runs reached.
type huntCommand struct {
	time      time.Duration
	seeds     int
	first     string
	jobs      int
	json      bool
	corpus    string
	scenarios []string
	plan      planFlags
	guided    bool
	unreached bool
	shards    shardFlags

	search   *explore.Search
	files    *corpusFiles
	out      huntReport
	start    time.Time
	end      time.Time // of the search for failures; zero without a time limit
	runs     int
	fresh    int // runs of new seeds, without other changes
	failed   int // of them
	before   int // plans from earlier hunts
	failures []*failure
	rules    map[string]bool // rules that a run has checked
	reached  map[string]bool // probes that a run has reached, also if it failed
	wall     time.Duration   // of all runs
}

const defaultHunt = 10 * time.Minute

func newHunt() *cobra.Command {
	h := &huntCommand{rules: map[string]bool{}, reached: map[string]bool{}}
	cmd := &cobra.Command{
		Use:   "hunt",
		Short: "Search for failures for a time, and keep what was found",
		Long: `hunt runs new seeds, and with --guided also plans that it changes near rare
situations. It prints each new failure with its plan, shrinks it at the end, and
says how much no run has tested. With --corpus a later hunt continues where this
one has ended.

It tests Trial's own broker, which follows Apache Kafka 4.3, and not Apache Kafka
itself.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return h.run(cmd) },
	}
	f := cmd.Flags()
	h.time = defaultHunt
	f.Var(timeFlag{&h.time}, "for", "`time` for the hunt, as in 30s, 2h or 3d; a fifth of it is for shrinking if something fails")
	f.IntVar(&h.seeds, "seeds", 0, "number of runs, in place of a time")
	f.StringVar(&h.first, "first-seed", "1", "first `seed`, decimal or 0x…; \"random\" chooses one")
	f.IntVar(&h.jobs, "jobs", runtime.GOMAXPROCS(0), "number of parallel runs")
	f.BoolVar(&h.json, "json", false, "print JSON, one object per line")
	f.StringVar(&h.corpus, "corpus", "", "`directory` for plans that reached something new, and for failures")
	f.StringSliceVar(&h.scenarios, "scenario", []string{plan.Mixed}, "`names` of scenarios, or all (see simrun scenarios)")
	f.StringVar(&h.plan.duration, "virtual", plan.DefaultFor.String(), "virtual `time` of the fault phase of new plans")
	f.StringVar(&h.plan.mode, "mode", "", "budget or unbounded (default: half of the seeds each)")
	h.plan.registerBrokers(f)
	f.StringArrayVar(&h.plan.set, "set", nil, "topic or broker config as `config=value`, by Kafka's name; repeatable")
	f.StringVar(&h.plan.acks, "acks", "", "acks of every producer: 0, 1 or all (default: chosen by the seed)")
	f.StringVar(&h.plan.mutant, "mutant", "", "`ID` of a mutant, a historical bug (needs a binary built with -tags mutants)")
	f.BoolVar(&h.unreached, "unreached", false, "at the end, list the rare situations and the rules that no run has tested")
	f.BoolVar(&h.guided, "guided", false, "also change plans near rare situations that earlier runs reached")
	h.shards.register(f)
	return cmd
}

func (h *huntCommand) run(cmd *cobra.Command) error {
	o, err := h.options(cmd)
	if err != nil {
		return err
	}
	if h.shards.manifest {
		return h.printManifest(cmd.OutOrStdout(), cmd.Flags())
	}
	o.First += uint64(h.shards.index) * seedsOfShard
	h.search = explore.NewSearch(o)
	if h.files, err = openCorpus(h.corpus, cmd.ErrOrStderr()); err != nil {
		return err
	}
	if err := h.files.load(h.search, &o, h.rules); err != nil {
		return err
	}
	h.before = len(h.search.Kept())
	ctx, stop := interruptible(cmd)
	defer stop()
	h.start = time.Now()
	total, of := h.seeds, "runs"
	if h.seeds == 0 {
		h.end = h.start.Add(h.time)
		total, of = int(h.time/time.Second), "seconds"
	}
	h.out = huntReport{screen: newScreen(cmd.OutOrStdout()), json: h.json, shard: h.shards.shard, progress: startProgress(cmd.ErrOrStderr(), total, of)}
	h.shards.start(&h.out)
	err = h.loop(ctx)
	if err == nil {
		h.shrink(ctx)
	}
	h.out.progress.end()
	h.files.save(h.search, h.rules)
	if err != nil {
		return err
	}
	h.out.summary(h, ctx.Err() != nil)
	if h.corpus != "" && !h.json {
		h.out.screen.command(0, "continue", command("simrun hunt"+givenFlags(cmd.Flags())))
	}
	switch {
	case ctx.Err() != nil:
		return errInterrupted
	case slices.ContainsFunc(h.failures, func(f *failure) bool { return !f.fixed }):
		return errVerdict
	}
	return h.files.lost
}

// options checks the flags.
func (h *huntCommand) options(cmd *cobra.Command) (explore.Options, error) {
	o := explore.Options{Plain: !h.guided}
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
	both := h.plan.mode == ""
	if both {
		h.plan.mode = string(plan.Budget)
	}
	if o.Draw, err = h.plan.options(); err != nil {
		return o, usageError{errors.New(strings.Replace(err.Error(), "--for", "--virtual", 1))}
	}
	if both {
		o.Draw.Mode = ""
	}
	if o.Scenarios, err = scenariosOf(h.scenarios); err != nil {
		return o, err
	}
	for _, name := range o.Scenarios { // wrong options fail with any seed
		d := o.Draw
		d.Scenario = name
		if _, err := scenario.Draw(o.First, d); err != nil {
			return o, usageError{err}
		}
	}
	return o, nil
}

// flawedScenario shows a flaw of Kafka, so it fails without any bug. It is not a part of --scenario all.
const flawedScenario = "kip-890"

// scenariosOf returns the scenarios that --scenario names.
func scenariosOf(names []string) ([]string, error) {
	var all []string
	for i := range scenario.Scenarios {
		all = append(all, scenario.Scenarios[i].Name)
	}
	if slices.Equal(names, []string{"all"}) {
		return slices.DeleteFunc(all, func(name string) bool { return name == flawedScenario }), nil
	}
	for _, n := range names {
		if !slices.Contains(all, n) {
			return nil, usagef("--scenario %q%s; known are all, %s", n, didYouMean(n, all), strings.Join(all, ", "))
		}
	}
	if len(names) == 0 {
		return nil, usagef("--scenario needs a name; known are all, %s", strings.Join(all, ", "))
	}
	return names, nil
}

// missing returns the probes that no run has reached, and the rules that none has checked.
func (h *huntCommand) missing() (probes []explore.Probe, rules []checks.RuleInfo) {
	for _, k := range h.search.Known() { // also those of earlier hunts
		h.reached[k.Name] = true
	}
	for _, p := range explore.Probes() {
		if !h.reached[p.Name] {
			probes = append(probes, p)
		}
	}
	for _, r := range checks.Rules() {
		if !h.rules[r.Code] && r.Area != checks.AreaRun { // the others have no check: they report any run that ends badly
			rules = append(rules, r)
		}
	}
	return probes, rules
}

// outcome is the result of a trial.
type outcome struct {
	result run.Result
	seen   *explore.Observer
	wall   time.Duration
}

// attempt is a trial that runs now, or whose result waits for earlier ones.
type attempt struct {
	trial  explore.Trial
	result chan outcome
}

// loop runs plans until the hunt ends. Results are used in the order in which their plans were chosen. So
// a hunt depends only on its flags, its corpus and the number of jobs, and not on the speed of runs.
func (h *huntCommand) loop(ctx context.Context) error {
	ahead := 1
	if h.jobs > 1 {
		ahead = 4 * h.jobs
	}
	next := make(chan *attempt, ahead)
	defer close(next)
	for range workers(h.jobs) {
		go func() {
			for a := range next {
				start := time.Now()
				res, seen := explore.Run(a.trial.Plan)
				a.result <- outcome{res, seen, time.Since(start)}
			}
		}()
	}
	var pending []*attempt
	for chosen := 0; ; {
		for len(pending) < ahead && (h.seeds == 0 || chosen < h.seeds) {
			t, err := h.search.Next()
			if err != nil {
				return fmt.Errorf("the plan generated from seed %s is not valid: %w", shortSeed(t.Plan.Seed), err)
			}
			a := &attempt{t, make(chan outcome, 1)}
			pending = append(pending, a)
			next <- a
			chosen++
		}
		if len(pending) == 0 {
			return nil
		}
		select {
		case o := <-pending[0].result:
			if err := h.done(&pending[0].trial, &o); err != nil {
				return err
			}
			pending = pending[1:]
		case <-ctx.Done():
			return nil
		case <-h.timeUp():
			return nil
		}
	}
}

// shrinkShare is the part of the time that is left for shrinking if something has failed: one in 5.
const shrinkShare = 5

// timeUp returns a channel that reports the end of the search, or nil without a time limit.
func (h *huntCommand) timeUp() <-chan time.Time {
	if h.end.IsZero() {
		return nil
	}
	left := time.Until(h.end)
	if h.unshrunk() > 0 {
		left -= h.time / shrinkShare
	}
	return time.After(left)
}
