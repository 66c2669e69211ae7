// Package groups checks one history against the rules of consumer groups: G2 one owner, G3
// complete assignments, G4 generations, G5 fencing, G6 committed offsets, G7 processed records, and G10
// offsets that must not disappear. It uses only what clients observe: assignments, their own operations
// and the responses. It does not see the members of a group.
//
// # What a workload must write into the history
//
//   - Assigned for every partition of every assignment that a member receives. A partition that the
//     member keeps has its old session. Key is the hash of its group.instance.id, 0 without. Generation
//     is the generation of the group, or the member epoch (KIP-848). 0 or less means a client that is
//     not in a group.
//   - Revoked if the member revoked the partition in the normal way, and Lost if it learned that the
//     partition may have a new owner. Both come before it joins again, and after its last Processed and
//     CommitInvoked (or TxnOffsets) for the partition. ClientCrashed ends all assignments of the
//     client.
//   - Positioned for a new session: at the committed offset, which the member queries after Assigned,
//     or according to auto.offset.reset. Delivered, then Processed, in order, when the application has
//     processed a record.
//   - CommitInvoked for processed records. A group that commits first and processes later (at most
//     once) writes no Processed. The same holds for a group whose transactions are checked instead.
//   - CommitDone and TxnEndDone are Fail only if no attempt can have had an effect.
//   - GroupOffset after all clients have ended. Its reader starts (ClientStarted) after them.
//
// # Invariants
//
//   - a removed member that has not been notified may still use its old assignment. Only successful
//     responses can violate a rule
//   - a rejected commit is always allowed
//   - generations of a group with members of both protocols may start from the beginning again after
//     the group was empty. Clients cannot see that, so these generations are not compared (G2, G4, G5);
//     package invariant checks them in the group's log
//   - after an era end of __consumer_offsets (an allowed loss), offsets and generations may go back
//
// Not here: the coordinator's state (members, expiration, its log), transactions (txns), lost records
// (partlog).
package groups

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
	"trial/checks/internal/marks"
	"trial/clock"
)

const (
	never = int64(-1)
	open  = int64(math.MaxInt64) // comp of a commit that may still take effect
)

type checker struct {
	h      *history.History
	a      *checks.Allowances
	faulty bool
	// settle is how long a group may need to detect a missing member and to assign its partitions to other members.
	settle clock.Duration

	r        rules
	findings *checks.Findings
	marks    *marks.Set

	groups      []group
	groupOf     map[int32]int32
	partitions  []groupPartition // partitions, each as one group reads it
	partitionOf map[groupPartitionKey]int32
	named       map[groupPartitionName][]int32 // more than one if a topic was deleted and created again
	parts       map[checks.Part]*part
	deleting    map[int64]checks.Part // partitions of the DeleteRecords requests
	sessions    []session
	members     map[memberKey]*member
	owned       map[int32][]int32 // client -> index of each partition that it owns, by its own state
	started     map[int32]int64
	requests    map[int64]commitRequest
	txns        map[int64]*pending
	markersLost bool  // an allowed loss in a log of a coordinator may have left a transaction without its markers
	txnLossAt   int64 // from this event on, a marker may commit the offsets of another transaction
	lossAt      int64 // from this event on, committed offsets and generations may have gone back
	at          clock.Instant
}

type rules struct{ g2, g3, g4, g5, g6, g7, g10 *checks.Rule }

type group struct {
	id          int32
	newest      int32 // latest generation that a member received
	seq         int64 // event in which it received it
	generations []firstSeen
	stored      bool          // the group has committed offsets, so the coordinator keeps it when it is empty
	latest      clock.Instant // time of the last such commit request
	changed     clock.Instant
	restarted   clock.Instant // when a member requested the first generation after the last deletion of the group
	keptSince   clock.Instant // since when mustKeep has been true
	renews      bool          // its generations may start from the beginning again
	transacts   bool          // offsets were committed within a transaction
	searched    bool          // since the last change, findUnassigned has searched for partitions without an owner
	missing     checks.Part   // one partition without an owner
	reader      int32         // 1 + index of a partition of the same topic with an owner; 0: no partition is missing
	partitions  []int32
	statics     map[uint64]int32 // hash of group.instance.id -> last client with it

	activeAt clock.Instant // when a member last sent a commit that was accepted
}

