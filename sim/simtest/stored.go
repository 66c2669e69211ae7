package simtest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/escape"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
)

// storedInputs returns the failures that earlier runs have stored.
func (r *runner) storedInputs() (all []input) {
	files, err := gotest.StoreOf(r.name, r.call).Files()
	if err != nil {
		return []input{{name: "testdata", err: err}}
	}
	for _, file := range files {
		in := input{name: filepath.Base(file), final: true, twice: true, stored: file}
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
		list = append(list, search.Kept{Entry: e, Stored: new(in.planned()), Aim: func(passed *search.Outcome) []search.Attempt {
			return xslices.Map(x.aimAgain(in, ranOf(passed).survey), input.planned)
		}})
	}
	for _, in := range x.storedInputs() {
		add(baseline.Entry{Situation: filepath.ToSlash(in.stored)}, in)
	}
	for _, e := range x.search.Mistakes.Kept() {
		if e.Trial != "" { // the others are for the trials of programs in this folder
			a, _ := x.Parse(e.Seed, e.Faults) // its run reports the error
			in := a.Own.(input)
			x.cfg.migrate(&in.attempt, in.quickRestarts || e.Version < service.SessionsAwaited)
			add(e, in)
		}
	}
	return list
}

// aimAgain returns the variants of a stored failure. now may be nil.
func (r *runner) aimAgain(stored input, now *survey) (list []input) {
	both := service.Schedule{stored.round, service.Round(stored.plan.Faults)}
	if len(slices.Concat(both...)) == 0 || r.cfg.realBrokers() || r.cfg.scenarios != nil {
		return nil
	}
	variants := service.SettingOf(&stored.plan).Variants(both)
	if timed := stored.round.WithoutShape(); len(timed) == 0 { // shrinking has removed the faults that may hit now
		variants = append(variants, service.Schedule{nil, service.Round(r.inputOf(stored.plan.Seed).plan.Faults)})
	} else if now != nil { // the load may begin at another time
		variants = append(variants, service.Schedule{stored.round.Shifted(clock.Instant(now.Healthy).Sub(timed[0].At)), both[1]})
	}
	for _, v := range variants {
		in := stored
		in.twice, in.final, in.isVariant = false, false, true // it may find another failure, which deserves shrinking
		in.name, in.round, in.plan.Faults = fmt.Sprintf("%s aimed %d", stored.name, len(list)+1), v[0], faults.Schedule(v[1])
		if in.plan.Validate() == nil {
			list = append(list, in)
		}
	}
	return list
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
	r.cfg.migrate(&a, a.quickRestarts)
	if mode == plan.Budget && a.plan.Mode == plan.Lossless { // the other budget may skip a fault that the failure needs
		a.plan.Mode = mode
	}
	return a, a.plan.Validate()
}

// migrate gives an old regression case the quick restarts that the test had by default when the case was saved.
func (c Config) migrate(a *attempt, isOld bool) {
	if a.quickRestarts = isOld && c.Engine == nil && !c.mirrorsKafka(); a.quickRestarts {
		a.plan.ImplyQuickRestart()
	}
}

// store writes a failure to testdata, unless it would not repeat.
func (r *runner) store(t testing.TB, in *input, o *outcome) {
	t.Helper()
	if !r.mayStore(in, r.cfg.isWanted(o)) || r.fuzzed != "" || !r.repeats() || o.endsTest() || strings.HasPrefix(o.key(), misuseKey) {
		return
	}
	a := in.attempt
	if len(a.skip) > 0 { // the corrected function may wait for the effects of its own faults
		a.skip = nil
		again := r.repeat(a, o.key())
		if again.key() != o.key() || r.cfg.isWanted(o) != r.cfg.isWanted(&again) {
			a = in.attempt
		}
	}
	r.keep(t, in, a.text(escape.Text(r.name+" failed with this seed and these faults, and now runs them first as a regression case.\nThe test ignores the settings below, and uses its current Config.")))
}

// mayStore reports whether the config lets a failure be stored. If it expects a failure, another failure would hide the wanted one.
func (r *runner) mayStore(in *input, isWanted bool) bool {
	expected := r.cfg.expectsFailure() && !isWanted || r.cfg.Mutant != "" || r.cfg.KeepGoing
	return !in.final && in.stored == "" && !expected && !r.seeds.Pinned
}

// keep writes the file of a stored failure.
func (r *runner) keep(t testing.TB, in *input, text string) {
	t.Helper()
	in.stored = gotest.StoreOf(r.name, r.call).Keep(t, in.plan.Seed, text)
}
