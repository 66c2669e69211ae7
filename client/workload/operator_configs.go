package workload

import (
	"fmt"
	"math"
	"strconv"

	"trial/client"
)

// changedConfig is a config that an operator with Configs changes. Its value is one of words, or else a
// number.
type changedConfig struct {
	topic, broker string // its names for a topic and for brokers; empty: only the other level has it
	from, to      int64
	words         []string
	// kept: it is not removed from topics. They would then guarantee less, or reject the records of a plan.
	kept bool
}

// The shortest retention that an operator with Configs sets.
const (
	LeastRetentionMs    = 3000
	LeastRetentionBytes = 5000
)

// LeastMaxCompactionLagMs is the smallest max.compaction.lag.ms for a topic in a plan whose operator changes configs. The operator
// may raise log.cleaner.min.compaction.lag.ms to this value before the topic exists, and CreateTopics fails with INVALID_CONFIG if
// the maximum is below the minimum.
const LeastMaxCompactionLagMs = 500

// changedConfigs are the dynamic configs that affect this engine. Their ranges keep a cluster usable: a fetch
// response has data of one segment only, so followers would fall behind with very small segments. Missing is
// producer.id.expiration.ms, which checkers assume to be constant.
var changedConfigs = []changedConfig{
	{topic: "compression.type", broker: "compression.type", words: []string{"producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"}},
	{topic: "compression.gzip.level", broker: "compression.gzip.level", from: 1, to: 9},
	{topic: "compression.lz4.level", broker: "compression.lz4.level", from: 1, to: 17},
	{topic: "compression.zstd.level", broker: "compression.zstd.level", from: -5, to: 9},
	{topic: "delete.retention.ms", broker: "log.cleaner.delete.retention.ms", from: 0, to: 20_000},
	{topic: "file.delete.delay.ms", broker: "log.segment.delete.delay.ms", from: 0, to: 5000},
	{topic: "flush.messages", broker: "log.flush.interval.messages", from: 5, to: math.MaxInt64},
	{topic: "flush.ms", broker: "log.flush.interval.ms", from: 100, to: math.MaxInt64},
	{topic: "index.interval.bytes", broker: "log.index.interval.bytes", from: 0, to: 8192},
	{topic: "internal.segment.bytes", from: 65_536, to: 1 << 20},
	{topic: "max.compaction.lag.ms", broker: "log.cleaner.max.compaction.lag.ms", from: 5000, to: math.MaxInt64},
	{topic: "message.timestamp.after.max.ms", from: math.MaxInt64 - 10, to: math.MaxInt64, kept: true},
	{topic: "message.timestamp.before.max.ms", broker: "log.message.timestamp.before.max.ms", from: math.MaxInt64 - 10, to: math.MaxInt64},
	{topic: "message.timestamp.type", broker: "log.message.timestamp.type", words: []string{"CreateTime", "LogAppendTime"}},
	{topic: "min.cleanable.dirty.ratio", broker: "log.cleaner.min.cleanable.ratio", words: []string{"0", "0.01", "0.5", "1"}},
	{topic: "min.compaction.lag.ms", broker: "log.cleaner.min.compaction.lag.ms", from: 0, to: LeastMaxCompactionLagMs},
	{topic: "preallocate", broker: "log.preallocate", words: []string{"true", "false"}},
	{topic: "retention.bytes", broker: "log.retention.bytes", from: LeastRetentionBytes, to: 1 << 20},
	{topic: "retention.ms", broker: "log.retention.ms", from: LeastRetentionMs, to: 60_000},
	{topic: "segment.bytes", broker: "log.segment.bytes", from: 1 << 20, to: math.MaxInt32},
	{topic: "segment.index.bytes", broker: "log.index.size.max.bytes", from: 1000, to: 10 << 20},
	{topic: "segment.jitter.ms", broker: "log.roll.jitter.ms", from: 0, to: 5000},
	{topic: "segment.ms", broker: "log.roll.ms", from: 2000, to: 20_000},
	{broker: "log.cleaner.backoff.ms", from: 50, to: 15_000},
	{broker: "log.cleaner.io.buffer.size", from: 1000, to: 1 << 20},
	{broker: "log.cleaner.io.max.bytes.per.second", words: []string{"100000", "1.7976931348623157E308"}},
	{broker: "log.cleaner.threads", from: 1, to: 2},
	{broker: "num.replica.fetchers", from: 1, to: 2},
	{broker: "group.consumer.assignment.interval.ms", from: 0, to: 1000},
	{broker: "max.connections", from: 1000, to: math.MaxInt32},
	{broker: "max.connections.per.ip", from: 1000, to: math.MaxInt32},
}

