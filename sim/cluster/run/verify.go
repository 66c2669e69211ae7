package run

import (
	"fmt"

	"trial/sim/cluster/plan"
)

// Verify runs a plan twice and compares the hash, the number of events and the first
// violated rule. It returns the result of the first run, with the verdict
// Nondeterministic if the runs differ. The callbacks and the trace of the options are for
// the first run only.
func Verify(p plan.Plan, o RunOptions) Result {
	first := Run(p, o)
	o.Trace, o.OnFact, o.OnMetadata, o.OnLog, o.OnProbe, o.OnHistory, o.OnChange = nil, nil, nil, nil, nil, nil, nil
	o.OnAction, o.OnFault, o.OnExit, o.OnFrame, o.OnSend, o.OnExposure, o.OnWorked, o.Spans = nil, nil, nil, nil, nil, nil, nil, nil
	second := Run(p, o)
	return first.compare(&second)
}

// compare returns r, with the verdict Nondeterministic if another run of the same plan had
// another result.
func (r Result) compare(again *Result) Result {
	if r.Hash == again.Hash && r.Events == again.Events && r.First() == again.First() {
		return r
	}
	r.Note = fmt.Sprintf("two runs of one plan differ: hash %#016x after %d events (%s), then %#016x after %d events (%s)",
		r.Hash, r.Events, r.First(), again.Hash, again.Events, again.First())
	r.Verdict, r.Violations = Nondeterministic, nil
	return r
}
