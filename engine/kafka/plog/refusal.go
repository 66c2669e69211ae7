package plog

import (
	"fmt"
	"math"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/kafka/record"
)

// Rules are the requirements of a topic for the records of producers, at one point in time.
type Rules struct {
	Keyed         bool // every record needs a key
	LogAppendTime bool // the broker sets the timestamps
	BeforeMaxMs   int64
	AfterMaxMs    int64
	NowMs         int64

	MaxDecompressedBytes int32 // of a record in a compressed batch; 0: no limit
}

// Rules returns the rules of the config at a point in time.
func (c Config) Rules(nowMs int64) Rules {
	return Rules{
		Keyed: c.Keyed, LogAppendTime: c.LogAppendTime, BeforeMaxMs: c.TimestampBeforeMaxMs, AfterMaxMs: c.TimestampAfterMaxMs, NowMs: nowMs,
		MaxDecompressedBytes: c.MaxDecompressedBytes,
	}
}

// inflated reports whether a compressed batch has a record above the limit. Kafka does not name that record (DefaultRecord.readFrom).
func (r *Rules) inflated(b record.Batch, s *record.Stats) bool {
	return r.MaxDecompressedBytes > 0 && s.Largest > r.MaxDecompressedBytes && b.Codec() != record.None
}

// Refusal lists the records of a batch that violate the rules of the topic, with the reasons
// (KIP-467).
type Refusal struct {
	Message string
	Records []RefusedRecord
}

// RefusedRecord is one record of a Refusal.
type RefusedRecord struct {
	Index   int32 // position in the batch
	Message string
}

// outOfRange reports whether a timestamp is outside of the limits. The subtraction may overflow
// for extreme timestamps, with the same result as in Kafka
// (LogValidator.recordHasInvalidTimestamp).
func (r *Rules) outOfRange(timestamp int64) bool {
	diff := r.NowMs - timestamp
	return diff > r.BeforeMaxMs || -diff > r.AfterMaxMs
}

// violated reports whether a record of a batch violates the rules.
func (r *Rules) violated(b record.Batch, s *record.Stats) bool {
	switch {
	case r.Keyed && s.NullKeys > 0:
		return true
	case r.LogAppendTime:
		return b.LogAppendTime()
	case b.LogAppendTime(): // all records have the timestamp of the batch
		return b.MaxTimestamp() == record.NoTimestamp || r.outOfRange(b.MaxTimestamp())
	}
	return s.MinTimestamp != math.MaxInt64 && r.outOfRange(s.MinTimestamp) || s.MaxTimestamp != record.NoTimestamp && r.outOfRange(s.MaxTimestamp)
}

// recordIter iterates over records, in memory or as a stream.
type recordIter interface {
	Next(r *record.Record) (bool, error)
}

// violations lists the records that violate the rules (LogValidator.validateRecord,
// processRecordErrors). partition is a name such as t-0.
func (r *Rules) violations(b record.Batch, it recordIter, partition string) (code int16, why *Refusal) {
	why, code = &Refusal{}, kerr.InvalidRecord.Code
	keyless := "Compacted topic cannot accept message without key in topic partition " + partition
	var rec record.Record
	for i := int32(0); ; i++ {
		if ok, err := it.Next(&rec); !ok || err != nil {
			break
		}
		if r.Keyed && rec.Key == nil {
			why.Records = append(why.Records, RefusedRecord{i, keyless})
		} else if message := r.timestampError(b, &rec); message != "" {
			code = kerr.InvalidTimestamp.Code
			why.Records = append(why.Records, RefusedRecord{i, message})
		}
	}
	if code == kerr.InvalidTimestamp.Code {
		why.Message = "One or more records have been rejected due to invalid timestamp"
		return code, why
	}
	var first []string
	for _, e := range why.Records[:min(3, len(why.Records))] {
		first = append(first, fmt.Sprintf("RecordError(batchIndex=%d, message='%s')", e.Index, e.Message))
	}
	why.Message = fmt.Sprintf("One or more records have been rejected due to %d record errors in total, and only showing the first three errors at most: [%s]",
		len(why.Records), strings.Join(first, ", "))
	return code, why
}

// timestampError returns the error message for the timestamp of a record, or "" if it is valid
// (LogValidator.validateTimestamp).
func (r *Rules) timestampError(b record.Batch, rec *record.Record) string {
	switch {
	case !r.LogAppendTime && rec.Timestamp != record.NoTimestamp:
		if r.outOfRange(rec.Timestamp) {
			return fmt.Sprintf("Timestamp %d of message with offset %d is out of range. The timestamp should be within [%d, %d]",
				rec.Timestamp, rec.Offset, r.NowMs-r.BeforeMaxMs, r.NowMs+r.AfterMaxMs)
		}
	case b.LogAppendTime():
		class := "DefaultRecord"
		if b.Codec() != record.None {
			class = "PartialDefaultRecord"
		}
		return fmt.Sprintf("Invalid timestamp type in message %s(offset=%d, timestamp=%d, key=%d bytes, value=%d bytes). "+
			"Producer should not set timestamp type to LogAppendTime.", class, rec.Offset, rec.Timestamp, len(rec.Key), len(rec.Value))
	}
	return ""
}
