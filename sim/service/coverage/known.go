package coverage

import (
	"cmp"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/known"
	"trial/sim/service/promise"
)

// Recognize returns the known problem that explains a failure, or nil. Unless it is one of Kafka's weaknesses, it only stops work: it
// loses and repeats nothing. The replicas are those that run, and may owe the work.
func Recognize(f *promise.Failure, w *promise.Witness, now time.Duration, replicas []known.Replica) *known.Problem {
	if w.BlameKafka(f); f.Weakness != nil {
		return &known.Problem{ID: string(f.Weakness.Kind), Name: f.Weakness.Name()}
	}
	if f.Kind != promise.Lost && f.Kind != promise.Stopped && f.Kind != promise.Looping && !f.Missing() {
		return nil
	}
	s := known.Standstill{Tap: w.Tap, Now: now, Partition: wiretap.Partition{Topic: f.Record.Topic, Number: f.Record.Partition}, Offset: f.Record.Offset}
	s.Replicas = xslices.Filter(replicas, func(r known.Replica) bool { return f.Kind != promise.Stopped || f.Replica == "" || f.Replica == r.Name })
	return s.Problem()
}

// Explain gives a failure a cause that is no mistake in the code of the service.
func Explain(f *promise.Failure, p *known.Problem) {
	if f.Weakness != nil {
		f.TellWeakness()
	} else {
		f.Reason, f.Code, f.Advice = p.Evidence, causes.KnownProblem, promise.Advice{}
	}
	f.AddCaveat(p.Name)
}

// NameBug adds a known bug of a library to the reason of a failure, if the frames of its replica match one. The verdict stays.
func NameBug(f *promise.Failure, tap *wiretap.Tap, now time.Duration, replicas []known.Replica) {
	why := f.Explanation()
	blamed := known.Replica{Name: cmp.Or(why.Owes, f.Replica)}
	running := xslices.Find(replicas, func(r *known.Replica) bool { return r.Name == blamed.Name })
	s := known.Standstill{Tap: tap, Now: now, Replicas: []known.Replica{*cmp.Or(running, &blamed)}}
	symptom := known.Symptom{Stops: why.Waits || f.Kind == promise.Stopped || f.Kind == promise.Crashing, Unfenced: why.Bug == causes.Unfenced, Dropped: why.OnlySend}
	if t := f.Trail(); t.Setting == identity.NoIdempotence {
		symptom.RetriedBy = t.SetOn
	}
	if f.Kind == promise.Uncommitted {
		symptom.AbortedIn = f.Record.Topic
		if blamed.Name == "" { // the history has no delivery of an aborted record to a read_committed consumer
			s.Replicas = replicas
		}
	}
	bug := s.Bug(symptom)
	if bug == nil {
		return
	}
	if bug.Unavoidable {
		f.Advice.Text = ""
		if f.Kind == promise.Uncommitted { // the usual reason blames the isolation level
			f.Code, f.Reason = causes.KnownProblem, cmp.Or(blamed.Name, "the service")+" consumed a record from a transaction that was never committed"
		}
	}
	f.NameBug(bug.Text)
	f.Code = cmp.Or(f.Code, causes.KnownProblem)
}
