package checks

import (
	"math"
	"slices"

	"trial/checks/history"
)

// EraEnd is an allowed loss, which ends an era of a partition. From leader epoch Epoch on, committed
// records at and above Offset may be missing.
//
// Offset queries (L8) are compared only within an era. The following rules need every earlier record, so they no longer
// apply to the partition after the loss:
//
//   - the rules of transactions, V6 and L11
//   - W6 for the last stable offset, and W17 for removed records
//   - L3 for transactions in a compacted log, and L4 for resent batches
//   - G1, G2 and G5 where they need the log of the groups
type EraEnd struct {
	Part
	Epoch  int32
	Offset int64
	// FromSeq is a lower bound: the era ended after this history event.
	FromSeq int64
	// Ranges are the offsets whose loss is allowed, sorted; nil allows every loss at and above Offset.
	Ranges []Range
	// Case is the loss case in docs/reference/losses.md: "C1", "D" ...
	Case string
	// SameEpoch means that the leader has continued in its leader epoch with less data, as it can with ZooKeeper.
	SameEpoch bool
}

// Range is the offsets from From up to, but without, To.
type Range struct{ From, To int64 }

func (r Range) has(offset int64) bool { return r.From <= offset && offset < r.To }

// Covers reports whether the loss of offset o is allowed.
func (c *EraEnd) Covers(o int64) bool {
	return o >= c.Offset && covers(c.Ranges, o)
}

// covers reports whether an offset is in one of the ranges. nil stands for all offsets.
func covers(list []Range, offset int64) bool {
	return list == nil || slices.ContainsFunc(list, func(r Range) bool { return r.has(offset) })
}

// Withheld is Allowed.What for records of committed transactions that read_committed consumers never get.
const Withheld = "withheld although committed"

// Allowed counts outcomes that the configuration permits, for the summary of the run.
type Allowed struct {
	Case  string // loss case
	What  string // "lost", "duplicated", "reordered"
	Count int64
	Explanation
	// Bug is the number of the bug in Kafka's own client that caused the outcome, or "".
	Bug string
}

// Explanation says why an outcome is allowed.
type Explanation struct {
	// Sentence is the reason, with the configuration and one example.
	Sentence string
	// First is the record of this example, or 0 if the example names none.
	First history.RecordID
	// Reason and Place are the other parts of a Sentence that has an example.
	Reason, Place string
}

// Explained returns a reason with an example. Its place is a partition with an offset, and its record may be 0.
func Explained(reason string, first history.RecordID, place string) Explanation {
	e := Explanation{Reason: reason, First: first, Place: place}
	e.Sentence = e.Say().String()
	return e
}

// Say returns the sentence with its values.
func (e Explanation) Say() *Sentence {
	switch {
	case e.Place == "":
		return Words(e.Sentence)
	case e.First == 0:
		return Say("%v; first: %s", Words(e.Reason), e.Place)
	}
	return Say("%v; first: %v in %s", Words(e.Reason), e.First, e.Place)
}

// EndedFrom returns the lowest FromSeq of all era ends whose partition f accepts, or math.MaxInt64 if
// there is none.
func EndedFrom(ends []EraEnd, f func(Part) bool) int64 {
	first := int64(math.MaxInt64)
	for i := range ends {
		if f(ends[i].Part) {
			first = min(first, ends[i].FromSeq)
		}
	}
	return first
}
