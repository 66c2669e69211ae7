package simtest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/escape"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
)

// storedInputs returns the failures that earlier runs have stored.
func (r *runner) storedInputs(t testing.TB) (all []input) {
	files, err := r.regressionCases().Files(t)
	if err != nil {
		return []input{{name: "testdata", err: err}}
	}
	for _, file := range files {
		in := input{name: filepath.Base(file), final: !gotest.IsUnshrunk(file), twice: true, stored: file}
		in.attempt, in.err = r.readStored(filepath.Join(gotest.FirstDir, in.stored))
		in.aims = true
		if in.err != nil {
			in.err = gotest.Unusable(in.stored, in.err)
		}
		all = append(all, in)
	}
	return all
}

// keptFailures returns the stored failures, and those that the file of mistakes keeps for this test.
func (x *executor) keptFailures() (list []search.Kept) {
	add := func(e baseline.Entry, in input) {
		in.isCase = true
		list = append(list, search.Kept{Entry: e, Stored: new(in.planned()), Aim: func(passed *search.Outcome) []search.Attempt {
			return xslices.Map(x.aimAgain(in, ranOf(passed)), input.planned)
		}})
	}
	for _, in := range x.storedInputs(x.t) {
		add(baseline.Entry{Situation: filepath.ToSlash(in.stored)}, in)
	}
	for _, e := range x.search.Mistakes.Kept() {
		if e.Trial != "" { // the others are for the trials of programs in this folder
			a, _ := x.Parse(e.Seed, e.Faults) // its run reports the error
			in := a.Own.(input)
			in.migrate(x.cfg, in.quickRestarts || e.Version < service.SessionsAwaited)
			add(e, in)
		}
	}
	return list
}

// aimAgain returns the variants of a regression case that has passed.
func (r *runner) aimAgain(stored input, passed *ran) (list []input) {
	both := service.Schedule{stored.round, service.Round(stored.plan.Faults)}
	if len(slices.Concat(both...)) == 0 || r.cfg.realBrokers() || r.cfg.scenarios != nil {
		return nil
	}
	stored.missed = passed.missed()
	add := func(v service.Schedule, hitsOthers bool) {
		in := stored
		in.twice, in.final, in.isVariant, in.hitsOthers = false, false, true, hitsOthers // it may find another failure, which deserves shrinking
		in.name, in.round, in.plan.Faults = fmt.Sprintf("%s aimed %d", stored.name, len(list)+1), v[0], faults.Schedule(v[1])
		if validate(&in.plan) == nil {
			list = append(list, in)
		}
	}
	for _, v := range service.SettingOf(&stored.plan).Variants(both) {
		add(v, false)
	}
	if timed := stored.round.WithoutShape(); len(timed) == 0 { // shrinking has removed the faults that may hit now
		add(service.Schedule{nil, service.Round(r.inputOf(stored.plan.Seed).plan.Faults)}, true)
	} else if now := passed.Survey; now != nil { // the load may begin at another time
		add(service.Schedule{stored.round.Shifted(clock.Instant(now.Healthy).Sub(timed[0].At)), both[1]}, false)
	}
	// Older cases number their instances, and another service may have taken those numbers since.
	for by := 1; by < len(passed.Instances) && passed.Services > 1 && len(passed.script.instances) > 0; by++ {
		add(service.Schedule{stored.round, service.Round(retarget(stored.plan.Faults, func(t faults.Target) faults.Target {
			if k, ok := numberOf(t); ok {
				t.Of = strconv.Itoa(1 + (k-1+by)%len(passed.Instances))
			}
			return t
		}))}, true)
	}
	return list
}

// missed says why a run of a regression case no longer tests what it was saved for, or returns "".
func (run *ran) missed() string {
	in, struck := run.in, xslices.Filter(run.script.story, func(f promise.Fault) bool { return f.Own == 0 })
	why := ""
	if len(struck) == 0 && len(in.round)+len(in.plan.Faults) > 0 {
		why = "its faults no longer interrupt any work"
	}
	if len(in.plan.Faults) <= fewFaults { // a longer list isn't minimal, and some of its faults may never have struck
		for _, f := range in.plan.Faults {
			if i := slices.IndexFunc(struck, func(s promise.Fault) bool { return s.Text == f.String() }); i >= 0 {
				struck = slices.Delete(struck, i, i+1)
			} else {
				why = fmt.Sprintf("its fault %q no longer strikes", f)
			}
		}
	}
	if name := run.absentInstance(); name != "" {
		why = "the test no longer starts " + name
	}
	if in.isVariant && (why != "" || in.hitsOthers) {
		return in.missed
	}
	return why
}

