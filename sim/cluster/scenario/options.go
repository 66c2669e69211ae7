package scenario

import (
	"cmp"
	"fmt"

	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster/plan"
)

// Options are fixed parts of a plan. The seed determines the rest.
type Options struct {
	Scenario string
	Mode     plan.Mode
	For      clock.Duration
	Brokers  int32  // 0: three, and more in some plans that move partitions
	Acks     string // acks of all producers: "", "0", "1" or "all"
	Set      []plan.Setting
	Mutant   string
	// Topics replace the generated topics. Their configs have priority over Set.
	Topics []plan.Topic
	// NoClients omits the generated clients. It is for a Stage whose caller starts its own clients.
	NoClients bool
	// AddFaults is an optional hook that adds faults to the generated plan. simtest uses it to add faults for services.
	AddFaults func(*plan.Plan)
	// Engine, if not nil, runs the brokers. A generated plan has only what it can run.
	Engine *plan.Engine

	steady bool // groups keep their members and their commit interval, see drawAbsences
}

// fixTopics replaces the generated topics by those of the caller, if there are any.
func fixTopics(p *plan.Plan, topics []plan.Topic) {
	if len(topics) > 0 {
		p.Topics = plan.Plan{Topics: topics}.Clone().Topics
	}
}

// fixTopicConfigs restores the configs of the caller's topics, which have priority over Set.
func fixTopicConfigs(p *plan.Plan, topics []plan.Topic) {
	for i, t := range topics {
		for _, c := range t.Configs {
			p.Topics[i].Set(c.Key, c.Value)
		}
	}
}

// GenericMode returns the mode of a seed in a seed search: one half of the seeds has mode budget,
// the other half unbounded.
func GenericMode(seed uint64) plan.Mode {
	if seed%2 == 1 {
		return plan.Budget
	}
	return plan.Unbounded
}

// Override applies the options Mode, For, Set, Acks, Mutant and Engine to an existing plan, as Draw does.
// It rejects the other options, because they only affect how a plan is generated.
func Override(p *plan.Plan, o Options) error {
	if o.Scenario != "" || o.Brokers != 0 || len(o.Topics) > 0 || o.NoClients || o.AddFaults != nil {
		return fmt.Errorf("scenario, brokers, topics and clients of an existing plan cannot be changed by options; edit the plan")
	}
	p.Mode, p.For, p.Mutant = cmp.Or(o.Mode, p.Mode), cmp.Or(o.For, p.For), cmp.Or(o.Mutant, p.Mutant)
	if o.Engine != nil {
		p.SetEngine(o.Engine)
	}
	if err := override(p, o); err != nil {
		return err
	}
	return p.Validate()
}

// override applies Set and Acks.
func override(p *plan.Plan, o Options) error {
	if p.Engine.IsEnsemble() {
		return overrideEnsemble(p, o)
	}
	if err := pin(p, o.Set); err != nil {
		return err
	}
	if len(o.Set) > 0 && len(p.Drawn) > 0 { // the clients of a written plan are the user's
		yieldToUser(p)
	}
	acks := map[string]int{"0": 0, "1": 1, "all": -1, "-1": -1}
	if o.Acks == "" {
		return nil
	}
	a, ok := acks[o.Acks]
	if !ok {
		return fmt.Errorf("acks %q is none of 0, 1, all", o.Acks)
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Producer {
			c.Acks = a
			if a != -1 {
				c.Idempotent = 0
			}
		}
	}
	return nil
}
