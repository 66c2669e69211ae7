package clean

import (
	"fmt"

	"trial/internal/kafka/record"
)

// stepBytes is the number of bytes of records after which Fill.Feed and Filter.Feed return.
// They complete the batch that reaches this limit.
const stepBytes = 1 << 20

// keepBytes is the largest buffer that is reused.
const keepBytes = 4 << 20

// Step is the progress of one call.
type Step struct {
	// Read is the number of input bytes that were processed, always complete batches.
	Read int
	// Want is 0 unless the input ends within its first batch. Then it is the number of bytes
	// that the next call needs. It comes from the header of the batch: if the segment has fewer
	// bytes left, it is damaged.
	Want int64
	// Full is set when the offset map is full and Fill has ended.
	Full bool
}

// reader decodes batches and reuses its buffers.
type reader struct {
	plain []byte // the records of a compressed batch
}

// next returns the first batch of src and its decoded records. It verifies the CRC, because a
// batch that is rewritten gets a new one. Kafka leaves this check to consumers.
func (r *reader) next(src []byte) (b record.Batch, records []byte, want int64, err error) {
	b, _, err = record.Next(src)
	switch err {
	case nil:
	case record.ErrShort:
		if len(src) < record.HeaderBytes {
			return nil, nil, record.HeaderBytes, nil
		}
		return nil, nil, record.Batch(src).Size(), nil
	default:
		return nil, nil, 0, err
	}
	if err = b.Check(); err != nil {
		return nil, nil, 0, damaged(b, err)
	}
	if b.NumRecords() == 0 {
		return b, nil, 0, nil // an earlier round has removed all records
	}
	records, err = b.Records(r.plain)
	if b.Codec() != record.None && records != nil {
		r.plain = records[:0]
	}
	if err == nil && int64(b.NumRecords()) > int64(len(records)) {
		err = record.ErrMalformed
	}
	if err != nil {
		return nil, nil, 0, damaged(b, err)
	}
	return b, records, 0, nil
}

// feed passes the complete batches at the start of src to take, until about stepBytes are
// processed or take is full.
func (r *reader) feed(src []byte, take func(b record.Batch, records []byte) (full bool, err error)) (s Step, err error) {
	for work := 0; work < stepBytes && s.Read < len(src); {
		b, records, want, err := r.next(src[s.Read:])
		if err != nil {
			return s, err
		}
		if want > 0 {
			if s.Read == 0 {
				s.Want = want
			}
			return s, nil
		}
		if s.Full, err = take(b, records); err != nil {
			return s, damaged(b, err)
		}
		if s.Full {
			return s, nil
		}
		work += max(len(b), len(records))
		s.Read += len(b)
	}
	return s, nil
}

// trim releases the buffers of an unusually large batch.
func (r *reader) trim() {
	if cap(r.plain) > keepBytes {
		r.plain = nil
	}
}

func damaged(b record.Batch, err error) error {
	return fmt.Errorf("clean: batch at offset %d: %w", b.BaseOffset(), err)
}
