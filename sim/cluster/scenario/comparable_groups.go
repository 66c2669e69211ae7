package scenario

import (
	"slices"
	"strconv"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// Each outage ends well before or well after the timeouts that it could race with, and the groups are stable again before
// the next round. No timeouts achieve that for faults of both members and coordinators, so a plan has only one kind.
const (
	shortOutage = clock.Second
	longOutage  = 8 * clock.Second

	groupTopic, txnTopic = "__consumer_offsets", "__transaction_state"
)

// groupPlan generates a plan with an eager, a cooperative, a static and a KIP-848 group, some of them with transactions.
type groupPlan struct {
	p *plan.Plan
	s *engine.Stream

	sessionMs, requestMs, txnTimeoutMs int
	// hangs says that coordinators are paused or isolated. Such a plan has no transactions, because luck decides whether
	// an EndTxn reaches the former coordinator, and then fails.
	hangs bool
}

func drawComparableGroups(p *plan.Plan, s *engine.Stream) {
	g := groupPlan{p: p, s: s, sessionMs: 12_000, requestMs: 3000, txnTimeoutMs: 30_000} // members survive a failover
	membersFail := s.Chance(1, 2)
	if g.hangs = !membersFail && s.Chance(1, 3); membersFail {
		g.sessionMs, g.requestMs, g.txnTimeoutMs = 4500, 10_000, []int{4000, 30_000}[s.Pick(2)]
	}
	g.drawCluster()
	g.addInput()
	rounds := make([]clock.Instant, RoundsIn(p.For))
	for i := range rounds {
		if rounds[i] = clock.Instant(Rounds(i)).Add(2 * clock.Second); !membersFail {
			g.addClusterFault(rounds[i])
		}
	}
	// An isolated coordinator rebalances only until its first write, so there a new member would race with the commits.
	isolated := func(at clock.Instant) bool {
		return slices.ContainsFunc(p.Faults, func(f faults.Fault) bool { return f.At == at && f.Action == faults.Cut })
	}
	for i, kind := range []workload.Config{
		{Assignor: int(client.Range)}, {Assignor: int(client.CooperativeSticky)}, {Static: 1}, {Protocol: client.ConsumerProtocol, Static: s.Pick(3) / 2},
	} {
		if kind.Group = i + 1; !g.hangs && s.Chance(1, 2) {
			kind.Promise = workload.ExactlyOnce
		}
		members := []plan.Client{g.addMember(kind, 1000), g.addMember(kind, 1300)}
		for _, at := range rounds {
			if membersFail {
				g.addMemberFault(at, &members[s.Pick(2)])
			} else if len(members) == 2 && !isolated(at) && s.Chance(1, 3) { // it joins during the failover
				members = append(members, g.addMember(kind, int(at.Sub(0).Ms())+500))
			}
		}
	}
	p.Faults = p.Faults.Sorted()
}

func (g *groupPlan) drawCluster() {
	p, session := g.p, strconv.Itoa(g.sessionMs)
	p.Brokers, p.ELR = 3, true
	if controllers := []int32{0, 0, 0, 1, 1, 1, 1, 3}[g.s.Pick(8)]; controllers > 0 { // 0: combined nodes
		separateRoles(p, 3, controllers)
	}
	for _, c := range [][2]string{
		{"broker.heartbeat.interval.ms", "500"}, {"broker.session.timeout.ms", "4000"},
		{"controller.quorum.election.timeout.ms", "300"}, {"controller.quorum.fetch.timeout.ms", "1000"},
		{"group.initial.rebalance.delay.ms", "1000"}, {"group.min.session.timeout.ms", session},
		{"group.consumer.min.heartbeat.interval.ms", "1000"}, {"group.consumer.heartbeat.interval.ms", "1000"},
		{"group.consumer.min.session.timeout.ms", session}, {"group.consumer.session.timeout.ms", session},
		{"offsets.topic.num.partitions", "1"}, {"transaction.state.log.num.partitions", "1"},
		{"transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000"},
	} {
		p.Offer(c[0], c[1])
	}
	p.Topics = []plan.Topic{
		{Name: workload.TopicName(0), Partitions: 6}, {Name: workload.TopicName(1), Partitions: 2},
		{Name: groupTopic, Partitions: 1}, {Name: txnTopic, Partitions: 1},
	}
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Replicas = 3
		p.OfferTopic(t, plan.MinISR, "2")
		if t.IsInternal() {
			p.OfferTopic(t, "cleanup.policy", "compact")
		}
		for range t.Partitions {
			t.Assignment = append(t.Assignment, drawReplicas(p, g.s, t.Replicas))
		}
	}
}

