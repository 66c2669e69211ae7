package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// planFlags are the options that determine a plan, together with the seed.
type planFlags struct {
	duration string
	brokers  int32
	mode     string
	scenario string
	set      []string
	acks     string
	mutant   string
	engine   string
	rounds   int

	savedEngine string // the engine that the plan file names, if any

	brokersFlag, forFlag *pflag.Flag
}

// registerBrokers adds --brokers. Without the flag the seed chooses, as in the searches of the Go packages.
func (p *planFlags) registerBrokers(f *pflag.FlagSet) {
	f.Int32Var(&p.brokers, "brokers", 0, "brokers in the cluster (default: 3, and up to 6 in some plans that move partitions)")
	p.brokersFlag = f.Lookup("brokers")
}

// registerEngine adds --engine and --rounds. The command must have --for already.
func (p *planFlags) registerEngine(f *pflag.FlagSet) {
	if f.Lookup("engine") == nil { // compare takes several
		f.StringVar(&p.engine, "engine", "", brokers.FlagUsage)
	}
	f.IntVar(&p.rounds, "rounds", 0, fmt.Sprintf("with --engine: rounds of faults in each seed, instead of --for (default %d; %d for a broker described in YAML)", scenario.DefaultRounds, scenario.DescribedRounds))
	p.forFlag = f.Lookup("for")
}

// addEngine loads the engine, whose plans are as long as their rounds.
func (p *planFlags) addEngine(o *scenario.Options) (err error) {
	timed := p.forFlag != nil && p.forFlag.Changed
	switch most := scenario.RoundsIn(plan.MaxFor) - 1; {
	case p.rounds < 0 || p.rounds > most:
		return usagef("--rounds %d: 1 to %d are possible", p.rounds, most)
	case p.rounds > 0 && timed:
		return usagef("--rounds and --for both set the length of a run; give one of them")
	}
	switch o.Engine, err = loadEngine(p.engine); {
	case o.Engine != nil && !timed:
		o.For = scenario.Rounds(cmp.Or(p.rounds, scenario.RoundsOf(o.Engine)))
	case err == nil && p.rounds > 0:
		return usagef("--rounds needs --engine; with Trial's own engine, --for sets the length of a run")
	}
	return err
}

// register adds the flags. A scenario that is already set is the default.
func (p *planFlags) register(f *pflag.FlagSet) {
	f.StringVar(&p.duration, "for", plan.DefaultFor.String(), "virtual `time` during which faults are injected, as in 30s or 2m")
	p.registerBrokers(f)
	p.registerEngine(f)
	f.StringVar(&p.mode, "mode", string(plan.Budget), "budget: only faults that these configs must survive; lossless: any delays and one crash at a time, and any lost record fails the run; unbounded: any faults")
	f.StringVar(&p.scenario, "scenario", cmp.Or(p.scenario, plan.Mixed), "`name` of a scenario (see simrun scenarios)")
	f.StringArrayVar(&p.set, "set", nil, "Kafka topic or broker config as `config=value`; repeatable")
	f.StringVar(&p.acks, "acks", "", "acks of every producer: 0, 1 or all (default: chosen by the seed)")
	f.StringVar(&p.mutant, "mutant", "", "`ID` of a mutant, a historical bug (REP-01 needs -tags mutants; see go doc ./tools/mutants for the others)")
}

func (p *planFlags) options() (scenario.Options, error) {
	d, err := clock.Parse(p.duration)
	if err != nil {
		return scenario.Options{}, usagef("--for: %w", err)
	}
	mode, err := plan.ParseMode(p.mode)
	if err != nil {
		return scenario.Options{}, usagef("--mode: %w", err)
	}
	o := scenario.Options{Scenario: p.scenario, Mode: mode, For: d, Brokers: p.brokers, Acks: p.acks, Mutant: p.mutant}
	if d <= 0 {
		return o, usagef("--for %s: the fault phase must last more than 0s", p.duration)
	}
	if p.brokersFlag.Changed && p.brokers <= 0 {
		return o, usagef("--brokers %d: a cluster has at least 1", p.brokers)
	}
	if o.Set, err = parseSet(p.set); err != nil {
		return o, err
	}
	if mode == plan.Lossless && brokers.IsOther(p.engine) {
		return o, usagef("--mode lossless needs Trial's own engine, because it reads the state of the brokers to time a power failure; " +
			"to confirm a loss on another engine, replay its plan file with --engine")
	}
	err = p.addEngine(&o)
	return o, err
}

// override applies the flags to a plan from a file. It rejects flags that only matter when a
// plan is generated from a seed.
func (p *planFlags) override(f *pflag.FlagSet, plan *plan.Plan, file string) error {
	for _, name := range []string{"scenario", "brokers", "rounds"} {
		if f.Changed(name) {
			return usagef("--%s has no effect on a plan: edit %s, or name a seed", name, file)
		}
	}
	if plan.Engine != nil {
		p.savedEngine = plan.Engine.Name
	}
	var err error
	flags := *p
	if flags.engine, err = engineOfPlan(plan, p.engine, file); err != nil {
		return err
	}
	all, err := flags.options()
	if err != nil {
		return err
	}
	plan.SetEngine(all.Engine)
	given := scenario.Options{Set: all.Set, Acks: all.Acks, Mutant: all.Mutant}
	if f.Changed("for") {
		given.For = all.For
	}
	if f.Changed("mode") {
		given.Mode = all.Mode
	}
	if err := scenario.Override(plan, given); err != nil {
		return usagef("%s: %w", file, err)
	}
	return nil
}

// parseSet parses key=value flags.
func parseSet(flags []string) ([]plan.Setting, error) {
	var out []plan.Setting
	for _, s := range flags {
		k, v, ok := strings.Cut(s, "=")
		if !ok || k == "" {
			return nil, usagef("--set %q: write config=value, as in --set min.insync.replicas=1", s)
		}
		out = append(out, plan.Setting{Key: k, Value: v})
	}
	return out, nil
}

// pick returns the items whose key a flag names, or all of them without the flag. An unknown key is a usage error.
func pick[T any](flag string, named []string, all []T, key func(T) string) ([]T, error) {
	keys := xslices.Map(all, key)
	for _, k := range named {
		if !slices.Contains(keys, k) {
			return nil, usagef("%s %s: choose from %s", flag, k, strings.Join(keys, ", "))
		}
	}
	return xslices.Filter(all, func(x T) bool { return len(named) == 0 || slices.Contains(named, key(x)) }), nil
}

// makeOutput creates the directory of -o, if the flag is given.
func makeOutput(dir string) error {
	if dir == "" {
		return nil
	}
	return outputError(os.MkdirAll(dir, 0o755))
}

// writeOutput writes a file of -o.
func writeOutput(path, text string) error {
	return outputError(atomicfile.Save(path, []byte(text)))
}

func outputError(err error) error {
	if err != nil {
		return usagef("-o: %w", err)
	}
	return nil
}
