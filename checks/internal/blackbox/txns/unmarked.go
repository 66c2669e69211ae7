package txns

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/internal/marks"
	"trial/engine/kafka/weakness"
)

// unmarkedAt reports whether the transaction of the record at an offset lacks its own marker.
func (c *checker) unmarkedAt(p *part, offset int64) bool {
	kind, found := c.marks.Find("T1", 0, p.key, offset)
	return found && kind.Weakness != weakness.RestoredRecords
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
	kind := marks.Kind{Weakness: cause.Weakness, Scope: weakness.Outputs}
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
	return c.unmarkedAt(p, p.rc.end) || slices.ContainsFunc(c.a.Unmarked, func(u checks.Weakness) bool {
		return u.Part == p.key && u.Open && len(u.Ranges) > 0 && u.Ranges[0].From < p.rc.end && p.ru.at(u.Ranges[0].From) == 0
	})
}

// countUnmarked counts the records of transactions that lack their own marker (case T). It compares the final reads with the
// responses that the clients received.
func (c *checker) countUnmarked() []checks.Allowed {
	if len(c.a.Unmarked) == 0 {
		return nil
	}
	shown := checks.Allowed{Case: checks.CaseMissingMarker, What: "delivered although aborted"}
	hidden := checks.Allowed{Case: checks.CaseMissingMarker, What: checks.Withheld}
	waiting := checks.Allowed{Case: checks.CaseMissingMarker, What: "held back"}
	count := func(a *checks.Allowed, p *part, offset int64) {
		if a.Count++; a.Count == 1 {
			i := slices.IndexFunc(c.a.Unmarked, func(u checks.Weakness) bool { return u.Part == p.key && u.Covers(offset) })
			if i < 0 { // the record waits behind them
				i = slices.IndexFunc(c.a.Unmarked, func(u checks.Weakness) bool { return u.Part == p.key })
			}
			a.Explanation = checks.Explained("in Kafka, "+c.a.Unmarked[i].Kind.Row().Effect, 0, fmt.Sprintf("%s at offset %d", p.name, offset))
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
