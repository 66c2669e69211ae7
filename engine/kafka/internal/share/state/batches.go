package state

import "slices"

// Status is the delivery state of a record, with the numbers of the protocol.
type Status int8

// The delivery states. Acquired is never stored. An Archiving record waits for its dead letter (KIP-1191).
const (
	Available Status = iota
	Acquired
	Acknowledged
	Archiving
	Archived
)

// Final reports whether nothing more happens to a record.
func (s Status) Final() bool { return s == Acknowledged || s == Archived }

// Batch is a range of offsets with one state. Last belongs to it.
type Batch struct {
	First, Last int64
	Status      Status
	Deliveries  int16
}

// Combine returns the state that batches in any order describe, from the offset start on: sorted, without
// overlaps, and as short as possible. Where batches overlap, the higher delivery count wins, and then the
// higher status (PersisterStateBatchCombiner).
func Combine(start int64, lists ...[]Batch) []Batch {
	all := slices.Concat(lists...)
	for i := range all {
		all[i].First = max(all[i].First, start)
	}
	return combine(slices.DeleteFunc(all, func(b Batch) bool { return b.Last < b.First }))
}

// combine is a merge sort that resolves overlaps. It overwrites its argument.
func combine(all []Batch) []Batch {
	if len(all) < 2 {
		return all
	}
	a, b := combine(all[:len(all)/2]), combine(all[len(all)/2:])
	out := make([]Batch, 0, len(a)+len(b))
	for len(a)+len(b) > 0 {
		if len(a) == 0 || len(b) > 0 && b[0].First < a[0].First {
			a, b = b, a
		}
		next := a[0]
		switch {
		case len(b) == 0:
		case b[0].First > next.First:
			next.Last = min(next.Last, b[0].First-1)
		default:
			if b[0].Deliveries > next.Deliveries || b[0].Deliveries == next.Deliveries && b[0].Status > next.Status {
				next = b[0]
			}
			next.Last = min(a[0].Last, b[0].Last)
			b = after(b, next.Last)
		}
		a, out = after(a, next.Last), Append(out, next)
	}
	return out
}

// after removes the offsets up to last from the first batch of a list.
func after(list []Batch, last int64) []Batch {
	if list[0].Last == last {
		return list[1:]
	}
	list[0].First = last + 1
	return list
}

// Append adds a batch to a list. It extends the last batch if b continues it.
func Append(list []Batch, b Batch) []Batch {
	if n := len(list) - 1; n >= 0 && list[n].Last+1 == b.First && list[n].Status == b.Status && list[n].Deliveries == b.Deliveries {
		list[n].Last = b.Last
		return list
	}
	return append(list, b)
}
