package rounds

import (
	"maps"
	"slices"
	"strconv"

	"trial/internal/data/xslices"
	"trial/net/simnet"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// Cluster describes the brokers beside which services run. What it does not name has Kafka's default, except that the internal topics
// have three partitions: 100 would make each run several times slower.
type Cluster struct {
	// Options have the brokers, the topics, the user's configs, and the scenario of the random faults.
	scenario.Options
	// Production selects what a cluster of three brokers on Linux usually has, so that no service is blamed for records in a topic with
	// one replica. Otherwise min.insync.replicas is Kafka's 1.
	Production bool
	// Release is the release of Kafka that Trial's brokers follow in such a cluster, or "".
	Release string
	// Random lets the seed choose the settings that the user does not name, but none that weakens a guarantee of Kafka.
	Random bool
	// Defaults replace those of Kafka, unless the user names them.
	Defaults map[string]string
	// Complete adds the engine, the groups, and whatever else only the caller knows.
	Complete func(*plan.Plan) error
}

// Build returns the plan of a seed, and where it differs from Kafka's defaults although the user has not asked for that.
func (c Cluster) Build(seed uint64) (plan.Plan, Differences, error) {
	c.NoClients = true
	p, err := scenario.Draw(seed, c.Options)
	if err != nil {
		return p, nil, err
	}
	c.removeDrawn(&p)
	for key, value := range c.Usual() { // a plan sorts its settings
		p.Offer(key, value)
	}
	if c.Production { // Draw hasn't seen its release
		if err := p.Validate(); err != nil {
			return p, nil, err
		}
	}
	given := p.Clone() // what Complete adds isn't the user's either
	err = c.Complete(&p)
	differences := slices.DeleteFunc(DifferencesOf(&p), func(d Difference) bool { return given.IsPinned(d.Topic, d.Key) })
	if c.Random { // other runs use Linux's; see UseLinuxTimeouts
		differences = append(differences, Difference{Key: "TCP timeout", Value: p.Net.TCPTimeout.String()})
	}
	return p, differences, err
}

// removeDrawn resets randomly chosen configs to Kafka's defaults. With Random, it resets only those that change a guarantee.
func (c Cluster) removeDrawn(p *plan.Plan) {
	if c.Production {
		p.Nodes, p.Faults, p.Kafka, p.Net.TCPTimeout = nil, nil, c.Release, simnet.DefaultLimits().UserTimeout
	}
	p.Withdraw(xslices.Filter(p.Drawn, func(key string) bool { return !c.Random || plan.ChangesGuarantees(key) })...)
	if p.Drawn.Has(plan.TxnFeature) {
		p.Txn = 2
	}
	p.ELR = p.ELR || p.Drawn.Has(plan.ELRFeature)
	if c.Random {
		return
	}
	for i := range p.Nodes {
		p.Nodes[i].Rack = ""
	}
	for i := range p.Topics {
		p.Topics[i].Withdraw(p.Topics[i].Drawn...)
	}
}

// Usual returns the configs that each plan of the cluster has, unless the user names them.
func (c Cluster) Usual() map[string]string {
	usual := map[string]string{"offsets.topic.num.partitions": "3", "transaction.state.log.num.partitions": "3"}
	replicas := strconv.Itoa(int(min(3, c.Brokers)))
	inSync := replicas
	if c.Production {
		inSync = strconv.Itoa(int(max(min(3, c.Brokers)-1, 1)))
		usual["default.replication.factor"], usual[plan.MinISR] = replicas, inSync
	}
	if c.Production || c.Brokers < 3 {
		usual["offsets.topic.replication.factor"], usual["transaction.state.log.replication.factor"] = replicas, replicas
		usual["transaction.state.log.min.isr"] = inSync
	}
	maps.Copy(usual, c.Defaults)
	return usual
}
