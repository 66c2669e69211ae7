package kafka

import (
	"errors"

	"trial/engine"
	"trial/engine/kafka/internal/clean"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
)

// cleaner compacts the logs of topics with cleanup.policy=compact, one at a time, the
// dirtiest first (LogCleaner, LogCleanerManager.grabFilthiestCompactedLog).
type cleaner struct {
	b       *Broker
	work    plog.Compactor
	busy    bool
	current *hosted // log that is being compacted

	size int64 // configs with which work.Keys was made
	load string
}

// candidate is a log that could be cleaned.
type candidate struct {
	p     *hosted
	dirty clean.Dirty
}

// start searches for a log to compact, unless a compaction is in progress. It first
// writes the recovery points: a restart reads only records after them, and compaction
// changes only records before them.
func (c *cleaner) start() {
	b := c.b
	if c.busy || b.stopping || b.stopped {
		return
	}
	var todo []*hosted
	for _, p := range b.parts.list {
		// A log that is being moved keeps its tombstones: the future log may already
		// contain the records that they delete (LogManager.abortAndPauseCleaning).
		if p.phase == online && !p.uncleanable && p.future == nil && b.topicConfig(p.tp.Topic).compact {
			todo = append(todo, p)
		}
	}
	if len(todo) == 0 {
		return
	}
	c.busy = true
	b.writeEach(recoveryPoints, func() { c.findDirtiest(todo, 0, candidate{}) })
}

// findDirtiest measures the logs from index i on, and then compacts the dirtiest.
func (c *cleaner) findDirtiest(todo []*hosted, i int, best candidate) {
	b := c.b
	if b.stopping || b.stopped {
		c.busy = false
		return
	}
	if i == len(todo) {
		if best.p == nil {
			c.busy = false
			return
		}
		c.clean(best.p)
		return
	}
	p := todo[i]
	if p.phase != online || p.future != nil {
		c.findDirtiest(todo, i+1, best)
		return
	}
	p.log.Measure(p.cleaned, func(err error) {
		if errors.Is(err, plog.ErrDamaged) {
			c.markUncleanable(p, p.log.Start(), err)
		}
		if err == nil && p.phase == online {
			if d, wanted := c.dirtyPart(p); wanted && (best.p == nil || d.Filthier(best.dirty)) {
				best = candidate{p, d}
			}
		}
		c.findDirtiest(todo, i+1, best)
	})
}

// dirtyPart returns the dirty part of a log, and whether it is large enough for a
// compaction.
func (c *cleaner) dirtyPart(p *hosted) (clean.Dirty, bool) {
	conf := c.b.topicConfig(p.tp.Topic)
	stable := min(p.log.Stable(p.part.HW()), max(c.b.volumes[p.vol].checkpoints.recovery.get(p.dir), 0))
	dirt := p.log.Dirt(p.cleaned, stable)
	dirt.MinLagMs, dirt.MaxLagMs, dirt.MinDirty = conf.minLagMs, conf.maxLagMs, conf.minDirty
	d := dirt.Dirty(c.b.h.WallMs())
	return d, dirt.Wanted(d)
}

// applyConfigs applies the current configs for memory and throughput.
func (c *cleaner) applyConfigs() {
	size, load := c.b.number("log.cleaner.dedupe.buffer.size"), c.b.setting("log.cleaner.io.buffer.load.factor")
	if c.work.Keys == nil || c.size != size || c.load != load {
		c.size, c.load = size, load
		ratio, ok := clean.ParseRatio(load)
		if !ok { // Kafka accepts other values, too, but they make no sense
			ratio = clean.DefaultLoadFactor
		}
		c.work.Keys = clean.NewOffsetMap(size, ratio)
	}
	c.work.Pace.PerSecond = c.b.number("log.cleaner.io.max.bytes.per.second")
}

// clean compacts a log. It finds the dirty part again, because the log may have been truncated or replaced while the
// others were measured.
func (c *cleaner) clean(p *hosted) {
	b := c.b
	c.applyConfigs()
	if p.phase != online || p.future != nil {
		c.busy = false
		return
	}
	dirty, wanted := c.dirtyPart(p)
	if !wanted {
		c.busy = false
		return
	}
	c.current = p
	p.log.Compact(&c.work, dirty, func(next int64, err error) {
		c.busy, c.current = false, nil
		switch {
		case errors.Is(err, plog.ErrDamaged):
			c.markUncleanable(p, next, err)
		case err != nil:
			return // the log was changed meanwhile: the next tick checks it again
		default:
			p.cleaned = next
			b.metrics.CleanerRounds++
			if b.h.Observed() {
				b.h.Emit(view.LogCleaned{TP: p.tp, To: next})
			}
			if !b.stopped {
				b.writeCheckpoint(&b.volumes[p.vol], &b.volumes[p.vol].checkpoints.cleaned, nil)
			}
		}
		c.start() // there may be more
	})
}

// markUncleanable excludes a log from compaction until the next start, as Kafka does
// (LogCleanerManager.markPartitionUncleanable), or until the log is repaired.
func (c *cleaner) markUncleanable(p *hosted, offset int64, err error) {
	p.uncleanable = true
	c.b.h.Probe("broker.cleaner.failed")
	c.b.h.Logf(engine.Error, "log %s cannot be compacted: %v", p.dir, err)
	if s, known := errors.AsType[*plog.DamagedSegment](err); known { // the segments before it may be the only intact copy
		offset = s.Base
	}
	c.b.onCorruption(p, offset, err)
}
