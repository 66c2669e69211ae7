package image

import (
	"fmt"

	"trial/internal/kafka/record"
)

// EachRecord decodes the metadata records of a batch. value is the encoded record; f may keep
// it only as long as the batch. A control batch has no metadata records.
func EachRecord(batch record.Batch, f func(rec Record, value []byte, offset int64) error) error {
	if batch.Control() {
		return nil
	}
	return batch.Each(func(r record.Record) error {
		rec, err := Decode(r.Value)
		if err == nil {
			err = f(rec, r.Value, r.Offset)
		}
		if err != nil {
			return fmt.Errorf("metadata record at offset %d: %w", r.Offset, err)
		}
		return nil
	})
}
