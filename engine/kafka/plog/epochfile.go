package plog

import (
	"errors"
	"math"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
)

// epochFile is leader-epoch-checkpoint, in Kafka's text format and place. A restart takes from
// it the leader epochs of segments that it does not read. The epochs of the others are in the
// batches. So the file is written in the background, and only the recovery point and SavedStart
// depend on it.
type epochFile struct {
	busy       bool
	writeAgain bool
	file       engine.FileID
	writing    []view.EpochStart
	written    []view.EpochStart // content of the file that is durable
	waiting    []func()          // see WhenStartSaved
}

// noDifference is the result of parts for equal lists of leader epochs.
const noDifference = math.MaxInt64

// firstDifference returns the first offset at which the leader epochs in the file differ from
// those of the log.
func (f *epochFile) firstDifference(entries []view.EpochStart) int64 {
	for i := range max(len(entries), len(f.written)) {
		switch {
		case i >= len(f.written):
			return entries[i].Start
		case i >= len(entries):
			return f.written[i].Start
		case entries[i] != f.written[i]:
			return min(entries[i].Start, f.written[i].Start)
		}
	}
	return noDifference
}

// saveEpochs replaces the file: it writes a temporary file, syncs it, renames it and syncs the
// directory. While a truncation has not reached the segment files, it does nothing: after a
// crash the log would still be long, but without its leader epochs (compare KAFKA-16541).
func (l *Log) saveEpochs() {
	f := &l.epochFile
	if l.state != open || l.failure != nil || l.truncating > 0 {
		return
	}
	if f.busy {
		f.writeAgain = true
		return
	}
	f.busy = true
	l.run(l.savedEpochs, l.epochSteps()...)
}

func (l *Log) epochSteps() []step {
	f := &l.epochFile
	path := l.path(format.LeaderEpochs)
	temp := path + tempSuffix
	f.writing = slices.Clone(l.epochs.entries)
	list := make([]format.Epoch, 0, len(f.writing))
	for _, e := range f.writing {
		list = append(list, format.Epoch(e))
	}
	data := format.AppendEpochs(nil, list)
	return []step{
		onPath(engine.OpCreate, temp).allowing(engine.ErrExist),
		{fill: func(op, prev *engine.DiskOp) { // left by a crash
			if errors.Is(prev.Err, engine.ErrExist) {
				op.Kind, op.Path = engine.OpRemove, temp
			}
		}},
		{fill: func(op, prev *engine.DiskOp) {
			if prev.Kind == engine.OpRemove {
				op.Kind, op.Path = engine.OpCreate, temp
			}
		}},
		keepHandle(&f.file),
		{fill: func(op, _ *engine.DiskOp) { op.Kind, op.File, op.Data = engine.OpAppend, f.file, data }},
		onFile(engine.OpSyncFile, &f.file),
		onFile(engine.OpClose, &f.file),
		renamed(temp, path),
		onPath(engine.OpSyncDir, l.dir),
	}
}

func (l *Log) savedEpochs(err error) {
	f := &l.epochFile
	f.busy, f.file = false, 0
	if err == nil {
		f.written = f.writing
	} else if l.state == open {
		l.fail(err)
	}
	if f.writeAgain {
		f.writeAgain = false
		l.saveEpochs()
	}
	l.notifyStartSaved()
	l.pump()
}
