package scenario

import (
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// drawMinority leaves the node of one role down, and as many others as the cluster tolerates.
func drawMinority(p *plan.Plan, s *engine.Stream) {
	if len(p.Clients) == 0 || p.Brokers < plan.DefaultBrokers {
		return
	}
	partitions := faultScope(p).Partitions
	roles := []faults.Target{{Node: faults.Controller}, {Node: faults.Leader, Of: partitions[s.Pick(len(partitions))]}, {Node: faults.Follower, Of: partitions[0]}}
	if slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Worker }) {
		groupLog, txnLog := coordinatorLogs(p, s)
		roles = append(roles, faults.Target{Node: faults.Leader, Of: groupLog}, faults.Target{Node: faults.Leader, Of: txnLog})
	}
	p.Minority = plan.Minority{
		Action: plan.MinorityActions[s.Pick(len(plan.MinorityActions))],
		Nodes:  []faults.Target{roles[s.Pick(len(roles))], {Node: faults.Rest}},
	}
}

// drawPartialMinority leaves one link or one class of requests down, in a plan that has no other minority. It draws only faults
// that Kafka survives. Most plans with follower reads get one, because only a lasting fault keeps a follower stale.
func drawPartialMinority(p *plan.Plan, s *engine.Stream) {
	if len(p.Clients) == 0 || p.Brokers < plan.DefaultBrokers || p.Minority.Action != "" {
		return
	}
	members := xslices.Filter(p.Clients, func(c plan.Client) bool {
		return c.Role == workload.Worker && slices.ContainsFunc(p.Clients, func(o plan.Client) bool {
			return o.Role == workload.Worker && o.Group == c.Group && o.Name != c.Name
		})
	})
	if mayGetRacks(p) && s.Chance(1, 6) {
		drawRacks(p, s)
	}
	reader := xslices.Find(p.Clients, func(c *plan.Client) bool { return c.Role == workload.Consumer && c.Rack != 0 })
	switch {
	case reader != nil && s.Chance(5, 6):
		readInEachRack(p, *reader)
		impairBroker(p, s, faults.Follower)
	case len(members) > 0 && s.Chance(1, 8):
		impairMember(p, s, members[s.Pick(len(members))].Name)
	case s.Chance(1, 25):
		impairBroker(p, s, faults.Leader)
	}
}

// mayGetRacks reports whether a plan without racks suits follower reads during the fault. Most plans that have racks already
// also have operators, which often leave too few replicas to spare one.
func mayGetRacks(p *plan.Plan) bool {
	isConsumer := func(c plan.Client) bool { return c.Role == workload.Consumer }
	unfit := func(c plan.Client) bool { return c.Role == workload.Operator || isConsumer(c) && c.Release+c.Old != 0 }
	return len(p.Nodes) == 0 && !p.Secured() && slices.ContainsFunc(p.Clients, isConsumer) && !slices.ContainsFunc(p.Clients, unfit)
}

// readInEachRack adds a consumer to each rack without one, because any broker may end up as the follower. They start after the
// other faults, which keeps them cheap.
func readInEachRack(p *plan.Plan, model plan.Client) {
	for rack := 1; slices.ContainsFunc(p.Nodes, func(n plan.Node) bool { return n.Rack == workload.RackName(rack) }); rack++ {
		if !p.Secured() && !slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Consumer && c.Rack == rack }) {
			model.Rack, model.StartMs = rack, int(p.For.Ms())
			addClient(p, model)
		}
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Consumer && c.Rack != 0 {
			c.MetadataAgeMs = min(c.MetadataAgeMs, 3000) // the run waits that long for it to leave a stale follower
			c.UntilMs = int(p.For.Ms())                  // V17 skips a consumer that still starts over
		}
	}
}

// impairBroker takes the leader or a follower of a partition.
func impairBroker(p *plan.Plan, s *engine.Stream, role string) {
	partitions := faultScope(p).Partitions
	nodes := []faults.Target{{Node: role, Of: partitions[s.Pick(len(partitions))]}}
	rest := []faults.Target{{Node: faults.Rest}}
	kinds := []plan.Minority{
		{Action: faults.Hold, Nodes: nodes, Class: plan.ReplicationClass},
		{Action: faults.Hold, Nodes: nodes, Class: plan.ReplicationClass},
		{Action: faults.Hold, Nodes: nodes, Class: plan.HeartbeatClass},
	}
	if !slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.TxnID != 0 }) {
		kinds = append(kinds, plan.Minority{Action: faults.Cut, Nodes: slices.Concat(nodes, rest), Peers: rest, OneWay: s.Chance(1, 2)})
	}
	p.Minority = kinds[s.Pick(len(kinds))]
}

func impairMember(p *plan.Plan, s *engine.Stream, name string) {
	member := []faults.Target{{Node: name}}
	kinds := []plan.Minority{
		{Action: faults.Cut, Nodes: member, Peers: []faults.Target{{Node: faults.Rest}}, OneWay: s.Chance(1, 2)},
		{Action: faults.Hold, Nodes: member, Class: plan.HeartbeatClass},
		{Action: faults.Hold, Nodes: member, Class: "join-group"},
	}
	if xslices.Find(p.Clients, func(c *plan.Client) bool { return c.Name == name }).Protocol == client.ConsumerProtocol {
		kinds = kinds[:2] // it sends no JoinGroup
	}
	p.Minority = kinds[s.Pick(len(kinds))]
}
