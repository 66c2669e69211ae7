package scenario

import (
	"fmt"
	"slices"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/must"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/situation"
)

// A described engine gets few runs, and its bugs are mostly in its first reaction to a plain fault. So the scenario core does not
// leave these to chance. A row of the tables has the faults of one situation, with times from its start and the words of
// sequence.words. A row is left out if the cluster cannot have it, or need not survive it.
var (
	// firstSituations are in every plan. Of each list, the first row counts that is possible.
	firstSituations = [][]string{
		// Members with and without transactions go on working while their partitions move to others.
		{"0s hold ONCE; 0s hold PLAIN", "0s hold PLAIN"},
		// Another node takes over, and gets retries of what was written. Responses that are only held would arrive after the kill.
		{"0s cut LEADER > clients for 1.5s; 0.9s kill LEADER for OUTAGE", "0s cut LEADER > clients for 3s"},
		// The hardest crash that the promise covers follows an acknowledgement. One power failure may spare all that is not synced.
		{"ACKED: losedisk rest for WHILE", "ACKED: power rest for WHILE; AGAIN power rest for WHILE", "ACKED: power LEADER for WHILE", "ACKED: kill rest for WHILE"},
	}
	// moreSituations take turns by the seed.
	moreSituations = []string{
		"0s cut LEADER | rest for OUTAGE",
		"0s stop LEADER for WHILE",
		"0s pause MEMBER for EXPIRY",
		"0s pause LEADER for OUTAGE",
		"0s cut LEADER > clients for 3s",
		"ACKED: kill rest for WHILE",
		"0s cut FOLLOWER | rest for 2s; 1.9s kill LEADER for OUTAGE",
		"0s pause WRITER for TIMEOUT",
		"0s slowsync LEADER by 0.3s for 2s; 1.5s power LEADER for WHILE",
		"0s cut LEADER | rest for 1.5s; 1.4s kill LEADER for OUTAGE",
		"0s late produce from clients after retry by WHILE for 4s",
		"ACKED: losedisk LEADER for OUTAGE",
		"0s shortappend LEADER for 2s",
		"0s hold end-txn from WRITER for 4s; 2s kill WRITER for WHILE",
		"0s kill FOLLOWER for OUTAGE",
		"0s fulldisk LEADER for 2s",
		"0s kill MEMBER for WHILE; 1s kill rest for WHILE",
		"0s failsync LEADER for 2s; 4s power rest for WHILE",
		"0s clockahead LEADER by 5s for OUTAGE",
	}
)

// sequence puts situations one after the other, with time for a recovery between them.
type sequence struct {
	p     *plan.Plan
	s     *engine.Stream
	drawn faults.Schedule // the random faults of the scenario
	at    clock.Instant   // the start of the next situation
}

// drawSequence replaces the faults of a plan for a described engine.
func drawSequence(p *plan.Plan, s *engine.Stream) {
	q := &sequence{p: p, s: s, drawn: p.Faults, at: situation.First(p)}
	p.Faults = nil
	sc, _ := findScenario(p.Scenario)
	if sc.calm {
		return
	}
	if p.Scenario == plan.Core {
		q.addFirst()
	}
	mixed := sc.faultMix == nil && plan.OwnFaults(p) == nil
	const stride = 4 // about so many rows fit into a plan, so the next seed goes on with others
	row := int(p.Seed%uint64(len(moreSituations))) * stride
	for turn := int(p.Seed % 4); q.at < clock.Instant(p.For); turn++ {
		if mixed || p.Scenario == "network" {
			q.addAtServices()
		}
		var list faults.Schedule
		switch {
		case q.at >= clock.Instant(p.For):
			return
		case !mixed:
		case turn%4 == 3:
			x, _ := situation.Random(p, s, q.at)
			list = x.Faults
		case p.Scenario == plan.Core && turn%4 != 1:
			for end := row + len(moreSituations); list == nil && row < end; row++ {
				list = q.build(moreSituations[row%len(moreSituations)])
			}
		}
		if list == nil {
			list = q.random()
		}
		q.add(list)
	}
}

func (q *sequence) addFirst() {
	for i := range uint64(len(firstSituations)) {
		var list faults.Schedule
		for _, row := range firstSituations[(q.p.Seed-1+i)%uint64(len(firstSituations))] {
			if list == nil {
				list = q.build(row)
			}
		}
		if list != nil && q.at < clock.Instant(q.p.For) {
			q.add(list)
			q.makeRoom(list)
		}
	}
}

// makeRoom lengthens the plan for a situation in which a member waits for the broker's own session timeout. With Kafka's default,
// that situation would leave no time for the others.
func (q *sequence) makeRoom(list faults.Schedule) {
	if !slices.ContainsFunc(list, func(f faults.Fault) bool { return f.Class == plan.ConsumerHeartbeatClass }) {
		return
	}
	p, more := q.p, q.p.Engine.Offered().ConsumerSession
	for i := range p.Clients {
		if c := &p.Clients[i]; int64(c.UntilMs) >= p.For.Ms() {
			c.UntilMs += int(more.Ms())
		}
	}
	p.For += more
}

func (q *sequence) addAtServices() {
	list := situation.ServiceRound(q.p, q.s, q.at)
	if list != nil {
		q.add(list)
	}
}