// firstSeen is the first event in which a member received a generation.
type firstSeen struct {
	generation int32
	seq        int64
}

type groupPartitionKey struct {
	group int32
	part  checks.Part
}

// groupPartitionName is what a coordinator knows of a partition: committed offsets belong to the name of a topic.
type groupPartitionName struct {
	group     int32
	topic     string
	partition int32
}

// groupPartition is a partition as one group reads it.
type groupPartition struct {
	groupPartitionKey
	owners         []owner
	newest         int32   // latest generation in which the partition was assigned
	seq            int64   // event of that assignment
	assignments    []int64 // events; only for a described engine
	commits        []commit
	unknownCommits []int32 // index of each commit with unknown outcome
	reads          []read
	txnal          bool // offsets were committed in transactions
	processing
}

// part is the final content of a partition, for read_uncommitted and read_committed.
type part struct {
	deletions []deletion // by DeleteRecords requests
	name      string
	ended     int64 // from this event on an era may have ended (lowest FromSeq of an era end)
	logs      [2]dump
}

type dump struct {
	cur, log []history.RecordID
	done     bool
}

// session is one assignment of a partition to a member.
type session struct {
	generation int32         // group generation in which the member got the partition
	partition  int32         // index + 1; 0: not in a group
	since      int64         // event of its assignment
	joined     clock.Instant // when the member asked to join that generation; 0 unknown
	ready      bool          // the position is known
	next       int64         // next offset after the last delivery
	done       int64         // the application has processed everything below
	resetFrom  int64         // position before an offset reset or a truncation; the member may still process older records that it had fetched
}

// Check checks the history and returns the findings. A history without groups has no findings and no
// rules.
func Check(h *history.History, a *checks.Allowances) *checks.Findings {
	f := &checks.Findings{Described: a.Described}
	if !h.Has(history.Assigned) {
		return f
	}
	t := a.Timeouts.WithDefaults()
	c := &checker{
		h: h, a: a, faulty: a.Faulty(), settle: t.Group + t.Slack + t.Patience, findings: f, marks: marks.WithGroups(h, a, f),
		r:       rules{f.Rule("G2"), f.Rule("G3"), f.Rule("G4"), f.Rule("G5"), f.Rule("G6"), f.Rule("G7"), f.Rule("G10")},
		groupOf: map[int32]int32{}, partitionOf: map[groupPartitionKey]int32{}, named: map[groupPartitionName][]int32{}, parts: map[checks.Part]*part{}, deleting: map[int64]checks.Part{}, members: map[memberKey]*member{},
		owned: map[int32][]int32{}, started: map[int32]int64{}, requests: map[int64]commitRequest{}, txns: map[int64]*pending{},
	}
	c.lossAt, c.txnLossAt = a.TopicEndedFrom(checks.GroupTopic), a.TopicEndedFrom(checks.TxnTopic)
	c.markersLost = min(c.lossAt, c.txnLossAt) < math.MaxInt64
	for e := range h.All() {
		c.onEvent(e)
	}
	for i := range c.partitions {
		s := &c.partitions[i]
		c.finishReads(s)
		c.finishProcessing(s)
	}
	return f
}

