package spec

import (
	"slices"
	"strconv"
	"strings"

	"trial/internal/input"
	"trial/net/simnet"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// Plan returns the cluster of a seed. It has no faults: the run injects them.
//
// The brokers have Kafka's defaults, except for what a cluster of three brokers usually has, so that no service is blamed for
// records in a topic with one replica. The internal topics have three partitions, because 100 would make each run much slower.
func (s *Spec) Plan(seed uint64) (cluster.Plan, error) {
	replicas := strconv.Itoa(min(3, s.Brokers))
	inSync := strconv.Itoa(max(min(3, s.Brokers)-1, 1))
	configs := map[string]string{
		"default.replication.factor": replicas, plan.MinISR: inSync,
		"offsets.topic.num.partitions": "3", "offsets.topic.replication.factor": replicas,
		"transaction.state.log.num.partitions": "3", "transaction.state.log.replication.factor": replicas, "transaction.state.log.min.isr": inSync,
	}
	for key, value := range s.Configs {
		configs[key] = value
	}
	var topics []cluster.Topic
	for _, t := range s.Topics {
		topics = append(topics, cluster.Topic{Name: t.Name, Partitions: int32(t.Partitions), Replicas: int32(t.Replicas), Configs: SortedSettings(t.Configs)})
	}
	if len(topics) == 0 {
		topics = []cluster.Topic{{Name: "unused", Partitions: 1, Replicas: 1}} // a plan must have one
	}
	p, err := cluster.Draw(seed, cluster.Options{Scenario: "calm", Mode: cluster.Unbounded, Brokers: int32(s.Brokers), NoClients: true})
	if err != nil {
		return p, err
	}
	p.Settings, p.Topics, p.Nodes, p.Faults, p.ELR, p.Txn = nil, slices.Clone(topics), nil, nil, true, 2
	p.Kafka = s.Release
	p.Net.TCPTimeout = simnet.DefaultLimits().UserTimeout // plans draw a few seconds, which no Linux has
	if err := cluster.Override(&p, cluster.Options{Set: SortedSettings(configs)}); err != nil {
		return p, input.Errorf("the cluster is not valid: %w", err)
	}
	for i, t := range s.Topics {
		for _, c := range SortedSettings(t.Configs) { // they have priority
			p.Topics[i].Configs = plan.SetConfig(p.Topics[i].Configs, c.Key, c.Value)
		}
	}
	if err := s.putOnEngine(&p); err != nil {
		return p, err
	}
	return p, s.prepareGroups(&p)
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
func (s *Spec) prepareGroups(p *cluster.Plan) error {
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
