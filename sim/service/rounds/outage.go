package rounds

import (
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/where"
	"trial/sim/service"
	"trial/sim/service/causes"
	"trial/sim/service/promise"
)

// The times of an outage.
const (
	// shortestOutage leaves out the faults that end before a session does.
	shortestOutage = time.Minute
	// longestFailover is several times what Kafka needs with its defaults.
	longestFailover = 3 * time.Minute
	// unannounced allows for the timeouts that no request shows. Linux gives up a connection attempt after 127 s, and most clients
	// give up a request after 30 to 40 s.
	unannounced = 3 * time.Minute
	// provenAfter outlasts a session and the retries of a request, after which a client that has worked so far may still give up.
	provenAfter = time.Minute
)

// Outage watches the services under a tolerable fault: one broker of at least three is away, or one replica whose work others must take
// over, and no other fault lasts. Once Kafka has failed over, records must get their effects before that fault ends.
type Outage struct {
	Injector *Injector
	Executor catalog.Place
	Witness  *promise.Witness
	// Services returns what the services have done so far.
	Services func() []service.Service
	// Started returns when the program of a machine has last started.
	Started func(machine string) time.Duration
	// Allowed is a delay of effects that a promise allows, or 0.
	Allowed time.Duration

	service.Standstill
	absence
}

// absence is the state of one such fault.
type absence struct {
	fault    *Injection // nil if there is none
	node     string
	isBroker bool
	alone    time.Duration // since when no other fault lasts
	served   time.Duration // since when Kafka works without the node; 0 before that
	hopeless bool
	endsSoon bool          // see Limit
	stood    time.Duration // for how long the services have stood still now, since the failover
	// owed follows the oldest record without an effect, and untouched the oldest one that no commit has passed either.
	owed, untouched oldest
}

// oldest measures for how long the same record has been the oldest one that waits. A backlog that shrinks is no standstill.
type oldest struct{ acked, since time.Duration }

func (x *oldest) waited(now time.Duration, waiting promise.Records) time.Duration {
	acked := now
	for _, r := range waiting {
		acked = min(acked, r.At)
	}
	if acked != x.acked {
		*x = oldest{acked, now}
	}
	return now - x.since
}

// Lasts reports whether a tolerable fault lasts now. The other methods are about that fault. A run calls it about once a second.
func (o *Outage) Lasts(now time.Duration) bool {
	lasting := xslices.Filter(o.Injector.ofLastRound(), func(in *Injection) bool { return len(in.Hits) > 0 && (in.open || now < in.end()) })
	if o.node != "" && now >= o.fault.end() && !o.fault.open {
		o.warnOfShortFault()
	}
	switch {
	case len(lasting) != 1:
		o.absence = absence{}
	case lasting[0] != o.fault:
		o.absence = absence{fault: lasting[0], alone: now}
		o.node, o.isBroker = o.tolerated(o.fault)
	}
	if o.node != "" && o.served == 0 && !o.hopeless {
		o.awaitFailover(now)
	}
	o.endsSoon = o.node != "" && !o.fault.open && now >= o.fault.end()-lastLooks
	return o.node != ""
}

// end returns when a fault that has begun ends.
func (in *Injection) end() time.Duration {
	if hit := in.Hits[0]; hit.Ended > 0 {
		return time.Duration(hit.Ended)
	}
	return time.Duration(in.Hits[0].At.Add(in.For))
}

// tolerated returns the node that a tolerable fault keeps away, or "". A broker that is cut off only from its cluster is not tolerable,
// because it gives clients its old metadata.
func (o *Outage) tolerated(in *Injection) (node string, isBroker bool) {
	if time.Duration(in.For) < shortestOutage || len(in.nodes) == 0 || len(in.Left) != 1 {
		return "", false
	}
	p, m := o.Injector.Stage.Plan(), service.Map{Services: o.Services()}
	brokers, node := p.BrokerNames(), in.nodes[0]
	isBroker = slices.Contains(brokers, node)
	hits := catalog.Of(in.Action).Target
	isAway := len(in.nodes) == 1 && (hits == catalog.Process || hits == catalog.Pod)
	if in.Action == faults.Cut && !in.OneWay && in.Left[0].Node != faults.Rest && in.Left[0].Node != faults.Everyone {
		fromBrokers := !slices.ContainsFunc(brokers, func(name string) bool { return !slices.Contains(in.nodes, name) })
		isAway = fromBrokers && isBroker == slices.Contains(in.Right, faults.Target{Node: faults.Everyone}) && (isBroker || len(in.nodes) == len(brokers)+1)
	}
	blocksOthers := in.Action == faults.Pause && where.Of(o.Executor, where.LongPause).Need != catalog.Nothing
	if isAway && (isBroker && len(brokers) >= 3 || m.TakesOver(node, in.Action) && !blocksOthers) {
		return node, isBroker
	}
	return "", false
}