// addInput adds a producer with a fixed number of records. It ends early enough for the groups to commit them all.
func (g *groupPlan) addInput() {
	const rate = 4
	records := rate * max(1, int((g.p.For-9*clock.Second)/clock.Second))
	g.p.Actions = append(g.p.Actions, plan.Action{At: clock.Instant(clock.Second), Verb: "producer", Args: []string{"input"}, With: []plan.Setting{
		{Key: "topic", Value: g.p.Topics[0].Name}, {Key: "rate", Value: strconv.Itoa(rate)}, {Key: "records", Value: strconv.Itoa(records)},
		{Key: "partitioner.class", Value: "RoundRobinPartitioner"}, {Key: "request.timeout.ms", Value: "1000"},
	}})
}

func (g *groupPlan) addMember(kind workload.Config, startMs int) plan.Client {
	number := len(g.p.Clients) + 1
	c := plan.Client{Name: "c" + strconv.Itoa(number), Config: workload.Default(workload.Worker)}
	c.Group, c.Protocol, c.Assignor, c.Static, c.Promise = kind.Group, kind.Protocol, kind.Assignor, kind.Static, kind.Promise
	c.Topics, c.Partitions, c.Output, c.StartMs, c.EveryMs = 2, int(g.p.Topics[0].Partitions), 1, startMs, 1000
	c.GroupSessionMs, c.RequestMs, c.MaxPollMs = g.sessionMs, g.requestMs, 30_000
	if c.Promise == workload.ExactlyOnce {
		c.TxnID, c.TxnTimeoutMs = number, g.txnTimeoutMs
	}
	g.p.Clients = append(g.p.Clients, c)
	return c
}

// addMemberFault crashes or stops a member, makes it a zombie, or stalls its heartbeats.
func (g *groupPlan) addMemberFault(at clock.Instant, c *plan.Client) {
	f := faults.Fault{At: at, Left: []faults.Target{{Node: c.Name}}, For: longOutage}
	f.Action = []faults.Action{faults.Kill, faults.Stop, faults.Pause, faults.Hold}[g.s.Pick(4)]
	transacts := c.Promise == workload.ExactlyOnce
	switch {
	case f.Action == faults.Kill && g.s.Chance(1, 2):
		f.For = shortOutage
	case f.Action == faults.Pause && transacts: // within a transaction
		f.At, f.Steps = at.Add(-clock.Second), []faults.Step{{Event: faults.Event{What: faults.Message, Class: "txn-offsets", Of: c.Name}, Count: 1}}
	case f.Action == faults.Hold:
		if !transacts && c.Protocol == client.ClassicProtocol { // there a commit counts as a heartbeat
			f.Class = "offset-commit"
			g.p.Faults = append(g.p.Faults, f)
		}
		f.Class = plan.HeartbeatClass
	}
	g.p.Faults = append(g.p.Faults, f)
}

// addClusterFault makes a coordinator fail, or the controller, or both.
func (g *groupPlan) addClusterFault(at clock.Instant) {
	actions, topics := []faults.Action{faults.Kill, faults.Kill, faults.Stop}, []string{groupTopic, txnTopic}
	if g.hangs {
		actions, topics = []faults.Action{faults.Pause, faults.Cut}, topics[:1]
	}
	f := faults.Fault{At: at, For: longOutage, Action: actions[g.s.Pick(len(actions))]}
	f.Left = []faults.Target{{Node: faults.Leader, Of: plan.PartitionName(topics[g.s.Pick(len(topics))], 0)}}
	if f.Action == faults.Cut {
		f.Right = []faults.Target{{Node: faults.Rest}}
	}
	// With combined nodes, luck decides which broker is the controller. After a single controller has hung, it decides
	// which brokers are fenced.
	controller := []faults.Target{{Node: faults.Controller}}
	switch {
	case len(g.p.Nodes) == 0 || g.hangs && len(g.p.Voters()) == 1 || g.s.Chance(1, 2):
	case f.Action == faults.Kill:
		g.p.Faults = append(g.p.Faults, faults.Fault{At: at.Add(clock.Second / 2), For: shortOutage, Action: faults.Kill, Left: controller})
	default:
		f.Left = controller
	}
	g.p.Faults = append(g.p.Faults, f)
}
