package timeline

import (
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/history"
	"trial/internal/wiretap"
	"trial/sim/cluster/plan"
)

// The fates of a record.
const (
	kept    = iota // in the log at the end of the run
	lost           // acknowledged, and missing
	removed        // by retention, compaction or a deletion
	unknown
)

// send is a record that a producer sent.
type send struct {
	at, done  int64
	client    int
	partition int
	offset    int64
	outcome   history.Outcome
	id        history.RecordID
	fate      int
	lostBy    int // the first leader without it, an index into Partition.Leads; 0 if none is known
}

type read struct {
	at        int64
	client    int
	partition int
	offset    int64
	count     int // number of records that came together
	again     bool
}

// observations are the events of clients, as the records of the page.
type observations struct {
	b     *builder
	sends []send
	reads []read

	sending, committing map[int64]int // open operation -> index
	lastRead            map[readKey]int
	done                map[groupRecord]bool // processed records
	kept                map[history.RecordID]bool
	complete            map[int]bool // partition -> the final read is complete
}

type readKey struct {
	client, partition int
	offset            int64
}

type groupRecord struct {
	group  int32
	record history.RecordID
}

// records collects what producers sent, what consumers received, and what groups committed.
func (b *builder) records() {
	o := &observations{
		b: b, sending: map[int64]int{}, committing: map[int64]int{}, lastRead: map[readKey]int{}, done: map[groupRecord]bool{},
		kept: map[history.RecordID]bool{}, complete: map[int]bool{},
	}
	c := &b.doc.Commits
	*c = Commits{Client: []int{}, Partition: []int{}, Outcome: []int{}}
	for e := range b.events {
		o.event(e)
	}
	o.shareReads()
	for i := range o.sends {
		o.sends[i].fate = o.fate(&o.sends[i])
	}
	b.sends = o.sends
	b.doc.Sends, b.doc.Reads = sendColumns(o.sends), readColumns(o.reads)
	c.T, c.Offset = differences(c.T), differences(c.Offset)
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
		c := b.extra.Records[r.id]
		s.Key, s.Value = append(s.Key, key(c.Key)), append(s.Value, value(c.Value))
	}
}

func (o *observations) event(e *history.Event) {
	at, n, p := us(e.At), o.b.node(e.Client), o.b.partition(observed(e))
	c := &o.b.doc.Commits // with values instead of differences
	switch e.Kind {
	case history.SendInvoked:
		if n >= 0 {
			o.sending[e.Op] = len(o.sends)
			o.sends = append(o.sends, send{at: at, done: -1, client: n, partition: p, offset: -1, id: e.Record})
		}
	case history.SendDone:
		if i, ok := o.sending[e.Op]; ok {
			s := &o.sends[i]
			s.done, s.outcome, s.offset = at, e.Outcome, e.Offset // an external client may retry, and get another result
		}
	case history.Delivered:
		if n >= 0 {
			o.lastRead[readKey{n, p, e.Offset}] = len(o.reads)
			o.reads = append(o.reads, read{at: at, client: n, partition: p, offset: e.Offset, count: 1})
		}
	case history.Processed:
		r := groupRecord{e.Group, e.Record}
		if i, ok := o.lastRead[readKey{n, p, e.Offset}]; ok && o.done[r] {
			o.reads[i].again = true
		}
		o.done[r] = true
	case history.CommitInvoked, history.TxnOffsets:
		if n >= 0 {
			o.committing[e.Op] = len(c.T)
			c.T, c.Client, c.Partition = append(c.T, at), append(c.Client, n), append(c.Partition, p)
			c.Offset, c.Outcome = append(c.Offset, e.Offset), append(c.Outcome, 0)
		}
	case history.CommitDone, history.TxnOffsetsDone:
		if i, ok := o.committing[e.Op]; ok {
			c.Outcome[i] = int(e.Outcome)
		}
	case history.Dumped:
		o.kept[e.Record] = true
	case history.DumpEnd:
		o.complete[p] = e.Why == ""
	}
}

// fate returns the fate of a record. An acknowledged record is lost if a later leader began without it. If the
// final read of its partition is complete, a missing record is lost unless the topic allows its removal.
func (o *observations) fate(s *send) int {
	switch {
	case o.b.lost[s.id]:
		return lost
	case o.kept[s.id]:
		return kept
	case s.outcome != history.OK || s.partition < 0 || o.b.doc.Run.Outside:
		return unknown
	case o.complete[s.partition] && o.b.removes(s):
		return removed // even if a leader had lost it before
	case s.offset >= 0 && o.b.parts[s.partition].loses(s):
		return lost
	case !o.complete[s.partition] || s.id.Instance() >= wiretap.FirstInstance:
		return kept // the final read does not know it
	}
	return lost
}

