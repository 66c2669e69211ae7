package share

import (
	"cmp"
	"math"
	"slices"

	"trial/clock"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/plog"
)

// Limits say how many records a fetch acquires.
type Limits struct {
	MaxRecords int64
	// Strict is the record-limit mode (KIP-1206). Without it a fetch may exceed MaxRecords to complete a batch.
	Strict bool
	// BatchSize is the preferred size of a range of acquired records.
	BatchSize int64
}

// acquisition gives records of one read of the log to one member (SharePartition.acquire).
type acquisition struct {
	Limits
	w        *window
	settings *Settings
	member   string
	expires  clock.Instant
	batches  []plog.BatchPlace // not empty
	aborted  []plog.Aborted    // for read_committed

	room  int64 // records that may still be acquired
	taken []state.Batch
}

// run returns the acquired ranges. from is the result of window.next at which the log was read.
func (a *acquisition) run(from int64) []state.Batch {
	w, first, last := a.w, a.batches[0].First, a.batches[len(a.batches)-1].Last
	if from < first { // compaction has removed these records
		w.extend(first - 1)
		w.archive(from, first-1, state.Available)
	}
	if a.room = min(a.MaxRecords, a.settings.MaxLocks-(w.end-w.start)); a.room <= 0 {
		// A full window does not grow. The read may end before the window does (KAFKA-19808).
		a.room, last = a.MaxRecords, min(last, w.end-1)
	}
	for at := max(first, w.start); at <= last && a.room > 0; { // the start may be inside a batch (KAFKA-19954)
		if at == w.end {
			at = a.takeNew(at, last)
			continue
		}
		switch s := w.spans[w.index(at)]; {
		case s.Status != state.Available:
			at = s.Last + 1
		case s.unit.size == 0:
			at = a.takeNew(at, min(last, s.Last))
		default:
			at = a.takeAgain(at, min(last, s.unit.first+s.unit.size-1))
		}
	}
	return a.withoutAborted()
}

// lock acquires a range of records that have one delivery count.
func (a *acquisition) lock(first, last int64) state.Batch {
	got := state.Batch{First: first, Last: last, Status: state.Acquired}
	a.w.update(first, last, func(s *span) {
		s.Status, s.member, s.expires = state.Acquired, a.member, a.expires
		s.Deliveries++
		got.Deliveries = s.Deliveries
	})
	a.room -= size(got)
	return got
}

// takeNew makes one unit of offsets that have none, acquires it, and returns the offset after it. A unit ends
// with a batch of the log.
func (a *acquisition) takeNew(first, last int64) int64 {
	wanted := first + a.room - 1
	for _, b := range a.batches[a.batchAt(first):] {
		if !a.Strict && b.First-first >= max(a.BatchSize, 1) {
			last = min(last, b.First-1)
			break
		}
		if b.Last >= wanted {
			last = min(last, b.Last)
			break
		}
	}
	a.w.extend(last)
	a.w.update(first, last, func(s *span) { s.unit = unit{first, last - first + 1} })
	if a.Strict {
		last = min(last, wanted)
	}
	a.taken = append(a.taken, a.lock(first, last))
	return last + 1
}

// takeAgain acquires the available records in a part of a unit, and returns the offset after the part. From half
// of the delivery limit on, each attempt gets half as many records, and the last attempt gets one. So a record
// that crashes its consumers does not use up the attempts of its neighbours (KAFKA-17541).
func (a *acquisition) takeAgain(first, last int64) int64 {
	limit := a.settings.DeliveryLimit
	half := max(2, (limit+1)/2)
	suspect := a.w.find(first, last, func(s *span) bool { return s.Status == state.Available && s.Deliveries >= half }) != nil
	var got []state.Batch
	n, most, halved := int64(0), int64(math.MaxInt64), false
	if suspect && len(a.taken) > 0 {
		most = 0
	} else if a.Strict {
		most = a.room
	}
	for at := first; at <= last && n < most; {
		s := a.w.spans[a.w.index(at)]
		if s.Status == state.Available {
			if limit > 2 && s.Deliveries == limit-1 {
				most = 1
			} else if s.Deliveries >= half && !halved {
				halved = true
				if part := max(1, s.unit.size>>(s.Deliveries-half+1)); part > n { // Kafka ignores a limit that it has passed
					most = min(most, part)
				}
			}
			if count := min(min(s.Last, last)-at+1, most-n); count > 0 {
				got, n = state.Append(got, a.lock(at, at+count-1)), n+count
			}
		}
		at = s.Last + 1
	}
	if a.taken = append(a.taken, got...); suspect {
		for _, b := range got {
			a.w.update(b.First, b.Last, func(s *span) { s.singled = true })
		}
		a.room = 0
	}
	return last + 1
}

// batchAt returns the position of the first batch that ends at or after an offset, or of the last one.
func (a *acquisition) batchAt(offset int64) int {
	i, _ := slices.BinarySearchFunc(a.batches, offset, func(b plog.BatchPlace, o int64) int { return cmp.Compare(b.Last, o) })
	return min(i, len(a.batches)-1)
}

// withoutAborted archives the acquired records of aborted transactions, and returns the others. Markers stay
// acquired: consumers acknowledge them as gaps.
func (a *acquisition) withoutAborted() (kept []state.Batch) {
	if len(a.aborted) == 0 {
		return a.taken
	}
	for _, rest := range a.taken {
		for _, b := range a.batches[a.batchAt(rest.First):] {
			if b.First > rest.Last {
				break
			}
			contains := func(t plog.Aborted) bool { return t.Producer == b.Producer && t.First <= b.Last && b.Last < t.Last }
			if !slices.ContainsFunc(a.aborted, contains) {
				continue
			}
			if before := rest; before.First < b.First {
				before.Last = b.First - 1
				kept = append(kept, before)
			}
			a.w.archive(max(b.First, rest.First), min(b.Last, rest.Last), state.Acquired)
			rest.First = b.Last + 1
		}
		if rest.First <= rest.Last {
			kept = append(kept, rest)
		}
	}
	return kept
}
