package ledger

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// StatementsWith returns the statements that name an id or have returned it. The command that prints the rows of a promise returns
// all ids, so with it only statements that write count for their results.
func (l *Ledger) StatementsWith(id string) []*wiretap.Statement {
	return xslices.Filter(l.Tap.Stores.Statements, func(x *wiretap.Statement) bool {
		return Names(x, id) || (x.Writes || !slices.Contains(l.Stores, x.Machine)) && HasID(id, x.Values...)
	})
}

var insertedTable = regexp.MustCompile(`(?i)\binsert\s+into\s+([^\s(]+)`)

// Update is a read of a database, and the write that has followed it.
type Update struct{ Read, Write *wiretap.Statement }

// overlapping returns two committed updates that name a word, and whose equal reads have returned the same values, each before the
// other update was committed.
func (l *Ledger) overlapping(word string) (first, second Update, found bool) {
	var open []*wiretap.Statement // reads without a write
	var updates []Update
	for _, x := range l.Tap.Stores.Statements {
		if !Names(x, word) {
			continue
		} else if !x.Writes {
			open = append(open[max(len(open)-mostCompared, 0):], x)
			continue
		}
		i := xslices.LastIndex(open, func(read *wiretap.Statement) bool {
			return read.Machine == x.Machine && read.Answered > 0 && (read.Txn == x.Txn || !read.Txn.Explicit)
		})
		if i < 0 {
			continue
		}
		u := Update{open[i], x}
		open = slices.Delete(open, i, i+1)
		if !x.Took() || len(u.Read.Values) == 0 {
			continue
		}
		if k := xslices.LastIndex(updates, u.overlaps); k >= 0 {
			return updates[k], u, true
		}
		updates = append(updates, u)
	}
	return first, second, false
}

func (u Update) overlaps(v Update) bool {
	return u.Read.Text == v.Read.Text && slices.Equal(u.Read.Args, v.Read.Args) && slices.Equal(u.Read.Values, v.Read.Values) &&
		u.Read.Sent < v.Write.Txn.Ended && v.Read.Sent < u.Write.Txn.Ended
}

// IsRolledBack reports whether a statement changed data, and the database undid that.
func IsRolledBack(x *wiretap.Statement) bool {
	return x.Writes && x.Changed != 0 && !x.Declined && (x.UndoneBy != nil || x.Txn != nil && x.Txn.Ended > 0 && !x.Txn.Committed)
}

// Rollback is a transaction whose connection broke before its commit.
type Rollback struct {
	At      time.Duration
	Machine string
	Words   []string // the keys and values that it wrote, and the ids of its side effects
	Redone  bool     // a later transaction has committed one of those side effects
}

// LastRollback returns the last transaction for the record by the machine that had it last, if that was rolled back and no other
// has stored the record since. Otherwise it returns nil.
func (x *Loss) LastRollback() *Rollback {
	i := xslices.LastIndex(x.RolledBack, func(r Rollback) bool {
		return r.Machine == x.Work.Machine && r.At >= x.Work.From && HasID(x.ID, r.Words...)
	})
	if i < 0 {
		return nil
	}
	r := &x.RolledBack[i]
	if r.Redone || slices.ContainsFunc(x.Transactions, func(s *wiretap.Statement) bool { return s.Sent >= r.At && Names(s, x.ID) }) {
		return nil
	}
	return r
}

// WentOnAfter reports whether a process left a record behind after a rollback, although it had the time to try again: it committed
// past the record, or it keeps its position outside Kafka and has finished a later record of the partition.
func (x *Loss) WentOnAfter(r *Rollback) bool {
	if commit := x.Release; commit != nil {
		return commit.Machine == r.Machine && commit.At >= r.At && x.IsSameProcess(r.Machine, r.At, commit.At) && x.Interruption() == nil
	}
	first, ended := FirstEffects(x.Effects), x.FirstEnd(r.Machine, r.At)
	return len(x.GroupCommits()) == 0 && ended > r.At+Lingering && slices.ContainsFunc(x.Inputs, func(later Record) bool {
		did := first[later.ID()]
		return later.In() == x.Record.In() && later.Offset > x.Record.Offset && did.Machine == r.Machine && r.At < did.At && did.At < ended
	})
}

// Stored is what databases show of a lost record that a service had stored.
type Stored struct {
	Last *wiretap.Statement // the last statement with its id
	// Reads follow the inserts of a row that no statement ever returned.
	Reads []MissedRow
	// Marker is the last committed write after which the process soon ended, although the record could still have been finished.
	Marker *wiretap.Statement
}

// MissedRow has the reads of a table that did not return an inserted row: the last one that returned other rows while the insert was
// uncommitted, and the first one after its commit. Each may be nil.
type MissedRow struct{ During, After *wiretap.Statement }

// IsSkipped reports whether a poller went past the row.
func (m MissedRow) IsSkipped() bool { return m.During != nil && m.After != nil }

// findStored looks at the statements with the id of the record. The work is then that of the last one.
func (x *Loss) findStored() {
	all := x.StatementsWith(x.ID)
	if len(all) == 0 {
		return
	}
	last := all[len(all)-1]
	x.Stored, x.Work = &Stored{Last: last}, Work{last.Machine, last.Sent, min(last.Sent+Recently, x.FirstEnd(last.Machine, last.Sent))}
	returnsID := func(s *wiretap.Statement) bool { return HasID(x.ID, s.Values...) }
	if x.Output != "" && !slices.ContainsFunc(all, returnsID) {
		x.Stored.Reads = xslices.Map(all, x.missedRow)
	}
	i := xslices.LastIndex(all, func(s *wiretap.Statement) bool {
		return s.Took() && x.FirstEnd(s.Machine, s.Sent) < s.Txn.Ended+Recently
	})
	if i < 0 || x.Untimed || slices.ContainsFunc(x.Stored.Reads, MissedRow.IsSkipped) {
		return
	}
	wasRead := slices.ContainsFunc(all, func(s *wiretap.Statement) bool {
		return s.Machine == all[i].Machine && s.Sent <= all[i].Sent && returnsID(s)
	})
	if wasRead || x.Next(all[i].Txn.Ended, Delivers(x.Record)) != nil {
		x.Stored.Marker = all[i]
	}
}

func (l *Ledger) missedRow(insert *wiretap.Statement) (m MissedRow) {
	table := insertedTable.FindStringSubmatch(insert.Text)
	if table == nil || !insert.Took() {
		return m
	}
	for _, x := range l.Tap.Stores.Statements {
		switch isRead := !x.Writes || len(x.Values) > 0; {
		case !isRead || x.Server != insert.Server || x.Sent < insert.Sent || x.Txn == insert.Txn || !HasID(table[1], x.Text):
		case x.Sent >= insert.Txn.Ended:
			m.After = cmp.Or(m.After, x)
		case len(x.Values) > 0:
			m.During = x
		}
	}
	return m
}
