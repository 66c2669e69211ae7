package plog

import (
	"errors"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/kafka/record"
)

// validate checks whether a leader may append these bytes. It returns 0 or a kerr code
// (UnifiedLog.analyzeAndValidateRecords, LogValidator).
func (l *Log) validate(a *Append) int16 {
	if len(a.Data) == 0 || int64(len(a.Data)) > math.MaxInt32 {
		return kerr.InvalidRecord.Code
	}
	client := a.Origin == OriginClient
	for rest := a.Data; len(rest) > 0; {
		b, r, err := record.Next(rest)
		if err != nil {
			return kerr.CorruptMessage.Code
		}
		if client && len(r) > 0 {
			return kerr.InvalidRecord.Code // a produce request has exactly one batch per partition
		}
		if b.Magic() != 2 {
			return kerr.InvalidRecord.Code
		}
		if a.Origin != OriginRaft && int64(len(b)) > int64(l.cfg.MaxMessageBytes) {
			return kerr.MessageTooLarge.Code
		}
		if err := l.checkBatch(b, client); err != nil {
			return codeOf(err)
		}
		if client {
			if code := l.validateClient(a, b); code != 0 {
				return code
			}
		}
		rest = r
	}
	if a.Origin != OriginRaft && int64(len(a.Data)) > int64(l.cfg.SegmentBytes) {
		return kerr.RecordListTooLarge.Code
	}
	return 0
}

// checkBatch verifies the bytes of a batch. A batch that does not come from a client gets its
// base offset first, so that this field is valid.
func (l *Log) checkBatch(b record.Batch, client bool) error {
	if !client {
		b.SetBaseOffset(l.next)
	}
	return b.Check()
}

func codeOf(err error) int16 {
	switch {
	case errors.Is(err, record.ErrCRC), errors.Is(err, record.ErrShort), errors.Is(err, record.ErrLength):
		return kerr.CorruptMessage.Code
	case errors.Is(err, record.ErrCodec):
		return kerr.UnknownServerError.Code // Kafka: IllegalArgumentException in CompressionType.forId
	}
	return kerr.InvalidRecord.Code
}

// validateClient checks the batch of a produce request against the rules for clients
// (LogValidator.validateBatch, validateTimestamp).
func (l *Log) validateClient(a *Append, b record.Batch) int16 {
	n := b.NumRecords()
	switch {
	case b.BaseOffset() != 0, b.Control(), n == 0, n != b.LastOffsetDelta()+1:
		return kerr.InvalidRecord.Code
	case b.ProducerID() >= 0 && b.BaseSequence() < 0:
		return kerr.InvalidRecord.Code
	}
	var look Look
	if a.Look != nil {
		look = *a.Look
	} else {
		rules := l.cfg.Rules(l.h.WallMs())
		look.Inspect(b, &rules, l.dir, nil)
	}
	if look.Code != 0 {
		a.Refusal = look.Refusal
		return look.Code
	}
	if !l.cfg.LogAppendTime {
		latest := look.Stats.MaxTimestamp // the value in the header is wrong for some clients
		if b.LogAppendTime() {
			latest = b.MaxTimestamp()
		}
		b.SetMaxTimestamp(latest, false)
	}
	return 0
}
