package spec

import (
	"strings"

	"trial/internal/file/input"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/service/rounds"
)

// Plan returns the cluster of a seed. It has no faults: the run injects them.
func (s *Spec) Plan(seed uint64) (plan.Plan, error) {
	p, _, err := s.buildCluster(seed)
	return p, err
}

// Differences returns where the cluster differs from Kafka's defaults, although the trial has not asked for that.
func (s *Spec) Differences() rounds.Differences {
	_, list, _ := s.buildCluster(1) // the spec was checked with this seed
	return list
}

// SettingNotes says which configs of the trial don't take effect as they do in Kafka.
func (s *Spec) SettingNotes() []string {
	p, _, _ := s.buildCluster(1) // the spec was checked with this seed
	notes := plan.SettingNotes(&p)
	for _, g := range s.Groups {
		for _, c := range SortedSettings(g.Configs) {
			if note := plan.SettingNote(&p, c); note != "" {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

func (s *Spec) buildCluster(seed uint64) (plan.Plan, rounds.Differences, error) {
	c := rounds.Cluster{Production: true, Release: s.Release}
	c.Options = scenario.Options{Scenario: "calm", Mode: plan.Unbounded, Brokers: int32(s.Brokers), Set: SortedSettings(s.Configs)}
	for _, t := range s.Topics {
		c.Topics = append(c.Topics, plan.Topic{Name: t.Name, Partitions: int32(t.Partitions), Replicas: int32(t.Replicas), Configs: SortedSettings(t.Configs)})
	}
	if len(c.Topics) == 0 {
		c.Topics = []plan.Topic{{Name: "unused", Partitions: 1, Replicas: 1}} // a plan must have one
	}
	isValid := false
	c.Complete = func(p *plan.Plan) error {
		isValid = true
		return s.complete(p)
	}
	p, differences, err := c.Build(seed)
	if !isValid {
		err = input.Errorf("the cluster is not valid: %w", err)
	}
	return p, differences, err
}

func (s *Spec) complete(p *plan.Plan) error {
	err := s.putOnEngine(p)
	if err != nil {
		return err
	}
	return s.prepareGroups(p)
}

// Group has the configs that the brokers store for a group, such as share.delivery.count.limit.
type Group struct {
	Place
	Name    string
	Configs map[string]string
}

// deadLetterPrefix is the default of errors.deadletterqueue.topic.name.prefix.
const deadLetterPrefix = "dlq."

// prepareGroups checks the configs of the groups, and gives the plan what share groups need.
func (s *Spec) prepareGroups(p *plan.Plan) error {
	if s.LoadedEngine == nil || s.LoadedEngine.Since(4, 2) {
		p.ServeShareGroups()
	}
	prefix := deadLetterPrefix
	if own, set := s.Configs["errors.deadletterqueue.topic.name.prefix"]; set {
		prefix = own
	}
	for _, g := range s.Groups {
		if err := p.CheckGroupConfigs(SortedSettings(g.Configs)); err != nil {
			return g.Errorf("group %s: %v", g.Name, err)
		}
		topic := g.Configs[plan.DeadLetterTopic]
		if topic != "" && !strings.HasPrefix(topic, prefix) {
			return g.Errorf("group %s: brokers write dead letters only to topics that begin with %q; write %s%s", g.Name, prefix, prefix, topic)
		}
		p.AllowDeadLetters(topic)
	}
	for _, x := range s.Promises { // a service may set the config of its group itself
		if strings.HasPrefix(x.DeadLetter, prefix) && (s.LoadedEngine == nil || s.LoadedEngine.Since(4, 4)) {
			p.AllowDeadLetters(x.DeadLetter)
		}
	}
	return nil
}
