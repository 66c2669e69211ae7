package promise

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// HasID reports whether one of some texts has an id, also as a part of a name such as done:rec-7. An id without a letter could be
// an amount, so no text has it.
func HasID(id string, texts ...string) bool {
	inWord := func(r rune, _ int) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	if !strings.ContainsFunc(id, unicode.IsLetter) {
		return false
	}
	for _, text := range texts {
		for from := 0; ; from++ {
			i := strings.Index(text[from:], id)
			if i < 0 {
				break
			}
			from += i
			if !inWord(utf8.DecodeLastRuneInString(text[:from])) && !inWord(utf8.DecodeRuneInString(text[from+len(id):])) {
				return true
			}
		}
	}
	return false
}

// names reports whether the client has put an id into a statement.
func names(x *wiretap.Statement, id string) bool { return HasID(id, x.Text) || HasID(id, x.Args...) }

// statementsWith returns the statements that name an id or have returned it. The command that prints the rows of a promise returns
// all ids, so with it only statements that write count for their results.
func (s *recordStory) statementsWith(id string) []*wiretap.Statement {
	return xslices.Filter(s.w.Tap.Stores.Statements, func(x *wiretap.Statement) bool {
		return names(x, id) || (x.Writes || !slices.Contains(s.check.Stores, x.Machine)) && HasID(id, x.Values...)
	})
}

// mostStatements is the number of statements with one id that a story tells.
const mostStatements = 6

// statements tells the statements with an id, the other writes of their transactions, and the faults of their machines in between.
func (s *recordStory) statements(id string) {
	all := s.statementsWith(id)
	shown := all
	if left := len(all) - mostStatements; left > 1 {
		const first = mostStatements / 2
		shown = slices.Concat(all[:first], all[first+left:])
		s.tell(all[first].Sent, repeats(left, EvStatement), "%s mentioned %s, until %s", phrase.Count(left, "more statement"), id, When(all[first+left-1].Sent))
	}
	for i, x := range shown {
		s.statement(x, id)
		s.undone(x)
		if i+1 < len(shown) {
			s.hit(x.Machine, x.Sent, shown[i+1].Sent)
		} else if s.check.missing() && !s.hasAct() {
			s.latest().blame(inStore, x.Machine)
		}
		for _, other := range s.otherWrites(x, all) {
			s.write(other, id)
		}
		s.storeTxnEnd(x)
	}
}

// otherWrites returns the first writes in the transaction of a statement that are not in a list.
func (s *recordStory) otherWrites(x *wiretap.Statement, told []*wiretap.Statement) []*wiretap.Statement {
	const most = 2
	list := xslices.Filter(s.w.Tap.Stores.Statements, func(y *wiretap.Statement) bool {
		return x.Txn != nil && y.Txn == x.Txn && y.Writes && !slices.Contains(told, y)
	})
	if len(list) > most { // they are those of other records
		return nil
	}
	return list
}

// The limits of a statement in a story.
const longestStatement, longestValue, mostValues = 200, 40, 6

func (s *recordStory) statement(x *wiretap.Statement, id string) {
	d := s.statementData(EvStatement, x)
	d.Args, d.Rows, d.Count = s.values(x.Args, id), s.values(x.Values, id), int(max(x.Changed, 0))
	text := fmt.Sprintf("%s sent to %s: %s", x.Machine, x.Server, d.Statement)
	if len(x.Args) > 0 {
		text += " with (" + strings.Join(d.Args, ", ") + ")"
	}
	switch {
	case x.Unread:
	case x.Answered == 0:
		text += "; no response arrived"
	case x.Err != "":
		text += "; it failed: " + d.Error
	case x.Declined:
		text += "; it changed nothing, because its condition was false"
	case len(x.Values) > 0:
		text += "; it returned (" + strings.Join(d.Rows, ", ") + ")"
	case x.Changed >= 0:
		text += "; it changed " + phrase.Count(x.Changed, "row")
	case !x.Writes || !x.Txn.Explicit:
		text += "; it returned nothing"
	}
	if x.Took() && x.Changed > 0 && !x.Txn.Explicit {
		text += ", and was committed"
	}
	s.tellFrom(s.originOf(x), x.Sent, d, "%s", text)
}

