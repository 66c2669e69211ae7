package plog

import "errors"

// Errors of operations on a log.
var (
	ErrOffline    = errors.New("plog: log is offline")
	ErrClosed     = errors.New("plog: log is closed")
	ErrTruncated  = errors.New("plog: log was truncated during the operation")
	errOutOfRange = errors.New("plog: offset out of range")
	ErrOutOfOrder = errors.New("plog: batch does not continue the log")
	ErrCold       = errors.New("plog: the index of these batches is not in memory")
	ErrDamaged    = errors.New("plog: the log is damaged")
	errKept       = errors.New("plog: the log is no longer compacted: cleanup.policy has changed")
)

// DamagedSegment is an ErrDamaged for which the segment is known.
type DamagedSegment struct {
	Base int64 // base offset of the segment
	error
}

func (e *DamagedSegment) Unwrap() error { return e.error }
