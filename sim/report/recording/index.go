package recording

import (
	"iter"

	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
)

// Index joins the brokers' facts with the clients' history: it says what became of each record. Timelines, explanations, lessons
// and the playground all count with it, so they agree. It can follow a run while that goes on.
type Index struct {
	Partitions []*Partition // in the order in which the run first mentions them
	Records    []*Record    // in the order in which they were sent
	Reads      []Read
	Consumers  map[int32]Consumer // by node

	partitions map[view.TP]*Partition // without the topic's name, which the history lacks
	records    map[history.RecordID]*Record
	sends      map[operation]*Record
	final      map[history.RecordID][]int64
	crashed    map[int32]clock.Instant // by client
	lastRead   map[delivery]int        // in Reads
	processed  map[work]int            // how often
	committed  map[int64]bool          // by transaction
	groups     map[int32]*group
	sessions   map[int32]*group
}

// operation identifies a send. A test's recording joins two histories, and each numbers its own operations.
type operation struct {
	client int32
	op     int64
}

// Partition is a partition of one topic id. A topic that is created again has new ones with the same names.
type Partition struct {
	view.PartitionRegistered // its latest committed state

	Name      string // such as orders-0; "" if no broker has reported it
	Elections []*Election
	Records   []*Record
	IsRead    bool // the final read has reached its end

	appends []*Append
	log     map[int64]*Record       // by offset, as the latest leader has appended them
	end     int64                   // of log
	arrived map[int32]clock.Instant // by producer: when it sent the latest record that has reached the log
}

// Election is the start of a leader. A broker that restarts may resume its old epoch until it has the newer metadata.
type Election struct {
	view.BecameLeader
	At     clock.Instant
	Leader int32
}

// NewIndex returns the index of some events, which may be none yet.
func NewIndex(facts Facts, events iter.Seq[*history.Event]) *Index {
	x := &Index{
		partitions: map[view.TP]*Partition{}, records: map[history.RecordID]*Record{}, sends: map[operation]*Record{}, final: map[history.RecordID][]int64{},
		Consumers: map[int32]Consumer{}, crashed: map[int32]clock.Instant{}, lastRead: map[delivery]int{}, processed: map[work]int{},
		committed: map[int64]bool{}, groups: map[int32]*group{}, sessions: map[int32]*group{},
	}
	for e := range events {
		for ; len(facts) > 0 && facts[0].At < e.At; facts = facts[1:] {
			x.AddFact(facts[0])
		}
		x.AddEvent(e)
	}
	for _, f := range facts {
		x.AddFact(f)
	}
	return x
}

// Events returns History and Worked, by time.
func (r *Recording) Events() iter.Seq[*history.Event] {
	return func(yield func(*history.Event) bool) {
		for a, b := r.History, r.Worked; len(a)+len(b) > 0; {
			next := &a
			if len(a) == 0 || len(b) > 0 && b[0].At < a[0].At {
				next = &b
			}
			if !yield(&(*next)[0]) {
				return
			}
			*next = (*next)[1:]
		}
	}
}

// Index builds the index of the events so far.
func (r *Recording) Index() *Index { return NewIndex(r.Facts, r.Events()) }

// Partition returns a partition by its topic id.
func (x *Index) Partition(topic [16]byte, number int32) *Partition {
	key := view.TP{ID: topic, Partition: number}
	if x.partitions[key] == nil {
		x.partitions[key] = &Partition{TP: key, Leader: -1, log: map[int64]*Record{}, arrived: map[int32]clock.Instant{}}
		x.Partitions = append(x.Partitions, x.partitions[key])
	}
	return x.partitions[key]
}

// Named is Partition for a caller that also knows the topic's name.
func (x *Index) Named(tp view.TP) *Partition {
	p := x.Partition(tp.ID, tp.Partition)
	if p.Name == "" {
		p.TP, p.Name = tp, plan.PartitionName(tp.Topic, tp.Partition)
	}
	return p
}

// AddFact adds the next fact of the brokers.
func (x *Index) AddFact(fact Fact) {
	switch f := fact.Fact.(type) {
	case view.PartitionRegistered:
		if p := x.Named(f.TP); f.Offset >= p.Offset {
			p.PartitionRegistered = f
		}
	case view.LogOpened:
		x.Named(f.TP)
	case view.BecameLeader:
		p := x.Named(f.TP)
		p.Elections = append(p.Elections, &Election{f, fact.At, fact.Node})
	case view.Appended:
		if f.AsLeader {
			x.appended(&Append{f.Batch, f.Producer, fact.At, fact.Node, x.Named(f.TP)}, fact.Records)
		}
	}
}

// AddEvent adds the next event of the clients.
func (x *Index) AddEvent(e *history.Event) {
	switch e.Kind {
	case history.SendInvoked:
		x.sent(e)
	case history.SendDone:
		x.answered(e)
	case history.ClientCrashed:
		x.crashed[e.Client] = e.At
	case history.Delivered:
		x.seen(e)
		x.delivered(e)
	case history.TxnEndDone:
		x.committed[e.Txn] = e.Commit && e.Outcome == history.OK
	case history.Assigned:
		x.sessions[e.Session] = x.group(e.Group)
	case history.Positioned:
		if g := x.sessions[e.Session]; g != nil {
			x.move(g, e)
		}
	case history.Processed:
		if e.Why != history.WhyPolled {
			x.worked(e)
		}
	case history.Dumped:
		x.seen(e)
		x.final[e.Record] = append(x.final[e.Record], e.Offset)
	case history.DumpEnd:
		x.Partition(e.Topic, e.Partition).IsRead = e.Why == ""
	}
}