func (s *recordStory) statementData(k EventKind, x *wiretap.Statement) Data {
	d := k.by(x.Machine).to(x.Server).failing(s.shorten(x.Err, longestStatement))
	d.Statement, d.Writes, d.Executed = s.shorten(strings.Join(strings.Fields(x.Text), " "), longestStatement), x.Writes, x.Took()
	switch {
	case x.Unread:
	case x.Answered == 0:
		d.Outcome = noResponse
	case x.Err != "":
		d.Outcome = rejected
	default:
		d.Outcome = succeeded
	}
	return d
}

func (s *recordStory) originOf(x *wiretap.Statement) origin {
	return origin{statementLog, slices.Index(s.w.Tap.Stores.Statements, x)}
}

// undone tells the rollback to a savepoint that has undone a statement, if there is one.
func (s *recordStory) undone(x *wiretap.Statement) {
	if by := x.UndoneBy; by != nil {
		d := s.statementData(EvDBRollback, by)
		s.tellFrom(s.originOf(by), by.Sent, d, "%s sent to %s: %s; that rolled back its writes since the savepoint", by.Machine, by.Server, d.Statement)
	}
}

// values formats parameters or results. Of many it shows the first ones, or those from the id on.
func (s *recordStory) values(all []string, id string) []string {
	from := 0
	if i := slices.IndexFunc(all, func(v string) bool { return HasID(id, v) }); i >= mostValues {
		from = i
	}
	to := min(len(all), from+mostValues)
	list := xslices.Map(all[from:to], func(v string) string {
		v = strings.Join(strings.Fields(v), " ")
		if !utf8.ValidString(v) || strings.ContainsFunc(v, unicode.IsControl) {
			return "binary data"
		}
		return s.shorten(v, longestValue)
	})
	if from > 0 {
		list = slices.Insert(list, 0, "...")
	}
	if to < len(all) {
		list = append(list, "...")
	}
	return list
}

var commitStatement = regexp.MustCompile(`(?i)(^|;)\s*(commit|end|exec)\b`)

// storeTxnEnd tells how the transaction of a statement that writes has ended, unless its response says so.
func (s *recordStory) storeTxnEnd(of *wiretap.Statement) {
	x := of.Txn
	switch {
	case !of.Writes || x == nil || x.Last.Unread || !x.Explicit && (x.Committed || of.Err != ""):
	case of.UndoneBy != nil: // the end of the transaction does not concern it
	case x.Committed:
		s.tell(x.Ended, EvDBCommit.by(of.Machine).to(of.Server).outcome(succeeded), "%s committed %s's transaction", of.Server, of.Machine)
	case x.Ended > 0:
		s.tell(x.Ended, EvDBRollback.by(of.Machine).to(of.Server), "%s rolled back %s's transaction", of.Server, of.Machine)
	case x.Last.Answered == 0 && commitStatement.MatchString(x.Last.Text):
		s.tell(x.Last.Sent, EvDBCommit.by(of.Machine).to(of.Server).outcome(noResponse), "%s asked %s to commit the transaction; no response arrived", of.Machine, of.Server)
	default:
		first := xslices.Find(s.w.Tap.Stores.Statements, func(y **wiretap.Statement) bool { return (*y).Txn == x && (*y).Writes })
		s.tell(cmp.Or(x.Last.Answered, x.Last.Sent), EvDBOpen.by(of.Machine).to(of.Server), "%s never asked %s to commit the transaction whose first write was at %s", of.Machine, of.Server, When((*cmp.Or(first, &of)).Sent))
	}
}

// stored tells what has happened after the last statement with the id of a record that has no effect. It returns false without one.
func (s *recordStory) stored(id string) bool {
	all := s.statementsWith(id)
	if len(all) == 0 {
		return false
	}
	last := all[len(all)-1]
	s.work = work{last.Machine, last.Sent, min(last.Sent+recently, s.firstEnd(last.Machine, last.Sent))}
	s.hitOrCrashed(last.Machine, last.Sent, s.work.to)
	if s.check.Output != "" && !slices.ContainsFunc(all, func(x *wiretap.Statement) bool { return HasID(id, x.Values...) }) {
		for _, x := range all {
			s.readers(x)
		}
	}
	interrupted := func(x *wiretap.Statement) bool {
		return x.Took() && s.firstEnd(x.Machine, x.Sent) < x.Txn.Ended+recently
	}
	if i := lastIndex(all, interrupted); i >= 0 && !s.trail.Marked && !s.check.Untimed && s.cameAgain(all[i]) {
		s.blameStatement(all[i], "the statement that stored "+id+" before its output or side effect")
		s.trail.Marked = true
		if i == lastIndex(all, (*wiretap.Statement).Took) { // otherwise the work on the record went on
			s.marked = s.markedBy(all[i])
		}
	}
	if !s.w.Tap.Stores.Partial {
		s.fact(factNoStatement, "no statement after %s mentions %s in its text, parameters or result", When(last.Sent), id)
	}
	return true
}

