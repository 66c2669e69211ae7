package scenario

import (
	"math"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// masks lists generated configs that would defeat others, although they are not synonyms.
var masks = map[string][]string{
	configs.InternalSegmentBytes: {
		"segment.bytes", "log.segment.bytes", "offsets.topic.segment.bytes", "transaction.state.log.segment.bytes",
		"share.coordinator.state.topic.segment.bytes", "max.message.bytes", "message.max.bytes", // a batch must fit in a segment
	},
	configs.InternalMetadataSegmentBytes: {"metadata.log.segment.bytes"},
	configs.InternalOffsetsRetention:     {"offsets.retention.minutes"},
	plan.BrokerSession:                   {"broker.heartbeat.interval.ms"}, // a shorter session would fence healthy brokers
}

// overrides reports whether a generated config could take priority over one that the caller has given. For example,
// a topic's retention.ms beats the brokers' log.retention.hours.
func overrides(generated, given string) bool {
	if slices.Contains(masks[generated], given) {
		return true
	}
	if def := configs.Topic(generated); def != nil {
		return slices.ContainsFunc(def.Synonyms, func(s configs.Synonym) bool { return s.Name == given })
	}
	return slices.Contains(configs.Alternatives(generated), given)
}

// yieldToCaller makes the settings in Options.Set take effect: it applies the defaults for topics, and removes the
// generated configs that would defeat a setting.
func yieldToCaller(p *plan.Plan, o *Options) {
	if len(o.Topics) == 0 {
		applyTopicDefaults(p, o)
	}
	removeOverriding(p, o)
}

// restoreCallersSettings repeats that at the end, because the generators of faults and features set configs, too.
func restoreCallersSettings(p *plan.Plan, o *Options) {
	for _, s := range o.Set {
		if p.Setting(s.Key) != "" {
			p.Set(s.Key, s.Value)
		}
	}
	removeOverriding(p, o)
	fitTimeouts(p, o)
}

// allowsBothProtocols reports whether the caller's settings let a group have members of both protocols.
func allowsBothProtocols(o *Options) bool {
	protocols, policy := plan.ConfigValue(o.Set, "group.coordinator.rebalance.protocols"), plan.ConfigValue(o.Set, "group.consumer.migration.policy")
	return (protocols == "" || strings.Contains(strings.ToLower(protocols), "consumer")) && (policy == "" || strings.EqualFold(policy, "bidirectional"))
}

// fitTimeouts keeps the timeouts of clients within the caller's limits. The brokers would refuse them otherwise.
func fitTimeouts(p *plan.Plan, o *Options) {
	given := plan.Plan{Settings: o.Set}
	limit := func(key string, none int64) int { return int(given.SettingOr(key, none)) }
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.GroupSessionMs > 0 {
			c.GroupSessionMs = min(max(c.GroupSessionMs, limit("group.min.session.timeout.ms", 0)), limit("group.max.session.timeout.ms", math.MaxInt32))
		}
		c.TxnTimeoutMs = min(c.TxnTimeoutMs, limit("transaction.max.timeout.ms", math.MaxInt32))
	}
}

func applyTopicDefaults(p *plan.Plan, o *Options) {
	given := plan.Plan{Brokers: p.Brokers, Nodes: p.Nodes, Settings: o.Set}
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Partitions, t.Replicas = plan.TopicDefaults(&given, t.Partitions, t.Replicas)
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		partitions, replicas := plan.TopicDefaults(&given, int32(c.Partitions), int32(c.Replicas))
		c.Partitions = int(partitions)
		if c.Replicas > int(replicas) { // an operator would add the replicas again
			c.Replicas, c.MinISR = int(replicas), min(c.MinISR, int(replicas))
		}
	}
}

func removeOverriding(p *plan.Plan, o *Options) {
	if len(o.Set) == 0 {
		return
	}
	isGenerated := func(s plan.Setting) bool { return plan.ConfigValue(o.Set, s.Key) == "" }
	defeats := func(s plan.Setting) bool {
		return isGenerated(s) && slices.ContainsFunc(o.Set, func(given plan.Setting) bool { return overrides(s.Key, given.Key) })
	}
	p.Settings = slices.DeleteFunc(p.Settings, defeats)
	if len(o.Topics) == 0 { // the caller's topics have no generated configs
		for i := range p.Topics {
			p.Topics[i].Configs = slices.DeleteFunc(p.Topics[i].Configs, defeats)
		}
	}
	// Some pairs of values are invalid together, such as a fetch wait above replica.lag.time.max.ms.
	for _, s := range slices.Clone(p.Settings) {
		settings := p.BrokerSettings()
		conflict := configs.CheckTogether(settings)
		if conflict == nil {
			return
		}
		delete(settings, s.Key)
		if isGenerated(s) && configs.CheckTogether(settings) != conflict {
			p.Settings = slices.DeleteFunc(p.Settings, func(x plan.Setting) bool { return x.Key == s.Key })
		}
	}
}
