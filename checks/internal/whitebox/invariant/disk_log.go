package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// ReadFrom gives the checker access to the disks. It then reads each log that a broker has opened from the files, so
// that W1, W18 and W19 cover the whole log. Without disks it checks only the batches that the broker reports.
func (c *Checker) ReadFrom(d checks.Disk) { c.disk, c.rawDisk = bytes.Intact(d), d }

// seen converts a batch on a disk to the form in which the engine reports it.
func seen(b *bytes.Batch) view.Batch {
	return view.Batch{Base: b.Base, Last: b.Last, LeaderEpoch: b.LeaderEpoch, CRC: b.CRC, Control: b.Control()}
}

// readLog returns the batches of a log that was opened, from its files. It checks W18: the log that the broker reports
// is the one in the files. The broker reports only the last batches, which its recovery has read.
func (c *Checker) readLog(n int, p *partition, f *view.LogOpened) []view.Batch {
	if c.disk == nil {
		return f.Batches
	}
	segments := c.segments(n, p)
	for len(segments) > 1 && segments[1].Base <= f.Start { // they wait for their deletion
		segments = segments[1:]
	}
	stored := make([]view.Batch, 0, len(p.rep(n).log)) // about as many
	bytes.EachBatch(segments, func(b *bytes.Batch) {
		if b.Last >= f.Start {
			stored = append(stored, seen(b))
		}
	})
	reported, from := f.Batches[at(f.Batches, f.Start):], f.End
	if len(reported) > 0 {
		from = reported[0].Base
	}
	end, unread := f.Start, at(stored, from)
	if len(stored) > 0 {
		end = stored[len(stored)-1].Last + 1
	}
	c.r.w18.Evaluated++
	if end != f.End {
		c.r.w18.Fail(-1, c.now, p.where(min(end, f.End)), "n%d recovered %s with log end offset %d, but the valid batches in its files end at offset %d", c.id(n), p.name, f.End, end)
	} else if !slices.Equal(stored[unread:], reported) {
		c.r.w18.Fail(-1, c.now, p.where(from), "n%d recovered %s from offset %d on with other batches than its files contain", c.id(n), p.name, from)
	}
	return append(stored[:unread], f.Batches...)
}
