package promise

import (
	"iter"
	"slices"
)

// idIndex matches the records and effects of a check by id. It numbers the ids, so that each one is hashed once however many rules
// read it.
type idIndex struct {
	records Records
	effects []Effect

	numbers   map[string]int32 // the ids of records come first, in their order
	ofRecords int32            // how many those are
	byRecord  []int32          // the number of each record's id
	byNumber  [][]Effect       // the effects of each id
	repeats   bool             // an id has several effects
}

// index returns that of the current records and effects.
func (b *Check) index() *idIndex {
	if x := b.indexed; x == nil || !isSameSlice(x.records, b.Records) || !isSameSlice(x.effects, b.Effects) {
		b.indexed = newIDIndex(b.Records, b.Effects)
	}
	return b.indexed
}

func isSameSlice[T any](a, b []T) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

func newIDIndex(records Records, effects []Effect) *idIndex {
	n := len(records)
	x := &idIndex{records: records, effects: effects, numbers: make(map[string]int32, n), byRecord: make([]int32, n), byNumber: make([][]Effect, 0, n)}
	for i, r := range records {
		x.byRecord[i] = x.number(r.ID())
	}
	x.ofRecords = int32(len(x.byNumber))
	for i := range effects {
		n := x.number(effects[i].ID)
		if own := &x.byNumber[n]; *own == nil {
			*own = slices.Clip(effects[i : i+1]) // most ids have one effect, which needs no copy
		} else {
			*own, x.repeats = append(*own, effects[i]), true
		}
	}
	return x
}

// number returns that of an id, which may be new.
func (x *idIndex) number(id string) int32 {
	n, known := x.numbers[id]
	if !known {
		n = int32(len(x.byNumber))
		x.numbers[id], x.byNumber = n, append(x.byNumber, nil)
	}
	return n
}

// effectsOf returns those with an id, in order. The caller must not change them.
func (x *idIndex) effectsOf(id string) []Effect {
	if n, known := x.numbers[id]; known {
		return x.byNumber[n]
	}
	return nil
}

// hasRecord reports whether a record has an id.
func (x *idIndex) hasRecord(id string) bool {
	n, known := x.numbers[id]
	return known && n < x.ofRecords
}

// hasUnknown reports whether an effect has the id of no record.
func (x *idIndex) hasUnknown() bool { return len(x.byNumber) > int(x.ofRecords) }

// all returns the position of each record, and whether it is the first one with its id.
func (x *idIndex) all() iter.Seq2[int, bool] {
	return func(yield func(int, bool) bool) {
		next := int32(0)
		for i, n := range x.byRecord {
			if !yield(i, n == next) {
				return
			}
			next = max(next, n+1)
		}
	}
}

// distinct returns the first record with each id, and the effects with that id.
func (x *idIndex) distinct() iter.Seq2[Record, []Effect] {
	return func(yield func(Record, []Effect) bool) {
		for i, isFirst := range x.all() {
			if isFirst && !yield(x.records[i], x.byNumber[x.byRecord[i]]) {
				return
			}
		}
	}
}

// EachRecord returns the position of each record, and whether it is the first one with its id.
func (b *Check) EachRecord() iter.Seq2[int, bool] { return b.index().all() }
