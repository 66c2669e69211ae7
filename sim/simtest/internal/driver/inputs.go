package driver

import (
	"cmp"
	"fmt"
	"path/filepath"
	"testing"

	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// Input is the input of a subtest: the plan of a seed, or a plan file.
type Input struct {
	testrun.Attempt
	name      string
	replay    string // the environment variables that select it; "" for those that list its faults
	final     bool   // it is neither shrunk nor stored again
	stored    string // its file in testdata, if it has one
	isVariant bool   // of that file; see AimAgain
	err       error
	want      string // the key of a failure that ends the run at once
	twice     bool   // it has all rules, and is repeated although it has passed

	isCase     bool   // a regression case from a file or from the baseline, or a variant of one
	missed     string // of a variant: why the case itself has missed, or ""
	HitsOthers bool   // a variant with other faults or instances, which can't make up for that

	aimsAtMargin bool // although it doesn't run twice; see aimed

	// Only for the random faults of a seed; see package aiming.
	isSeed, hasRepeats bool
	index              int
	isLast             bool // of the default seeds
	hasDraws           bool // of rapid, before the call of its function
}

// InputOf returns the input of a seed, with its random faults.
func (r *Runner) InputOf(seed uint64) Input {
	p, err := r.Config.PlanOf(seed)
	return Input{Attempt: r.attemptOf(p), name: plan.SeedString(seed), err: err}
}

// asSeed gives an input the checks and the aimed repeats of the seed with an index, whoever has chosen it.
func (r *Runner) asSeed(in Input, i int) Input {
	in.twice, in.Aims, in.aimsAtMargin = i == 0 || !r.Config.Live && isSampled(i), true, !r.Config.Live && i == 1
	in.isSeed, in.index, in.hasRepeats = true, i, in.err == nil && r.mayAim(in.Attempt)
	in.RecordsSteps = in.hasRepeats && len(in.Plan.Faults) > 0 && (i < firstSeeds || i%8 == 0 || gotest.IsFuzzWorker())
	return in
}

// simplify leaves out what a repetition of a run doesn't need.
func (in *Input) simplify(o *testrun.Outcome) {
	in.RecordsSteps, in.RepeatsFaults = false, in.RepeatsFaults && len(o.Script.Repeated) > 0
}

// withRound returns the input of a seed with a round in place of its faults.
func (in Input) withRound(name string, round service.Round) Input {
	in.name, in.Round, in.Plan.Faults = name, round, nil
	return in
}

// replayed returns the input of a replay line, if the environment has one.
func (r *Runner) replayed(t testing.TB) (in Input, replays bool) {
	t.Helper()
	if file, variable := gotest.GivenPlan(); file != "" {
		a, err := testrun.ReadPlan(file)
		if err == nil {
			err = r.Config.Adopt(&a.Plan)
		}
		if err != nil {
			t.Fatalf("%s: %s", gotest.EnvPlan, escape.Text(err.Error()))
		}
		r.Ignored.addWritten(&a.Plan, nil)
		return Input{Attempt: a, name: filepath.Base(file), replay: variable, final: true}, true
	}
	shrunk := r.Seeds.Shrunk(t)
	if shrunk == "" {
		return in, false
	}
	return r.exactly(r.Seeds.Seed(0), shrunk), true
}

// exactly returns the input that SIM_SEED and SIM_SHRUNK select.
func (r *Runner) exactly(seed uint64, shrunk string) Input {
	in := r.InputOf(seed)
	if in.final = true; in.err == nil {
		in.err = in.ApplyShrunk(shrunk)
	}
	return in
}

// String tells inputs apart for the search.
func (in Input) String() string {
	return fmt.Sprint(in.Text(""), in.Aims, in.aimsAtMargin)
}

// Planned returns the input as the search has it.
func (in Input) Planned() search.Attempt {
	a := search.Attempt{Seed: in.Plan.Seed, Own: in}
	if len(in.Round) > 0 {
		a.Schedule = service.Schedule{in.Round}
	}
	return a
}

// replayLine returns the command that repeats an input.
func (r *Runner) replayLine(in Input) string { return r.Line(cmp.Or(in.replay, in.Variables())) }

// attemptOf returns the attempt for a generated plan. Config.FaultsFor and faults from Config.Plan pin the times of its faults.
func (r *Runner) attemptOf(p plan.Plan) testrun.Attempt {
	return testrun.Attempt{Plan: p, RepeatsFaults: !r.Config.FixedPhase && r.Config.Scenarios == nil && r.Config.KeepsDrawnFaults(p)}
}

func selectSeeds(t testing.TB, cfg testconfig.Config) gotest.Seeds {
	t.Helper()
	return gotest.SelectSeeds(t, cfg.Seeds, cfg.SeedsFor, cfg.RandomSeeds)
}
