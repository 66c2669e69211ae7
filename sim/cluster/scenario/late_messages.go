package scenario

import (
	"slices"

	"trial/client/workload"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// messageClasses returns the classes of requests that the nodes of a plan send.
func messageClasses(p *plan.Plan) (classes []faults.MessageClass) {
	for _, c := range plan.HoldClasses {
		if p.Sends(c) {
			classes = append(classes, faults.MessageClass{Name: c.Name, Clients: c.From&plan.FromClients != 0, Brokers: c.From&plan.FromBrokers != 0, Rare: c.Rare})
		}
	}
	for _, name := range []string{plan.ReplicationClass, plan.QuorumFetchClass} {
		classes = append(classes, faults.MessageClass{Name: name, Brokers: true})
	}
	return classes
}

func addFaults(p *plan.Plan, more faults.Schedule) {
	if len(more) > 0 {
		p.Faults = append(p.Faults, more...).Sorted()
	}
}

// drawLate makes messages arrive after a change of roles.
func drawLate(p *plan.Plan, s *engine.Stream) {
	addFaults(p, faults.DrawLate(s, faultScope(p), messageClasses(p)))
}

// drawRetries makes requests arrive after their retries. Transactions of version 1 do not survive that (KIP-890), and
// their scenario has its own delays.
func drawRetries(p *plan.Plan, s *engine.Stream) {
	if p.Txn != 1 {
		addFaults(p, faults.DrawRetries(s, faultScope(p), messageClasses(p)))
	}
}

// rebalanceRequests are the classes of requests with which members of groups get their partitions.
var rebalanceRequests = [...]string{"join-group", "sync-group", "offset-fetch", "consumer-group-heartbeat"}

// drawAdminChanges makes messages arrive after a change by an administrator.
// In half of the plans with groups these are only messages of rebalances. Members request metadata often, so that they learn
// of new partitions while a message is in flight.
func (o *Options) drawAdminChanges(p *plan.Plan, s *engine.Stream) {
	if len(o.Topics) > 0 || o.NoClients {
		return
	}
	classes := messageClasses(p)
	if len(groupsOf(p)) > 0 && s.Chance(1, 2) {
		classes = slices.DeleteFunc(classes, func(c faults.MessageClass) bool { return !slices.Contains(rebalanceRequests[:], c.Name) })
	}
	late := faults.DrawAdminChanges(s, faultScope(p), classes)
	addFaults(p, late)
	if !slices.ContainsFunc(late, func(f faults.Fault) bool { return f.After.Kind == faults.PartitionsAdded }) {
		return
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Worker {
			c.MetadataAgeMs = int(s.Between(500, 1500))
		}
	}
}
