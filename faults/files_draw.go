package faults

import (
	"trial/clock"
	"trial/engine"
)

// AnyFile is an entry of a fault mix. It stands for all faults that begin with an operation on a kind of file. No
// schedule contains it.
const AnyFile Action = "anyfile"

// drawFiles generates the faults of AnyFile. It chooses the kind of file first, then the operation and the way in
// which it fails. So a file that is rarely used is affected as often as a log.
func (c Climate) drawFiles(sc Scope) Schedule {
	if len(sc.Files) == 0 {
		return nil
	}
	return c.drawApart(AnyFile, sc, sc.FileDraw, c.drawFile)
}

// drawApart generates the faults of AnyFile or AnyTimer from a stream of their own, as often as their share says.
func (c Climate) drawApart(kind Action, sc Scope, s *engine.Stream, draw func(Scope, clock.Instant) Fault) (out Schedule) {
	var own, others int64
	for _, w := range c.Weights {
		if w.Action == kind {
			own += w.Share
		} else if w.Action != AnyFile && w.Action != AnyTimer {
			others += w.Share
		}
	}
	if own == 0 {
		return nil
	}
	mean := max(clock.Millisecond, c.Gap*clock.Duration(max(1, others))/clock.Duration(own))
	for at := sc.From.Add(clock.Duration(s.N(int64(mean) + 1))); at < sc.Until; at = at.Add(gap(s, mean)) {
		out = append(out, draw(sc, clock.Instant(clock.Ms(at.Ms()))))
	}
	return out
}

// maxFileDelay is the longest delay of an operation on a file in milliseconds.
const maxFileDelay = 2000

// failing are the actions that let an operation fail.
var failing = map[Operation]Action{
	ToAppend: FailAppend, ToSync: FailSync, ToRead: FailRead, ToCreate: FailCreate, ToRename: FailRename, ToDelete: FailDelete,
	ToTruncate: FailTruncate, ToDirSync: FailDirSync,
}

func (c Climate) drawFile(sc Scope, at clock.Instant) Fault {
	s := sc.FileDraw
	kind := sc.Files[s.Pick(len(sc.Files))]
	op := kind.Ops[s.Pick(len(kind.Ops))]
	c.Roles /= 3 // most files do not depend on a role, and a role may have no node when the fault starts
	f := Fault{At: at, For: c.duration(s), File: FileFault{Kind: kind.Name}, Left: []Target{c.target(s, sc)}}
	switch k := s.N(10); {
	case k < 4:
		f.Action = failing[op]
		if op == ToAppend && k == 0 {
			f.Action = ShortAppend
		} else if op == ToRead && k == 0 {
			f.Action = ShortRead
		}
	case k == 4:
		f.Action, f.By = SlowDisk, clock.Ms(s.Between(5, maxFileDelay))
		if op == ToSync || op == ToDirSync {
			f.Action = SlowSync
		}
	default:
		f.Action, f.File.Op = Power, op
		if k == 9 {
			f.Action = Kill
		}
		f.File.When = [...]Moment{Before, After, Between}[s.N(3)]
		if f.File.When == Between && !op.changes() {
			f.File.When = After
		}
	}
	if f.File.When == "" && sc.Volumes > 1 && s.Chance(1, 2) {
		f.Left[0].Volumes = Volume(s.Pick(sc.Volumes))
	}
	return f
}
