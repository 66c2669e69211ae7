package timeline

import (
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/history"
	"trial/sim/cluster/plan"
	"trial/sim/report/recording"
)

// The fates of a record.
const (
	kept    = iota // in the log at the end of the run
	lost           // acknowledged, and missing
	removed        // by retention, compaction or a deletion
	unknown
)

// unconfirmed is the outcome of a send with acks=0, which no broker acknowledges. Other sends keep their history.Outcome.
const unconfirmed = 4

// send is a record that a producer sent.
type send struct {
	*recording.Record
	partition int
	fate      int
	lostBy    int // the first leader without it, an index into Partition.Leads; 0 if none is known
}

// records collects what producers sent, what consumers received, and what groups committed.
func (b *builder) records() {
	for _, r := range b.index.Records {
		if b.node(r.Client) < 0 {
			continue
		}
		s := send{Record: r, partition: b.partition(r.Partition.ID, r.Partition.Partition)}
		if s.fate = b.fate(s); s.fate == lost {
			s.lostBy = max(0, slices.Index(r.Partition.Elections, r.LostBy()))
		}
		b.sends = append(b.sends, s)
	}
	b.doc.Sends, b.doc.Reads, b.doc.Commits = b.sendColumns(), b.readColumns(), b.commitColumns()
	b.contents()
}

// longestValue limits the part of a value that a page has.
const longestValue = 60

// contents adds the keys and values of records, each text once.
func (b *builder) contents() {
	if len(b.extra.Records) == 0 {
		return
	}
	indexOf := func(list *[]string) func(string) int {
		known := map[string]int{"": -1}
		return func(text string) int {
			if len(text) > longestValue {
				text = strings.ToValidUTF8(text[:longestValue], "") + "..."
			}
			i, ok := known[text]
			if !ok {
				i = len(*list)
				known[text] = i
				*list = append(*list, text)
			}
			return i
		}
	}
	key, value := indexOf(&b.doc.Keys), indexOf(&b.doc.Values)
	s := &b.doc.Sends
	for _, r := range b.sends {
		c := b.extra.Records[r.ID]
		s.Key, s.Value = append(s.Key, key(c.Key)), append(s.Value, value(c.Value))
	}
}

func (b *builder) fate(s send) int {
	switch {
	case b.lost[s.ID]:
		return lost
	case b.index.Final(s.ID) != nil:
		return kept
	case s.Outcome != history.OK || s.partition < 0 || b.doc.Run.Outside:
		return unknown
	case s.Partition.IsRead && b.removes(s):
		return removed // even if a leader had lost it before
	case s.IsMissing():
		return lost
	}
	return kept
}

// removes reports whether retention, compaction or a deletion has removed the record.
func (b *builder) removes(s send) bool {
	p := b.parts[s.partition]
	if s.Partition.Removed {
		return true
	}
	if !slices.ContainsFunc(b.r.Result.Allowed, func(a checks.Allowed) bool { return a.Case == checks.CaseDeletedRecords }) {
		return false
	}
	i := slices.IndexFunc(b.r.Plan.Topics, func(t plan.Topic) bool { return t.Name == p.Topic })
	return i < 0 || b.r.Plan.Compacts(&b.r.Plan.Topics[i]) || slices.ContainsFunc(p.Starts, func(x [3]int64) bool { return x[2] > s.Offset })
}

func (b *builder) sendColumns() Sends {
	s := Sends{T: []int64{}, Took: []int64{}, Client: []int{}, Partition: []int{}, Outcome: []int{}, Fate: []int{}, LostBy: map[int]int{}}
	for i, r := range b.sends {
		if r.lostBy > 0 {
			s.LostBy[i] = r.lostBy
		}
		took, outcome := int64(-1), int(r.Outcome)
		if r.Outcome == history.OK && !r.IsAcked() {
			outcome = unconfirmed
		}
		if r.Outcome != 0 {
			took = us(r.Done) - us(r.Sent)
		}
		s.T, s.Took, s.Client, s.Partition = append(s.T, us(r.Sent)), append(s.Took, took), append(s.Client, b.node(r.Client)), append(s.Partition, r.partition)
		s.Offset, s.Outcome, s.Fate = append(s.Offset, r.Offset), append(s.Outcome, outcome), append(s.Fate, r.fate)
		s.Instance, s.Counter = append(s.Instance, int64(r.ID.Instance())), append(s.Counter, int64(r.ID.Counter()))
	}
	s.T, s.Offset, s.Instance, s.Counter = differences(s.T), differences(s.Offset), differences(s.Instance), differences(s.Counter)
	return s
}

// readColumns joins consecutive records that a consumer received together.
func (b *builder) readColumns() Reads {
	c := Reads{Client: []int{}, Partition: []int{}, Count: []int{}, Again: []int{}}
	var next recording.Read // that would continue the last entry
	for _, r := range b.withShareReads() {
		r.Group = 0
		switch n := b.node(r.Client); {
		case n < 0:
			continue
		case r == next:
			c.Count[len(c.Count)-1]++
		default:
			if r.Again {
				c.Again = append(c.Again, len(c.T))
			}
			c.T, c.Client, c.Partition = append(c.T, us(r.At)), append(c.Client, n), append(c.Partition, b.partition(r.Partition.ID, r.Partition.Partition))
			c.Offset, c.Count = append(c.Offset, r.Offset), append(c.Count, 1)
		}
		next = r
		next.Offset++
	}
	c.T, c.Offset = differences(c.T), differences(c.Offset)
	return c
}

func (b *builder) commitColumns() Commits {
	c, open := Commits{Client: []int{}, Partition: []int{}, Outcome: []int{}}, map[int64]int{}
	for e := range b.events {
		switch n := b.node(e.Client); {
		case n < 0:
		case e.Kind == history.CommitInvoked, e.Kind == history.TxnOffsets:
			open[e.Op] = len(c.T)
			c.T, c.Client, c.Partition = append(c.T, us(e.At)), append(c.Client, n), append(c.Partition, b.partition(e.Topic, e.Partition))
			c.Offset, c.Outcome = append(c.Offset, e.Offset), append(c.Outcome, 0)
		case e.Kind == history.CommitDone, e.Kind == history.TxnOffsetsDone:
			if i, ok := open[e.Op]; ok {
				c.Outcome[i] = int(e.Outcome)
			}
		}
	}
	c.T, c.Offset = differences(c.T), differences(c.Offset)
	return c
}
