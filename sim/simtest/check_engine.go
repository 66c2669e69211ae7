package simtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"trial/internal/escape"
	reports "trial/internal/report/failure"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/internal/gotest"
)

// CheckEngine tests a broker implementation. It runs the generated plans of "simrun run", which bring their own topics,
// clients and faults, on cfg.Engine:
//
//	simtest.CheckEngine(t, simtest.Config{Engine: realbroker.Engine("broker.yaml")})
//
// Each invocation uses fresh seeds, three by default. Each seed picks one of the given scenarios, such as "core" (the
// default) or "power". The first failure ends the test. It is shrunk, explained, and saved in testdata/simtest, and
// later invocations run it first. SIM_SEED, SIM_RUNS and SIM_PLAN work as they do for [Run]. The test also fails if the
// broker advertises a feature that doesn't work, except when replaying with SIM_PLAN.
//
// Known failures are read from trial-mistakes.yaml next to the engine description, or next to the test for a
// [GoEngine]. The -v flag prints the broker's differences from Kafka, what was skipped, and a failure's full event
// history. The -artifacts flag keeps the nodes' output and a file for "simrun accept".
//
// CheckEngine reads these Config fields: Engine, Brokers, Set, Faults (Budget or Unbounded), FaultsFor, Seeds,
// SeedsFor, WantCode, WantFailure, ShrinkRuns and Plan.
func CheckEngine(t *testing.T, cfg Config, scenarios ...string) {
	t.Helper()
	e, err := cfg.engineToCheck()
	if err != nil {
		t.Fatal(escape.Text(err.Error()))
	}
	cfg.Engine, cfg.RandomSeeds, cfg.scenarios = loadedOnce(func() (*plan.Engine, error) { return e, nil }), true, scenarios
	if len(scenarios) == 0 {
		cfg.scenarios = []string{plan.Core}
	}
	if cfg.SeedsFor == 0 {
		cfg.Seeds = cmp.Or(cfg.Seeds, engineSeeds)
	}
	for i := range cfg.scenarios { // a wrong one must not wait for its seed
		_, err = cfg.draw(uint64(i))
		if err != nil {
			t.Fatal(escape.Text(err.Error()))
		}
	}
	r := &runner{cfg: cfg, name: t.Name(), call: gotest.CountCall(t), totals: &totals{}}
	c := &engineCheck{executor: r.newExecutor(t)}
	c.search.Executor, c.search.Observer = c, c
	c.test()
	c.found = cfg.reportFeatures(t, e) || c.found
	t.Log(escape.Text(c.summary.Text() + engineLimits(e, c.notes)))
	if cfg.expectsFailure() && !c.found && !t.Failed() {
		t.Error(cfg.notFoundText())
	}
}

const engineSeeds = 3

// engineToCheck returns the engine of CheckEngine, with the failures that its author has accepted.
func (c Config) engineToCheck() (*plan.Engine, error) {
	switch {
	case len(c.Topics)+len(c.Groups)+len(c.Users)+len(c.ACLs)+len(c.Quotas) > 0 || c.Mutant != "" || c.Lossless:
		return nil, errors.New("CheckEngine generates its topics and clients; Topics, Groups, Users, ACLs, Quotas, Mutant and Lossless need simtest.Run")
	case c.Faults != NoFaults && c.Faults != Budget && c.Faults != Unbounded:
		return nil, fmt.Errorf("faults %q: CheckEngine chooses its own faults; use simtest.Unbounded, or leave Faults empty", c.Faults)
	}
	e, err := c.engine()
	if e == nil {
		return nil, cmp.Or(err, errors.New(`CheckEngine needs Config.Engine: a GoEngine, or realbroker.Engine("broker.yaml")`))
	}
	e = new(*e) // other tests share the loaded one
	return e, reports.ReadAccepted(e)
}

func (c Config) draw(seed uint64) (plan.Plan, error) {
	o := scenario.Options{Scenario: c.scenarios[seed%uint64(len(c.scenarios))], Brokers: int32(c.Brokers), For: c.faultPhase(), Set: settings(c.Set)}
	o.Engine, _ = c.engine() // it is loaded
	if c.Faults == Unbounded {
		o.Mode = plan.Unbounded
	}
	return scenario.Draw(seed, o)
}

