package scenario

import (
	"strconv"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// pipelines adds a second group that reads the output of the first one. Other clients transfer
// amounts between accounts in transactions.
func pipelines(p *plan.Plan, s *engine.Stream) {
	transactions(p, s)
	next := plan.Plan{Topics: p.Topics}.Clone().Topics[1]
	next.Name, next.Partitions = "v", int32(s.Between(1, 3))
	p.Topics = append(p.Topics, next)
	noRetention(p) // the sum of all accounts is constant only if no record is deleted
	var c plan.Client
	for i := range p.Clients {
		p.Clients[i].Topics = len(p.Topics)
		switch p.Clients[i].Role {
		case workload.Worker:
			p.Clients[i].Input = 1
			c = p.Clients[i]
		case workload.Transactor:
			p.Clients[i].Accounts = int(s.Between(2, 20))
		}
	}
	c.Promise, c.TxnTimeoutMs = workload.ExactlyOnce, max(c.TxnTimeoutMs, 2000)
	for i := range int(s.Between(1, 2)) {
		c.Name = "c" + strconv.Itoa(len(p.Clients)+1)
		c.Input, c.Output, c.Group, c.TxnID = 2, 2, 3, 20+i
		p.Clients = append(p.Clients, c)
	}
}

// noRetention removes the drawn retention configs of all topics.
func noRetention(p *plan.Plan) {
	for i := range p.Topics {
		p.Topics[i].Withdraw("retention.ms", "retention.bytes")
	}
}
