package scenario

import (
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// reassignment adds a client that reassigns partitions during the fault phase.
func reassignment(p *plan.Plan, s *engine.Stream) {
	c := administrator(p, s, workload.Operator, 200, 3000)
	c.Replicas, c.MinISR = int(p.Topics[0].Replicas), p.MinISR(p.Topics[0].Name)
	if s.Chance(1, 2) {
		c.Throttle = int(s.Between(100, 50_000))
	}
	p.Clients = append(p.Clients, c)
}

// voterChanges adds a client that adds and removes voters of the metadata quorum during the fault
// phase. In one of two plans the voters first come from the configuration. Then the log contains
// them only after kraft.version has been raised.
func voterChanges(p *plan.Plan, s *engine.Stream) {
	if p.Brokers == plan.DefaultBrokers {
		p.Brokers = int32(s.Between(3, 6))
	}
	p.KRaft = int(s.N(2))
	changeVoters(p, s)
}

// replaced has voters that are identified by their disks. A controller that has lost its disk joins
// the quorum again.
func replaced(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	if p.Brokers == plan.DefaultBrokers {
		p.Brokers = int32(s.Between(3, 5))
	}
	p.KRaft = 1
	p.Offer("controller.quorum.auto.join.enable", "true")
}

func changeVoters(p *plan.Plan, s *engine.Stream) {
	c := administrator(p, s, workload.Operator, 200, 3000)
	c.Voters = 1
	p.Clients = append(p.Clients, c)
}

// drawUpkeep adds an admin workload that elects leaders, changes configs and adds partitions during
// the fault phase. It does not change configs that the caller has set.
func (o *Options) drawUpkeep(p *plan.Plan, s *engine.Stream) {
	fixed := func(key string) bool { return p.Pins(key) || !freeTopics(o) }
	c := plan.Client{Name: "c" + strconv.Itoa(len(p.Clients)+1), Config: workload.Default(workload.Operator)}
	c.Topics, c.Partitions, c.UntilMs, c.Upkeep = len(p.Topics), int(p.Topics[0].Partitions), int(p.For.Ms()), 1
	promised := 0
	for i := range p.Topics {
		promised = max(promised, p.MinISR(p.Topics[i].Name))
	}
	c.Replicas, c.MinISR = int(p.Topics[0].Replicas), promised
	c.EveryMs, c.RequestMs = int(s.Between(200, 3000)), int(s.Between(1000, 5000))
	c.RetryMs, c.MetadataAgeMs = int(s.Between(20, 300)), int(s.Between(1000, 60_000))
	if low, any := s.Chance(1, 3), s.Chance(1, 2); p.Mode == plan.Unbounded {
		if low {
			c.MinISR = 1
		}
		if any && !fixed(plan.UncleanElection) {
			c.Unclean = 1
		}
	}
	if fixed(plan.MinISR) {
		c.Replicas, c.MinISR = promised, promised
	}
	p.Clients = append(p.Clients, c)
}
