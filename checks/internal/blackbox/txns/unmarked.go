package txns

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/internal/marks"
)

// unmarkedAt reports whether the transaction of the record at an offset lacks its own marker.
func (c *checker) unmarkedAt(p *part, offset int64) bool {
	kind, found := c.marks.Find("T1", 0, p.key, offset)
	return found && kind == marks.MissingMarker
}

// uncertain returns the kind of the mark that covers a record, or the open transaction behind which it waits. The final
// read then does not show whether the record was committed.
func (c *checker) uncertain(r *record) (marks.Kind, bool) {
	p := &c.parts[r.part]
	return c.marks.Find("T8", 0, p.key, min(r.offset(), p.rc.end))
}

// markInput passes the mark of an output on to its input, and reports whether there is one.
func (c *checker) markInput(r *record) bool {
	cause, found := c.uncertain(r)
	kind := marks.UncertainOutputs
	if cause == marks.Restored {
		kind = marks.RestoredOutputs
	}
	for _, by := range c.txns[r.txn].offsets {
		if f := &c.inputs[by.input]; found && f.part == c.records.At(r.from).part {
			c.marks.Add(kind, f.group, c.parts[f.part].key, r.at, r.at)
		}
	}
	return found
}

// waitsForMarker reports whether the last stable offset is that of a transaction without a marker. If retention has deleted
// its records, that offset is the log start offset.
func (c *checker) waitsForMarker(p *part) bool {
	return c.unmarkedAt(p, p.rc.end) || slices.ContainsFunc(c.a.Unmarked, func(u checks.Unmarked) bool {
		return u.Part == p.key && u.Open && len(u.Ranges) > 0 && u.Ranges[0].From < p.rc.end && p.ru.at(u.Ranges[0].From) == 0
	})
}

// countUnmarked counts the records that are affected by omitted markers (case T). It compares the
// final reads with the responses that the clients received.
func (c *checker) countUnmarked() []checks.Allowed {
	if len(c.a.Unmarked) == 0 {
		return nil
	}
	why := "a transaction coordinator omitted the marker for a partition without a leader"
	if !slices.ContainsFunc(c.a.Unmarked, func(u checks.Unmarked) bool { return !u.Compacted }) {
		why = "compaction removed a transaction marker before a follower had fetched it (delete.retention.ms)"
	}
	shown := checks.Allowed{Case: checks.CaseMissingMarker, What: "delivered although aborted", Sentence: why + ", and the next transaction of the producer was committed"}
	hidden := checks.Allowed{Case: checks.CaseMissingMarker, What: "withheld although committed", Sentence: why + ", and the next transaction of the producer was aborted or is open"}
	waiting := checks.Allowed{Case: checks.CaseMissingMarker, What: "held back", Sentence: why + ", so read_committed consumers wait until the producer ends another transaction in this partition"}
	count := func(a *checks.Allowed, p *part, offset int64) {
		if a.Count++; a.Count == 1 {
			a.Sentence += fmt.Sprintf("; first: %s at offset %d", p.name, offset)
		}
	}
	for pos := int32(1); pos < c.records.Len(); pos++ {
		r := c.records.At(pos)
		p := &c.parts[r.part]
		if !p.ru.done || !p.rc.done || r.ru < 0 {
			continue
		}
		unmarked := r.txn != 0 && c.unmarkedAt(p, r.ru)
		switch response := c.txns[r.txn].response(); {
		case unmarked && r.rc >= 0 && response == aborted:
			count(&shown, p, r.ru)
		case unmarked && r.rc < 0 && response == committed:
			count(&hidden, p, r.ru)
		case r.ru >= p.rc.end && !unmarked && c.waitsForMarker(p):
			count(&waiting, p, r.ru)
		}
	}
	return slices.DeleteFunc([]checks.Allowed{shown, hidden, waiting}, func(a checks.Allowed) bool { return a.Count == 0 })
}
