package groups

import (
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
)

// deletion is a DeleteRecords request. No group has to process the records that it may have deleted.
type deletion struct {
	op  int64
	seq int64 // of its first event
	to  int64 // it deletes records below this offset
}

func (c *checker) onDeletion(e *history.Event) {
	if e.Kind == history.DeleteInvoked {
		key := checks.Part{Topic: e.Topic, Partition: e.Partition}
		to := e.Offset
		if to < 0 { // all committed records; the response contains the offset
			to = math.MaxInt64
		}
		c.deleting[e.Op] = key
		p := c.part(key)
		p.deletions = append(p.deletions, deletion{e.Op, e.Seq, to})
		return
	}
	key, known := c.deleting[e.Op]
	if !known || e.Outcome == history.Info {
		return
	}
	p := c.part(key)
	i := slices.IndexFunc(p.deletions, func(d deletion) bool { return d.op == e.Op })
	if e.Outcome == history.Fail {
		p.deletions = slices.Delete(p.deletions, i, i+1)
	} else if d := &p.deletions[i]; d.to == math.MaxInt64 {
		d.to = e.Offset
	}
}

// mayBeDeleted reports whether a record may have been deleted before an event.
func (p *part) mayBeDeleted(offset, before int64) bool {
	return slices.ContainsFunc(p.deletions, func(d deletion) bool { return offset < d.to && d.seq < before })
}
