package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/internal/gotest"
	"trial/sim/report"
	"trial/sim/service/baseline"
	reports "trial/sim/service/failure"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// CheckEngine is simtest.CheckEngine.
func CheckEngine(t *testing.T, cfg testconfig.Config, scenarios []string) {
	t.Helper()
	e, err := engineToCheck(cfg)
	if err != nil {
		t.Fatal(escape.Text(err.Error()))
	}
	cfg.Engine, cfg.RandomSeeds, cfg.Scenarios = testconfig.LoadedOnce(func() (*plan.Engine, error) { return e, nil }), true, scenarios
	if len(scenarios) == 0 {
		cfg.Scenarios = []string{plan.Core}
	}
	if cfg.SeedsFor == 0 {
		cfg.Seeds = cmp.Or(cfg.Seeds, engineSeeds)
	}
	for i := range cfg.Scenarios { // a wrong one must not wait for its seed
		_, err = cfg.Draw(uint64(i))
		if err != nil {
			t.Fatal(escape.Text(err.Error()))
		}
	}
	r := &Runner{Test: &testrun.Test{Config: cfg, Name: t.Name(), Call: gotest.CountCall(t)}, totals: &totals{}}
	c := &engineCheck{Executor: r.NewExecutor(t)}
	c.Search.Executor, c.Search.Observer = c, c
	c.RunAll()
	c.found = reportFeatures(t, cfg, e) || c.found
	t.Log(gotest.Text(append(c.summary.Lines(true), testrun.EngineLimits(e, c.notes)...)))
	if cfg.ExpectsFailure() && !c.found && !t.Failed() {
		t.Error(cfg.NotFoundText())
	}
}

const engineSeeds = 3

// engineToCheck returns the engine of CheckEngine, with the failures that its author has accepted.
func engineToCheck(c testconfig.Config) (*plan.Engine, error) {
	switch {
	case len(c.Topics)+len(c.Groups)+len(c.Users)+len(c.ACLs)+len(c.Quotas) > 0 || c.Mutant != "" || c.Lossless:
		return nil, errors.New("CheckEngine generates its topics and clients; Topics, Groups, Users, ACLs, Quotas, Mutant and Lossless need simtest.Run")
	case c.Faults != testconfig.NoFaults && c.Faults != testconfig.Budget && c.Faults != testconfig.Unbounded:
		return nil, fmt.Errorf("faults %q: CheckEngine chooses its own faults; use simtest.Unbounded, or leave Faults empty", c.Faults)
	}
	e, err := c.LoadEngine()
	if e == nil {
		return nil, cmp.Or(err, errors.New(`CheckEngine needs Config.Engine: a GoEngine, or realbroker.Engine("broker.yaml")`))
	}
	e = new(*e) // other tests share the loaded one
	return e, reports.ReadAccepted(e)
}

// engineCheck is one call of CheckEngine. It runs whole plans, and no function.
type engineCheck struct {
	*Executor
	summary reports.Summary
	notes   []string
}

func (c *engineCheck) Run(_ context.Context, a search.Attempt) *search.Outcome {
	x := &Ran{In: c.inputFor(a)}
	o := &search.Outcome{Attempt: a, Result: search.Fatal, Run: x}
	if x.In.err != nil {
		return o
	}
	runPlan := run.Verify // a program in Go may use a clock or the order of a map by mistake
	if c.Config.RealBrokers() {
		runPlan = run.Run
	}
	x.Result = runPlan(x.In.Plan, run.RunOptions{})
	control, due := new(reports.Controls).For(&x.Result) // each run decides alone, so that its replay has the same verdict
	if due && !x.Result.Failed() {
		reports.Overrule(&x.Result, runPlan(control, run.RunOptions{}))
	}
	if !x.Result.Failed() {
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
	t, in, res := c.t.(*testing.T), RanOf(o).In, RanOf(o).Result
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
	case c.Config.Wants(res.Sentence(), res.First()):
		t.Log("the wanted failure: ", escape.Text(res.Sentence()))
		c.found = true
	default:
		t.Error(gotest.Text(c.tell(t, in, res)))
	}
}

// tell shrinks and stores a failure, and returns its report.
func (c *engineCheck) tell(t *testing.T, in Input, res run.Result) (l report.Lines) {
	t.Helper()
	o := reports.Options{Runs: c.Config.ShrinkRuns}
	if in.final || o.Runs < 0 {
		o.Runs = 1
	}
	if deadline, has := t.Deadline(); has {
		o.Time = min(reports.ShrinkTime, time.Until(deadline)/2)
	}
	mayStore := c.mayStore(in, false) && len(res.Violations) > 0
	if mayStore {
		c.RegressionCases().KeepUnshrunk(in.Plan.Seed, res.Plan.String())
	}
	if !in.final {
		defer gotest.Announce(t, res.Sentence(), c.Line(gotest.SeedVariable(in.Plan.Seed)))()
	}
	found := reports.Shrink(res, o)
	if testing.Verbose() {
		l.Add("", found.Text())
	} else {
		l.Add("", found.Brief())
	}
	if mayStore {
		in.stored = c.RegressionCases().Keep(t, in.Plan.Seed, found.PlanFile())
	}
	if in.stored != "" {
		in.replay = gotest.EnvPlan + "=" + scenario.ShellWord(filepath.ToSlash(in.stored))
	}
	l.Add("kept", gotest.Kept(in.stored))
	l.Add("replay", c.Line(cmp.Or(in.replay, gotest.SeedVariable(in.Plan.Seed))))
	if gotest.KeepsArtifacts() {
		if err := reports.WriteLogs(t.ArtifactDir(), &found.Result); err != nil {
			t.Errorf("cannot write the logs: %v", err)
		}
		l.Add("logs", t.ArtifactDir())
	}
	return append(l, offerLines(t, found.Offer, "the nodes' logs, and ")...)
}

// offerLines saves the file for simrun accept, and returns the line about it. also names the other artifacts of the failure.
func offerLines(t *testing.T, offer func(dir string) (string, error), also string) (l report.Lines) {
	if !gotest.KeepsArtifacts() {
		l.Add("hint", "add -artifacts for "+also+"a command that accepts this as a known failure")
	} else if file, err := offer(t.ArtifactDir()); err != nil {
		l.Add("", "cannot write the file for simrun accept: "+err.Error())
	} else if file != "" {
		l.Add("accept", "simrun accept "+scenario.ShellWord(file)+" "+baseline.ReasonPlaceholder)
	}
	return l
}
