package plog

import (
	"errors"
	"fmt"

	"trial/engine"
)

// script runs disk operations one after the other. Each step sets up the next operation and can
// use the result of the previous one. A step that leaves Kind at zero is skipped. The script
// ends at the first error that its step does not allow.
type script struct {
	l      *Log
	ops    [2]engine.DiskOp // the latest operation and the one before it
	latest int              // index in ops
	steps  []step
	at     int
	onOp   func(op *engine.DiskOp)
	done   func(err error)
}

// step describes one disk operation. Most steps have a kind, and a path or an open file. The others have the function
// fill, which costs an allocation.
type step struct {
	kind          engine.DiskOpKind
	path, newPath string
	file          *engine.FileID // without a kind it gets the handle that the previous step has returned
	fill          func(op, prev *engine.DiskOp)
	allow         error // this error counts as success
}

func (s *step) setUp(op, prev *engine.DiskOp) {
	op.Kind, op.Path, op.NewPath = s.kind, s.path, s.newPath
	switch {
	case s.fill != nil:
		s.fill(op, prev)
	case s.kind == 0:
		*s.file = prev.File
	case s.file != nil:
		op.File = *s.file
	}
}

// errAny, as the allowed error of a step, allows every error.
var errAny = errors.New("any error")

// run starts the steps; done is called in a later event.
func (l *Log) run(done func(err error), steps ...step) {
	s := &script{l: l, steps: steps, done: done}
	s.onOp = s.onDone
	if !s.next() {
		l.later(func() { done(nil) })
	}
}

// runAll runs lists of steps concurrently: the sync of many files takes little longer than the
// sync of one. done is called in a later event, after all lists have ended, with the first
// error.
func (l *Log) runAll(done func(err error), lists ...[]step) {
	left, first := 1, error(nil)
	end := func(err error) {
		if first == nil {
			first = err
		}
		if left--; left == 0 {
			done(first)
		}
	}
	for _, steps := range lists {
		if len(steps) > 0 {
			left++
			l.run(end, steps...)
		}
	}
	l.later(func() { end(nil) })
}

// next starts the next step. It returns false at the end.
func (s *script) next() bool {
	for s.at < len(s.steps) {
		op := &s.ops[1-s.latest]
		*op = engine.DiskOp{Volume: s.l.vol, Done: s.onOp}
		s.steps[s.at].setUp(op, &s.ops[s.latest])
		s.at++
		if op.Kind != 0 {
			s.latest = 1 - s.latest
			s.l.h.Disk(op)
			return true
		}
	}
	return false
}

func (s *script) onDone(op *engine.DiskOp) {
	err, allow := op.Err, s.steps[s.at-1].allow
	if err == nil && op.Kind == engine.OpAppend && op.N < len(op.Data) {
		err = fmt.Errorf("%w: %d of %d bytes written", engine.ErrIO, op.N, len(op.Data))
	}
	if err != nil && allow != errAny && (allow == nil || !errors.Is(err, allow)) {
		s.done(err)
		return
	}
	if !s.next() {
		s.done(nil)
	}
}

// Steps that several scripts use.

func onPath(kind engine.DiskOpKind, path string) step { return step{kind: kind, path: path} }

func (s step) allowing(err error) step {
	s.allow = err
	return s
}

func onFile(kind engine.DiskOpKind, file *engine.FileID) step { return step{kind: kind, file: file} }

func renamed(from, to string) step { return step{kind: engine.OpRename, path: from, newPath: to} }

func truncated(file *engine.FileID, size int64) step {
	return step{fill: func(op, _ *engine.DiskOp) { op.Kind, op.File, op.Size = engine.OpTruncate, *file, size }}
}

// keepHandle stores the file handle that the previous step returned.
func keepHandle(file *engine.FileID) step { return step{file: file} }
