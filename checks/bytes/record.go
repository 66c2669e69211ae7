package bytes

import "trial/checks/history"

// Record is one record of a batch.
type Record struct {
	Offset    int64
	Timestamp int64
	Key       []byte // nil for null
	Value     []byte // nil for null
	// Identity is the value of the first header if its key is history.Identity, else nil.
	Identity []byte
}

// Payload returns the bytes that identify the record.
func (r *Record) Payload() []byte {
	payload, _ := history.FindPayload(r.Value, r.Identity)
	return payload
}

// Each calls f for every record, in order. It decompresses them if necessary.
func (b *Batch) Each(f func(Record)) error {
	encoded, err := b.decompressed()
	if err != nil {
		return err
	}
	r := reader{p: encoded}
	for range b.NumRecords {
		size := r.varint()
		if size < 0 || size > int64(len(r.p)) {
			return errRead
		}
		body := reader{p: r.take(int(size))}
		body.i8() // attributes
		rec := Record{Timestamp: b.BaseTimestamp + body.varint()}
		if b.Attributes&0x08 != 0 { // LogAppendTime: one timestamp for all records
			rec.Timestamp = b.MaxTimestamp
		}
		rec.Offset = b.Base + body.varint()
		rec.Key = body.varBytes()
		rec.Value = body.varBytes()
		if body.varint() > 0 {
			key := body.varBytes()
			if value := body.varBytes(); string(key) == history.Identity {
				rec.Identity = value
			}
		}
		if r.bad || body.bad || rec.Offset < b.Base || rec.Offset > b.Last {
			return errRead
		}
		f(rec)
	}
	if r.bad {
		return errRead
	}
	return nil
}

// varBytes decodes a zigzag length and that many bytes; -1 is null.
func (r *reader) varBytes() []byte {
	n := r.varint()
	if n < 0 || n > int64(len(r.p)) {
		r.bad = r.bad || n != -1
		return nil
	}
	return r.take(int(n))
}

// RecordIDs returns the ids of the records of workloads in the batches of a produce request.
func RecordIDs(batches []byte) (ids []history.RecordID) {
	for _, b := range DecodeLog([]Segment{{Data: batches}}).Batches {
		_ = b.Each(func(r Record) { // a broker refuses a batch that cannot be decoded
			if id, _, _, err := history.ParsePayload(r.Payload()); err == nil {
				ids = append(ids, id)
			}
		})
	}
	return ids
}
