package invariant

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"trial/checks"
	"trial/engine/kafka/view"
)

// configKey identifies a dynamic config: of a topic, of a broker, or of all brokers.
type configKey struct {
	topic          bool
	resource, name string
}

// configVersion is the value of a config from a metadata offset on.
type configVersion struct {
	offset  int64
	value   string
	removed bool
}

// dynamicConfigs are all committed values of the dynamic configs, in the order of the metadata log.
type dynamicConfigs map[configKey][]configVersion

func (d dynamicConfigs) set(k configKey, v configVersion) {
	list := d[k]
	i, found := slices.BinarySearchFunc(list, v.offset, func(x configVersion, o int64) int { return cmp.Compare(x.offset, o) })
	if found {
		list[i] = v
	} else {
		d[k] = slices.Insert(list, i, v)
	}
}

// at returns the value of a config for a node that has applied the metadata below an offset.
func (d dynamicConfigs) at(k configKey, end int64) (value string, set bool) {
	list := d[k]
	for i := len(list) - 1; i >= 0; i-- {
		if list[i].offset < end {
			return list[i].value, !list[i].removed
		}
	}
	return "", false
}

func (c *Checker) onConfigSet(f *view.ConfigSet) {
	if c.resolved.valid = false; !slices.Contains(c.configNames, f.Name) {
		c.configNames = append(c.configNames, f.Name)
	}
	c.configs.set(configKey{f.Topic, f.Resource, f.Name}, configVersion{f.Offset, f.Value, f.Removed})
}

// onTopicRemoved removes the configs of a deleted topic: a new topic of the same name starts without.
func (c *Checker) onTopicRemoved(topic string, offset int64) {
	c.resolved.valid = false
	for k := range c.configs { // unordered: each key is independent
		if _, set := c.configs.at(k, offset+1); set && k.topic && k.resource == topic {
			c.configs.set(k, configVersion{offset: offset, removed: true})
		}
	}
}

func (c *Checker) onStaticConfigs(n int, f *view.StaticConfigs) {
	static := make(map[string]string, len(f.Configs))
	for _, s := range f.Configs {
		static[s.Name] = s.Value
	}
	c.nodes[n].static, c.resolved.valid = static, false
}

// inherited describes a topic config: the broker configs from which a topic inherits it, in order of
// priority (ServerTopicConfigSynonyms), and the default.
type inherited struct {
	name    string
	from    []brokerConfig
	missing int64
}

type brokerConfig struct {
	name string
	unit int64 // milliseconds of its unit; 1 for other values
}

// topicConfigs are the configs of view.TopicConfigNames, in the same order.
var topicConfigs = [len(view.TopicConfigNames)]inherited{
	{"cleanup.policy", []brokerConfig{{"log.cleanup.policy", 1}}, policyDelete},
	{"segment.bytes", []brokerConfig{{"log.segment.bytes", 1}}, 1 << 30},
	{"segment.ms", []brokerConfig{{"log.roll.ms", 1}, {"log.roll.hours", hourMs}}, 168 * hourMs},
	{"segment.jitter.ms", []brokerConfig{{"log.roll.jitter.ms", 1}, {"log.roll.jitter.hours", hourMs}}, 0},
	{"segment.index.bytes", []brokerConfig{{"log.index.size.max.bytes", 1}}, 10 << 20},
	{"index.interval.bytes", []brokerConfig{{"log.index.interval.bytes", 1}}, 4096},
	{"preallocate", []brokerConfig{{"log.preallocate", 1}}, 0},
	{"max.message.bytes", []brokerConfig{{"message.max.bytes", 1}}, 1<<20 + 12},
	{"flush.messages", []brokerConfig{{"log.flush.interval.messages", 1}}, math.MaxInt64},
	{"flush.ms", []brokerConfig{{"log.flush.interval.ms", 1}, {"log.flush.scheduler.interval.ms", 1}}, math.MaxInt64},
	{"retention.ms", []brokerConfig{{"log.retention.ms", 1}, {"log.retention.minutes", 60_000}, {"log.retention.hours", hourMs}}, 168 * hourMs},
	{"retention.bytes", []brokerConfig{{"log.retention.bytes", 1}}, -1},
	{"file.delete.delay.ms", []brokerConfig{{"log.segment.delete.delay.ms", 1}}, 60_000},
	{"delete.retention.ms", []brokerConfig{{"log.cleaner.delete.retention.ms", 1}}, 24 * hourMs},
	{"min.compaction.lag.ms", []brokerConfig{{"log.cleaner.min.compaction.lag.ms", 1}}, 0},
	{"max.compaction.lag.ms", []brokerConfig{{"log.cleaner.max.compaction.lag.ms", 1}}, math.MaxInt64},
	{"message.timestamp.type", []brokerConfig{{"log.message.timestamp.type", 1}}, 0},
	{"message.timestamp.before.max.ms", []brokerConfig{{"log.message.timestamp.before.max.ms", 1}}, math.MaxInt64},
	{"message.timestamp.after.max.ms", []brokerConfig{{"log.message.timestamp.after.max.ms", 1}}, hourMs},
	{"min.insync.replicas", []brokerConfig{{"min.insync.replicas", 1}}, 1},
	{"unclean.leader.election.enable", []brokerConfig{{"unclean.leader.election.enable", 1}}, 0},
}

