package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// kept returns the kept failures of the trial. A pass is incomplete if some seem to be filed under an earlier name of it.
func (t *trial) kept(rep *report.Report) (list []search.Kept) {
	if t.spec.Schedule != nil || t.spec.Rounds == 0 || t.spec.Situations.HasOnlyNames() {
		return nil
	}
	for _, e := range xslices.Filter(t.o.Others.Kept(), t.isStray) {
		rep.LeaveOut(verdict.Shortfall{Code: "regression-case-untested", Subject: "kept failures of " + e.Trial,
			Text: fmt.Sprintf("regression cases for this service were not run, because they belong to the test %q; %s", e.Trial, baseline.Repair(t.o.Name))})
	}
	for _, e := range t.o.Mistakes.Kept() {
		if !t.lacksPromise(e) {
			list = append(list, search.Kept{Entry: e})
		} else if t.o.Rerun == nil { // tests of one service often differ only in their promises
			list = append(list, search.Kept{Entry: e, Moot: "this test does not check its guarantee"})
		}
	}
	return list
}

// isStray reports whether an entry seems to be from this trial under an earlier name, so that nothing tries it any more.
func (t *trial) isStray(e baseline.Entry) bool {
	_, err := os.Stat(filepath.Join(t.spec.Dir, e.Trial))
	hasOwnFile := err == nil
	isOfOtherService := e.Service != "" && t.spec.Service(e.Service) == nil
	isCopied := slices.ContainsFunc(t.o.Mistakes, func(own baseline.Entry) bool { return own.Covers(e) })
	// Each command has a service app, so only a promise tells.
	sharesPromise := slices.ContainsFunc(t.o.Others, func(other baseline.Entry) bool { return other.Trial == e.Trial && t.states(other.Promise) })
	return sharesPromise && !t.lacksPromise(e) && !hasOwnFile && !isOfOtherService && !isCopied
}

func (t *trial) states(name string) bool {
	return slices.ContainsFunc(t.spec.Promises, func(p *spec.Promise) bool { return t.spec.Hide(p.String()) == name })
}

func (t *trial) lacksPromise(e baseline.Entry) bool {
	isStated := (&promise.Failure{Kind: e.Kind}).Traced() // each trial has the other promises
	return isStated && !t.states(e.Promise)
}
