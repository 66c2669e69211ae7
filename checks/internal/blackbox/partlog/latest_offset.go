package partlog

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
)

// Kafka Streams and Kafka Connect restore their state up to the latest offset, so they lose the records above it. A low one violates
// L8 on a described engine, unless a deposed leader may have returned it. Rule D3 has those responses.

// lowLatest is a response whose latest offset is not above a record that was committed before the query.
type lowLatest struct {
	query, response, offset int64
	op                      int32
}

// hasOneLeader reports whether only one node has ever led the partition.
func (p *part) hasOneLeader() bool {
	i := slices.IndexFunc(p.Epochs, func(e checks.LeaderEpoch) bool { return e.Leader >= 0 })
	return i >= 0 && !slices.ContainsFunc(p.Epochs, func(e checks.LeaderEpoch) bool { return e.Leader >= 0 && e.Leader != p.Epochs[i].Leader })
}

// noteLatest stores a low latest offset. Only the final read shows whether the offset was wrong or the record lost.
func (c *checker) noteLatest(p *part, q *query) {
	waitsForTxn := q.committed && p.topic.Transactional
	if c.a.Described && !q.fetch && q.kind == -1 && !waitsForTxn && q.value <= q.acked && len(p.ends) == 0 && p.hasOneLeader() {
		p.low = append(p.low, lowLatest{q.seq, q.responseSeq, q.acked, p.slot(q.acked).op})
	}
}

// finishLatest reports the latest offsets that were below a record of the final log.
func (c *checker) finishLatest(p *part) {
	for _, l := range p.low {
		if _, survived := p.survived(l.offset, l.op); survived && l.op != 0 {
			e := c.h.At(l.response)
			c.endsEarly(p, e, e.Offset, l.offset, c.event(l.query), Describe(e))
		}
	}
	// A write may arrive between the query of the final read and its fetches. So only a repeated read counts.
	e, last := c.h.At(p.dumpEndSeq), p.dump.Len()-1
	if latest := e.Offset - e.Query; e.Query > 0 && last >= latest && c.ops.At(p.dump.At(last).op).inv < p.earlierDump {
		c.endsEarly(p, e, latest, last, c.firstObservation(p, last, 0), Describe(e))
	}
}

func (c *checker) endsEarly(p *part, e *history.Event, latest, offset int64, events ...checks.Evidence) {
	excused := c.marks.Excuse("L8", 0, p.key, marks.All)
	if !excused {
		c.r.l8.As("ends-early").FailWith(e.Seq, e.At, p.objects(offset), events,
			"ListOffsets returned the latest offset %d for %s, but the log already had %v at offset %d; the latest offset must be above the last record",
			latest, p.name, c.id(p.dump.At(offset).op), offset)
	}
}
