package history

import (
	"encoding/binary"
	"math/bits"

	"trial/clock"
)

// words are the fields of an event as numbers, without Seq and Kind. Those that change most often are first.
type words [23]uint64

// packer converts blocks of events to bytes and back, with about 10 bytes for an event. An event is its kind, a
// bit set of the words that differ from the previous event of this kind in the block, and their differences.
type packer struct {
	topics names[TopicID]
	texts  names[string]
}

// names gives each value a number. The zero value has number 0.
type names[T comparable] struct {
	list   []T
	number map[T]uint64
}

func (n *names[T]) of(v T) uint64 {
	var zero T
	if v == zero {
		return 0
	}
	i, found := n.number[v]
	if !found {
		if n.number == nil {
			n.number = map[T]uint64{}
		}
		n.list = append(n.list, v)
		i = uint64(len(n.list))
		n.number[v] = i
	}
	return i
}

func (n *names[T]) at(i uint64) (v T) {
	if i == 0 {
		return v
	}
	return n.list[i-1]
}

// kindSlots is the number of previous events that a block is coded against. Kinds may share a slot.
const kindSlots = 32

// pack appends the bytes of a block.
func (p *packer) pack(b []byte, events []Event) []byte {
	var previous [kindSlots]words
	for i := range events {
		e := &events[i]
		w, was := p.words(e), &previous[e.Kind%kindSlots]
		var changed uint64
		for k := range w {
			if w[k] != was[k] {
				changed |= 1 << k
			}
		}
		b = binary.AppendUvarint(append(b, byte(e.Kind)), changed)
		for ; changed != 0; changed &= changed - 1 {
			k := bits.TrailingZeros64(changed)
			b = binary.AppendVarint(b, int64(w[k]-was[k]))
		}
		*was = w
	}
	return b
}

// unpack fills events with a block whose first event has the given Seq. Those without one of the kinds get only Seq and Kind.
func (p *packer) unpack(events []Event, b []byte, seq int64, kinds kindSet) {
	var previous [kindSlots]words
	for i := range events {
		kind := Kind(b[0])
		w := &previous[kind%kindSlots]
		changed, n := binary.Uvarint(b[1:])
		for b = b[1+n:]; changed != 0; changed &= changed - 1 {
			d, n := uint64(b[0]), 1
			if d >= 0x80 { // most differences fit in one byte
				d, n = binary.Uvarint(b)
			}
			w[bits.TrailingZeros64(changed)] += d>>1 ^ -(d & 1)
			b = b[n:]
		}
		e := &events[i]
		if e.Seq, e.Kind = seq+int64(i), kind; kinds.has(kind) {
			p.fill(e, w)
		}
	}
}

func (p *packer) words(e *Event) words {
	var flags uint64
	for i, set := range [...]bool{e.Idempotent, e.Committed, e.Tombstone, e.Commit, e.Foreign, e.Lagging, e.Renumbered, e.Disputed, e.Careful, e.Again} {
		if set {
			flags |= 1 << i
		}
	}
	return words{
		uint64(e.At), uint64(e.Op), uint64(e.Offset), uint64(e.Record), uint64(e.Timestamp), uint64(e.Label), uint64(e.Partition),
		uint64(e.Client), uint64(e.Query), e.Key, uint64(e.Bytes), uint64(e.LeaderEpoch), uint64(e.Session), p.topics.of(e.Topic),
		flags | uint64(e.Outcome)<<16 | uint64(uint8(e.Acks))<<24 | uint64(uint16(e.MaxInFlight))<<32,
		uint64(e.Txn), uint64(e.From), uint64(e.Amount), uint64(e.Group), uint64(e.Generation), uint64(e.Err), p.texts.of(e.Why), p.texts.of(e.Bad),
	}
}

// fill is the inverse of words.
func (p *packer) fill(e *Event, w *words) {
	e.At, e.Op, e.Offset, e.Record, e.Timestamp, e.Label, e.Partition = clock.Instant(w[0]), int64(w[1]), int64(w[2]), RecordID(w[3]), int64(w[4]), Label(w[5]), int32(w[6])
	e.Client, e.Query, e.Key, e.Bytes, e.LeaderEpoch, e.Session, e.Topic = int32(w[7]), int64(w[8]), w[9], int32(w[10]), int32(w[11]), int32(w[12]), p.topics.at(w[13])
	f := w[14]
	e.Idempotent, e.Committed, e.Tombstone, e.Commit, e.Foreign = f&1 != 0, f&2 != 0, f&4 != 0, f&8 != 0, f&16 != 0
	e.Lagging, e.Renumbered, e.Disputed, e.Careful, e.Again = f&32 != 0, f&64 != 0, f&128 != 0, f&256 != 0, f&512 != 0
	e.Outcome, e.Acks, e.MaxInFlight = Outcome(f>>16), int8(f>>24), int16(f>>32)
	e.Txn, e.From, e.Amount, e.Group, e.Generation, e.Err = int64(w[15]), RecordID(w[16]), int32(w[17]), int32(w[18]), int32(w[19]), int16(w[20])
	e.Why, e.Bad = p.texts.at(w[21]), p.texts.at(w[22])
}
