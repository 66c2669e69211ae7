package promise

import (
	"math/big"
	"slices"
	"strings"

	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// rowWrites returns the statements that write to the table of a wrong result, and mention a word of its row.
func (s *recordStory) rowWrites(word string) []*wiretap.Statement {
	return xslices.Filter(s.w.Tap.Stores.Statements, func(x *wiretap.Statement) bool {
		isOfRedis := !strings.Contains(x.Text, " ") // it has no tables
		return s.check.Table != "" && x.Writes && names(x, word) && (isOfRedis || HasID(strings.ToLower(s.check.Table), strings.ToLower(x.Text)))
	})
}

// row tells the writes to a wrong row that have the amount by which it is off, and the last one that was committed. It returns the
// number of committed writes with that amount.
func (s *recordStory) row(word string) (applied int) {
	const most = 4
	all, b := s.rowWrites(word), s.check
	withAmount := xslices.Filter(all, func(x *wiretap.Statement) bool {
		return b.hasExcess(b.record) && b.record.sent != nil && x.Sent >= b.record.sent.at && b.hasExcess(Record{Value: x.Text + " " + strings.Join(x.Args, " ")})
	})
	for _, x := range withAmount[:min(len(withAmount), most)] {
		s.write(x, word)
	}
	if i := lastIndex(all, (*wiretap.Statement).Took); i >= 0 {
		s.statement(all[i], word)
		s.latest().Text += " (the last committed write for " + word + ")"
		s.storeTxnEnd(all[i])
	}
	return xslices.Count(withAmount, (*wiretap.Statement).Took)
}

// write tells a statement, and what became of it.
func (s *recordStory) write(x *wiretap.Statement, id string) {
	s.statement(x, id)
	s.undone(x)
	s.storeTxnEnd(x)
}

// onlyExcess returns the deliveries of the one input that has the amount by which the result is off, or nil.
func (b *Check) onlyExcess(exact []*delivery) []*delivery {
	isOther := func(d *delivery) bool { return d.record.place() != exact[0].record.place() }
	if len(exact) == 0 || slices.ContainsFunc(exact, isOther) || new(big.Rat).Abs(b.Excess).Cmp(big.NewRat(1, 1)) == 0 { // a 1 is in many records
		return nil
	}
	return exact
}

// deliveredWithExcess tells each delivery of that input, and the commit that passed it.
func (s *recordStory) deliveredWithExcess(all []*delivery, word string) {
	first, last := all[0], all[len(all)-1]
	r := first.record
	s.suspect(r, "mentions "+word)
	s.check.at = []Effect{{At: first.At, Machine: first.Machine}}
	s.sent(r)
	s.about(r)
	s.earlier(xslices.Map(all, func(d *delivery) *ClientEvent { return d.ClientEvent }))
	s.receipt(last.ClientEvent, len(all) > 1)
	s.work = work{first.Machine, first.At, first.At + recently}
	if commit := s.next(first.At, passes(r)); commit != nil && commit.Done > 0 {
		s.tell(commit.release().at, EvCommitted.of(commit), "%s committed offset %d", commit.Machine, commit.Offset)
	}
	s.hit(last.Machine, last.At, last.At+recently)
	s.doubt(doubtRecord, "whether this record caused the wrong result")
	s.surroundings()
	s.should, s.why = Advice{}, reason{}
	s.row(word)
}
