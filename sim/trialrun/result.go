package trialrun

import (
	"slices"

	"trial/clock"
	"trial/sim"
)

// Verdict is the result of a run in one word.
type Verdict string

// The verdicts.
const (
	Pass             Verdict = "pass"
	Failed           Verdict = "fail"             // a rule was violated
	Stuck            Verdict = "stuck"            // a limit on events or checker steps was reached, or virtual time did not advance
	Empty            Verdict = "empty"            // no rule was checked, or no operation of the History completed
	Nondeterministic Verdict = "nondeterministic" // two runs of one plan differed
)

// Result is the result of a run.
type Result struct {
	Plan       Plan
	Hash       uint64
	Verdict    Verdict
	Violations []Violation
	Note       string // explains the verdicts stuck, empty and nondeterministic

	Events      uint64
	Virtual     clock.Duration
	Faults      int // injected faults
	Skipped     int // faults that the budget rejected or that had no target
	Evaluations []Evaluation
	Probes      []sim.Count

	conflict error // of the History, until explain has used it
}

// Failed reports whether the verdict is anything but pass.
func (r *Result) Failed() bool { return r.Verdict != Pass }

// First returns the rule that was violated first, or the verdict if there is none.
func (r *Result) First() string {
	if len(r.Violations) > 0 {
		return r.Violations[0].Rule
	}
	return string(r.Verdict)
}

// Sentence returns the verdict with its reason.
func (r *Result) Sentence() string {
	switch {
	case r.Verdict == Failed:
		return string(r.Verdict) + ": " + r.Violations[0].String()
	case r.Note != "":
		return string(r.Verdict) + ": " + r.Note
	}
	return string(r.Verdict)
}

// result calls the checkers for the last time and returns the result. The trace hash does not
// change any more.
func (r *run) result() Result {
	res := Result{
		Plan: *r.plan, Hash: r.world.Hash(), Events: r.world.Events(), Virtual: clock.Duration(r.world.Now()),
		Faults: r.inj.Injected(), Skipped: r.inj.Skipped(), Probes: r.world.Probes(),
	}
	var undecided error
	res.conflict, undecided = r.checkHistory()
	for _, j := range r.cast.Judges {
		j.End(End{r.world.Now(), r.world, r.whole}, &r.found)
	}
	checked := int64(0)
	for _, e := range r.found.evaluations {
		checked += e.Evaluated
	}
	res.Evaluations = slices.Concat(r.found.evaluations, r.own.evaluations)
	res.Violations = slices.Concat(r.found.violations, r.own.violations)
	v := r.world.Violation()
	stuck := v != nil && (v.Rule == "STUCK" || v.Rule == "LIMIT")
	if v != nil && !stuck {
		reason := v.Reason
		if v.Node != 0 {
			reason = Name(v.Node) + ": " + reason
		}
		res.Violations = append([]Violation{{Rule: v.Rule, At: v.At, Reason: reason, Stack: v.Stack}}, res.Violations...)
	}
	switch {
	case len(res.Violations) > 0:
		res.Verdict = Failed
	case stuck:
		res.Verdict, res.Note = Stuck, v.Reason
	case r.cast.History != nil && !r.hasCompletedAny():
		res.Verdict, res.Note = Empty, "no client completed an operation"
	case undecided != nil:
		res.Verdict, res.Note = Stuck, undecided.Error()
	case checked == 0:
		res.Verdict, res.Note = Empty, "no checker checked a rule; set Cast.History or Cast.Judges"
	default:
		res.Verdict = Pass
	}
	return res
}