// internalSegmentBytes has priority over segment.bytes.
var internalSegmentBytes = inherited{"internal.segment.bytes", []brokerConfig{{"internal.segment.bytes", 1}}, 0}

const (
	hourMs        = 3600_000
	policyDelete  = 1
	policyCompact = 2
)

// effective returns the value of a topic config on a node that has applied the metadata below an offset.
// The config of the topic has priority over the dynamic configs of the broker, then of all brokers, and
// then over its static ones (KafkaConfig, DynamicBrokerConfig). known is false for a value that is not
// valid.
func (c *Checker) effective(n int, topic string, end int64, d *inherited) (value int64, known bool) {
	if slices.Contains(c.configNames, d.name) { // most are never set, and this is quicker than the map
		if v, set := c.configs.at(configKey{true, topic, d.name}, end); set {
			return parseConfig(v, 1)
		}
	}
	for level := range 3 {
		for _, b := range d.from {
			if level < 2 && !slices.Contains(c.configNames, b.name) {
				continue
			}
			var v string
			var set bool
			switch level {
			case 0:
				v, set = c.configs.at(configKey{false, itoa(int64(c.id(n))), b.name}, end)
			case 1:
				v, set = c.configs.at(configKey{false, "", b.name}, end)
			default:
				v, set = c.nodes[n].static[b.name]
			}
			if set {
				value, known = parseConfig(v, b.unit)
				if d.name == "retention.ms" {
					value = max(value, -1)
				}
				return value, known
			}
		}
	}
	return d.missing, true
}

// parseConfig returns a value as view.TopicValues has it.
func parseConfig(v string, unit int64) (int64, bool) {
	switch v = strings.TrimSpace(v); strings.ToLower(v) {
	case "true", "logappendtime", "delete":
		return 1, true
	case "false", "createtime", "":
		return 0, true
	case "compact":
		return policyCompact, true
	}
	if strings.Contains(v, ",") {
		sum := int64(0)
		for policy := range strings.SplitSeq(v, ",") {
			one, _ := parseConfig(policy, 1)
			sum |= one
		}
		return sum, true
	}
	n, err := strconv.ParseInt(v, 10, 64)
	if n > 0 && n > math.MaxInt64/unit {
		return n, false
	}
	return n * unit, err == nil
}

// resolvedConfigs are the results of effective for all topicConfigs.
type resolvedConfigs struct {
	valid bool // no config has changed since
	node  int
	topic string
	end   int64

	values               view.TopicValues
	known                [len(view.TopicValues{})]bool
	internalSegmentBytes int64
}

// resolveConfigs returns the effective configs of a topic. It caches the last result, because a starting broker
// reports the partitions of one topic consecutively.
func (c *Checker) resolveConfigs(n int, topic string, end int64) *resolvedConfigs {
	r := &c.resolved
	if r.valid && r.node == n && r.topic == topic && r.end == end {
		return r
	}
	*r = resolvedConfigs{valid: true, node: n, topic: topic, end: end}
	for i := range topicConfigs {
		r.values[i], r.known[i] = c.effective(n, topic, end, &topicConfigs[i])
	}
	r.internalSegmentBytes, _ = c.effective(n, topic, end, &internalSegmentBytes)
	return r
}

// onConfigsUsed checks W24: a broker runs its replicas with the configs that result from the metadata that it
// has applied.
func (c *Checker) onConfigsUsed(n int, f *view.TopicConfigsUsed) {
	if c.nodes[n].static == nil {
		return
	}
	c.r.w24.Evaluated++
	r := c.resolveConfigs(n, f.Topic, f.Offset)
	want := r.values
	for i := range topicConfigs {
		if !r.known[i] {
			want[i] = f.Values[i]
		}
	}
	if r.internalSegmentBytes > 0 {
		want[1] = r.internalSegmentBytes
	}
	if want[0]&policyCompact != 0 { // the active segment is not compacted (LogConfig.maxSegmentMs)
		want[2] = min(want[2], want[15])
	}
	want[9] = max(want[9], 1)
	for i := range want {
		if want[i] != f.Values[i] {
			c.r.w24.Fail(-1, c.now, nil, "n%d uses %s=%d for %s-%d, but the metadata below offset %d, which it has applied, and its static configs result in %d",
				c.id(n), checks.Words(view.TopicConfigNames[i]), f.Values[i], f.Topic, f.Partition, f.Offset, want[i])
			return
		}
	}
}

// ChangeTopic applies a change to what the partitions of a topic have copied from the config of the checkers.
func (c *Checker) ChangeTopic(name string, change func(*checks.Topic)) {
	for _, p := range c.parts {
		if p.topic.Name == name {
			change(&p.topic)
		}
	}
}