// markedBy returns the reason for a loss whose process ended right after a write that marked the record as done.
func (s *recordStory) markedBy(x *wiretap.Statement) reason {
	return reasonf(whyMarkedEarly, "%s committed a database write for the record and %s before the %s existed, and never completed that work afterwards",
		x.Machine, s.howEnded(x.Machine, s.firstEnd(x.Machine, x.Sent)), s.effectNoun())
}

// cameAgain reports whether a machine could still have finished the record of the story after a statement: the record was delivered
// again, or the machine had read it from the database.
func (s *recordStory) cameAgain(x *wiretap.Statement) bool {
	id := s.check.record.ID()
	read := func(y *wiretap.Statement) bool {
		return y.Machine == x.Machine && y.Sent <= x.Sent && HasID(id, y.Values...)
	}
	return s.next(x.Txn.Ended, received(s.trail.Record)) != nil || slices.ContainsFunc(s.statementsWith(id), read)
}

var insertedTable = regexp.MustCompile(`(?i)\binsert\s+into\s+([^\s(]+)`)

// readers tells who has read the table of a committed insert without getting its row: the last statement that has returned other rows
// while the transaction was open, and the first one after it.
func (s *recordStory) readers(insert *wiretap.Statement) {
	table := insertedTable.FindStringSubmatch(insert.Text)
	if table == nil || !insert.Took() {
		return
	}
	reads := xslices.Filter(s.w.Tap.Stores.Statements, func(x *wiretap.Statement) bool {
		isRead := !x.Writes || len(x.Values) > 0
		return isRead && x.Server == insert.Server && x.Sent >= insert.Sent && x.Txn != insert.Txn && HasID(table[1], x.Text)
	})
	during := lastIndex(reads, func(x *wiretap.Statement) bool { return x.Sent < insert.Txn.Ended && len(x.Values) > 0 })
	if during >= 0 {
		s.statement(reads[during], "")
	}
	if i := slices.IndexFunc(reads, func(x *wiretap.Statement) bool { return x.Sent >= insert.Txn.Ended }); i >= 0 {
		s.statement(reads[i], "")
		if during >= 0 {
			s.blameStatement(reads[i], "the read that did not return the committed row")
			s.latest().blame(inStore, reads[i].Machine)
			s.trail.Marked = true
			s.marked = reasonf(whyRowSkipped, "%s read other rows while the insert was still uncommitted, and never read this row afterwards", reads[i].Machine)
		}
	}
}

// update is a read of a database, and the write that has followed it.
type update struct{ read, write *wiretap.Statement }

// overlapping returns two committed updates that name a word, and whose equal reads have returned the same values, each before the
// other update was committed.
func (s *recordStory) overlapping(word string) (first, second update, found bool) {
	var open []*wiretap.Statement // reads without a write
	var updates []update
	for _, x := range s.w.Tap.Stores.Statements {
		if !names(x, word) {
			continue
		} else if !x.Writes {
			open = append(open[max(len(open)-mostCompared, 0):], x)
			continue
		}
		i := lastIndex(open, func(read *wiretap.Statement) bool {
			return read.Machine == x.Machine && read.Answered > 0 && (read.Txn == x.Txn || !read.Txn.Explicit)
		})
		if i < 0 {
			continue
		}
		u := update{open[i], x}
		open = slices.Delete(open, i, i+1)
		if !x.Took() || len(u.read.Values) == 0 {
			continue
		}
		if k := lastIndex(updates, u.overlaps); k >= 0 {
			return updates[k], u, true
		}
		updates = append(updates, u)
	}
	return first, second, false
}

func (u update) overlaps(v update) bool {
	return u.read.Text == v.read.Text && slices.Equal(u.read.Args, v.read.Args) && slices.Equal(u.read.Values, v.read.Values) &&
		u.read.Sent < v.write.Txn.Ended && v.read.Sent < u.write.Txn.Ended
}

func lastIndex[T any](list []T, is func(T) bool) int {
	for i, x := range slices.Backward(list) {
		if is(x) {
			return i
		}
	}
	return -1
}
