package rounds

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/text"
)

// burden is what a fault means for the Kafka clients of one machine.
type burden int

const (
	severe     burden = iota // a service may give up
	weightless               // it causes no exit, and excuses none
	routine                  // clients survive it, however long it lasts
	delay                    // they survive it if it is brief
	brokerAway               // they survive it if the other brokers take over
)

// The workload events that Kafka's clients normally survive. An exit during any other event causes no warning.
var (
	routineEvents    = []faults.Action{service.Burst, service.AddReplica, service.AddPartitions, service.AddTopics, service.Transactions, service.AbortedRecord, service.Compaction}
	weightlessEvents = []faults.Action{service.Silence, service.SingleRecords, service.Watch, service.EndLoad, service.EndHalfLoad, service.WatchLiveness}
)

const (
	// usualRequestTimeout is that of most clients. No request announces it.
	usualRequestTimeout = 30 * time.Second
	// leastAftermath outlasts the session that brokers give a member, and the retries of a request.
	leastAftermath = time.Minute
	// A broker is in sync again within these times after a clean stop, and after any other absence.
	backAfterStop, backAfterCrash = 3 * time.Second, 15 * time.Second
	// catchUp is how long a client needs between two delays, or they count as one.
	catchUp = 3 * time.Second
)

// Victim is a machine whose program has ended. ExitJudge describes it from a run.
type Victim struct {
	Machine           string
	Replicas, Brokers []string
	HasPeers          bool          // its service calls more than Kafka
	HasStore          bool          // see ExitJudge; it fails with the links to all brokers
	Shortest          time.Duration // of its announced timeouts; 0 without any
	Session           time.Duration // the longer one of its timeouts for sessions and transactions
	IsClient          func(node string) bool
	FailsOver         func(broker string) bool
}

// Survivable returns the faults before an exit, or nil unless clients normally survive all of them together. One severe fault among them
// excuses the exit, because no run tells which fault was the cause.
func (v Victim) Survivable(log FaultLog, at time.Duration) (under []string, unprovoked bool) {
	log = xslices.Filter(log, func(f loggedFault) bool { return v.weigh(f) != weightless })
	log = log.before(at, max(v.Session, leastAftermath)+exits.LongestShutdown)
	with := func(b burden) FaultLog {
		return xslices.Filter(log, func(f loggedFault) bool { return v.weigh(f) == b })
	}
	if len(with(severe)) > 0 || !v.areBrief(with(delay), with(brokerAway), at) || !v.leaveKafkaWorking(with(brokerAway)) {
		return nil, false
	}
	for _, f := range log {
		if len(f.Left) == 0 { // a call of a Go test
			f.Left = xslices.Map(f.nodes, func(node string) faults.Target { return faults.Target{Node: node} })
		}
		under = xslices.AppendNew(under, text.Fault(promise.Fault{Spec: f.Fault}))
	}
	return under, len(log) == 0
}

// Calm returns how long ago the last fault ended, or 0 if its aftermath may last.
func (v Victim) Calm(log FaultLog, at time.Duration) time.Duration {
	var ended time.Duration
	for _, f := range xslices.Filter(log, func(f loggedFault) bool { return f.from <= at && v.weigh(f) != weightless }) {
		if at < f.recovered() {
			return 0
		}
		ended = max(ended, f.to)
	}
	return at - ended
}

func (v Victim) weigh(f loggedFault) burden {
	switch {
	case service.IsShape(f.Fault), slices.Contains(weightlessEvents, f.Action):
		return weightless
	case slices.Contains(routineEvents, f.Action):
		return routine
	case len(f.nodes) == 0:
		return severe
	}
	switch catalog.Of(f.Action).Clients {
	case catalog.AsAbsence:
		return v.ofProcess(f)
	case catalog.AsOutage:
		return v.ofLink(f)
	case catalog.AsDelay:
		return v.ofHold(f)
	case catalog.AsRetryError:
		return v.ofRefusal(f)
	}
	return severe
}

// areBrief reports whether each series of delays has stayed below the timeouts until a time. A third of a session may have passed since
// the last heartbeat. A failover next to a delay adds to it.
func (v Victim) areBrief(delays, absences FaultLog, at time.Duration) bool {
	limit := min(cmp.Or(v.Shortest, usualRequestTimeout), usualRequestTimeout) * 2 / 3
	var from, to time.Duration
	for i, f := range delays {
		if i == 0 || f.from > to+catchUp {
			from = f.from
		}
		to = max(to, f.to)
		for _, a := range absences {
			if a.Action != faults.Stop && a.from <= to+catchUp && from <= a.from+backAfterCrash {
				from, to = min(from, a.from), max(to, a.from+backAfterCrash)
			}
		}
		if min(to, at)-from > limit {
			return false
		}
	}
	return true
}