// loses reports whether a leader began without the record, after the leader that acknowledged it.
func (p *part) loses(s *send) bool {
	epoch, added := int64(-1), int64(0) // in which leader epoch it was appended, and when
	for _, l := range p.Leads {
		if at := p.log(int(l[1])).appended(s); at >= l[0] && l[2] > epoch {
			epoch, added = l[2], at
		}
	}
	if epoch < 0 || !slices.ContainsFunc(p.Leads, func(l [5]int64) bool { return l[2] > epoch && l[3] <= s.offset }) {
		return false
	}
	// After a power failure, the old leader may resume its epoch without the record.
	s.lostBy = slices.IndexFunc(p.Leads, func(l [5]int64) bool { return (l[2] > epoch || l[2] == epoch && l[0] > added) && l[3] <= s.offset })
	return true
}

// appended returns when the record came into the log between its first request and its response, or -1.
func (l *Log) appended(s *send) int64 {
	i, _ := slices.BinarySearch(l.EndT, s.at)
	for ; i < len(l.EndT) && l.EndT[i] <= s.done; i++ {
		if l.EndV[i] > s.offset && (i == 0 || l.EndV[i-1] <= s.offset) {
			return l.EndT[i]
		}
	}
	return -1
}

// removes reports whether retention, compaction or a deletion has removed the record.
func (b *builder) removes(s *send) bool {
	p := b.parts[s.partition]
	if slices.ContainsFunc(p.Meta, func(m Meta) bool { return m.Removed }) {
		return true
	}
	if !slices.ContainsFunc(b.r.Result.Allowed, func(a checks.Allowed) bool { return a.Case == checks.CaseDeletedRecords }) {
		return false
	}
	i := slices.IndexFunc(b.r.Plan.Topics, func(t plan.Topic) bool { return t.Name == p.Topic })
	return i < 0 || b.r.Plan.Compacts(&b.r.Plan.Topics[i]) || slices.ContainsFunc(p.Starts, func(x [3]int64) bool { return x[2] > s.offset })
}

func sendColumns(all []send) Sends {
	s := Sends{T: []int64{}, Took: []int64{}, Client: []int{}, Partition: []int{}, Outcome: []int{}, Fate: []int{}, LostBy: map[int]int{}}
	for i, r := range all {
		if r.lostBy > 0 {
			s.LostBy[i] = r.lostBy
		}
		took := int64(-1)
		if r.done >= 0 {
			took = r.done - r.at
		}
		s.T, s.Took, s.Client, s.Partition = append(s.T, r.at), append(s.Took, took), append(s.Client, r.client), append(s.Partition, r.partition)
		s.Offset, s.Outcome, s.Fate = append(s.Offset, r.offset), append(s.Outcome, int(r.outcome)), append(s.Fate, r.fate)
		s.Instance, s.Counter = append(s.Instance, int64(r.id.Instance())), append(s.Counter, int64(r.id.Counter()))
	}
	s.T, s.Offset, s.Instance, s.Counter = differences(s.T), differences(s.Offset), differences(s.Instance), differences(s.Counter)
	return s
}

// readColumns joins consecutive records that a consumer received together.
func readColumns(all []read) Reads {
	var joined []read
	for _, r := range all {
		if n := len(joined) - 1; n >= 0 {
			l := &joined[n]
			if l.at == r.at && l.client == r.client && l.partition == r.partition && l.again == r.again && l.offset+int64(l.count) == r.offset {
				l.count++
				continue
			}
		}
		joined = append(joined, r)
	}
	c := Reads{Client: []int{}, Partition: []int{}, Count: []int{}, Again: []int{}}
	for i, r := range joined {
		c.T, c.Client, c.Partition = append(c.T, r.at), append(c.Client, r.client), append(c.Partition, r.partition)
		c.Offset, c.Count = append(c.Offset, r.offset), append(c.Count, r.count)
		if r.again {
			c.Again = append(c.Again, i)
		}
	}
	c.T, c.Offset = differences(c.T), differences(c.Offset)
	return c
}
