package plan

import (
	"slices"
	"strconv"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

// The configs with which brokers write dead letters for a share group (KIP-1191): one of the group, and one of the topic.
const (
	DeadLetterTopic  = "errors.deadletterqueue.topic.name"
	TakesDeadLetters = "errors.deadletterqueue.group.enable"
)

// CheckGroupConfigs returns the error that the brokers of the plan have for configs of a group. An empty value means the
// default.
func (p *Plan) CheckGroupConfigs(set []Setting) error {
	own, brokers := map[string]string{}, map[string]string{}
	for _, s := range set {
		if s.Value != "" || configs.Group(s.Key) == nil {
			own[s.Key] = s.Value
		}
	}
	for _, s := range p.Settings {
		brokers[s.Key] = s.Value
	}
	return configs.CheckGroup(own, configs.Lookup{Image: image.Empty(), Node: -1, Static: brokers})
}

// ServeShareGroups prepares a plan for share groups and streams groups that users bring. The topic of the share
// coordinators gets three partitions, and as many replicas as possible. Settings of the plan have priority.
func (p *Plan) ServeShareGroups() {
	const topic = "share.coordinator.state.topic."
	replicas := min(3, len(p.Hosts()))
	for _, s := range []Setting{
		{topic + "num.partitions", "3"}, {topic + "replication.factor", strconv.Itoa(replicas)}, {topic + "min.isr", strconv.Itoa(max(replicas-1, 1))},
	} {
		if p.Setting(s.Key) == "" && p.Kafka != kafka.Release43 {
			p.Set(s.Key, s.Value)
		}
	}
}

// AllowDeadLetters lets brokers write the dead letters of share groups to a topic of the plan, unless the topic has this
// config already.
func (p *Plan) AllowDeadLetters(topic string) {
	i := slices.IndexFunc(p.Topics, func(t Topic) bool { return t.Name == topic })
	if i >= 0 && ConfigValue(p.Topics[i].Configs, TakesDeadLetters) == "" {
		p.Topics[i].Configs = SetConfig(slices.Clone(p.Topics[i].Configs), TakesDeadLetters, "true")
	}
}
