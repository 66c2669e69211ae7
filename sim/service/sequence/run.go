package sequence

import (
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

// Run is what a front end has observed so far.
type Run struct {
	promise.Observation
	Working time.Duration // when the workload began; until then a service may exit because its dependencies aren't up
	Faults  promise.Faults
	Log     rounds.FaultLog
	Changed bool     // a change that Log lacks, such as a denied permission, may still hinder the services
	Tested  []string // the machines of the services that are no dependencies
	// CommitLine returns the source line that last committed or marked an offset on a machine by a time, as in main.go:36, or "".
	CommitLine func(machine string, by time.Duration) string
	// NoDeadline says that promise.Within only requires the outputs, because a fault scenario has lifted its deadline.
	NoDeadline bool
}

// Host lets a check continue a run. Sleep reports whether the run goes on.
type Host struct {
	Observe func() Run
	Sleep   func(time.Duration) bool
}

// Health is promise.Health.Check for a time without faults.
func (r Run) Health(from, until time.Duration) (f *promise.Failure, lastTrouble time.Duration) {
	f, lastTrouble = promise.Health{Observation: r.Observation, From: from, Until: until}.Check()
	return r.withRepeatedError(f, from), lastTrouble
}

// Rest checks promise.NoCrashLoop or promise.NoEndlessRebalancing for the time since the services should have recovered.
func (r Run) Rest(kind promise.Kind, since time.Duration) *promise.Failure {
	s := &r.Surroundings
	if kind == promise.NoCrashLoop {
		return r.withRepeatedError(promise.CrashLoop(r.Name(kind), s.Crashes, since), since)
	}
	return r.withRepeatedError(r.Witness.EndlessRebalancing(r.Name(kind), r.Witness.Tap.Churn(), since, len(s.Machines), s.Crashes), since)
}

// withRepeatedError adds the Kafka error that the instance keeps getting. f may be nil.
func (r Run) withRepeatedError(f *promise.Failure, since time.Duration) *promise.Failure {
	if f != nil && f.Kind != promise.NotWorking { // rejected commits name their error
		if repeated := r.Witness.RepeatedError([]string{f.Replica}, since); repeated != "" {
			f.AddFact("", "%s", repeated)
		}
	}
	return f
}

// Loop returns the first redelivery loop that has exceeded its bound, or nil.
func (r Run) Loop() *promise.Failure { return r.loops().Check() }

func (r Run) loops() promise.Loops {
	l := promise.Loops{Observation: r.Observation, Recovered: r.Log.Recovered()}
	if r.Changed {
		l.Recovered = r.Now
	}
	return l
}

// AwaitLoops waits until a loop that may have begun has either ended or failed the run, and returns how long that took. thorough is as
// for promise.Loops.Unresolved.
func (h Host) AwaitLoops(thorough bool, limit time.Duration) (waited time.Duration) {
	for waited < limit && h.Observe().loops().Unresolved(thorough) && h.Sleep(time.Second) {
		waited += time.Second
	}
	return waited
}
