package driver

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// storedInputs returns the failures that earlier runs have stored.
func (r *Runner) storedInputs(t testing.TB) (all []Input) {
	files, err := r.RegressionCases().Files(t)
	if err != nil {
		return []Input{{name: "testdata", err: err}}
	}
	for _, file := range files {
		in := Input{name: filepath.Base(file), final: !gotest.IsUnshrunk(file), twice: true, stored: file}
		in.Attempt, in.err = r.ReadStored(filepath.Join(gotest.FirstDir, in.stored))
		in.Aims = true
		if in.err != nil {
			in.err = gotest.Unusable(in.stored, in.err)
		}
		all = append(all, in)
	}
	return all
}

// keptFailures returns the stored failures, and those that the file of mistakes keeps for this test.
func (x *Executor) keptFailures() (list []search.Kept) {
	add := func(e baseline.Entry, in Input) {
		in.isCase = true
		list = append(list, search.Kept{Entry: e, Stored: new(in.Planned()), Aim: func(passed *search.Outcome) []search.Attempt {
			return xslices.Map(x.AimAgain(in, RanOf(passed)), Input.Planned)
		}})
	}
	for _, in := range x.storedInputs(x.t) {
		add(baseline.Entry{Situation: filepath.ToSlash(in.stored)}, in)
	}
	for _, e := range x.Search.Mistakes.Kept() {
		if e.Trial != "" { // the others are for the trials of programs in this folder
			a, _ := x.Parse(e.Seed, e.Faults) // its run reports the error
			in := a.Own.(Input)
			in.Migrate(x.Config, in.QuickRestarts || e.Version < service.SessionsAwaited)
			add(e, in)
		}
	}
	return list
}

// AimAgain returns the variants of a regression case that has passed.
func (r *Runner) AimAgain(stored Input, passed *Ran) (list []Input) {
	both := service.Schedule{stored.Round, service.Round(stored.Plan.Faults)}
	if len(slices.Concat(both...)) == 0 || r.Config.RealBrokers() || r.Config.Scenarios != nil {
		return nil
	}
	stored.missed = passed.Missed()
	add := func(v service.Schedule, hitsOthers bool) {
		in := stored
		in.twice, in.final, in.isVariant, in.HitsOthers = false, false, true, hitsOthers // it may find another failure, which deserves shrinking
		in.name, in.Round, in.Plan.Faults = fmt.Sprintf("%s aimed %d", stored.name, len(list)+1), v[0], faults.Schedule(v[1])
		if testconfig.Validate(&in.Plan) == nil {
			list = append(list, in)
		}
	}
	for _, v := range service.SettingOf(&stored.Plan).Variants(both) {
		add(v, false)
	}
	if timed := stored.Round.WithoutShape(); len(timed) == 0 { // shrinking has removed the faults that may hit now
		add(service.Schedule{nil, service.Round(r.InputOf(stored.Plan.Seed).Plan.Faults)}, true)
	} else if now := passed.Survey; now != nil { // the load may begin at another time
		add(service.Schedule{stored.Round.Shifted(clock.Instant(now.Healthy).Sub(timed[0].At)), both[1]}, false)
	}
	// Older cases number their instances, and another service may have taken those numbers since.
	for by := 1; by < len(passed.Instances) && passed.Services > 1 && len(passed.Script.Instances) > 0; by++ {
		add(service.Schedule{stored.Round, service.Round(testconfig.Retarget(stored.Plan.Faults, func(t faults.Target) faults.Target {
			if k, ok := testconfig.NumberOf(t); ok {
				t.Of = strconv.Itoa(1 + (k-1+by)%len(passed.Instances))
			}
			return t
		}))}, true)
	}
	return list
}

// Missed says why a run of a regression case no longer tests what it was saved for, or returns "".
func (run *Ran) Missed() string {
	in, struck := run.In, xslices.Filter(run.Script.Story, func(f promise.Fault) bool { return f.Own == 0 })
	why := ""
	if len(struck) == 0 && len(in.Round)+len(in.Plan.Faults) > 0 {
		why = "its faults no longer interrupt any work"
	}
	if len(in.Plan.Faults) <= testrun.FewFaults { // a longer list isn't minimal, and some of its faults may never have struck
		for _, f := range in.Plan.Faults {
			if i := slices.IndexFunc(struck, func(s promise.Fault) bool { return s.Spec.String() == f.String() }); i >= 0 {
				struck = slices.Delete(struck, i, i+1)
			} else {
				why = fmt.Sprintf("its fault %q no longer strikes", f)
			}
		}
	}
	if name := run.absentInstance(); name != "" {
		why = "the test no longer starts " + name
	}
	if in.isVariant && (why != "" || in.HitsOthers) {
		return in.missed
	}
	return why
}