// readStored returns the seed and the faults of a file in the cluster of today's Config, because the correction of a failure may
// have changed a topic or a config.
func (r *runner) readStored(file string) (attempt, error) {
	a, err := readPlan(file)
	if err != nil {
		return a, err
	}
	if r.cfg.scenarios != nil { // the file has the shrunk clients, too
		err = r.cfg.adopt(&a.plan)
		return a, err
	}
	stored, mode := a.plan.Faults, a.plan.Mode
	a.plan, err = r.cfg.plan(a.plan.Seed)
	if err != nil {
		return a, err
	}
	a.plan.Faults, a.needs = stored, nil
	a.migrate(r.cfg, a.quickRestarts)
	if mode == plan.Budget && a.plan.Mode == plan.Lossless { // the other budget may skip a fault that the failure needs
		a.plan.Mode = mode
	}
	return a, validate(&a.plan)
}

// mayStore reports whether the config lets a failure be stored. If it expects a failure, another failure would hide the wanted one.
func (r *runner) mayStore(in input, isWanted bool) bool {
	expected := r.cfg.expectsFailure() && !isWanted || r.cfg.Mutant != "" || r.cfg.KeepGoing
	return !in.final && (in.stored == "" || !in.isVariant) && !expected && !r.seeds.Pinned
}

// isStorable reports whether a failure becomes a regression case: it must also repeat.
func (r *runner) isStorable(in input, o *outcome) bool {
	return r.mayStore(in, o.isWanted(r.cfg)) && r.repeats() && !o.endsTest() && !strings.HasPrefix(o.key(), misuseKey)
}

// store saves the attempt of an outcome as a regression case, and returns its file or "".
func (r *runner) store(t testing.TB, a attempt, o *outcome) string {
	t.Helper()
	a.plan.Faults = o.script.byName(a.plan.Faults)
	if whole := a; len(a.skip) > 0 { // the corrected function may wait for the effects of its own faults
		whole.skip = nil
		if again := r.repeat(whole, o.key()); again.key() == o.key() && o.isWanted(r.cfg) == again.isWanted(r.cfg) {
			a = whole
		}
	}
	return r.regressionCases().Keep(t, a.plan.Seed, r.caseText(a))
}

// caseText returns the file of a regression case.
func (r *runner) caseText(a attempt) string {
	return a.text(escape.Text(r.name + " failed with this seed and these faults, and now runs them first as a regression case.\n" +
		"The test ignores the settings below, and uses its current Config."))
}

// announce saves and prints a failure before shrinking, which an interrupt or the -timeout may cut short; see gotest.Announce.
func (r *runner) announce(t testing.TB, in *input, o *outcome) (reported func()) {
	if in.final || !r.repeats() || o.endsTest() { // it is neither shrunk nor new
		return func() {}
	}
	report, replay := r.describe(in.attempt, o, o, shrinking{}), r.replayLine(*in)
	if in.stored == "" && len(in.plan.Faults) > fewFaults && r.inputOf(in.plan.Seed).shrunk() == in.shrunk() {
		replay = r.line(gotest.SeedVariable(in.plan.Seed)) // shorter, and it shrinks the failure
	}
	if r.isStorable(*in, o) {
		named := in.attempt
		named.plan.Faults = o.script.byName(named.plan.Faults)
		in.stored = r.regressionCases().KeepUnshrunk(in.plan.Seed, r.caseText(named))
	}
	if in.stored != "" && !in.isVariant {
		report += gotest.KeptLine(in.stored)
	}
	return gotest.Announce(t, report, replay)
}

// absentInstance returns an instance that the faults of a complete run name, but the test hasn't started, or "".
func (run *ran) absentInstance() string {
	for _, t := range targetsOf(run.in.plan.Faults...) {
		if name, ok := t.InstanceName(); ok && !slices.Contains(run.Instances, name) && !slices.Contains(run.Clients, name) {
			return name
		}
	}
	return ""
}