// changeConfig chooses a config, then its level (a topic, one broker, or the default of all brokers), and then
// a new value. Or it removes the value from that level. In half of the cases it changes the same config as before:
// then a topic inherits a value, gets its own, and loses it again.
func (w *operator) changeConfig() {
	configs := changedConfigs
	if w.cfg.Few > 0 {
		for len(w.few) < min(w.cfg.Few, len(configs)) {
			w.few = append(w.few, configs[w.rng.Pick(len(configs))])
		}
		configs = w.few
	}
	if w.cfg.MaxMessage > 0 {
		n := int64(w.cfg.MaxMessage)
		configs = append(configs[:len(configs):len(configs)], changedConfig{topic: "max.message.bytes", from: n, to: 10 * n})
	}
	if w.cfg.Policies {
		configs = append(configs[:len(configs):len(configs)], changedConfig{topic: "cleanup.policy", words: []string{"compact", "delete", "compact,delete"}, kept: true})
	}
	if !w.changed || w.rng.Chance(1, 2) {
		w.changed, w.config, w.topic = true, configs[w.rng.Pick(len(configs))], w.topicName(w.rng.Pick(w.numTopics()))
	}
	c := w.config
	if w.run.protects(c.topic) || w.run.protects(c.broker) {
		w.changed = false
		w.again()
		return
	}
	kind, resource, name := client.ResourceTopic, w.topic, c.topic
	if brokers := w.a.Cluster().Brokers(); c.topic == "" || c.broker != "" && w.rng.Chance(1, 2) {
		kind, resource, name = client.ResourceBroker, "", c.broker
		if len(brokers) > 0 && w.rng.Chance(1, 2) {
			resource = strconv.Itoa(int(brokers[w.rng.Pick(len(brokers))]))
		}
	}
	change := client.ConfigChange{Name: name, Value: c.draw(w.rng.Between, w.rng.Pick)}
	if w.rng.Chance(1, 3) && (kind != client.ResourceTopic || !c.kept) {
		change = client.ConfigChange{Name: name, Delete: true}
	}
	end := w.invoke(describeChange(kind == client.ResourceTopic, resource, change))
	w.a.AlterConfigs(kind, resource, []client.ConfigChange{change}, w.then(end))
}

// draw chooses a value. In two of five cases it is one of the limits.
func (c *changedConfig) draw(between func(lo, hi int64) int64, pick func(int) int) string {
	if len(c.words) > 0 {
		return c.words[pick(len(c.words))]
	}
	n := c.from
	switch pick(5) {
	case 0:
	case 1:
		n = c.to
	default: // near the smaller limit, where values have an effect
		near := 1000 + 9*min(max(c.from, 0), 1<<30)
		n = between(c.from, c.from+int64(min(uint64(c.to-c.from), uint64(near)))) // the difference may need 64 bits
	}
	return strconv.FormatInt(n, 10)
}

func describeChange(topic bool, resource string, c client.ConfigChange) string {
	where := "all brokers"
	if topic {
		where = "topic " + resource
	} else if resource != "" {
		where = "broker " + resource
	}
	if c.Delete {
		return fmt.Sprintf("remove %s of %s", c.Name, where)
	}
	return fmt.Sprintf("set %s=%s of %s", c.Name, c.Value, where)
}
