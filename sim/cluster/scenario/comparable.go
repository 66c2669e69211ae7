package scenario

import (
	"cmp"
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// drawComparable generates a plan whose outcome doesn't depend on luck, so that simrun compare can hold one engine
// against another. An odd seed tests leaders and replicas, and an even one groups, transactions and controllers.
func drawComparable(p *plan.Plan, s *engine.Stream) {
	p.Mode, p.Txn = plan.Unbounded, 2
	p.Net = plan.Net{Latency: clock.Millisecond / 2, BytesPerMs: 1_000_000, TCPTimeout: 15 * clock.Minute}
	p.Disk = plan.Disk{Latency: clock.Millisecond / 20, Sync: clock.Millisecond, BytesPerMs: 1_000_000}
	if p.Seed%2 == 0 {
		drawComparableGroups(p, s)
	} else {
		drawComparableReplicas(p, s)
	}
}

// separateRoles makes the first nodes brokers, and the others controllers.
func separateRoles(p *plan.Plan, brokers, controllers int32) {
	p.Brokers = brokers + controllers
	for id := int32(1); id <= p.Brokers; id++ {
		if nodeOf(p, id).Roles = plan.BrokerOnly; id > brokers {
			nodeOf(p, id).Roles = plan.ControllerOnly
		}
	}
}

// drawComparableReplicas gives the replicas fixed places. The single controller is never the target of a fault.
func drawComparableReplicas(p *plan.Plan, s *engine.Stream) {
	separateRoles(p, int32(s.Between(3, 4)), 1)
	p.ELR = !s.Chance(1, 8)

	t := &timetable{p: p, s: s, heartbeat: 2 * clock.Second, session: 9 * clock.Second} // Kafka's defaults
	if !s.Chance(1, 6) {
		t.heartbeat, t.session = clock.Second/2, clock.Ms(1000*s.Between(4, 7))
		p.Offer("broker.heartbeat.interval.ms", strconv.FormatInt(t.heartbeat.Ms(), 10))
		p.Offer("broker.session.timeout.ms", strconv.FormatInt(t.session.Ms(), 10))
		if s.Chance(1, 4) {
			t.lag = 2 * clock.Second
			p.Offer("replica.lag.time.max.ms", strconv.FormatInt(t.lag.Ms(), 10))
		}
	}
	drawPlacedTopics(p, s)
	drawSteadyClients(p, s, t.lag > 0)
	t.fill()
}

// drawPlacedTopics adds a topic with safe configs, and one with random configs.
func drawPlacedTopics(p *plan.Plan, s *engine.Stream) {
	const partitions = 3
	p.Topics = []plan.Topic{{Replicas: 3}, {Replicas: int32(s.Between(2, 3))}}
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Name, t.Partitions = workload.TopicName(i), partitions
		p.OfferTopic(t, plan.MinISR, "2")
		for range partitions {
			t.Assignment = append(t.Assignment, drawReplicas(p, s, t.Replicas))
		}
	}
	other := &p.Topics[1]
	p.OfferTopic(other, plan.MinISR, strconv.FormatInt(s.Between(1, int64(other.Replicas)), 10))
	if s.Chance(1, 3) {
		p.OfferTopic(other, plan.UncleanElection, "true")
	}
}

func drawReplicas(p *plan.Plan, s *engine.Stream, count int32) []int32 {
	ids := p.Hosts()
	s.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids[:count]
}

// drawSteadyClients adds producers that write to every partition. A follower lags only while its leader appends, so
// plans in which followers may lag have a producer that doesn't wait for them.
func drawSteadyClients(p *plan.Plan, s *engine.Stream, lags bool) {
	add := func(role workload.Role, change func(*plan.Client)) {
		c := plan.Client{Name: "c" + strconv.Itoa(len(p.Clients)+1), Config: workload.Default(role)}
		c.Topics, c.Partitions, c.RequestMs = len(p.Topics), int(p.Topics[0].Partitions), 1000
		change(&c)
		p.Clients = append(p.Clients, c)
	}
	add(workload.Producer, func(c *plan.Client) { c.Rate = 4 })
	if lags {
		add(workload.Producer, func(c *plan.Client) { c.Rate, c.Acks, c.Idempotent = 24, 1, 0 })
	}
	if s.Chance(1, 3) {
		p.Offer("transaction.state.log.num.partitions", "3")
		p.Offer("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000")
		add(workload.Transactor, func(c *plan.Client) { c.Rate, c.Records, c.EveryMs, c.TxnID, c.TxnTimeoutMs = 4, 3, 1600, 1, 4000 })
	}
}

