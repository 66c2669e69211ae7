package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka"
	"trial/faults"
	"trial/internal/kafka/wire"
	"trial/internal/mutant"
	"trial/sim/climate"
)

// Limits of a plan. They prevent endless runs that are caused by a typing error.
const (
	MaxFor     = 24 * clock.Hour
	MaxBrokers = 50

	maxPartitions = 10_000 // of a topic
)

// CheckSize checks the values that determine how long it takes to generate and run the plan.
func (p *Plan) CheckSize() error {
	switch {
	case p.For <= 0 || p.For > MaxFor:
		return fmt.Errorf("for %v: the fault phase must last more than 0s and at most %dh", p.For, MaxFor/clock.Hour)
	case p.Brokers < 1 || p.Brokers > MaxBrokers:
		return fmt.Errorf("brokers %d: a cluster has 1 to %d", p.Brokers, MaxBrokers)
	}
	return p.checkTotals()
}

// Validate returns an error for the first invalid value of the plan. The error names valid values.
func (p *Plan) Validate() error {
	if err := p.CheckSize(); err != nil {
		return err
	}
	switch {
	case p.Engine.IsEnsemble():
		return p.validateEnsemble()
	case p.hasRole(workload.ZNodes):
		return fmt.Errorf("clients with the role znodes need ZooKeeper alone as the engine, as in: engine zookeeper:3.9.2")
	case len(p.Topics) == 0:
		return fmt.Errorf("the plan has no topic; add a line such as: topic t partitions=3 replicas=3")
	case len(p.Clients) > MaxClients:
		return fmt.Errorf("%d clients; at most %d", len(p.Clients), MaxClients)
	}
	checks := []func() error{ // each may rely on those before it
		func() error { return mutant.Check(p.Mutant) },
		p.validateRelease,
		p.Start.validate, p.validateNodes, p.validateTopics, p.validateNames, p.validateClients, p.validateAccess,
		func() error { return climate.Check(&p.Net, &p.Disk) },
		p.validateSettings, p.validateUpdates, p.CheckActions,
		func() error { return faults.CheckFiles(p.Faults, FileKindNames()) },
		func() error { return faults.CheckTimers(p.Faults, TimerClassNames()) },
		p.validateClasses, p.validateCalls, p.validateRefusals, p.validateMinority, p.validateEngine,
	}
	for _, check := range checks {
		if err := check(); err != nil {
			return err
		}
	}
	return CheckNodes(p, p.Faults)
}

func (p *Plan) validateTopics() error {
	names, brokers := map[string]string{}, p.BrokerSettings()
	for _, t := range p.Topics {
		key := strings.ReplaceAll(t.Name, ".", "_")
		switch other, taken := names[key]; {
		case taken && other == t.Name:
			return fmt.Errorf("topic %s is defined twice", t.Name)
		case taken:
			return fmt.Errorf("topic %s collides with %s: Kafka does not tell . from _ in names; choose another name", t.Name, other)
		case t.Partitions < 1 || t.Partitions > maxPartitions:
			return t.CheckPartitions()
		case t.Replicas < 1 || int(t.Replicas) > len(p.Hosts()):
			return fmt.Errorf("topic %s: replicas=%d; with %d brokers 1 to %d are possible", t.Name, t.Replicas, len(p.Hosts()), len(p.Hosts()))
		}
		if err := validTopicName(t.Name); err != nil {
			return err
		}
		if err := cmp.Or(checkTopicConfigs(p.checkedConfigs(t.Configs), brokers), p.checkAssignment(t.Assignment, t.Replicas)); err != nil {
			return fmt.Errorf("topic %s: %w", t.Name, err)
		}
		names[key] = t.Name
	}
	return nil
}

// validTopicName applies Kafka's rule for topic names (org.apache.kafka.common.internals.Topic).
func validTopicName(name string) error {
	if wire.InvalidTopicName(name) != "" {
		return fmt.Errorf("topic %q: a name is 1 to 249 of the characters a-z A-Z 0-9 . _ -, and not . or .. alone", name)
	}
	if name == "__cluster_metadata" {
		return fmt.Errorf("topic %s is internal to Kafka; choose another name", name)
	}
	return nil
}

func (p *Plan) validateClients() error {
	names := append(LogNames(p), SetupName, DumpName)
	for _, c := range p.Clients {
		if slices.Contains(names, c.Name) {
			return fmt.Errorf("client %s: the name is in use; choose another one", c.Name)
		}
		names = append(names, c.Name)
		if err := c.validate(p.Topics); err != nil {
			return fmt.Errorf("client %s: %w", c.Name, err)
		}
		if err := c.validateThen(); err != nil {
			return fmt.Errorf("client %s: %s %s: %w", c.Name, thenWord, c.Then, err)
		}
		if err := p.CheckAdminChanges(&c); err != nil {
			return fmt.Errorf("client %s: %w", c.Name, err)
		}
	}
	return nil
}

func (c *Client) validate(topics []Topic) error {
	if err := c.Validate(); err != nil || c.Role == workload.ZNodes {
		return err
	}
	own := len(topics) // clients number the topics, so they can leave out only the last ones
	for own > 1 && topics[own-1].IsInternal() {
		own--
	}
	if c.Topics < own || c.Topics > len(topics) || c.Partitions != int(topics[0].Partitions) {
		return fmt.Errorf("topics=%d partitions=%d; write topics=%d partitions=%d, the number of topics and the partitions of the first one", c.Topics, c.Partitions, own, topics[0].Partitions)
	}
	return nil
}

func (p *Plan) validateRelease() error {
	if p.Kafka == kafka.Release43 && p.Shares() {
		return fmt.Errorf("kafka %s: clients of share groups need the line kafka %s, or none", p.Kafka, kafka.Release44)
	}
	return checkRelease(p.Kafka)
}

func checkRelease(v string) error {
	if v != "" && v != kafka.Release43 && v != kafka.Release44 {
		return fmt.Errorf("kafka %s: must be %s or %s; other releases need an engine, such as kafka:3.9.0", v, kafka.Release43, kafka.Release44)
	}
	return nil
}