func (o *Outage) awaitFailover(now time.Duration) {
	done, why := true, obstacle{}
	if o.isBroker {
		done, why = failover(o.Injector.Stage, o.Services(), o.node)
	}
	switch {
	case why.text != "":
		o.giveUp(why)
	case done:
		o.served = now
	case now > o.alone+longestFailover && service.Stays(o.fault.Fault):
		o.hopeless = true
		o.fault.Explain("Kafka did not fail over within %v", longestFailover)
	}
}

func (o *Outage) giveUp(why obstacle) {
	o.hopeless, o.Standstill = true, service.Standstill{Warning: why.text, Subject: why.subject}
}

// OfBroker reports whether the node that is away is a broker.
func (o *Outage) OfBroker() bool { return o.isBroker }

// Hopeless reports whether the setup prevents progress during this fault, as a topic with one replica does.
func (o *Outage) Hopeless() bool { return o.hopeless }

// Deadline returns the earliest time at which a standstill is a failure. It is 0 if the fault ends before that, and before the failover.
func (o *Outage) Deadline() time.Duration {
	if o.served == 0 || o.hopeless || o.fault.end() <= o.served+o.limitAtEnd() {
		return 0
	}
	return o.served + o.limitAtEnd()
}

// MayStay reports whether a fault is longer than the least Limit.
func MayStay(f faults.Fault) bool { return time.Duration(f.For) > unannounced }

// MayJudge reports whether the fault has a Deadline, or can still get one.
func (o *Outage) MayJudge(now time.Duration) bool {
	failsOver := o.served == 0 && !o.hopeless && now < o.alone+longestFailover
	return o.Deadline() > 0 || failsOver && o.fault.end() > now+o.limitAtEnd()
}

// BeginAgain counts the times of the fault from the next call of Lasts.
func (o *Outage) BeginAgain() { o.absence = absence{} }

// Ripe reports whether enough time has passed since the failover to count a working service as having survived.
func (o *Outage) Ripe(now time.Duration) bool {
	return o.Deadline() > 0 && now >= o.served+provenAfter
}

// Overdue takes the records that lack their effects, and reports whether the services are to blame for that now.
func (o *Outage) Overdue(now time.Duration, waiting promise.Records) bool {
	if o.hopeless {
		return false
	}
	// Trial may see an effect late, because its own reader meets the fault, too.
	o.Longest = max(o.Longest, clock.Duration(o.untouched.waited(now, xslices.Filter(waiting, o.Witness.Uncommitted))))
	if o.served > 0 {
		before := o.stood
		o.stood = o.owed.waited(now, waiting)
		if o.stood < before {
			o.warnOfLateRecovery(before)
		}
	}
	if o.stood < o.Limit() {
		return false
	}
	o.owed, o.stood = oldest{}, 0
	excused := o.Excuse()
	return !excused
}

// Excuse looks for a cause of a standstill outside the code of the services. It reports whether there is one, which is then the warning.
func (o *Outage) Excuse() bool {
	if !o.isBroker {
		return false
	}
	_, why := failover(o.Injector.Stage, o.Services(), o.node) // the fault may have led to further topics
	if why.text == "" {
		why = o.singleAddress()
	}
	if why.text != "" {
		o.giveUp(why)
	}
	return why.text != ""
}

// While returns the words that follow a missing effect in a headline. They name no node, because they are a part of the failure's key.
func (o *Outage) While() string {
	if o.isBroker {
		return " while one broker is away"
	}
	return " while one replica is away"
}

// Tell adds the outage to the story of a failure.
func (o *Outage) Tell(f *promise.Failure, now time.Duration) {
	code, state := causes.FactInstanceAway, "no fault has hit the other instances"
	if o.isBroker {
		code, state = causes.FactBrokerAway, "other brokers have led all partitions and groups"
	}
	f.AddFact(code, "%s is still unavailable at %s, and %s since %s", o.node, promise.When(now), state, promise.When(o.served))
	f.AddFact(causes.FactWaited, "Trial waited at least %v after that; the clients' longest timeout is %v", o.Limit(), o.Witness.Tap.Timeout())
}

// End notes that the caller ends a fault that stays. It returns false for other faults, and while a further one is still to come.
func (o *Outage) End(now time.Duration) bool {
	j := o.Injector
	if !service.Stays(o.fault.Fault) || j.Waits() {
		return false
	}
	j.Until, o.fault.Hits[0].Ended = now, clock.Instant(now)
	if j.OnEnd != nil {
		j.OnEnd(o.fault.Hits[0])
	}
	o.absence = absence{}
	return true
}
