package plog

import "math"

// Config holds the settings of a log, named after Kafka's topic configs. They may change at run
// time, see Log.SetConfig. A size or duration of zero means Kafka's default, unless Exact is
// set.
type Config struct {
	SegmentBytes    int32 // segment.bytes
	SegmentMs       int64 // segment.ms
	MaxMessageBytes int32 // max.message.bytes: the largest batch that a leader accepts
	FlushMessages   int64 // flush.messages: number of records that forces a sync; the append that reaches it completes after the sync
	FlushMs         int64 // flush.ms
	// FlushRuns are the times at which flush.ms is checked. The zero value syncs a log as
	// soon as flush.ms has passed.
	FlushRuns FlushRuns

	SegmentJitterMs    int64 // segment.jitter.ms
	IndexIntervalBytes int64 // index.interval.bytes
	IndexBytes         int64 // segment.index.bytes
	Preallocate        bool  // preallocate

	Delete          bool  // cleanup.policy contains delete: retention.ms and retention.bytes apply
	RetentionMs     int64 // retention.ms, -1 without a limit
	RetentionBytes  int64 // retention.bytes, -1 without a limit
	FileDeleteDelay int64 // file.delete.delay.ms

	// Gaps allows missing offsets between batches. The log of any partition may have such gaps:
	// its topic may have been compacted earlier, here or on the leader from which the log was
	// copied.
	Gaps bool

	Keyed             bool  // cleanup.policy contains compact: records of clients need a key
	DeleteRetentionMs int64 // delete.retention.ms

	MaxDecompressedBytes int32 // max.decompressed.message.bytes: the largest record in a compressed batch of a client; 0: no limit
	LogAppendTime        bool  // message.timestamp.type=LogAppendTime
	TimestampBeforeMaxMs int64 // message.timestamp.before.max.ms
	TimestampAfterMaxMs  int64 // message.timestamp.after.max.ms

	// VerifyTransactions rejects a batch that begins a transaction without a Guard
	// (transaction.partition.verification.enable).
	VerifyTransactions bool

	// Warm keeps the entries of all batches in memory.
	Warm bool

	// Exact uses values of 0 as they are. Otherwise they mean Kafka's defaults.
	Exact bool
}

// DefaultConfig returns Kafka's defaults (TopicConfig, ServerLogConfigs).
func DefaultConfig() Config { return Config{}.normal() }

func (c Config) normal() Config {
	if c.Exact {
		return c
	}
	or := func(v *int64, def int64) {
		if *v <= 0 {
			*v = def
		}
	}
	if c.SegmentBytes <= 0 {
		c.SegmentBytes = 1 << 30
	}
	if c.MaxMessageBytes <= 0 {
		c.MaxMessageBytes = 1<<20 + 12
	}
	or(&c.SegmentMs, 7*24*3600*1000)
	or(&c.IndexIntervalBytes, 4096)
	or(&c.IndexBytes, 10<<20)
	or(&c.FlushMessages, math.MaxInt64)
	or(&c.FlushMs, math.MaxInt64)
	or(&c.TimestampBeforeMaxMs, math.MaxInt64)
	or(&c.TimestampAfterMaxMs, 3600*1000)
	return c
}
