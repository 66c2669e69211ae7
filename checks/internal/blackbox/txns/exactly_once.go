package txns

import (
	"cmp"
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/engine/kafka/weakness"
)

type groupInputKey struct{ group, part int32 }

// groupInput is one partition that a group reads and for which it commits offsets in transactions.
type groupInput struct {
	groupInputKey
	start        int64 // first position of the group; -1 unknown
	final        int64 // committed offset at the end of the run; 0 none
	seq          int64 // event that contains final; -1 none
	plainCommits bool  // offsets were also committed or deleted outside of transactions
	back         int64 // the lowest of these offsets, 0 for a deletion: the group may process the records from there again
	unlinked     bool  // the outputs of some transactions do not name their inputs
	outputs      []int32
	spans        []span
	// skipped are the offsets that members of the group found deleted or compacted. The replica of the final read may
	// still have them.
	skipped []checks.Range
}

// span describes the part of an input that one committed transaction processed: input offsets from lo to
// hi, and the committed offset.
type span struct {
	lo, hi, offset int64
	txn            int32
}

func (c *checker) groupInput(e *history.Event) int32 {
	key := groupInputKey{e.Group, c.part(e)}
	i, found := c.inputOf[key]
	if !found {
		i = int32(len(c.inputs))
		c.inputOf[key] = i
		c.inputs = append(c.inputs, groupInput{groupInputKey: key, start: -1, seq: never, back: math.MaxInt64})
	}
	return i
}

func (c *checker) onGroup(e *history.Event) {
	if e.Kind == history.CommitDone {
		if by, known := c.plain[e.Op]; known && e.Outcome != history.Fail {
			c.plainCommit(by)
		}
		delete(c.plain, e.Op)
		return
	}
	i := c.groupInput(e)
	f := &c.inputs[i]
	switch e.Kind {
	case history.Assigned:
		c.inputOfSession[e.Session] = i
	case history.CommitInvoked:
		c.plain[e.Op] = offsetCommit{input: i, offset: e.Offset}
	case history.GroupOffset:
		f.final, f.seq = max(e.Offset, 0), e.Seq
	}
}

// plainCommit stores an offset commit outside of transactions, or a deletion, that may have had an effect.
func (c *checker) plainCommit(by offsetCommit) {
	f := &c.inputs[by.input]
	f.plainCommits, f.back = true, min(f.back, max(by.offset, 0))
}

// onFirstPosition stores the first position of a group in a partition.
func (c *checker) onFirstPosition(e *history.Event) {
	if i, isMember := c.inputOfSession[e.Session]; isMember && c.inputs[i].start < 0 {
		c.inputs[i].start = e.Offset
	}
}

// skip notes offsets that a consumer session found deleted or compacted. That excuses only the session's own group,
// because another one may have read them earlier, or from another leader.
func (c *checker) skip(e *history.Event, offsets checks.Range) {
	assigned, isMember := c.inputOfSession[e.Session]
	if !isMember {
		return
	}
	own := *e // its topic may have been recreated since the assignment
	own.Group = c.inputs[assigned].group
	i := c.groupInput(&own)
	c.inputs[i].skipped = append(c.inputs[i].skipped, offsets)
}

// rewind marks the inputs that a group processes again because deleted records have reappeared (case S). For example, a
// fetch at offset 65 is out of range, since the log starts at 68. The next leader has missed that deletion, and resets the
// member to 27. The mark includes the old position, which the group may have committed.
func (c *checker) rewind(e *history.Event, from int64) {
	if assigned, isMember := c.inputOfSession[e.Session]; isMember {
		c.marks.Add(marks.Kind{Weakness: weakness.RestoredRecords, Scope: weakness.Inputs}, c.inputs[assigned].group, c.parts[c.part(e)].key, e.Offset, from)
	}
}

func (f *groupInput) wasSkipped(offset int64) bool {
	return slices.ContainsFunc(f.skipped, func(r checks.Range) bool { return r.From <= offset && offset < r.To })
}