// leaveKafkaWorking reports whether only one broker was away at a time, and others could take over.
func (v Victim) leaveKafkaWorking(absences FaultLog) bool {
	for i, f := range absences {
		back := f.to + backAfterCrash
		if f.Action == faults.Stop || f.Action == faults.Roll {
			back = max(f.to+backAfterStop, f.from+backAfterCrash) // it also waits for its old session
		}
		overlaps := func(next loggedFault) bool { return next.nodes[0] != f.nodes[0] && next.from < back }
		if !v.FailsOver(f.nodes[0]) || slices.ContainsFunc(absences[i+1:], overlaps) {
			return false
		}
	}
	return true
}

func (v Victim) isBroker(node string) bool { return slices.Contains(v.Brokers, node) }

// mayNeed reports whether a node may be a store or another peer of the service, or a part of the cluster that is no broker.
func (v Victim) mayNeed(node string) bool {
	return !v.isBroker(node) && !slices.Contains(v.Replicas, node) && (v.HasPeers || !v.IsClient(node))
}

// isOfOthers reports whether a fault can reach the machine only as a rebalance. With a store, other replicas may keep their locks.
func (v Victim) isOfOthers(f loggedFault) bool {
	return !v.HasPeers && !slices.Contains(f.nodes, v.Machine) && v.IsClient(f.nodes[0])
}

func (v Victim) ofProcess(f loggedFault) burden {
	switch {
	case len(f.nodes) == 1 && v.isBroker(f.nodes[0]):
		return brokerAway
	case slices.ContainsFunc(f.nodes, v.isBroker), slices.ContainsFunc(f.nodes, v.mayNeed):
		return severe
	case f.Action == faults.Kill, f.Action == faults.Stop:
		return routine
	case v.HasPeers: // its calls time out, and its locks stay
		return severe
	case f.Action.Downs(), v.isOfOthers(f):
		return routine
	}
	return delay
}

func (v Victim) ofLink(f loggedFault) burden {
	rest, clients := faults.Target{Node: faults.Rest}, faults.Target{Node: faults.Everyone}
	brokers := xslices.Count(v.Brokers, func(name string) bool { return slices.Contains(f.nodes, name) })
	ofOneBroker := len(f.Left) == 1 && f.Left[0] != rest && v.isBroker(f.nodes[0])
	isCut := f.Action == faults.Cut
	switch {
	case ofOneBroker && brokers > 1 && (isCut || f.Action == faults.Clog):
		// A broker that clients still reach gives them old metadata for as long as the fault lasts.
		isGone := !f.OneWay && brokers == len(v.Brokers) && slices.Contains(f.Right, clients)
		if isGone || f.to-f.from <= backAfterCrash {
			return brokerAway
		}
		return severe
	case v.isOfOthers(f):
		return routine
	case !ofOneBroker && (brokers == 0 || slices.ContainsFunc(f.nodes, v.mayNeed)), v.HasStore && slices.Contains(f.Right, rest):
		return severe
	case catalog.Of(f.Action).EndsAtOnce(), f.Action == faults.Slow && f.By <= clock.Second/2:
		return routine
	case isCut && brokers >= min(2, len(v.Brokers)), brokers > 1 && !slices.Contains(f.nodes, v.Machine):
		return severe
	}
	return delay
}

func (v Victim) ofHold(f loggedFault) burden {
	name, isResponse := strings.CutSuffix(f.Class, plan.AnswerSuffix)
	toClients := isResponse && slices.ContainsFunc(plan.HoldClasses, func(c plan.HoldClass) bool { return c.Name == name && c.From&plan.FromClients != 0 })
	if toClients || v.IsClient(f.nodes[0]) { // the whole group waits for the held join of one member
		return delay
	}
	return severe
}

func (v Victim) ofRefusal(f loggedFault) burden {
	r, err := plan.RefusalOf(f.Fault)
	// At a broker, "any" has errors that only nodes and simulated clients must retry.
	hasOthers := !f.RefusesClient() && f.Error == faults.AnyError && slices.ContainsFunc(plan.RetriableErrors(r.Name), func(name string) bool {
		return slices.Contains(slices.Concat(plan.Errors(r.Name, plan.Unknown), plan.Errors(r.Name, plan.Unexpected)), name)
	})
	switch {
	case err != nil, r.Kind > plan.AfterEffect, hasOthers:
		return severe
	case strings.HasPrefix(f.Class, plan.OnePrefix):
		return routine
	}
	return delay
}