// timetable places faults so that the cluster's reactions to two of them never race. A fault changes the metadata in
// windows that follow from the heartbeat interval and the timeouts: a crashed broker is fenced when its session
// expires, for example. Outages overlap freely, but their windows don't.
type timetable struct {
	p                       *plan.Plan
	s                       *engine.Stream
	heartbeat, session, lag clock.Duration // lag is 0 if replica.lag.time.max.ms has its default

	windows []span
	outages [][]span // by broker id, until it is back in the ISRs
	unseen  []span   // a broker is unreachable, but clients still find it in the metadata
}

type span struct{ from, to clock.Instant }

func (a span) overlaps(list []span) bool {
	const gap = clock.Second / 4
	return slices.ContainsFunc(list, func(b span) bool { return a.from < b.to.Add(gap) && b.from < a.to.Add(gap) })
}

// What an engine needs at most, apart from waiting for heartbeats.
const (
	toReact    = clock.Second / 4     // to commit a metadata change and act on it
	toRestart  = clock.Second         // from a stop or a start to the first registration request of the next process
	toCatchUp  = 5 * clock.Second / 4 // for a follower to join the ISR; includes replica.fetch.backoff.ms
	toRecover  = 2 * clock.Second     // for TCP to retransmit after a network partition
	quickPause = clock.Second / 2     // the downtime of a quick restart
)

// fill tries random faults in the order of time, and keeps those that fit. They come in quick succession, because
// the ELR matters only while several brokers are out.
func (t *timetable) fill() {
	t.outages = make([][]span, t.p.Brokers)
	for at := clock.Instant(firstRound); at < clock.Instant(t.p.For); at = at.Add(t.between(toReact, 3*clock.Second/2)) {
		t.addOutage(at, int32(t.s.Between(1, int64(t.p.Brokers-1))))
	}
	t.p.Faults = t.p.Faults.Sorted()
	if t.s.Chance(2, 3) {
		for range 2 * t.p.For / clock.Second {
			t.addReassignment()
		}
	}
	slices.SortStableFunc(t.p.Actions, func(a, b plan.Action) int { return cmp.Compare(a.At, b.At) })
}

func (t *timetable) instant() clock.Instant {
	return clock.Instant(firstRound).Add(t.between(0, t.p.For-firstRound))
}

func (t *timetable) between(least, most clock.Duration) clock.Duration {
	return clock.Ms(100 * t.s.Between(least.Ms()/100, max(least, most).Ms()/100))
}

// reserve adds windows, unless one of them overlaps a known one or the end of the plan.
func (t *timetable) reserve(windows ...span) bool {
	if slices.ContainsFunc(windows, func(w span) bool { return w.overlaps(t.windows) || w.to > clock.Instant(t.p.For) }) {
		return false
	}
	t.windows = append(t.windows, windows...)
	return true
}

// addOutage tries to add a fault of one broker.
func (t *timetable) addOutage(at clock.Instant, id int32) {
	f := faults.Fault{At: at, Left: []faults.Target{{Node: plan.NodeName(id)}}, For: quickPause}
	f.Action = []faults.Action{faults.Stop, faults.Stop, faults.Stop, faults.Kill, faults.Power, faults.Power, faults.Cut, faults.Cut}[t.s.Pick(8)]
	if f.Action == faults.Cut || t.s.Chance(3, 5) {
		f.For = t.between(t.session+2*t.heartbeat+toRestart, t.session+20*clock.Second)
	}
	if f.Action == faults.Cut {
		f.Right = []faults.Target{{Node: []string{faults.Rest, plan.NodeName(t.p.Brokers)}[t.s.Pick(2)]}}
	}
	windows, gone, expired := t.reactions(&f)
	list := faults.Schedule{f}
	if from, to := gone.Add(toRestart), expired.from.Add(-toRestart); f.For == quickPause && from < to && t.s.Chance(1, 2) {
		f.At = from.Add(t.between(0, to.Sub(from))) // while the new process waits for the old session to expire
		f.Action = []faults.Action{faults.Stop, faults.Stop, faults.Kill}[t.s.Pick(3)]
		list = append(list, f)
	}
	ends, delay := f.At.Add(f.For), toRestart
	if f.Action == faults.Cut {
		delay = toRecover
	}
	back := span{max(ends, expired.from), max(ends.Add(delay), expired.to).Add(t.heartbeat + toCatchUp)}
	outage := span{at, back.to}
	if outage.overlaps(t.outages[id]) || !t.reserve(append(windows, back)...) {
		return
	}
	t.outages[id], t.p.Faults = append(t.outages[id], outage), append(t.p.Faults, list...)
	if list[0].Action != faults.Stop {
		t.unseen = append(t.unseen, span{at, expired.to})
	}
}

