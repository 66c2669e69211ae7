package scenario

import (
	"slices"
	"strconv"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// coreOdds apply where a subject has no others. They make the work of administrators rare, because it takes much time.
var coreOdds = odds{
	withChurn: never, withDeletions: never, withSecondOperator: never, withMoreBrokers: never, withZombie: 2, withPartialOutage: always,
	withLateDeletions: 8, withReassignments: 10, withConfigChanges: 10, withGroupChanges: 10, withRolls: 8, withAdminChanges: always,
	withRedeployments: 2,
}

// core adds to the mixed workload a group that copies t to u exactly once, one that does so at least once, and a producer
// of transactions. The load is light, because the time of a run depends on its requests, and its finds mostly on its faults.
func core(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	p.Txn = 2
	coordinatorSettings(p, s)
	p.Offer("offsets.topic.num.partitions", "1")
	p.Offer("transaction.state.log.num.partitions", "1")
	p.Offer("broker.heartbeat.interval.ms", "400")
	longFetches(p, s)
	p.Topics[0].Partitions = int32(s.Between(2, 3))
	out := plan.Plan{Topics: p.Topics}.Clone().Topics[0]
	out.Name, out.Partitions = "u", 1
	p.Topics = append(p.Topics[:1], out)
	for i := range p.Clients {
		switch c := &p.Clients[i]; c.Role {
		case workload.Producer:
			c.Rate, c.Burst = int(s.Between(3, 6)), 4
		case workload.Consumer:
			c.Committed, c.FetchWaitMs = i%2, 500
		case workload.Lister:
			c.EveryMs += 1000
		}
	}
	for group, promise := range []int{workload.ExactlyOnce, workload.AtLeastOnce} {
		assignor, session := s.Pick(3), int(s.Between(2500, 5000))
		for i := range 2 {
			c := addCoreClient(p, s, workload.Worker)
			c.Promise, c.Output, c.Group = promise, 1, group+1
			c.Assignor, c.GroupSessionMs, c.MaxPollMs = assignor, session, int(s.Between(5000, 10_000))
			if promise == workload.ExactlyOnce {
				c.TxnID = i + 1
			}
			if s.Chance(1, 4) {
				c.Static = 1
			}
		}
	}
	c := addCoreClient(p, s, workload.Transactor)
	c.TxnID, c.Rate, c.Records, c.UntilMs = 10, 200, int(s.Between(2, 5)), int(p.For.Ms())
	c.EveryMs, c.Aborts = 2*c.EveryMs, int(s.Between(2, 4))
	fitBatches(p)
}

func addCoreClient(p *plan.Plan, s *engine.Stream, role workload.Role) *plan.Client {
	c := plan.Client{Name: "c" + strconv.Itoa(len(p.Clients)+1), Config: workload.Default(role)}
	c.RequestMs, c.RetryMs, c.MetadataAgeMs = int(s.Between(1500, 3000)), int(s.Between(100, 300)), int(s.Between(5000, 60_000))
	c.EveryMs, c.RecordBytes = int(s.Between(700, 1500)), int(s.Between(40, 200))
	c.DeliveryMs, c.TxnTimeoutMs = int(s.Between(4000, 15_000)), int(s.Between(4000, 8000))
	p.Clients = append(p.Clients, c)
	return &p.Clients[len(p.Clients)-1]
}

// stallHeartbeats holds the heartbeats of members for about their session timeout. Unlike a paused member, such a one
// goes on reading and writing while the coordinator gives its partitions to others.
func stallHeartbeats(p *plan.Plan, s *engine.Stream) {
	members := xslices.Filter(p.Clients, func(c plan.Client) bool { return c.Role == workload.Worker })
	for at := min(clock.Ms(s.Between(3000, 8000)), p.For/2); at < p.For && len(members) > 0; at += clock.Ms(s.Between(4000, 12_000)) {
		c := &members[s.Pick(len(members))]
		class, session := plan.GroupHeartbeatClass, int64(c.GroupSessionMs)
		if c.Protocol == client.ConsumerProtocol {
			class, session = plan.ConsumerHeartbeatClass, p.SettingOr("group.consumer.session.timeout.ms", session)
		}
		p.Faults = append(p.Faults, faults.Fault{
			At: clock.Instant(at), Action: faults.Hold, Class: class, For: min(clock.Ms(s.Between(session*3/4, 2*session)), p.For-at), Left: []faults.Target{{Node: c.Name}},
		})
	}
	p.Faults = p.Faults.Sorted()
}

// faultsOfRound returns the faults from which a round for another engine chooses. It takes so few that heartbeats would
// rarely stall, so each fourth round of core has nothing else.
func faultsOfRound(p *plan.Plan, drawn faults.Schedule, round int) faults.Schedule {
	if p.Scenario != plan.Core || round%4 != 1 {
		return drawn
	}
	return xslices.Filter(drawn, holdsHeartbeats)
}

func holdsHeartbeats(f faults.Fault) bool {
	return f.Action == faults.Hold && (f.Class == plan.GroupHeartbeatClass || f.Class == plan.ConsumerHeartbeatClass)
}

// fitStalls holds classic heartbeats if the engine is too old for the protocol of KIP-848.
func fitStalls(p *plan.Plan) {
	if slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Protocol == client.ConsumerProtocol }) {
		return
	}
	for i, f := range p.Faults {
		if holdsHeartbeats(f) {
			p.Faults[i].Class = plan.GroupHeartbeatClass
		}
	}
}
