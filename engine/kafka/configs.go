package kafka

import (
	"math"
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/clean"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog"
	"trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

// topicConf is the effective configuration of a topic, with typed values. It is computed
// from the image and the settings, and discarded when either changes.
type topicConf struct {
	log     plog.Config
	replica replica.Settings

	keepCodec bool         // compression.type=producer: batches keep the codec of the producer
	codec     record.Codec // else batches are recompressed with this codec
	level     int

	compact            bool
	minLagMs, maxLagMs int64 // min.compaction.lag.ms, max.compaction.lag.ms
	minDirty           clean.Ratio

	leaderThrottle, followerThrottle throttled
}

// setCompression reads compression.type and the level of that codec
// (BrokerCompressionType.targetCompression).
func (c *topicConf) setCompression(name string, long func(string) int64) {
	c.codec, _ = codec.Parse(name) // "producer" and "uncompressed" are no codecs
	c.keepCodec = name == "producer"
	switch c.codec {
	case record.Gzip, record.LZ4, record.Zstd:
		c.level = int(long("compression." + name + ".level"))
	}
}

// lookup finds the config values that are in effect on this broker.
func (b *Broker) lookup() configs.Lookup {
	return configs.Lookup{Image: b.image, Node: b.cfg.NodeID, Static: b.static}
}

// setting returns the effective value of a broker config, which may change at run time.
func (b *Broker) setting(name string) string { return b.effective(name).text }

func (b *Broker) number(name string) int64 { return b.effective(name).number }

// effectiveValue is the value of a broker config, also as a number.
type effectiveValue struct {
	text   string
	number int64
}

// effective returns the effective value of a broker config. It stores the values until a config
// changes.
func (b *Broker) effective(name string) effectiveValue {
	v, known := b.effectiveValues[name]
	if !known {
		d := configs.Setting(name)
		v.text = b.lookup().Broker(d).Value
		v.number = d.Number(v.text)
		b.effectiveValues[name] = v
	}
	return v
}

// topicConfig returns the effective configuration of a topic. Topics without configs of their own share
// one, which has the empty name.
func (b *Broker) topicConfig(name string) *topicConf {
	if c := b.topicConfs[name]; c != nil {
		return c
	}
	topic := name
	if b.image.Resource(image.ResourceTopic, topic) == nil {
		topic = ""
	}
	c := b.topicConfs[topic]
	if c == nil {
		c = b.newTopicConf(topic)
		b.topicConfs[topic] = c
	}
	if b.image.Topic(name) != nil {
		b.topicConfs[name] = c
	}
	return c
}

func (b *Broker) newTopicConf(topic string) *topicConf {
	l := b.lookup()
	long := func(name string) int64 { return l.Int(topic, name) }
	segment := int32(long("segment.bytes"))
	if own := long(configs.InternalSegmentBytes); own > 0 {
		segment = int32(own)
	}
	policy := configs.List(l.Topic(topic, configs.Topic("cleanup.policy")).Value)
	compact, segmentMs := slices.Contains(policy, "compact"), long("segment.ms")
	if compact { // the active segment is not compacted (LogConfig.maxSegmentMs)
		segmentMs = min(segmentMs, long("max.compaction.lag.ms"))
	}
	c := &topicConf{
		log: plog.Config{
			VerifyTransactions: b.setting("transaction.partition.verification.enable") == "true",
			SegmentBytes:       segment, SegmentMs: segmentMs, MaxMessageBytes: int32(long("max.message.bytes")),
			FlushMessages: long("flush.messages"), FlushMs: max(long("flush.ms"), 1), FlushRuns: b.flushRuns(),
			SegmentJitterMs: long("segment.jitter.ms"), Preallocate: l.Bool(topic, "preallocate"),
			IndexIntervalBytes: long("index.interval.bytes"), IndexBytes: long("segment.index.bytes"),
			RetentionMs: long("retention.ms"), RetentionBytes: long("retention.bytes"), FileDeleteDelay: long("file.delete.delay.ms"),
			Delete: slices.Contains(policy, "delete"), Gaps: true,
			Keyed: compact, DeleteRetentionMs: long("delete.retention.ms"),
			LogAppendTime:        l.Topic(topic, configs.Topic("message.timestamp.type")).Value == "LogAppendTime",
			MaxDecompressedBytes: int32(long("max.decompressed.message.bytes")),
			TimestampBeforeMaxMs: long("message.timestamp.before.max.ms"),
			TimestampAfterMaxMs:  long("message.timestamp.after.max.ms"),
			Exact:                true,
		},
		replica: replica.Settings{
			MinISR:          int32(long("min.insync.replicas")),
			UncleanElection: l.Bool(topic, "unclean.leader.election.enable"),
			MaxMessageBytes: int32(long("max.message.bytes")),
			Undeletable:     slices.Contains(policy, "compact") && !slices.Contains(policy, "delete"),
			LagTimeMax:      b.settings.ms("replica.lag.time.max.ms"),
			StoresDeletions: b.settings.bool(configs.StoredDeletions),
		},
	}
	c.compact, c.minLagMs, c.maxLagMs = compact, long("min.compaction.lag.ms"), long("max.compaction.lag.ms")
	c.minDirty, _ = clean.ParseRatio(l.Topic(topic, configs.Topic("min.cleanable.dirty.ratio")).Value)
	c.leaderThrottle = parseThrottled(l.Topic(topic, configs.Topic("leader.replication.throttled.replicas")).Value, b.cfg.NodeID)
	c.followerThrottle = parseThrottled(l.Topic(topic, configs.Topic("follower.replication.throttled.replicas")).Value, b.cfg.NodeID)
	c.setCompression(l.Topic(topic, configs.Topic("compression.type")).Value, long)
	return c
}

// flushRuns returns the times at which logs are synced if their flush.ms has passed. By
// default that is once, after the start.
func (b *Broker) flushRuns() plog.FlushRuns {
	if b.settings.bool(configs.FlushTimer) {
		return plog.FlushRuns{}
	}
	every := b.settings.ms("log.flush.scheduler.interval.ms")
	if every == 0 {
		every = math.MaxInt64 // as KafkaScheduler: no period, one run
	}
	return plog.FlushRuns{First: b.booted.Add(b.settings.ms("log.initial.task.delay.ms")), Every: every}
}

// onConfigs applies changed configs of these resources.
func (b *Broker) onConfigs(changed []image.ResourceKey) {
	ofBrokers := slices.ContainsFunc(changed, func(r image.ResourceKey) bool { return r.Type == image.ResourceBroker })
	if ofBrokers { // topics inherit from brokers
		clear(b.topicConfs)
		b.rearmPeriodicTasks()
		b.lifecycle.reportCordoned()
		for l := range b.acceptors {
			b.acceptors[l].applyLimits(engine.ListenerID(l))
		}
	}
	for _, r := range changed {
		if r.Type == image.ResourceTopic {
			delete(b.topicConfs, r.Name)
		}
	}
	for _, p := range b.parts.list {
		if ofBrokers || slices.Contains(changed, image.ResourceKey{Type: image.ResourceTopic, Name: p.tp.Topic}) {
			b.applyConfig(p)
		}
	}
}

func (b *Broker) applyConfig(p *hosted) {
	c := b.topicConfig(p.tp.Topic)
	p.conf = c
	if p.log != nil {
		p.log.SetConfig(c.log)
	}
	if p.future != nil {
		p.future.log.SetConfig(c.log)
	}
}
