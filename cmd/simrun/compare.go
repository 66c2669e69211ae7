package main

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/machine/parallel"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// compareCommand runs one plan on several engines.
type compareCommand struct {
	plan    planFlags
	engines []string
	json    bool
}

func newCompare() *cobra.Command {
	c := &compareCommand{}
	cmd := &cobra.Command{
		Use:   "compare [SEED|PLAN]",
		Short: "Run one plan on two engines, and show both results",
		Long: `compare runs one plan on each engine, and shows the verdicts, lost and duplicated
records, and write outages side by side. A plan generated from a seed uses only
features that all the engines support.

With KRaft, all engines get the same replica placement, and compare also lists
the partitions that differ in their leader, ISR or ELR, in their elections, in
the time without a leader, or in whether acknowledged records were at risk.
It lists the groups that differ in their generations, members, evictions, time
without an owner or final offsets, and the transactional ids that differ in
their fencing or in what read_committed sees.

The engines agree if their verdicts and loss cases match. Counts and duplicates
vary by chance, and so do these lists if a fault races with a timeout. The
scenario comparable avoids such races, so there the lists must be empty, and a
loss counts only if the records weren't at risk on all engines. Its odd seeds
test replicas, and its even seeds groups, transactions and controllers.
Exit status: 0 if the engines agree and pass, 1 if not, 2 for a usage error.

Without a seed or plan, compare sends about 16,000 recorded requests to one node
of the engine, and lists the responses that differ from Apache Kafka 4.4. Each
row is a response field or a pair of error codes; --json adds an example
request. Differences aren't failures: the status is 1 only if the broker exits.

Recorded ids are replaced with those your broker assigned, and a request is sent
in another version if that keeps its meaning. The output counts the requests
that weren't compared, by reason. The recording used short timeouts, which your
broker gets in {{.Settings}}. If it ignores them, responses also differ wherever
one of those timeouts expired.`,
		Example: `  simrun compare --engine broker.yaml
  simrun compare loses.plan --engine kafka:4.4.0
  simrun compare 7 --engine kafka:4.4.0 --scenario comparable --rounds 3
  simrun compare 7 --engine kafka:3.9.0,zookeeper=3 --engine kafka:4.4.0`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && len(c.engines) == 1 {
				return nil
			}
			return oneArg("a seed or a plan file")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return c.responses(cmd)
			}
			return c.run(cmd, args[0])
		},
	}
	f := cmd.Flags()
	f.StringArrayVar(&c.engines, "engine", nil, "an `ENGINE` as for simrun run, or "+brokers.Own+"; repeatable; a single one is compared with Trial's own")
	f.BoolVar(&c.json, "json", false, "print JSON")
	c.plan.register(f)
	return cmd
}

func (c *compareCommand) run(cmd *cobra.Command, arg string) error {
	plans, err := c.plans(cmd, arg)
	if err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	watch := cli.StartProgress(cmd.ErrOrStderr(), len(plans), "engines")
	// The engine that a plan file names runs first and places the replicas, so that its run is the one that was saved.
	first := max(0, slices.IndexFunc(plans, func(p plan.Plan) bool { return p.Engine != nil && p.Engine.Name == c.plan.savedEngine }))
	sides, whole := make([]*side, len(plans)), true
	for done := 0; done < len(plans) && whole; done++ {
		i := (first + done) % len(plans)
		if done > 0 && hasMetadataLog(&plans[i]) && engineFlag(plans[i].Engine) != engineFlag(plans[first].Engine) {
			sides[first].Metadata.Place(&plans[i])
		}
		whole = parallel.InOrder(ctx, 1, 1, func(int) *side { return runSide(plans[i]) }, func(s *side) { sides[i] = s })
		watch.Set(done+1, "")
	}
	if watch.End(); !whole {
		return cli.ErrInterrupted
	}
	result := compareSides(sides)
	if c.json {
		_ = json.NewEncoder(cmd.OutOrStdout()).Encode(result) // a closed pipe ends the process in any case
	} else {
		result.print(cli.NewScreen(cmd.OutOrStdout()))
	}
	if !result.Agree || sides[0].result.Failed() {
		return cli.ErrVerdict
	}
	return nil
}

// plans returns the plan for each engine. So no run begins if one of the engines refuses it.
func (c *compareCommand) plans(cmd *cobra.Command, arg string) (plans []plan.Plan, err error) {
	names := c.engines
	if len(names) == 1 {
		names = []string{brokers.Own, names[0]}
	}
	loaded := make([]*plan.Engine, len(names))
	for i, name := range names {
		if loaded[i], err = loadEngine(name); err != nil {
			return nil, err
		}
	}
	others := xslices.Filter(loaded, func(e *plan.Engine) bool { return e != nil })
	if len(others) == 0 {
		return nil, usagef("compare needs an engine other than Trial's own, as in --engine kafka:4.4.0")
	}
	common, err := c.common(cmd, arg, others)
	if err != nil {
		return nil, err
	}
	for _, e := range loaded {
		p := common.Clone()
		p.SetEngine(e)
		if err := p.Validate(); err != nil {
			return nil, usagef("%s: %w", arg, err)
		}
		plans = append(plans, p)
	}
	return plans, nil
}

// common returns the plan of a file as it is, or generates one that fits all engines.
func (c *compareCommand) common(cmd *cobra.Command, arg string, others []*plan.Engine) (plan.Plan, error) {
	if _, err := plan.ParseSeed(arg); err != nil {
		c.plan.engine = brokers.Own
		return loadPlan(cmd, arg, &c.plan)
	}
	c.plan.engine = slices.MinFunc(others, func(a, b *plan.Engine) int { // it decides the nodes, whatever the order of the flags
		return cmp.Or(cmp.Compare(cmp.Or(a.MaxBrokers, math.MaxInt32), cmp.Or(b.MaxBrokers, math.MaxInt32)), cmp.Compare(b.ZooKeepers, a.ZooKeepers), cmp.Compare(a.Name, b.Name))
	}).Name
	p, err := loadPlan(cmd, arg, &c.plan)
	if err != nil {
		return p, err
	}
	p.FileSystem = plan.Ext4 // the option of one engine does not apply to the others
	for _, e := range others {
		p.Engine = e
		p.FitEngine()
	}
	set, _ := parseSet(c.plan.set) // loadPlan has checked it. What the user has asked for is not dropped, but refused
	if err := scenario.Override(&p, scenario.Options{Set: set}); err != nil {
		return p, input.Wrong(err)
	}
	return p, nil
}
