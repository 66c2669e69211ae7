package plog

import (
	"fmt"

	"trial/internal/kafka/record"
)

// ReadChecked is Read with verification, for callers that use the records themselves. If the
// bytes are not the batches that were written there, it returns ErrDamaged with the file, the
// position and the reason. The log stays online; the caller decides how to continue.
func (l *Log) ReadChecked(s Slice, buf []byte, done func(n int, err error)) {
	l.Read(s, buf, func(n int, err error) {
		if err == nil {
			err = l.verify(s, buf[:n])
		}
		done(n, err)
	})
}

func (l *Log) verify(s Slice, data []byte) error {
	next := s.Base
	for at, rest := s.Pos, data; len(rest) > 0; {
		b, behind, err := record.Next(rest)
		if err == nil {
			err = b.Check()
		}
		if err == nil && !continues(b.BaseOffset(), next, l.cfg.Gaps && next != s.Base) {
			err = fmt.Errorf("it begins at offset %d", b.BaseOffset())
		}
		if err != nil {
			file := l.segmentPath(l.SegmentBase(s.Base))
			return fmt.Errorf("%w: the batch of offset %d at position %d of %s: %w", ErrDamaged, next, at, file, err)
		}
		at, next, rest = at+b.Size(), b.NextOffset(), behind
	}
	return nil
}