// generate returns the plan of a seed in CheckEngine.
func (c Config) generate(seed uint64) (plan.Plan, error) {
	p, err := c.draw(seed)
	if err != nil || c.Plan == nil {
		return p, err
	}
	c.Plan(&p)
	return p, p.Validate()
}

// engineCheck is one call of CheckEngine. It runs whole plans, and no function.
type engineCheck struct {
	*executor
	summary reports.Summary
	notes   []string
}

func (c *engineCheck) Run(_ context.Context, a search.Attempt) *search.Outcome {
	x := &ran{in: c.inputFor(a)}
	o := &search.Outcome{Attempt: a, Result: search.Fatal, Run: x}
	if x.in.err != nil {
		return o
	}
	runPlan := run.Verify // a program in Go may use a clock or the order of a map by mistake
	if c.cfg.realBrokers() {
		runPlan = run.Run
	}
	x.result = runPlan(x.in.plan, run.RunOptions{})
	control, due := new(reports.Controls).For(&x.result) // each run decides alone, so that its replay has the same verdict
	if due && !x.result.Failed() {
		reports.Overrule(&x.result, runPlan(control, run.RunOptions{}))
	}
	if !x.result.Failed() {
		o.Result = search.Pass
	}
	return o
}

func (c *engineCheck) Ran(o *search.Outcome) {
	c.later(func() {
		c.t.Helper()
		c.tellRun(o)
	})
}

func (c *engineCheck) tellRun(o *search.Outcome) {
	t, in, res := c.t.(*testing.T), ranOf(o).in, ranOf(o).result
	t.Helper()
	if in.err != nil {
		t.Error(escape.Text(in.err.Error()))
		return
	}
	c.summary.Add(&res)
	for _, note := range res.Notes {
		c.notes = xslices.AppendNew(c.notes, note)
	}
	switch {
	case !res.Failed():
		t.Logf("pass: %d records acknowledged, %d delivered, %s", res.Acked, res.Delivered, count(int(res.Faults), "fault"))
	case c.cfg.wants(res.Sentence(), res.First()):
		t.Log("the wanted failure: ", escape.Text(res.Sentence()))
		c.found = true
	default:
		t.Error(escape.Text(c.tell(t, in, res)))
	}
}

// tell shrinks and stores a failure, and returns its report.
func (c *engineCheck) tell(t *testing.T, in input, res run.Result) string {
	t.Helper()
	o := reports.Options{Runs: c.cfg.ShrinkRuns}
	if in.final || o.Runs < 0 {
		o.Runs = 1
	}
	if deadline, has := t.Deadline(); has {
		o.Time = min(reports.ShrinkTime, time.Until(deadline)/2)
	}
	mayStore := c.mayStore(in, false) && len(res.Violations) > 0
	if mayStore {
		c.regressionCases().KeepUnshrunk(in.plan.Seed, res.Plan.String())
	}
	if !in.final {
		defer gotest.Announce(t, res.Sentence(), c.line(gotest.SeedVariable(in.plan.Seed)))()
	}
	report := reports.Shrink(res, o)
	text := report.Brief()
	if testing.Verbose() {
		text = report.Text()
	}
	if mayStore {
		in.stored = c.regressionCases().Keep(t, in.plan.Seed, report.PlanFile())
	}
	if in.stored != "" {
		text += gotest.KeptLine(in.stored)
		in.replay = gotest.EnvPlan + "=" + scenario.ShellWord(filepath.ToSlash(in.stored))
	}
	text += "replay: " + c.line(cmp.Or(in.replay, gotest.SeedVariable(in.plan.Seed)))
	if !gotest.KeepsArtifacts() {
		return text + "\nhint:   add -artifacts for the nodes' logs, and a command that accepts this as a known failure"
	}
	dir := t.ArtifactDir()
	offer, err := report.Offer(dir)
	err = cmp.Or(err, reports.WriteLogs(dir, &report.Result))
	if err != nil {
		t.Errorf("cannot write the artifacts: %v", err)
	}
	if offer != "" {
		text += "\naccept: simrun accept " + scenario.ShellWord(offer) + " REASON"
	}
	return text + "\nlogs:   " + dir
}
