package plog

import (
	"math"
	"slices"
	"strings"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// cleanUpFiles completes or undoes changes of a log's directory that a crash has interrupted, and
// returns the files that are there afterwards (LogLoader.removeTempFilesAndCollectSwapFiles):
//
//   - .deleted, .cleaned and .tmp files are removed, and so are index files without a segment
//   - .swap files replace the segments from which they were made. They are removed instead if
//     there is a .cleaned file at or below their offset: then the segment was being split
//   - the indexes of a segment with any .swap file are rebuilt
func (l *Log) cleanUpFiles(files []engine.DirEntry, done func(files []engine.DirEntry, err error)) {
	steps := l.distrustIndexes(files)
	least := int64(math.MaxInt64) // lowest offset of the .cleaned files
	for _, f := range files {
		if base, suffix, ok := format.ParseSegmentName(f.Name); ok && strings.HasSuffix(suffix, format.Cleaned) {
			least = min(least, base)
		}
	}
	var swaps []engine.DirEntry
	for _, f := range files {
		base, suffix, ok := format.ParseSegmentName(f.Name)
		switch {
		case !ok || f.Dir:
		case suffix == format.Log+format.Swap && base < least:
			swaps = append(swaps, f)
		case strings.HasSuffix(suffix, format.Swap), strings.HasSuffix(suffix, format.Cleaned), strings.HasSuffix(suffix, format.Deleted),
			strings.HasSuffix(suffix, tempSuffix),
			(suffix == format.Index || suffix == format.TimeIndex || suffix == format.TxnIndex) && !hasLog(files, base):
			steps = append(steps, onPath(engine.OpRemove, l.path(f.Name)))
		}
	}
	if len(steps) == 0 && len(swaps) == 0 {
		done(files, nil)
		return
	}
	again := func(err error) {
		if err != nil {
			done(nil, err)
			return
		}
		l.run(func(err error) { done(files, err) }, onPath(engine.OpSyncDir, l.dir), onPath(engine.OpList, l.dir),
			step{fill: func(_, prev *engine.DiskOp) { files = prev.Entries }})
	}
	l.run(func(err error) {
		if err != nil || len(swaps) == 0 {
			again(err)
			return
		}
		l.finishSwaps(files, swaps, again)
	}, steps...)
}

// distrustIndexes returns the steps that make the log rebuild the indexes of the segments with a .swap file. Any of the renames
// may be missing, so an index may belong to the old segment or to the new one. The transaction index is emptied and not
// removed, because a segment without one has no aborted transactions.
func (l *Log) distrustIndexes(files []engine.DirEntry) (steps []step) {
	last := int64(-1)
	for _, f := range files {
		base, suffix, ok := format.ParseSegmentName(f.Name)
		if !ok || f.Dir || base == last || !strings.HasSuffix(suffix, format.Swap) || !hasLog(files, base) {
			continue
		}
		last = base
		for _, index := range []string{format.Index, format.TimeIndex} {
			steps = append(steps, onPath(engine.OpRemove, l.path(format.SegmentName(base, index))).allowing(engine.ErrNotExist))
		}
		steps = append(steps, l.writeSmallFile(format.SegmentName(base, format.TxnIndex), nil, true)...)
		steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	}
	return steps
}

func hasLog(files []engine.DirEntry, base int64) bool {
	name := format.SegmentName(base, format.Log)
	swap := name + format.Swap
	return slices.ContainsFunc(files, func(f engine.DirEntry) bool { return f.Name == name || f.Name == swap })
}

// finishSwaps removes the segments in the range of the new ones and gives the new ones their
// final names.
func (l *Log) finishSwaps(files, swaps []engine.DirEntry, done func(err error)) {
	from, to := int64(math.MaxInt64), int64(-1)
	var next func(i int)
	next = func(i int) {
		if i == len(swaps) {
			l.run(done, l.swapSteps(files, swaps, from, to)...)
			return
		}
		base, _, _ := format.ParseSegmentName(swaps[i].Name)
		from, to = min(from, base), max(to, base)
		s := &segment{base: base, size: swaps[i].Size}
		l.run(func(err error) {
			if err != nil {
				done(err)
				return
			}
			l.readBatches(s, 0, s.size, func(e *entry) { to = max(to, e.next()) }, func(err error) {
				if err != nil {
					done(err)
					return
				}
				l.run(func(err error) {
					if err != nil {
						done(err)
						return
					}
					next(i + 1)
				}, onFile(engine.OpClose, &s.file))
			})
		}, onPath(engine.OpOpen, l.path(swaps[i].Name)), keepHandle(&s.file))
	}
	next(0)
}

func (l *Log) swapSteps(files, swaps []engine.DirEntry, from, to int64) []step {
	// The last process may have ended before the names of the .swap files were durable. If they became .cleaned files
	// again after the old segments are removed, the next start would remove the only copy.
	steps := []step{onPath(engine.OpSyncDir, l.dir)}
	for _, f := range files {
		base, suffix, ok := format.ParseSegmentName(f.Name)
		isNew := hasLog(swaps, base) && (suffix == format.Log+format.Swap || suffix == format.TxnIndex)
		if ok && !f.Dir && base >= from && base < to && suffix != format.Snapshot && !isNew {
			steps = append(steps, onPath(engine.OpRemove, l.path(f.Name)).allowing(engine.ErrNotExist))
		}
	}
	// After this sync no old segment can reappear beside the new one after a power failure.
	steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	for _, f := range swaps {
		steps = append(steps, renamed(l.path(f.Name), l.path(strings.TrimSuffix(f.Name, format.Swap))))
	}
	return steps
}
