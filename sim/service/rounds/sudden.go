package rounds

import (
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/service"
)

// suddenFaults are kept apart from Injector.Injections until they strike, so that nothing in the run depends on them before that.
type suddenFaults struct {
	sudden []*Injection
	// shields has the times at which Shield has changed. The first one turns it on.
	shields []time.Duration
}

func (j *Injector) scheduleSudden(in *Injection) {
	in.Fault, j.sudden = service.ForCluster(in.Fault), append(j.sudden, in)
	// Host.At would come after the requests that programs have made since the last event.
	j.Stage.At(clock.Instant(in.Due), func() { j.strikeSudden(in) })
}

func (j *Injector) strikeSudden(in *Injection) {
	if len(j.shields)%2 == 1 || j.quiet || in.Place.Round != j.round {
		in.Explain("the run was not waiting for outputs at that time")
		return
	}
	in.passed = true
	j.pass(in, in.String())
}

// keepsSudden handles the news about a sudden kill. It reports whether that kill still waits, because only the other faults have ended.
func (j *Injector) keepsSudden(in *Injection, s run.Struck) bool {
	if !slices.Contains(j.sudden, in) || slices.Contains(j.Injections, in) {
		return false
	} else if s.Skipped != "" && j.striking != in && len(s.Nodes) == 1 && j.Stage.Up(s.Nodes[0]) {
		j.Stage.At(s.At, func() { j.strikeSudden(in) })
		return true
	}
	j.Injections = append(j.Injections, in)
	return false
}

// StruckSuddenly is Struck for an injector that has only sudden faults. It ignores all others.
func (j *Injector) StruckSuddenly(s run.Struck) {
	if s.Ended || slices.Contains(j.sudden, j.injectionOf(s.Fault)) {
		j.Struck(s)
	}
}

// All returns the injections, with the sudden kills that have not come.
func (j *Injector) All() []*Injection {
	return slices.Concat(j.Injections, xslices.Filter(j.sudden, func(in *Injection) bool { return !slices.Contains(j.Injections, in) }))
}

// AwaitsSudden reports whether the time of a sudden kill has come, but not its moment.
func (j *Injector) AwaitsSudden() bool {
	return slices.ContainsFunc(j.sudden, (*Injection).AwaitsMoment)
}

// Sudden returns when the latest sudden kill has begun and ended, or zeros.
func (j *Injector) Sudden() (from, to time.Duration) {
	for _, in := range j.sudden {
		if in.Action == faults.Kill && len(in.Hits) > 0 && in.end() > to {
			from, to = time.Duration(in.Hits[0].At), in.end()
		}
	}
	return from, to
}

// Shield keeps sudden kills away from checks that need working services, or lets them come again. It returns the earlier state.
func (j *Injector) Shield(on bool) (was bool) {
	was = len(j.shields)%2 == 1
	if was != on {
		j.shields = append(j.shields, time.Duration(j.Stage.Now()))
	}
	return was
}

// Exposed reports whether a sudden kill could have come at a time, and since when.
func (j *Injector) Exposed(at time.Duration) (since time.Duration, ok bool) {
	n, _ := slices.BinarySearch(j.shields, at)
	if n > 0 {
		since = j.shields[n-1]
	}
	return since, n%2 == 0
}
