package promise

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// timedWrite is a write for a record that has succeeded: its effect, or a copy in a topic or a database.
type timedWrite struct {
	machine string // "" if it is not known
	// left is the last time at which a kill would have prevented it. At done it was known to have succeeded.
	left, done time.Duration
	txn        *wiretap.Txn
	moment     faults.RequestFault // that comes at done, if there is one
	target     string              // its topic, or the beginning of its statement
	keyed      bool                // see Effect.Keyed
}

func writeOf(r Record) timedWrite {
	m := r.Send()
	w := timedWrite{machine: m.Producer, left: m.At, done: max(m.At, m.Answered), txn: m.Txn, target: r.Topic}
	if m.Txn != nil {
		w.left, w.done = m.Txn.Asked, max(m.Txn.Asked, m.Txn.Ended)
	}
	if w.done > w.left {
		w.moment = faults.RequestFault{When: faults.After, Kind: faults.SendRequest}
		if m.Txn != nil {
			w.moment.Kind = faults.CommitRequest
		}
	}
	return w
}

// precedes reports whether a write was safe when a commit was sent, or belongs to its transaction.
func (w timedWrite) precedes(c *commitStep) bool {
	return w.done <= c.at || w.txn != nil && w.txn == c.txn
}

// idSet finds the ids of a check in texts, in a time that does not grow with their number.
type idSet struct {
	index   *idIndex
	lengths []int
}

func newIDSet(index *idIndex) idSet {
	s := idSet{index: index}
	for r := range index.distinct() {
		s.lengths = xslices.AppendNew(s.lengths, len(r.ID()))
	}
	return s
}

func (s *idSet) has(id string) bool { return id != "" && s.index.hasRecord(id) }

// in returns the ids that are one of some texts, or that HasID finds in them. An id may come more than once.
func (s *idSet) in(texts ...string) (ids []string) {
	for _, text := range texts {
		if s.has(text) {
			ids = append(ids, text)
			continue
		}
		inWord := false
		for i, c := range text {
			for k := 0; k < len(s.lengths) && !inWord && c != ' '; k++ {
				if end := i + s.lengths[k]; end <= len(text) && s.has(text[i:end]) && ledger.HasID(text[i:end], text[i:min(end+1, len(text))]) {
					ids = append(ids, text[i:end])
				}
			}
			inWord = unicode.IsLetter(c) || unicode.IsDigit(c)
		}
	}
	return ids
}

// readCopies finds the copies of each record, in topics and in databases.
func (f *windowFinder) readCopies(tap *wiretap.Tap, sent Records) {
	f.readForwarded(sent)
	f.readStatements(slices.Concat(tap.Stores.Statements, f.Transactions))
}

// readForwarded finds the records that services have passed on to other topics.
func (f *windowFinder) readForwarded(sent Records) {
	firsts := xslices.DistinctBy(f.Records, func(r Record) string { return r.Topic }) // of each topic, because joined lists can have different ids
	for _, r := range sent {
		if r.Topic == f.Output || r.Send().Batch == nil || !ledger.Acked(r) || f.carriers[ledger.PositionOf(r)] != nil {
			continue
		}
		var texts []string
		for _, first := range firsts {
			selected, _ := ledger.ForeignID(r, first)
			texts = append(texts, selected)
		}
		ids := xslices.Union(f.ids.in(append(texts, r.Key, r.Value)...))
		for _, id := range ids {
			f.copies[id] = append(f.copies[id], writeOf(r))
		}
		if len(ids) > 0 {
			f.carriers[ledger.PositionOf(r)] = &carrier{r, ids}
		}
	}
}

// readStatements finds the ids that services have written to databases. A row has the time of its statements.
func (f *windowFinder) readStatements(all []*wiretap.Statement) {
	for _, x := range all {
		if isUnsure := x.Writes && !x.Unread && (x.Txn == nil || x.Txn.Ended == 0); isUnsure {
			for _, id := range append(f.ids.in(x.Text), f.ids.in(x.Args...)...) {
				f.unsure[id] = true
			}
		}
		if !x.Took() {
			continue
		}
		w := timedWrite{machine: x.Machine, left: x.Sent, done: x.Txn.Ended, target: ServiceOf(x.Server) + " " + headOf(x.Text),
			moment: faults.RequestFault{When: faults.After, Kind: faults.CallRequest}}
		if x.Txn.Last != nil {
			w.left = max(w.left, x.Txn.Last.Sent)
		}
		for _, id := range xslices.Union(f.ids.in(x.Text), f.ids.in(x.Args...), f.ids.in(x.Values...)) {
			f.copies[id] = append(f.copies[id], w)
			if f.Untimed && slices.Contains(f.Stores, x.Server) {
				f.effects[id] = append(f.effects[id], w)
			}
		}
	}
}

// headOf returns the beginning of a statement, up to its first value.
func headOf(text string) string {
	if i := strings.IndexAny(text, "('=$?0123456789"); i >= 0 {
		return text[:i]
	}
	return text
}

// readEffects notes the effects that have a time and a wanted id. Those of an id are in the order of time.
func (f *windowFinder) readEffects(sent Records, wanted func(id string) bool) {
	for i, x := range ledger.Attribute(f.Effects, sent) {
		w := timedWrite{machine: x.Machine, left: x.At - x.Took, done: x.At, keyed: x.Keyed}
		switch {
		case !wanted(x.ID):
			continue
		case x.InTopic():
			w = writeOf(*x.Record)
		case f.Untimed || f.Effects[i].InTopic():
			continue
		}
		f.effects[x.ID] = append(f.effects[x.ID], w)
	}
	for _, list := range f.effects { // unordered: each list is sorted by itself
		slices.SortStableFunc(list, func(a, b timedWrite) int { return cmp.Compare(a.done, b.done) })
	}
}

// fileWrites returns the writes of a machine to its volumes since a time.
func (f *windowFinder) fileWrites(machine string, since time.Duration) []Printed {
	all, known := f.files[machine]
	if !known && f.Wrote != nil {
		all = f.Wrote(machine)
		f.files[machine] = all
	}
	i := xslices.CountBelow(all, since, func(w Printed) time.Duration { return w.At })
	return all[i:]
}