// finishExactlyOnce checks T8: each record was read, processed and written exactly once.
func (c *checker) finishExactlyOnce() {
	if c.anyEnd < c.h.Len() {
		return // offsets, inputs or outputs may be lost
	}
	for _, by := range c.plain { // unordered: each one lowers a minimum
		c.plainCommit(by)
	}
	complete := true // the final reads show every output
	for pos := int32(1); pos < c.records.Len(); pos++ {
		r := c.records.At(pos)
		if r.from == 0 || r.txn == 0 {
			continue
		}
		p := &c.parts[r.part]
		marked := c.markInput(r)
		complete = complete && p.complete && p.rc.done && p.ru.done && (marked || r.offset() < p.rc.end || p.rc.end >= p.ru.end)
		if r.rc >= 0 {
			c.output(pos)
		}
	}
	offsets := make([][]int64, len(c.inputs)) // offsets of transactions with unknown result
	for i := int32(1); i < int32(len(c.txns)); i++ {
		t := &c.txns[i]
		for k := range t.offsets {
			by := &t.offsets[k]
			f := &c.inputs[by.input]
			switch t.result() {
			case committed:
				if n := len(f.spans); n == 0 || f.spans[n-1].txn != i {
					f.spans = append(f.spans, span{lo: -1, hi: -1, txn: i})
				}
				by.span = int32(len(f.spans))
				f.spans[by.span-1].offset = by.offset
			case unknown:
				offsets[by.input] = append(offsets[by.input], by.offset)
			}
		}
	}
	for i := range c.inputs {
		f := &c.inputs[i]
		if f.plainCommits {
			continue
		}
		c.finishInputRanges(f, int32(i))
		if f.seq >= 0 && len(f.spans)+len(offsets[i]) > 0 && !c.excused("T1", f, marks.All) {
			c.finishInput(f, offsets[i], complete)
		}
	}
}

func (c *checker) excused(rule string, f *groupInput, offset int64) bool {
	return c.marks.Excuse(rule, f.group, c.parts[f.part].key, offset)
}

// evaluate counts a check of T8, as excused if a mark keeps it from failing.
func (c *checker) evaluate(f *groupInput, offset int64) {
	if !c.excused("T8", f, offset) {
		c.r.t8.Evaluated++
	}
}

// output stores a committed output record under its input record.
func (c *checker) output(pos int32) {
	r := c.records.At(pos)
	from := c.records.At(r.from)
	for _, by := range c.txns[r.txn].offsets {
		f := &c.inputs[by.input]
		at := r.at
		if f.part != from.part || at < 0 || at > 16*c.h.Len()+1<<20 {
			continue
		}
		if at < f.back {
			c.evaluate(f, at)
		}
		if int64(len(f.outputs)) > at && f.outputs[at] != 0 && at < f.back && !c.excused("T8", f, at) {
			first := c.records.At(f.outputs[at])
			e := c.h.At(r.inv)
			c.r.t8.As("twice").FailWith(e.Seq, e.At, c.parts[f.part].objects(at), []checks.Evidence{c.event(first.inv), c.event(r.inv), c.event(c.txns[r.txn].commit)},
				"%v processed %v in %s at offset %d twice: transaction %d wrote %s for it, and transaction %d wrote %s",
				checks.Group(f.group), from.id, c.parts[f.part].name, at, c.txns[first.txn].name, c.where(first), c.txns[r.txn].name, c.where(r))
			return
		}
		f.outputs = put(f.outputs, at, pos)
		return
	}
}

// finishInputRanges checks that the committed transactions of a group do not overlap. Each one may process
// only the offsets from the previous committed offset up to its own.
func (c *checker) finishInputRanges(f *groupInput, feed int32) {
	for at, pos := range f.outputs {
		if pos == 0 {
			continue
		}
		for _, by := range c.txns[c.records.At(pos).txn].offsets {
			if by.input != feed || by.span == 0 {
				continue
			}
			s := &f.spans[by.span-1]
			if s.lo < 0 {
				s.lo = int64(at)
			}
			s.hi = int64(at)
			break
		}
	}
	slices.SortStableFunc(f.spans, func(a, b span) int {
		return cmp.Or(cmp.Compare(a.offset, b.offset), cmp.Compare(a.lo, b.lo))
	})
	lastCommitted := int64(-1)
	for i := range f.spans {
		s := &f.spans[i]
		c.evaluate(f, s.offset-1)
		t := &c.txns[s.txn]
		e := c.h.At(t.last)
		switch {
		case s.hi >= s.offset && !c.excused("T8", f, s.offset):
			c.r.t8.As("offset-too-low").FailWith(e.Seq, e.At, c.parts[f.part].objects(s.hi), []checks.Evidence{c.event(t.commit)},
				"transaction %d of %v processed the record in %s at offset %d, but committed only offset %d", t.name, checks.Group(f.group), c.parts[f.part].name, s.hi, s.offset)
		case s.lo >= 0 && s.lo < lastCommitted && !c.excused("T8", f, s.lo):
			c.r.t8.As("below-committed").FailWith(e.Seq, e.At, c.parts[f.part].objects(s.lo), []checks.Evidence{c.event(t.commit)},
				"transaction %d of %v processed the record in %s at offset %d, but an earlier transaction had already committed offset %d", t.name, checks.Group(f.group), c.parts[f.part].name, s.lo, lastCommitted)
		}
		lastCommitted = max(lastCommitted, s.offset)
	}
}

