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
	"trial/sim/cluster/situation"
)

// Starting a JVM takes more CPU time than running it for a virtual minute. So a plan for another engine is long and has few faults, in
// rounds: one to three faults begin together and end, and the cluster has some time to recover.
const (
	// DefaultRounds is the number of rounds in a generated plan for another engine.
	DefaultRounds = 10
	// DescribedRounds replaces it for a described engine.
	DescribedRounds = 4

	firstRound   = 5 * clock.Second // the cluster has formed by then
	roundLasts   = 15 * clock.Second
	faultsBegin  = 4 * clock.Second // within a round
	faultsEnd    = 12 * clock.Second
	mostPerRound = 3
)

// RoundsOf returns the default number of rounds on an engine. A described one mostly starts quickly, and one of its
// bugs may hide others in the same run. So it gets more and shorter runs.
func RoundsOf(e *plan.Engine) int {
	if e.Described {
		return DescribedRounds
	}
	return DefaultRounds
}

// Rounds returns the length of a fault phase with so many rounds.
func Rounds(n int) clock.Duration { return firstRound + clock.Duration(n)*roundLasts }

// RoundsIn returns the number of rounds that begin in a fault phase.
func RoundsIn(d clock.Duration) int { return int((d - firstRound + roundLasts - 1) / roundLasts) }

// drawForEngine adapts a generated plan to another engine.
func drawForEngine(seed uint64, o Options) (plan.Plan, error) {
	o.For = cmp.Or(o.For, Rounds(RoundsOf(o.Engine)))
	if o.Engine.MaxBrokers > 0 {
		o.Brokers = cmp.Or(o.Brokers, min(o.Engine.MaxBrokers, plan.DefaultBrokers))
	}
	if o.Engine.Described && !o.NoClients {
		return drawForDescribed(seed, o)
	}
	p, err := draw(seed, o)
	if err != nil {
		return p, err
	}
	fitPlan(&p, o.Engine)
	if p.Scenario != plan.Comparable {
		drawRounds(&p, engine.NewStream(seed, "plan/rounds"))
	}
	err = Override(&p, Options{Set: o.Set}) // what the user has asked for is not dropped, but refused
	return p, err
}

// fitPlan puts a generated plan on another engine.
func fitPlan(p *plan.Plan, e *plan.Engine) {
	p.SetEngine(e)
	p.FitEngine()
	fitStalls(p)
	p.Linger = false
	if p.Scenario != Situations {
		lighten(p)
	}
	// Releases before 4.0 store the size as segment.bytes, and later ones do not start with less than 1 MiB there.
	if e.Upgrade != "" && p.SettingOr("internal.segment.bytes", 1<<20) < 1<<20 {
		p.Offer("internal.segment.bytes", strconv.Itoa(1<<20))
	}
}

// drawRounds replaces the faults of a plan.
func drawRounds(p *plan.Plan, s *engine.Stream) {
	drawn := p.Faults
	p.Faults = nil
	if p.Scenario == Situations {
		fitSituations(p)
	} else {
		for i := range RoundsIn(p.For) {
			p.Faults = append(p.Faults, drawRoundOrSituation(p, s, faultsOfRound(p, drawn, i), i)...)
		}
	}
	drawUpgrade(p, s)
}

// drawUpgrade adds the rolling update of an engine with an upgrade.
func drawUpgrade(p *plan.Plan, s *engine.Stream) {
	if p.Engine.Upgrade != "" {
		roll := faults.Fault{At: clock.Instant(min(firstRound, p.For/4)).Add(clock.Ms(s.N(p.For.Ms()/4 + 1))), Action: faults.Roll, For: clock.Ms(s.Between(50, 3000))}
		roll.Left = xslices.Map(p.RollOrder(), func(n string) faults.Target { return faults.Target{Node: n} })
		p.Faults = append(p.Faults, roll).Sorted()
	}
}

// lighten limits the number of requests. Each costs a supervised JVM about two milliseconds.
func lighten(p *plan.Plan) {
	const mostRecords, shortestWaitMs = 4, 400
	for i := range p.Clients {
		switch c := &p.Clients[i]; c.Role {
		case workload.Producer:
			c.Rate = min(c.Rate, mostRecords)
		case workload.Consumer:
			c.FetchWaitMs = max(c.FetchWaitMs, shortestWaitMs)
		case workload.Sharer:
			c.FetchWaitMs, c.ThinkMs = max(c.FetchWaitMs, shortestWaitMs), max(c.ThinkMs, shortestWaitMs)
		case workload.Lister, workload.Requester, workload.Zombie:
			c.EveryMs = max(c.EveryMs, shortestWaitMs)
		case workload.Transactor, workload.Admin, workload.Operator, workload.Mover, workload.Keeper, workload.ShareAdmin:
			c.EveryMs = max(c.EveryMs, 4*shortestWaitMs)
		}
	}
	if p.SettingOr("replica.fetch.wait.max.ms", shortestWaitMs) < shortestWaitMs {
		p.Offer("replica.fetch.wait.max.ms", strconv.Itoa(shortestWaitMs))
	}
	// A flush of Kafka syncs the log and its indexes one after the other, and a follower does that for all partitions in one
	// thread. With slow syncs it never catches up.
	flushes := slices.ContainsFunc(p.Topics, func(t plan.Topic) bool { return p.CheckerTopic(&t).FlushEach })
	if flushes || p.Setting("log.flush.interval.messages") != "" || slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Configs != 0 }) {
		p.Disk.Sync = min(p.Disk.Sync, clock.Millisecond)
	}
}

// drawRoundOrSituation makes every third round an outage with a second fault, unless the scenario has only some kinds of faults.
func drawRoundOrSituation(p *plan.Plan, s *engine.Stream, drawn faults.Schedule, round int) faults.Schedule {
	start := clock.Instant(Rounds(round))
	sc, _ := findScenario(p.Scenario)
	if round%3 != 2 || sc.calm || sc.faultMix != nil || sc.ownFaults != nil {
		return drawRound(p, s, drawn, start)
	}
	x, _ := situation.Random(p, s, start) // without one the round is calm
	return x.Faults
}

// drawRound takes consecutive faults from those that were generated for the time of a round, and moves them to its start.
func drawRound(p *plan.Plan, s *engine.Stream, drawn faults.Schedule, start clock.Instant) faults.Schedule {
	list := xslices.Filter(drawn, func(f faults.Fault) bool { return f.At >= start && f.At < start.Add(roundLasts) })
	if len(list) == 0 {
		return nil
	}
	n := min(1+s.Pick(mostPerRound), len(list))
	list = list[s.Pick(len(list)-n+1):][:n]
	first := list[0].At
	for i := range list {
		f := &list[i]
		after := min(f.At.Sub(first), faultsBegin)
		f.At, f.For = start.Add(after), min(f.For, faultsEnd-after)
		if p.UsesZooKeeper() && f.File.Kind == "" && slices.Contains(zooKeeperFaults, f.Action) && s.Chance(1, 4) {
			servers := p.Voters()
			if f.Left = []faults.Target{{Node: plan.NodeName(servers[s.Pick(len(servers))])}}; f.Right != nil {
				f.Right = []faults.Target{{Node: faults.Rest}}
			}
		}
	}
	return list
}

// zooKeeperFaults are the generated faults that may hit a ZooKeeper server in place of their target.
var zooKeeperFaults = []faults.Action{faults.Kill, faults.Power, faults.Stop, faults.Pause, faults.Cut, faults.Clog, faults.Slow, faults.Reset, faults.SlowSync}
