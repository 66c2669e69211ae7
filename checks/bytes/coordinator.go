package bytes

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
)

// The states of a transaction, as numbered in __transaction_state.
const (
	TxnEmpty int8 = iota
	TxnOngoing
	TxnPrepareCommit
	TxnPrepareAbort
	TxnCompleteCommit
	TxnCompleteAbort
)

// TxnState is a record of __transaction_state: the state of one transactional id.
type TxnState struct {
	ID            string
	Removed       bool // a tombstone: the id was removed
	ProducerID    int64
	NextID        int64 // producer id after the end of this transaction, -1 the same
	ProducerEpoch int16
	State         int8
	TimeoutMs     int32
	Partitions    []NamedPartition // sorted
	StartMs       int64
	UpdatedMs     int64
	ClientVersion int16 // transaction.version of the client
}

// NamedPartition is a partition, identified by topic name.
type NamedPartition struct {
	Topic     string
	Partition int32
}

func (p NamedPartition) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Partition) }

func (p NamedPartition) compare(q NamedPartition) int {
	return cmp.Or(cmp.Compare(p.Topic, q.Topic), cmp.Compare(p.Partition, q.Partition))
}

// DecodeTxn decodes a record of __transaction_state; ok is false if it is invalid.
func DecodeTxn(rec *Record) (t TxnState, ok bool) {
	k := older{reader: reader{p: rec.Key}}
	if k.i16() != 0 {
		return t, false
	}
	t = TxnState{ID: k.text(), ProducerID: -1, NextID: -1, StartMs: -1}
	if rec.Value == nil {
		t.Removed = true
		return t, !k.bad
	}
	v := older{reader: reader{p: rec.Value}}
	version := v.i16()
	v.compact = version >= 1
	t.ProducerID, t.ProducerEpoch, t.TimeoutMs, t.State = v.i64(), v.i16(), v.i32(), v.i8()
	for range v.list(7) {
		topic := v.text()
		for range v.list(4) {
			t.Partitions = append(t.Partitions, NamedPartition{topic, v.i32()})
		}
		v.rest(nil)
	}
	t.UpdatedMs, t.StartMs = v.i64(), v.i64()
	v.rest(func(tag uint64, f *reader) {
		switch tag {
		case 1:
			t.NextID = f.i64()
		case 2:
			t.ClientVersion = f.i16()
		}
	})
	slices.SortStableFunc(t.Partitions, NamedPartition.compare)
	return t, version >= 0 && version <= 1 && !k.bad && !v.bad
}

// GroupRecord is a record of __consumer_offsets: either a committed offset or the metadata of a classic
// group.
type GroupRecord struct {
	Group    string
	Removed  bool // a tombstone
	RecordAt int64

	IsOffset    bool
	At          NamedPartition
	Offset      int64
	LeaderEpoch int32 // -1 unknown
	Metadata    string
	CommitMs    int64
	ExpireMs    int64    // -1: according to offsets.retention.minutes
	TopicID     [16]byte // zeros: unknown

	Protocol   string // type of the protocol, such as consumer
	StateMs    int64  // when the group entered its state, -1 unknown
	Generation int32
	Leader     string
	Members    []GroupMember
}

// GroupMember is a member in the metadata of a classic group.
type GroupMember struct {
	ID, Instance string
	SessionMs    int32
	RebalanceMs  int32            // 0 or -1: unknown
	Topics       []string         // its subscription in a group of consumers
	Assigned     []NamedPartition // sorted; nil if the assignment is not in the format of consumers
}

