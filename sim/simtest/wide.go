package simtest

import (
	"cmp"
	"slices"

	"trial/internal/service"
	"trial/sim/cluster/plan"
)

// allowWide says which numbers the test has left open. Its own faults and a changed plan are meant for the usual cluster.
// Only a process of its own keeps a run that relies on these numbers from failing the test.
func (x *executor) allowWide(s *service.Setting, calm *ran) {
	c := x.cfg
	if x.procs == nil || c.Plan != nil || c.RandomConfigs || calm.script.count > 0 {
		return
	}
	s.MayAddBrokers = c.openBrokers
	s.MayAddPartitions = c.Set["num.partitions"] == "" && !slices.ContainsFunc(c.Topics, func(t Topic) bool { return t.Partitions > 0 })
}

// shapedPlan returns the plan with the brokers and partitions that the round of the attempt names.
func (a attempt) shapedPlan() plan.Plan {
	p := a.plan
	p.Topics = slices.Clone(p.Topics)
	for _, f := range a.round {
		p.Brokers = max(p.Brokers, int32(service.BrokersOf(f)))
		for i, t := range p.Topics {
			p.Topics[i].Partitions = cmp.Or(int32(service.PartitionsOf(f)), t.Partitions)
		}
	}
	return p
}
