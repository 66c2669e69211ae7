package scenario

import (
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// addRequester adds a client that sends random requests of every API.
func addRequester(p *plan.Plan, s *engine.Stream) {
	if p.Mode == plan.Lossless { // it creates topics with Kafka's defaults, and writes with any acks
		return
	}
	if !p.Transacts() {
		coordinatorSettings(p, s)
	}
	if len(p.Users) > 0 && s.Chance(2, 3) {
		p.Offer("delegation.token.secret.key", "secret")
	}
	c := plan.Client{Name: "c" + strconv.Itoa(len(p.Clients)+1), Config: workload.Default(workload.Requester)}
	c.Topics, c.Partitions, c.Replicas = len(p.Topics), int(p.Topics[0].Partitions), int(p.Topics[0].Replicas)
	c.EveryMs, c.UntilMs, c.Configs = int(s.Between(10, 100)), int(p.For.Ms()), 1
	c.RequestMs, c.MetadataAgeMs = int(s.Between(1500, 3000)), int(s.Between(500, 5000))
	if p.Txn < 2 || s.Chance(1, 3) {
		c.Old = 1
	}
	p.Clients = append(p.Clients, c)
}
