package driver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
)

// A package variable can hold any state, such as the ids that a service has seen, or a running total. So a control run of a pass resets
// the user's package variables whenever a process ends, as a real exit would. If a check then fails, the pass relied on them.

const (
	mostResets       = 3 // runs of a test with redelivered records, and as many without
	mostVariables    = 8 // that are tried one by one
	variablesSubject = "package variables"
)

// checkVariables makes a pass incomplete if it relies on a package variable that has outlived a process.
func (r *Runner) checkVariables(t testing.TB, a testrun.Attempt, o *testrun.Outcome) {
	t.Helper()
	kind := fmt.Sprint("reset ", o.Redelivered)
	isDone := slices.Contains(r.examined, variablesSubject) || xslices.Count(r.examined, func(k string) bool { return k == kind }) >= mostResets
	subject := "memory of " + promise.ServiceOf(o.Ended) // as for a survivor
	if isDone || slices.Contains(r.examined, subject) || o.Ended == "" || !r.repeatsInProcesses() {
		return
	}
	r.examined = append(r.examined, kind)
	ofTest := r.TestVariables()
	control := func(only string) testrun.Outcome {
		a.Probe = &sharedmem.Order{Reset: &sharedmem.Reset{Only: only, OfTest: ofTest}}
		return r.Repeat(a, "")
	}
	// The reset can crash a process that goes on, and the test may keep the results for its own assertions in its variables.
	needs := func(o *testrun.Outcome, variables ...string) bool {
		isAssertion := o.Mistakes[o.Key()] != nil || strings.HasPrefix(o.Key(), testrun.FailedT)
		ofService := !slices.ContainsFunc(variables, func(v string) bool { return usercode.IsDeclared(v, ofTest) })
		return len(variables) > 0 && (o.Broken != "" || isAssertion && ofService)
	}
	all := control("")
	if all.Key() == "" {
		if all.Complete && len(all.Restored) == 0 { // the services have no such state
			r.examined = append(r.examined, variablesSubject)
		}
		return
	}
	names, failed := all.Restored, &all
	if len(all.Restored) > 1 {
		for _, v := range all.Restored[:min(len(all.Restored), mostVariables)] {
			if one := control(v); needs(&one, v) {
				names, failed = []string{v}, &one
				break
			}
		}
	}
	if needs(failed, names...) {
		headline, _, _ := strings.Cut(failed.Printed(0).Text, "\n")
		r.examined = append(r.examined, variablesSubject)
		r.leaveOut(t, subject, fmt.Sprintf("the pass relies on the package variable %s, which a real restart would reset. With that reset the run fails: %s\n"+
			"Keep such state in Cluster.Transaction. If the variable is a fake database, see \"Shared memory\" in docs/reference/go.md",
			strings.Join(r.Likeliest(names, nil), ", "), headline))
	}
}
