package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Episodes follow one another, so the cluster recovers in between. Many bugs need an action while it can't: a restart, a config change
// or a new client during a long fault.

// overlap is a long fault on one partition, with actions inside it.
type overlap struct {
	p         *plan.Plan
	s         *engine.Stream
	from, end clock.Instant
	partition string
	on        aim
}

// drawOverlap replaces the faults of about ten seconds. The fault budget would reject most of them there.
func drawOverlap(p *plan.Plan, s *engine.Stream) {
	scope := faultScope(p)
	if p.For < plan.DefaultFor/2 || p.Brokers < plan.DefaultBrokers {
		return
	}
	partitions := scope.Partitions
	if p.Transacts() {
		groupLog, txnLog := coordinatorLogs(p, s)
		partitions = []string{partitions[0], partitions[len(partitions)-1], groupLog, txnLog}
	}
	x := overlap{p: p, s: s, partition: partitions[s.Pick(len(partitions))]}
	lasts := clock.Ms(s.Between(6000, 10_000))
	// Half of them last until all faults end, so that no later fault repairs what they have broken.
	if x.end = scope.Until; s.Chance(1, 2) {
		x.end = scope.From.Add(lasts + clock.Ms(s.N(scope.Until.Sub(scope.From).Ms()-lasts.Ms())))
	}
	x.from = x.end.Add(-lasts)
	x.on = aim{faults.Target{Node: faults.Leader, Of: x.partition}, faults.Target{Node: faults.Follower, Of: x.partition}, faults.Target{Node: scope.Brokers[s.Pick(len(scope.Brokers))]}}
	p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool {
		return f.At < x.end && f.At.Add(f.For) > x.from && !slices.Contains(scope.Clients, f.Left[0].Node)
	})
	x.hold(x.from)
	if s.Chance(1, 2) {
		x.hold(x.from.Add(clock.Ms(s.N(4000))))
	}
	actions := []func(at clock.Instant){x.restart, x.restart, x.addClient}
	if p.Mode != plan.Lossless {
		actions = append(actions, x.changeConfig)
	}
	actions = some(s, actions)
	for range s.Between(2, 4) {
		actions[s.Pick(len(actions))](x.from.Add(clock.Ms(s.Between(300, lasts.Ms()-300))))
	}
	p.Faults = p.Faults.Sorted()
	slices.SortStableFunc(p.Updates, func(a, b plan.Update) int { return int(a.At.Sub(b.At).Ms()) })
}

// hold stops replication, ISR changes or metadata updates until the end of the overlap.
func (x *overlap) hold(at clock.Instant) {
	everyBroker := faults.Target{Node: faults.Rest}
	kinds := []faults.Fault{
		hold(plan.ReplicationClass, everyBroker, 0, 0), hold(plan.ReplicationClass, x.on.follower, 0, 0), hold(plan.ReplicationClass+"-answer", x.on.leader, 0, 0),
		hold("alter-partition", everyBroker, 0, 0), hold(plan.QuorumFetchClass, x.on.leader, 0, 0),
	}
	if x.p.Transacts() && x.p.Txn != 1 { // see drawRetries
		kinds = append(kinds, faults.Fault{Action: faults.Refuse, Class: "add-to-txn", Error: faults.AnyError, Left: []faults.Target{everyBroker}})
	}
	f := kinds[x.s.Pick(len(kinds))]
	f.At, f.For = at, x.end.Sub(at)
	x.p.Faults = append(x.p.Faults, f)
}

// restart ends a broker briefly. A trigger makes half of the restarts follow a change of the partition, which a fixed time rarely does.
func (x *overlap) restart(at clock.Instant) {
	s := x.s
	f := faults.Fault{
		At: at, Action: [...]faults.Action{faults.Stop, faults.Kill, faults.Power}[s.Pick(3)], For: clock.Ms(s.Between(100, 1000)),
		Left: []faults.Target{[...]faults.Target{x.on.leader, x.on.leader, x.on.follower, x.on.broker}[s.Pick(4)]},
	}
	if s.Chance(1, 2) && slices.Contains(x.p.PartitionNames(), x.partition) {
		what := [...]faults.Happening{faults.ISRProposal, faults.ISRShrink, faults.Leadership}[s.Pick(3)]
		f.At, f.Steps = x.from, []faults.Step{{Event: faults.Event{What: what, Of: x.partition}, Count: s.Between(1, 2)}, {Later: clock.Ms(s.Between(1, s.Between(2, 1000)))}}
	}
	x.p.Faults = append(x.p.Faults, f)
}

// addClient starts one more copy of a client. Its first requests meet a cluster that has no state for it, and can't replicate any.
func (x *overlap) addClient(at clock.Instant) {
	p := x.p
	models := xslices.Filter(p.Clients, func(c plan.Client) bool {
		return slices.Contains([]workload.Role{workload.Producer, workload.Consumer, workload.Transactor, workload.Worker}, c.Role) &&
			(c.UntilMs == 0 || c.UntilMs > int(at.Ms()))
	})
	if len(models) == 0 || slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.StartMs >= int(x.from.Ms()) }) { // one is costly enough
		return
	}
	c := models[x.s.Pick(len(models))]
	if c.StartMs = int(at.Ms()); c.TxnID != 0 {
		c.TxnID = 200
	}
	addClient(p, c)
}

// changeConfig changes min.insync.replicas for a while, or reassigns the partitions to the brokers' fetchers.
func (x *overlap) changeConfig(at clock.Instant) {
	p, s := x.p, x.s
	topic, _ := plan.SplitPartition(x.partition)
	t := xslices.Find(p.Topics, func(t *plan.Topic) bool { return t.Name == topic })
	// Administrators and a minority that stays down rely on the plan's value.
	isFixed := p.Minority.Action != "" || slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Operator || c.Anew != 0 })
	if t == nil || isFixed || plan.ChangesMinISR(p) || p.Pins(plan.MinISR) {
		if key := "num.replica.fetchers"; !p.Pins(key) {
			p.Updates = append(p.Updates, plan.Update{At: at, Setting: plan.Setting{Key: key, Value: strconv.Itoa(1 + (len(p.Updates)+1)%2)}})
		}
		return
	}
	was, now := p.MinISR(topic), int(t.Replicas)
	if p.Mode == plan.Unbounded && was > 1 && s.Chance(1, 2) {
		now = 1
	}
	set := func(at clock.Instant, n int) {
		p.Updates = append(p.Updates, plan.Update{At: at, Topic: topic, Setting: plan.Setting{Key: plan.MinISR, Value: strconv.Itoa(n)}})
	}
	if now >= was && s.Chance(1, 2) { // the checkers know the first and the last value, so a lower one must stay
		set(x.from.Add(-clock.Second), now)
		set(at, was)
		return
	}
	set(at, now)
}