// mayBeLatest reports whether a committed transaction has an offset, and no other one began after it had ended.
func (c *checker) mayBeLatest(f *groupInput, offset int64) bool {
	var latestBegin int64
	for _, s := range f.spans {
		latestBegin = max(latestBegin, c.txns[s.txn].begun)
	}
	return slices.ContainsFunc(f.spans, func(s span) bool { return s.offset == offset && c.txns[s.txn].last >= latestBegin })
}

// finishInput checks the committed offset of a group at the end of the run: T1 compares it with the
// committed transactions, T8 with their outputs.
func (c *checker) finishInput(f *groupInput, open []int64, complete bool) {
	p := &c.parts[f.part]
	e := c.h.At(f.seq)
	last, by := int64(0), int32(0)
	for _, s := range f.spans {
		if s.offset >= last {
			last, by = s.offset, s.txn
		}
	}
	if f.unlinked && c.mayBeLatest(f, f.final) { // an application may rewind, and so does a zombie that no group fences
		last = f.final
	}
	c.r.t1.Evaluated++
	if f.final < last && !c.excused("T1", f, last) {
		c.r.t1.As("offsets-lost").FailWith(e.Seq, e.At, p.objects(f.final), []checks.Evidence{c.event(c.txns[by].commit), c.event(f.seq)},
			"transaction %d was committed with offset %d of %s for %v, but the committed offset of the group is %d", c.txns[by].name, last, p.name, checks.Group(f.group), f.final)
	} else if f.final > last && !slices.Contains(open, f.final) && !c.excused("T1", f, f.final) {
		c.r.t1.As("offsets-uncommitted").FailWith(e.Seq, e.At, p.objects(f.final), []checks.Evidence{c.event(f.seq)},
			"%v has committed offset %d of %s, but no committed transaction contains it; the last one contains offset %d", checks.Group(f.group), f.final, p.name, last)
	}
	visible := p.rc.log
	if !p.rc.done {
		return
	}
	for at, pos := range f.outputs {
		if pos == 0 || int64(at) < f.final || c.excused("T8", f, int64(at)) {
			continue
		}
		c.r.t8.Evaluated++
		r := c.records.At(pos)
		c.r.t8.As("output-without-offset").FailWith(e.Seq, e.At, p.objects(int64(at)), []checks.Evidence{c.event(r.inv), c.event(c.txns[r.txn].commit), c.event(f.seq)},
			"transaction %d wrote %s for the record in %s at offset %d, but the committed offset of %v is only %d, so the record will be processed again",
			c.txns[r.txn].name, c.where(r), p.name, at, checks.Group(f.group), f.final)
	}
	if !complete || f.start < 0 || f.unlinked {
		return
	}
	for at := f.start; at < min(f.final, int64(len(visible))); at++ {
		if visible[at] == 0 {
			continue
		}
		c.evaluate(f, at)
		if (at >= int64(len(f.outputs)) || f.outputs[at] == 0) && !f.wasSkipped(at) && !c.excused("T8", f, at) {
			c.r.t8.As("offset-without-output").FailWith(e.Seq, e.At, p.objects(at), []checks.Evidence{c.event(c.records.At(visible[at]).inv), c.event(f.seq)},
				"%v has committed offset %d of %s, but no committed transaction contains an output for %s", checks.Group(f.group), f.final, p.name, c.where(c.records.At(visible[at])))
		}
	}
}
