package scenario

import (
	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// addZombie adds a client whose requests must be fenced, and whose members must time out. No fault is aimed at it.
func (o *Options) addZombie(p *plan.Plan, s *engine.Stream) {
	if o.NoClients || p.Txn != 2 {
		return
	}
	c := newClient(p, workload.Zombie)
	c.Replicas, c.MinISR = int(min(3, p.Brokers)), int(min(2, p.Brokers))
	c.EveryMs, c.UntilMs, c.RequestMs = int(s.Between(200, 400)), int(p.For.Ms()), 5000
	// With the default session timeout of KIP-848 no member would expire.
	if p.Setting("group.consumer.session.timeout.ms") != "" {
		c.Members = [...]int{0, 1, workload.ZombieMembers, workload.ZombieMembers}[s.Pick(4)]
	}
	if s.Chance(1, 3) {
		c.Old = 1
	}
	p.Clients = append(p.Clients, c)
}
