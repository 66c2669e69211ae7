package run

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka"
	"trial/faults"
	"trial/sim"
	"trial/sim/cluster/world"
)

// Most events of an idle cluster are the empty fetches, heartbeats and no-op records with which brokers show each other that they
// are alive. No client sees those. Parking stops the clock that paces them and their timeouts (engine.Parker), while requests,
// replication and all other timers go on. A fault or a metadata change resumes that clock in the same instant, so the cluster is then
// in a state that it could have had without parking.

// parking decides when the brokers are parked. The world knows whether they are.
type parking struct {
	allowed  bool
	patience clock.Duration // see Park
	calmFrom clock.Instant  // every broker must have heard from its peers after this time, which may lie ahead
}

// parkingCheck is the interval at which a run checks whether the brokers can be parked, or can stay so.
const parkingCheck = 470 * clock.Millisecond // out of step with the brokers' periods

// Park lets a run of Trial's own brokers park them from now on, whenever they are healthy. It is for tests of clients: a run that tests
// the brokers must not park. A fault of the plan that waits for a broker's timer, message or file keeps them awake for at most
// patience, and one of Stage.Fault until it strikes.
func Park(s *Stage, patience clock.Duration) {
	r := s.run
	if r.parking.allowed || r.Plan.Engine != nil || r.Plan.Mutant != "" || longestParking(r) <= r.Plan.SessionTimeout() {
		return
	}
	r.parking.allowed, r.parking.patience = true, patience
	for i := range r.Plan.Faults { // so removing one of them while shrinking doesn't shift the heartbeats for the others
		if f := &r.Plan.Faults[i]; f.At < r.faultsEnd() && r.hitsBrokers(f) {
			r.awakeUntil(f.At)
		}
	}
	r.checkParking()
}

// longestParking keeps the connections between brokers from expiring.
func longestParking(r *run) clock.Duration {
	const kafkaDefault = 600_000
	ms := r.Plan.SettingOr("connections.max.idle.ms", kafkaDefault)
	if ms < 0 || ms > kafkaDefault {
		ms = kafkaDefault
	}
	return clock.Ms(ms) / 2
}

func (r *run) checkParking() {
	r.At(r.Now().Add(parkingCheck), r.checkParking)
	since, on := sim.ParkedSince(r.World)
	switch calmFrom := r.parking.calmFrom; {
	case on && (r.Now().Sub(since) > longestParking(r) || !r.canPark(calmFrom.Add(-sim.Parked(r.World)))):
		r.awakeUntil(r.Now())
	case !on && r.Now() > calmFrom && r.canPark(calmFrom.Add(-sim.Parked(r.World))) && r.stage.Ready():
		sim.Park(r.World)
		r.Note("the brokers are healthy: their heartbeats and empty fetches are parked")
	}
}

func (r *run) isParked() bool {
	_, on := sim.ParkedSince(r.World)
	return on
}

// canPark reports whether no fault awaits the brokers, and each has heard from its peers after an instant of their clock.
func (r *run) canPark(since clock.Instant) bool {
	if r.Frozen() || r.stage.inj.AwaitsInternals(0) || r.inj.AwaitsInternals(r.Now().Add(-r.parking.patience)) {
		return false
	}
	for id := int32(1); id <= r.Plan.Brokers; id++ {
		if b := world.BrokerOf(r.Cluster, id); b == nil || r.Paused(engine.NodeID(id)) || !kafka.Inspect(b).InTouch(since) {
			return false
		}
	}
	return true
}

// awakeUntil resumes parked brokers now. They are not parked again before they have heard from each other after a given time.
func (r *run) awakeUntil(at clock.Instant) {
	p := &r.parking
	if p.calmFrom = max(p.calmFrom, at); r.isParked() {
		r.panel.OnUnparked(r.Now(), sim.Unpark(r.World))
		r.Note("the brokers send heartbeats and empty fetches again")
	}
}

// wakeForChange handles an entry of the fault log. Faults of clients leave the brokers parked.
func (r *run) wakeForChange(e *checks.FaultEvent) {
	if e.Kind == checks.HealAll || e.Node > 0 && max(e.Node, e.Peer) < int32(world.FirstClientID) {
		r.awakeUntil(r.Now())
	}
}

// hitsBrokers reports whether a fault can affect a broker, or a link between two.
func (r *run) hitsBrokers(f *faults.Fault) bool {
	isBroker := func(t faults.Target) bool {
		return slices.Contains([]string{faults.Leader, faults.Follower, faults.Controller, faults.Rest, faults.Zone}, t.Node) || slices.Contains(r.Plan.BrokerNames(), t.Node)
	}
	return len(f.Left) == 0 || slices.ContainsFunc(f.Left, isBroker) && (f.Right == nil || slices.ContainsFunc(f.Right, isBroker))
}
