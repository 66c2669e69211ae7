package driver

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/verdict"
)

// ignoredInput collects what the user wrote, but the runs of a test didn't honour: settings that aren't simulated, and
// faults in a plan that never fired. The test prints these as notes, which never fail it.
type ignoredInput struct {
	mu      sync.Mutex // the search may generate plans on several goroutines
	notes   []string
	written []string          // the faults from Config.Plan or SIM_PLAN, see FaultKey
	fired   []string          // those that fired in some run
	why     map[string]string // why a fault didn't fire in its latest run
}

// watching wraps Config.Plan, to learn what it adds to a plan.
func (r *Runner) watching(change func(*plan.Plan)) func(*plan.Plan) {
	return func(p *plan.Plan) {
		generated := xslices.Map(p.Faults, testrun.FaultKey)
		change(p)
		r.Ignored.addWritten(p, generated)
	}
}

// addWritten notes a plan that the user has written or changed. generated are the faults that it had before.
func (x *ignoredInput) addWritten(p *plan.Plan, generated []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, key := range xslices.Map(p.Faults, testrun.FaultKey) {
		if !slices.Contains(generated, key) {
			x.written = xslices.AppendNew(x.written, key)
		}
	}
	if len(p.Actions) > 0 {
		x.notes = xslices.AppendNew(x.notes, "simtest doesn't execute the actions of a plan (its do lines); call the methods of Cluster instead")
	}
}

// addRun notes a run that has ended.
func (x *ignoredInput) addRun(p *plan.Plan, o *testrun.Outcome) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.notes = xslices.Union(x.notes, slices.Concat(plan.SettingNotes(p), o.SettingNotes))
	for _, key := range xslices.Map(p.Faults, testrun.FaultKey) {
		why, isUnfired := o.Unfired[key]
		switch {
		case !slices.Contains(x.written, key):
		case !isUnfired:
			x.fired = xslices.AppendNew(x.fired, key)
		case x.why == nil:
			x.why = map[string]string{key: why}
		default:
			x.why[key] = why
		}
	}
}

func (x *ignoredInput) List() (notes []verdict.Note) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, text := range x.notes {
		notes = append(notes, verdict.Notef("setting-ignored", "%s", text))
	}
	for _, key := range x.written {
		if why := x.why[key]; why != "" && !slices.Contains(x.fired, key) {
			notes = append(notes, verdict.Notef("fault-not-injected", "the plan's fault %q never fired: %s", key, why))
		}
	}
	return notes
}

// printIgnored prints the notes even without -v, because go test drops the log of a test that passes.
func (r *Runner) printIgnored(t testing.TB) {
	t.Helper()
	for _, n := range r.Ignored.List() {
		if testing.Verbose() || t.Failed() {
			t.Log("note: " + escape.Text(n.Text))
		} else {
			fmt.Fprintf(os.Stderr, "note: %s: %s\n", r.Name, escape.Text(n.Text))
		}
	}
}
