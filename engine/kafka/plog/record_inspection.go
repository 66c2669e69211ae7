package plog

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

// Look is the result of inspecting the records in a client's batch.
type Look struct {
	Stats   record.Stats
	Code    int16    // as in kerr; 0: the records are valid
	Refusal *Refusal // set if records violate the rules of their topic
}

// Inspect checks the records of b, whose bytes were verified before. partition is a name such
// as t-0. It returns the records uncompressed, in buf[:0] if they had to be decompressed. If
// decompression fails, the code is UNKNOWN_SERVER_ERROR as in Kafka, where it results from the
// exception of the library (DefaultRecordBatch.StreamRecordIterator). Large records are checked
// as a stream, and Inspect returns nil: see Whole.
func (k *Look) Inspect(b record.Batch, rules *Rules, partition string, buf []byte) []byte {
	records, err := b.Small(buf)
	if errors.Is(err, codec.ErrTooLarge) {
		k.skim(b, rules, partition)
		return nil
	}
	k.setResult(b, rules, partition, records, err)
	return records
}

// Whole is Inspect for callers that need the records. Records with more than
// record.MaxUncompressed bytes are MESSAGE_TOO_LARGE.
func (k *Look) Whole(b record.Batch, rules *Rules, partition string) []byte {
	records, err := b.Records(nil)
	k.setResult(b, rules, partition, records, err)
	return records
}

func (k *Look) setResult(b record.Batch, rules *Rules, partition string, records []byte, err error) {
	k.Code, k.Refusal = 0, nil
	switch {
	case errors.Is(err, codec.ErrTooLarge):
		k.Code = kerr.MessageTooLarge.Code
	case err != nil:
		k.Code = kerr.UnknownServerError.Code
	default:
		if k.Stats, err = b.Examine(records); err != nil || rules.inflated(b, &k.Stats) {
			k.Code = kerr.InvalidRecord.Code
		} else if rules.violated(b, &k.Stats) {
			it := b.Walk(records)
			k.Code, k.Refusal = rules.violations(b, &it, partition)
		}
	}
}

// skim checks the records as a stream, without keeping them in memory. For a compacted topic
// their size is limited, because compaction and coordinators need all records of a batch in
// memory.
func (k *Look) skim(b record.Batch, rules *Rules, partition string) {
	k.Code, k.Refusal = 0, nil
	var size int64
	var err error
	k.Stats, size, err = b.ExamineStream()
	switch {
	case errors.Is(err, record.ErrMalformed) || rules.inflated(b, &k.Stats):
		k.Code = kerr.InvalidRecord.Code
	case err != nil:
		k.Code = kerr.UnknownServerError.Code
	case rules.Keyed && size > record.MaxUncompressed:
		k.Code = kerr.MessageTooLarge.Code
	case rules.violated(b, &k.Stats):
		it := b.Skim()
		defer it.Close()
		k.Code, k.Refusal = rules.violations(b, it, partition)
	}
}