// DecodeGroup decodes a record of __consumer_offsets; ok is false for other kinds of records.
func DecodeGroup(rec *Record) (g GroupRecord, ok bool) {
	k, v := older{reader: reader{p: rec.Key}}, older{reader: reader{p: rec.Value}}
	kind := k.i16()
	g = GroupRecord{Group: k.text(), Removed: rec.Value == nil, RecordAt: rec.Offset, IsOffset: kind < 2, LeaderEpoch: -1, ExpireMs: -1}
	version := int16(0)
	if !g.Removed {
		version = v.i16()
		v.compact = version >= 4
	}
	switch {
	case kind < 0 || kind > 2:
		return g, false
	case g.IsOffset:
		g.At = NamedPartition{k.text(), k.i32()}
		if g.Removed {
			break
		}
		if g.Offset = v.i64(); version >= 3 {
			g.LeaderEpoch = v.i32()
		}
		if g.Metadata, g.CommitMs = v.text(), v.i64(); version == 1 {
			g.ExpireMs = v.i64()
		}
		v.rest(func(tag uint64, f *reader) {
			if tag == 0 {
				g.TopicID = f.uuid()
			}
		})
	case !g.Removed:
		decodeGeneration(&v, version, &g)
	}
	return g, !k.bad && !v.bad
}

func decodeGeneration(v *older, version int16, g *GroupRecord) {
	g.Protocol, g.StateMs = v.text(), -1
	g.Generation = v.i32()
	v.text() // protocol
	g.Leader = v.text()
	if version >= 2 {
		g.StateMs = v.i64()
	}
	for range v.list(14) {
		m := GroupMember{ID: v.text()}
		if version >= 3 {
			m.Instance = v.text()
		}
		v.text() // client
		v.text() // host
		if version >= 1 {
			m.RebalanceMs = v.i32()
		}
		m.SessionMs = v.i32()
		if subscription := v.blob(); g.Protocol == "consumer" {
			m.Topics = decodeSubscription(subscription)
		}
		m.Assigned = decodeAssignment(v.blob())
		v.rest(nil)
		g.Members = append(g.Members, m)
	}
}

// decodeSubscription decodes the topics of a member in a group of consumers.
func decodeSubscription(p []byte) (topics []string) {
	s := older{reader: reader{p: p}}
	s.i16()
	for range s.list(2) {
		topics = append(topics, s.text())
	}
	return topics
}

// decodeAssignment decodes the assignment of a member in a group of consumers. It returns nil if the
// bytes are invalid, because other groups may use any format.
func decodeAssignment(p []byte) []NamedPartition {
	a := older{reader: reader{p: p}}
	a.i16()
	list := []NamedPartition{}
	for range a.list(6) {
		topic := a.text()
		for range a.list(4) {
			list = append(list, NamedPartition{topic, a.i32()})
		}
	}
	if a.bad {
		return nil
	}
	slices.SortStableFunc(list, NamedPartition.compare)
	return list
}

// EndTxn is the marker at the end of a transaction.
type EndTxn struct {
	Commit           bool
	CoordinatorEpoch int32
}

// DecodeEndTxn decodes the marker in a control batch; ok is false if there is none.
func DecodeEndTxn(b *Batch) (m EndTxn, ok bool) {
	if !b.Control() || b.NumRecords != 1 {
		return m, false
	}
	err := b.Each(func(r Record) {
		if len(r.Key) < 4 || len(r.Value) < 6 {
			return
		}
		kind := binary.BigEndian.Uint16(r.Key[2:])
		ok = kind <= 1
		m = EndTxn{kind == 1, int32(binary.BigEndian.Uint32(r.Value[2:]))}
	})
	return m, ok && err == nil
}

// older decodes messages whose version may be lower than the first flexible version (KIP-482).
type older struct {
	reader
	compact bool
}

// length decodes the length of a string, an array or bytes; 0 for null.
func (r *older) length(short bool) int {
	n := 0
	switch {
	case r.compact:
		n, _ = r.count(1)
	case short:
		n = int(r.i16())
	default:
		n = int(r.i32())
	}
	return max(n, 0)
}

func (r *older) text() string { return string(r.take(r.length(true))) }

func (r *older) blob() []byte { return r.take(r.length(false)) }

// list decodes the number of elements of an array. Each has at least size bytes.
func (r *older) list(size int) int {
	n := r.length(false)
	if r.compact {
		size = 1
	}
	if r.bad || n > len(r.p)/size {
		r.bad = r.bad || n > 0
		return 0
	}
	return n
}

// rest decodes the tagged fields, if the version has them.
func (r *older) rest(field func(tag uint64, v *reader)) {
	if r.compact {
		r.tags(field)
	}
}