// add adds a situation that begins at q.at.
func (q *sequence) add(list faults.Schedule) {
	end := q.at
	for _, f := range list {
		over := f.At.Add(f.For)
		if f.Action.Downs() {
			over = over.Add(clock.Second + q.p.Engine.Delay())
		}
		end = max(end, over)
	}
	q.p.Faults = append(q.p.Faults, list...)
	q.at = end.Add(clock.Ms(q.s.Between(2000, 3500)))
}

// build returns the faults of a row, or nil if the plan cannot have one of them.
func (q *sequence) build(row string) (list faults.Schedule) {
	p := q.p
	for text := range strings.SplitSeq(q.words().Replace(row), "; ") {
		f, err := faults.ParseFault(text)
		must.Hold(err == nil, "a table of fault scenarios has an invalid fault: %v", err)
		f.At += q.at
		losesAll := f.Action.Loses() && f.Left[0].Node == faults.Rest && !plan.SurvivesBlackout(p)
		if losesAll || p.EngineRefuses(&f) != "" || !plan.Suits(p, &f) || f.Left[0].Node == nobody {
			return nil
		}
		list = append(list, f)
	}
	return list
}

// nobody stands for a client that the plan lacks.
const nobody = "nobody"

// words chooses the nodes and the times of a situation.
func (q *sequence) words() *strings.Replacer {
	p, s := q.p, q.s
	pick := func(fits func(c plan.Client) bool) plan.Client {
		list := xslices.Filter(p.Clients, fits)
		if len(list) == 0 {
			return plan.Client{Name: nobody}
		}
		return list[s.Pick(len(list))]
	}
	writer := pick(func(c plan.Client) bool { return c.Transacts() })
	once := pick(func(c plan.Client) bool { return c.Role == workload.Worker && c.Transacts() })
	plain := pick(func(c plan.Client) bool { return c.Role == workload.Worker && !c.Transacts() })
	member := pick(func(c plan.Client) bool { return c.Role == workload.Worker })
	of := plan.PartitionName(p.Topics[0].Name, int32(s.Pick(int(p.Topics[0].Partitions))))
	return strings.NewReplacer(
		"LEADER", "leader of "+of, "FOLLOWER", "follower of "+of, "ACKED", "after 1 ack of "+of, "MEMBER", member.Name, "WRITER", writer.Name,
		"ONCE", q.heartbeats(once), "PLAIN", q.heartbeats(plain), "EXPIRY", q.expiry(member).String(), "TIMEOUT", clock.Ms(int64(writer.TxnTimeoutMs)+2000).String(),
		"AGAIN", q.writesAgain().String(), "OUTAGE", q.outage().String(), "WHILE", clock.Ms(s.Between(200, 800)).String())
}

// heartbeats returns the words of a fault that holds those of a member until it has expired.
func (q *sequence) heartbeats(c plan.Client) string {
	class := plan.GroupHeartbeatClass
	if c.Protocol == client.ConsumerProtocol {
		class = plan.ConsumerHeartbeatClass
	}
	return fmt.Sprintf("%s from %s for %v", class, c.Name, q.expiry(c))
}

// expiry returns a time in which a silent member is removed, and the next owner of its partitions commits.
func (q *sequence) expiry(c plan.Client) clock.Duration {
	session := int64(c.GroupSessionMs)
	if c.Protocol == client.ConsumerProtocol {
		session = q.p.SettingOr("group.consumer.session.timeout.ms", session)
	}
	return clock.Ms(session) + 5*clock.Second
}

// writesAgain returns a time after a short crash of all brokers at which they have new records. A cluster must first elect leaders.
func (q *sequence) writesAgain() clock.Duration {
	const restart = 3 * clock.Second
	if q.p.Brokers == 1 {
		return restart
	}
	return restart + 2*plan.Outage(q.p) + q.p.Engine.Delay()
}

// outage returns a time in which another node takes over, and clients write to it.
func (q *sequence) outage() clock.Duration {
	if q.p.Brokers == 1 {
		return clock.Ms(q.s.Between(500, 3000))
	}
	return plan.Outage(q.p) + clock.Ms(q.s.Between(2000, 4000))
}

// random returns up to three consecutive faults of the scenario. The first is one that the scenario is about.
func (q *sequence) random() faults.Schedule {
	var starts []int
	for i := range q.drawn {
		if plan.IsOwnFault(q.p, &q.drawn[i]) {
			starts = append(starts, i)
		}
	}
	own := plan.OwnFaults(q.p)
	if starts == nil && own == nil {
		return nil
	} else if starts == nil { // if the budget refuses this one, too, the verdict has the reason
		return faults.Schedule{{At: q.at, Action: own[0], Left: []faults.Target{{Node: plan.NodeName(q.p.Hosts()[0])}}, For: clock.Second}}
	}
	rest := q.drawn[starts[q.s.Pick(len(starts))]:]
	list := slices.Clone(rest[:min(1+q.s.Pick(mostPerRound), len(rest))])
	for i := range list {
		after := min(max(list[i].At.Sub(rest[0].At), 0), faultsBegin)
		list[i].At, list[i].For = q.at.Add(after), min(list[i].For, faultsEnd-after)
	}
	if q.p.Scenario == plan.Failover {
		list = list[:1]
	}
	if f := &list[0]; q.p.Scenario == plan.Failover || (f.Action == faults.Kill || f.Action == faults.Cut || f.Action == faults.Pause) && q.s.Chance(1, 2) {
		f.For = q.outage()
	}
	return list
}
