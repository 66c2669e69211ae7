package promise

import (
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/engine"
	"trial/sim/cluster/run"
	"trial/sim/service/ledger"
)

// Witness follows a run for its checks.
type Witness struct {
	ledger.History
	// Pace is that of the services. All waits for their progress follow it.
	Pace Pace
	// Waited is how long the latest wait has lasted in vain after the last new result. It is 0 if that wait has succeeded, or was cut short.
	Waited time.Duration

	compounds compounds
	calmed    time.Duration // see Calmed
	known     knownWeaknesses
	rereads   rereads
	written   writtenContent
}

// Observation is what a front end knows about the services of a run at one time.
type Observation struct {
	Witness *Witness
	Now     time.Duration
	// Surroundings has the machines, their crashes and the sent records. Each check begins as a copy of it.
	Surroundings Check
	Exits        []Crash // every end of a process that no fault caused, clean or not
	// Allowed is the longest time that the user allows for a result, or 0. A retry topic may hold a record back that long.
	Allowed time.Duration
	// NewResult returns when a machine has last had a result for a record without one. Loops adds the new records and database
	// writes that the tap has seen.
	NewResult func(machine string) time.Duration
	// Effects returns all side effects, also the repeated ones.
	Effects func() []Effect
	// Name spells a guarantee as the user does.
	Name func(Kind) string
}

// Watch starts to follow a run with guests.
func Watch(s *run.Stage) *Witness {
	other, p := run.EngineOf(s), s.Plan()
	w := &Witness{Tap: run.TapOf(s), Stage: s, OtherEngine: other != nil}
	w.Tap.KeepBatches = true
	w.Tap.LongestSession = max(p.SettingOr("group.consumer.max.session.timeout.ms", 0), p.SettingOr("group.streams.max.session.timeout.ms", 0))
	if other == nil || other.KafkaLogs { // otherwise the ends of its logs are not known
		run.BorrowFacts(s, w.AddFact)
	}
	s.OnFault(w.AddFault)
	c := run.ClusterOf(s)
	w.compounds = compounds{brokers: c.Plan.BrokerNames(), resolve: s.Resolve, steps: &w.Steps}
	s.OnFault(w.compounds.struck)
	emit := c.FaultLog.Emit
	c.FaultLog.Emit = func(e checks.FaultEvent) {
		emit(e)
		w.compounds.changed(&e, c.NodeName(engine.NodeID(e.Node)))
	}
	return w
}

// ledger returns the run so far, without records and faults.
func (w *Witness) ledger(s ledger.Sources) *ledger.Ledger {
	l := &ledger.Ledger{History: &w.History, Sources: s}
	if w.Stage != nil {
		l.Now, l.Allowed, l.Running, l.Replicas = time.Duration(w.Stage.Now()), w.Stage.AllowedLosses(), w.Stage.Up, w.Stage.Replicas
	}
	return l
}

// FirstRecord returns when a client first sent or received a record. Without one, the result is after every event.
func (w *Witness) FirstRecord() time.Duration {
	for e := range w.Tap.History.All() {
		if e.Kind == history.SendInvoked || e.Kind == history.Delivered {
			return time.Duration(e.At)
		}
	}
	return ledger.Forever
}