// ReadStored returns the seed and the faults of a file in the cluster of today's Config, because the correction of a failure may
// have changed a topic or a config.
func (r *Runner) ReadStored(file string) (testrun.Attempt, error) {
	a, err := testrun.ReadPlan(file)
	if err != nil {
		return a, err
	}
	if r.Config.Scenarios != nil { // the file has the shrunk clients, too
		err = r.Config.Adopt(&a.Plan)
		return a, err
	}
	stored, mode := a.Plan.Faults, a.Plan.Mode
	a.Plan, err = r.Config.PlanOf(a.Plan.Seed)
	if err != nil {
		return a, err
	}
	a.Plan.Faults, a.Needs = stored, nil
	a.Migrate(r.Config, a.QuickRestarts)
	if mode == plan.Budget && a.Plan.Mode == plan.Lossless { // the other budget may skip a fault that the failure needs
		a.Plan.Mode = mode
	}
	return a, testconfig.Validate(&a.Plan)
}

// mayStore reports whether the config lets a failure be stored. If it expects a failure, another failure would hide the wanted one.
func (r *Runner) mayStore(in Input, isWanted bool) bool {
	expected := r.Config.ExpectsFailure() && !isWanted || r.Config.Mutant != "" || r.Config.KeepGoing
	return !in.final && (in.stored == "" || !in.isVariant) && !expected && !r.Seeds.Pinned
}

// isStorable reports whether a failure becomes a regression case: it must also repeat.
func (r *Runner) isStorable(in Input, o *testrun.Outcome) bool {
	return r.mayStore(in, o.IsWanted(r.Config)) && r.repeats() && !o.EndsTest() && !strings.HasPrefix(o.Key(), testrun.MisuseKey)
}

// store saves the attempt of an outcome as a regression case, and returns its file or "".
func (r *Runner) store(t testing.TB, a testrun.Attempt, o *testrun.Outcome) string {
	t.Helper()
	a.Plan.Faults = o.Script.ByName(a.Plan.Faults)
	if whole := a; len(a.Skip) > 0 { // the corrected function may wait for the effects of its own faults
		whole.Skip = nil
		if again := r.Repeat(whole, o.Key()); again.Key() == o.Key() && o.IsWanted(r.Config) == again.IsWanted(r.Config) {
			a = whole
		}
	}
	return r.RegressionCases().Keep(t, a.Plan.Seed, r.CaseText(a))
}

// CaseText returns the file of a regression case.
func (r *Runner) CaseText(a testrun.Attempt) string {
	return a.Text(escape.Text(r.Name + " failed with this seed and these faults, and now runs them first as a regression case.\n" +
		"The test ignores the settings below, and uses its current Config."))
}

// announce saves and prints a failure before shrinking, which an interrupt or the -timeout may cut short; see gotest.Announce.
func (r *Runner) announce(t testing.TB, in *Input, o *testrun.Outcome) (reported func()) {
	if in.final || !r.repeats() || o.EndsTest() { // it is neither shrunk nor new
		return func() {}
	}
	l, replay := r.Describe(in.Attempt, o, o, Shrinking{}), r.replayLine(*in)
	if in.stored == "" && len(in.Plan.Faults) > testrun.FewFaults && r.InputOf(in.Plan.Seed).Shrunk() == in.Shrunk() {
		replay = r.Line(gotest.SeedVariable(in.Plan.Seed)) // shorter, and it shrinks the failure
	}
	if r.isStorable(*in, o) {
		named := in.Attempt
		named.Plan.Faults = o.Script.ByName(named.Plan.Faults)
		in.stored = r.RegressionCases().KeepUnshrunk(in.Plan.Seed, r.CaseText(named))
	}
	if !in.isVariant {
		l.Add("kept", gotest.Kept(in.stored))
	}
	return gotest.Announce(t, gotest.Text(l), replay)
}

// absentInstance returns an instance that the faults of a complete run name, but the test hasn't started, or "".
func (run *Ran) absentInstance() string {
	for _, t := range testconfig.TargetsOf(run.In.Plan.Faults...) {
		if name, ok := t.InstanceName(); ok && !slices.Contains(run.Instances, name) && !slices.Contains(run.Clients, name) {
			return name
		}
	}
	return ""
}
