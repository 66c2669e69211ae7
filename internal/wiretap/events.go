package wiretap

import (
	"iter"
	"time"
)

// Event is something that a consumer did or received.
type Event struct {
	Kind      Kind
	At        time.Duration
	Machine   string
	Partition *Partition // nil for Left
	// Offset is the first offset of Received, the committed offset, or the one in a response. It is -1 if
	// there is none.
	Offset int64
	End    int64         // after the last offset of Received
	Sums   []uint32      // of the records of Received; see Sum
	Stable bool          // of Received: the consumer reads with isolation.level=read_committed
	Txn    *Txn          // of a commit in a transaction
	Done   time.Duration // when the success response to a commit arrived; 0 if none did
	Code   int16         // error code in the response to a commit
	Member *Member       // of the events of groups
}

// Kind is the kind of an event.
type Kind uint8

// The kinds of events.
const (
	Received  Kind = iota // records arrived at the machine
	Began                 // the machine requested records from an offset that does not follow the last ones
	Committed             // a commit of an offset was sent
	Assigned              // a group assigned the partition to the member
	Revoked               // the member gave up the partition in the normal way
	Lost                  // the group assigned the partition to another member, and the member had not given it up
	Held                  // an open transaction at Offset keeps later records from a read_committed consumer
	Left                  // the member left its group
	Looked                // a response contained the committed offset of a group
	Earliest              // a response contained the first offset of the partition
	Latest                // a response contained the end offset of the partition
)

// Member is a member of a consumer group.
type Member struct {
	Group, ID string
	Machine   string

	owned []*Partition
}

type memberKey struct{ group, id string }

func (t *Tap) member(c *conn, group, id string) *Member {
	k := memberKey{group, id}
	m := t.members[k]
	if m == nil || m.Machine != c.machine {
		m = &Member{Group: group, ID: id, Machine: c.machine}
		t.members[k] = m
	}
	return m
}

// Events returns the events of a partition and those without a partition, in order.
func (t *Tap) Events(topic string, partition int) iter.Seq[*Event] {
	return func(yield func(*Event) bool) {
		for _, part := range t.events {
			for i := range part {
				e := &part[i]
				if p := e.Partition; (p == nil || p.Number == partition && p.Topic() == topic) && !yield(e) {
					return
				}
			}
		}
	}
}

// All returns the events of all partitions, in order.
func (t *Tap) All() iter.Seq[*Event] {
	return func(yield func(*Event) bool) {
		for _, part := range t.events {
			for i := range part {
				if !yield(&part[i]) {
					return
				}
			}
		}
	}
}

// eventsPart is the number of events that are stored together. So events do not move, and a long run does not copy
// them.
const eventsPart = 512

// event stores an event. The result can be changed later.
func (t *Tap) event(e Event) *Event {
	n := len(t.events) - 1
	if n < 0 || len(t.events[n]) == eventsPart {
		t.events = append(t.events, make([]Event, 0, eventsPart))
		n++
	}
	t.events[n] = append(t.events[n], e)
	return &t.events[n][len(t.events[n])-1]
}