// reactions returns the windows in which the cluster reacts to a fault, the time by which the process has exited, and
// when its session expires.
func (t *timetable) reactions(f *faults.Fault) (windows []span, gone clock.Instant, expired span) {
	if f.Action == faults.Stop {
		// A controlled shutdown waits for a heartbeat of each unfenced broker, so also until an unreachable one is fenced.
		gone = f.At.Add(2*t.heartbeat + toReact)
		windows = []span{{f.At, gone}}
		for _, u := range t.unseen {
			gone = max(gone, u.to.Add(t.heartbeat+toReact))
		}
		return windows, gone, span{f.At.Add(t.session), gone.Add(t.session)}
	}
	expired = span{f.At.Add(t.session - t.heartbeat), f.At.Add(t.session + t.session/8)} // the controller checks eight times per session
	windows = []span{{f.At, f.At.Add(toReact)}, expired}
	if t.lag > 0 {
		windows = append(windows, span{f.At.Add(t.lag - clock.Second/2), f.At.Add(t.lag + t.lag/2 + clock.Second/2)})
	}
	return windows, f.At, expired
}

// addReassignment tries to move a partition that has no move yet. If it can, it replaces a replica with a broker that is
// down. That move waits for the broker, and is often cancelled.
func (t *timetable) addReassignment() {
	topic := &t.p.Topics[t.s.Pick(len(t.p.Topics))]
	partition := t.s.Pick(int(topic.Partitions))
	name, from := plan.PartitionName(topic.Name, int32(partition)), topic.Assignment[partition]
	at, to, waitsUntil := t.instant(), drawReplicas(t.p, t.s, topic.Replicas), clock.Instant(0)
	for _, id := range t.p.Hosts() {
		if back := t.backAt(id, at); back > at && !slices.Contains(from, id) {
			to, waitsUntil = slices.Clone(from), back
			to[t.s.Pick(len(to))] = id
		}
	}
	needs := toCatchUp
	if waitsUntil > 0 {
		needs = toReact
	}
	moved := slices.ContainsFunc(t.p.Actions, func(a plan.Action) bool { return a.Args[0] == name })
	if moved || waitsUntil == 0 && !t.s.Chance(1, 8) || t.mayLoseLeader(from, span{at, max(at, waitsUntil).Add(toCatchUp)}) ||
		!t.request(span{at, at.Add(needs)}, name, plan.Assignment{to}.String()) {
		return
	}
	for tries := 20; tries > 0 && waitsUntil > 0 && t.s.Chance(9, 10); tries-- {
		if then := at.Add(t.between(0, waitsUntil.Sub(at))); t.request(span{then, then.Add(toReact)}, name, "cancel") {
			return
		}
	}
}

// backAt returns the end of a broker's outage at a time, or that time if the broker is up.
func (t *timetable) backAt(id int32, at clock.Instant) clock.Instant {
	if down := xslices.Find(t.outages[id], func(o *span) bool { return o.from <= at && at < o.to }); down != nil {
		return down.to
	}
	return at
}

// mayLoseLeader reports whether a partition may be leaderless during a move. When the leader returns, old and new
// replicas race to join the ISR, and the winner decides how the move completes.
func (t *timetable) mayLoseLeader(replicas []int32, move span) bool {
	return slices.ContainsFunc(slices.Concat(t.outages...), func(o span) bool {
		back := xslices.Map(replicas, func(id int32) clock.Instant { return t.backAt(id, o.from) })
		return slices.Min(back) > o.from && move.overlaps([]span{{o.from, slices.Max(back)}})
	})
}

// request tries to add a "reassign" action. It needs a broker that is up, and none that only seems to be.
func (t *timetable) request(w span, partition, target string) bool {
	if w.overlaps(t.unseen) || xslices.Count(t.outages, w.overlaps) == len(t.p.Hosts()) || !t.reserve(w) {
		return false
	}
	t.p.Actions = append(t.p.Actions, plan.Action{At: w.from, Verb: "reassign", Args: []string{partition, target}})
	return true
}
