package effect

import (
	"slices"
	"time"

	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/internal/xslices"
	"trial/sim/green"
	"trial/sim/program"
	"trial/sim/service/promise"
	"trial/try/internal/checker"
	"trial/try/internal/verdict"
)

// mostRejections is how many times an instance's commits may get the same error in a healthy run, as while its coordinator loads.
const mostRejections = 10

// LastTrouble returns the time of the last crash, fencing, rebalance or rejected commit that CheckHealth counts, or 0.
func (t *Tracker) LastTrouble() (at time.Duration) {
	if t.w.Spec.AllowsCrashLoops {
		return 0
	}
	for _, c := range t.w.Crashes() {
		at = max(at, c.At)
	}
	for _, c := range t.w.Witness.Tap.Churn() {
		if c.Fencing || !t.hasExits() {
			at = max(at, c.At)
		}
	}
	for _, s := range t.rejectedCommits() {
		at = max(at, s.Times[len(s.Times)-1])
	}
	return at
}

// hasExits reports whether a service has exited. A worker that does so by design causes rebalances, and these reject commits.
func (t *Tracker) hasExits() bool {
	return slices.ContainsFunc(t.w.Machines, func(m *program.Machine) bool {
		return len(m.Exits) > 0 && len(t.w.Witness.Tap.UseOf(m.Name()).Groups) > 0
	})
}

func (t *Tracker) rejectedCommits() []wiretap.ErrorSeries {
	return xslices.Filter(t.w.Witness.Tap.Errors(), func(s wiretap.ErrorSeries) bool {
		return s.API == "OffsetCommit" && !t.hasExits()
	})
}

// CheckHealth returns a failure if crashes, fencings, rebalances or rejected commits have kept recurring since a time, in a run
// without faults. Unlike after faults, progress does not excuse them.
func (t *Tracker) CheckHealth(since time.Duration) (v verdict.Ruling) {
	if t.w.Spec.AllowsCrashLoops {
		return v
	}
	v.Failure = checker.Rest(t.Observe(), promise.NoCrashLoop, since).Failure
	if f := checker.Rest(t.Observe(), promise.NoEndlessRebalancing, since).Failure; f != nil && (f.IsFencing() || v.Failure == nil && !t.hasExits()) {
		v.Failure = f
	}
	for _, s := range t.rejectedCommits() {
		if n := xslices.Count(s.Times, func(at time.Duration) bool { return at >= since }); n > mostRejections && v.Failure == nil {
			v.Failure = verdict.NotWorking(verdict.CommitsRejected, []string{s.Machine}, "%d offset commits of %s were rejected with %s", n, s.Machine, wire.ErrorName(s.Code))
		}
	}
	if v.Failure != nil {
		v.Notes = []green.Note{green.Notef("health-check", "crashes, fencing, rebalances and rejected commits must not keep recurring without faults. %s. "+
			"To allow them, pass --promise no-crash-loop=false, or add no-crash-loop: false under promises:", verdict.NewCheck)}
	}
	return v
}