func (c *checker) onEvent(e *history.Event) {
	c.at = e.At
	switch e.Kind {
	case history.ClientStarted, history.ClientCrashed:
		c.onRestart(e)
	case history.Assigned:
		c.onAssigned(e)
	case history.Revoked, history.Lost:
		c.onRevoked(e)
	case history.Positioned:
		c.onPositioned(e)
	case history.Delivered:
		if s := c.session(e.Session); s.partition != 0 && (e.Bad == "" || e.Bad == history.Misplaced || c.a.Described && e.Offset >= s.next) { // L9 has corrupt ones
			c.noteGap(s, e)
			s.next = e.Offset + 1
			c.partitions[s.partition-1].committed = e.Committed
		}
	case history.Processed:
		c.onProcessed(e)
	case history.CommitInvoked, history.TxnOffsets:
		c.onCommit(e)
		if e.Kind == history.TxnOffsets {
			c.group(e.Group).transacts = true
		}
	case history.CommitDone, history.TxnOffsetsDone:
		c.onCommitted(e)
	case history.TxnEndInvoked, history.TxnEndDone:
		c.onTxnEnd(e)
	case history.GroupOffset:
		c.onFinal(e)
	case history.DeleteInvoked, history.DeleteDone:
		c.onDeletion(e)
	case history.Dumped, history.CommittedDump, history.DumpEnd, history.CommittedDumpEnd:
		c.onDump(e)
	}
}

func (c *checker) group(id int32) *group {
	i, found := c.groupOf[id]
	if !found {
		i = int32(len(c.groups))
		c.groupOf[id] = i
		c.groups = append(c.groups, group{id: id, seq: never, renews: slices.Contains(c.a.Migrating, id), statics: map[uint64]int32{}})
	}
	return &c.groups[i]
}

func (c *checker) partition(e *history.Event) int32 {
	key := groupPartitionKey{e.Group, checks.Part{Topic: e.Topic, Partition: e.Partition}}
	i, found := c.partitionOf[key]
	if !found {
		i = int32(len(c.partitions))
		c.partitionOf[key] = i
		c.partitions = append(c.partitions, groupPartition{groupPartitionKey: key, seq: never, processing: processing{start: -1, again: never, noRepeats: true}})
		g := c.group(e.Group)
		g.partitions = append(g.partitions, i)
		name := groupPartitionName{e.Group, c.a.Topic(e.Topic).Name, e.Partition}
		c.named[name] = append(c.named[name], i)
	}
	return i
}

func (c *checker) part(key checks.Part) *part {
	p := c.parts[key]
	if p == nil {
		p = &part{
			name:  c.a.Name(key),
			ended: checks.EndedFrom(marks.Losses(c.a), func(k checks.Part) bool { return k == key }),
		}
		c.parts[key] = p
	}
	return p
}

func (c *checker) session(id int32) *session {
	id = max(id, 0)
	for int32(len(c.sessions)) <= id {
		c.sessions = append(c.sessions, session{})
	}
	return &c.sessions[id]
}

// onDump stores the final reads.
func (c *checker) onDump(e *history.Event) {
	if e.Committed || e.Bad != "" || e.Offset < 0 || e.Offset > 16*c.h.Len()+1<<20 {
		return
	}
	d := &c.part(checks.Part{Topic: e.Topic, Partition: e.Partition}).logs[0]
	if e.Kind == history.CommittedDump || e.Kind == history.CommittedDumpEnd {
		d = &c.part(checks.Part{Topic: e.Topic, Partition: e.Partition}).logs[1]
	}
	if e.Kind == history.DumpEnd || e.Kind == history.CommittedDumpEnd {
		if e.Why == "" {
			d.log, d.done = d.cur, true
		}
		d.cur = nil
		return
	}
	for int64(len(d.cur)) <= e.Offset {
		d.cur = append(d.cur, 0)
	}
	d.cur[e.Offset] = e.Record
}

func (c *checker) kept(group int32) clock.Duration {
	return cmp.Or(c.a.OffsetsKept[group], 7*24*clock.Hour)
}

func (c *checker) excused(rule string, s *groupPartition, offset int64) bool {
	return c.marks.Excuse(rule, s.group, s.part, offset)
}

// objects returns an offset of a partition and the group, as the subject of a violation.
func (c *checker) objects(s *groupPartition, offset int64) *checks.Subject {
	return &checks.Subject{Partition: c.part(s.part).name, Offset: &offset, Group: fmt.Sprint("g", s.group)}
}

func (c *checker) event(seq int64) checks.Evidence { return partlog.DescribeAt(c.h, seq) }
