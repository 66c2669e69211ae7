package kafka

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
)

// The messages and the rejected records are those of Apache Kafka 4.3 for the
// same batches.
func TestRejectedRecordsAreReturnedWithTheReason(t *testing.T) {
	const keyless, timestamps = "Compacted topic cannot accept message without key in topic partition compact-0",
		"One or more records have been rejected due to invalid timestamp"
	c := single(t)
	c.createTopic("plain", 1, 1, "message.timestamp.before.max.ms", "60000", "message.timestamp.after.max.ms", "1000", "max.message.bytes", "500")
	c.createTopic("compact", 1, 1, "cleanup.policy", "compact")
	now := c.client.h.WallMs()
	build := func(f func(w *record.Builder)) record.Batch {
		var w record.Builder
		w.Reset(nil)
		f(&w)
		return w.Batch()
	}
	keys := func(w *record.Builder) {
		for _, key := range [][]byte{[]byte("a"), nil, {}, nil, nil, nil} {
			w.Add(now, key, []byte("v"))
		}
	}
	zipped := func(w *record.Builder) {
		keys(w)
		w.Compress(record.Zstd, 0)
	}
	first3 := "One or more records have been rejected due to 4 record errors in total, and only showing the first three errors at most: [" +
		"RecordError(batchIndex=1, message='" + keyless + "'), RecordError(batchIndex=3, message='" + keyless + "'), " +
		"RecordError(batchIndex=4, message='" + keyless + "')]"
	for _, row := range []struct {
		name, topic string
		data        record.Batch
		code        *kerr.Error
		start       int64
		message     string
		records     []int32
	}{
		{"without key", "compact", build(keys), kerr.InvalidRecord, 0, first3, []int32{1, 3, 4, 5}},
		{"without key, compressed", "compact", build(zipped), kerr.InvalidRecord, 0, first3, []int32{1, 3, 4, 5}},
		{"too old and too new", "plain", build(func(w *record.Builder) {
			for _, ts := range []int64{now, now - 70_000, -1, now + 3000, now - 50_000} {
				w.Add(ts, nil, nil)
			}
		}), kerr.InvalidTimestamp, 0, timestamps, []int32{1, 3}},
		{"too large", "plain", build(func(w *record.Builder) { w.Add(now, nil, make([]byte, 600)) }), kerr.MessageTooLarge, -1, "", nil},
	} {
		for _, version := range []int16{7, 8, 12} {
			req := produceReq(row.topic, [16]byte{}, 0, -1, slices.Clone(row.data))
			got := c.conn(1).call(req, version).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
			message, records := row.message, row.records
			if version < 8 {
				message, records = "", nil
			}
			if got.ErrorCode != row.code.Code || got.LogStartOffset != row.start || got.BaseOffset != -1 {
				t.Errorf("%s: %+v", row.name, got)
			}
			var at []int32
			for _, e := range got.ErrorRecords {
				at = append(at, e.RelativeOffset)
				if e.ErrorMessage == nil || *e.ErrorMessage == "" {
					t.Errorf("%s: record %d has no reason", row.name, e.RelativeOffset)
				}
			}
			if diff := cmp.Diff(records, at); diff != "" {
				t.Errorf("%s, version %d:\n%s", row.name, version, diff)
			}
			if got.ErrorMessage == nil && message != "" || got.ErrorMessage != nil && *got.ErrorMessage != message {
				t.Errorf("%s, version %d: message %v, want %q", row.name, version, got.ErrorMessage, message)
			}
		}
	}
}

// Kafka rejects a transactional batch without a transactional id as not
// authorized.
func TestATransactionNeedsAnID(t *testing.T) {
	c := single(t)
	c.createTopic("t", 1, 1)
	var w record.Builder
	w.Reset(nil)
	w.SetProducer(4, 0, 0)
	w.SetTransactional()
	w.Add(c.client.h.WallMs(), nil, nil)
	got := c.conn(1).call(produceReq("t", [16]byte{}, 0, -1, w.Batch()), 12).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	if got.ErrorCode != kerr.TransactionalIDAuthorizationFailed.Code {
		t.Errorf("%+v", got)
	}
}
