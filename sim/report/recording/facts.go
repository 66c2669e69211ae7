package recording

import (
	"iter"
	"slices"
	"sort"

	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Fact is a fact of a broker.
type Fact struct {
	At      clock.Instant
	Node    int32
	Fact    engine.Fact
	New     bool               // it is the first report of a committed change of a partition or a broker, which every node reports
	Records []history.RecordID // in a batch that a leader appended, if their payloads have ids
}

// FactOf returns a fact that stays valid after the broker has emitted it.
func FactOf(at clock.Instant, node engine.NodeID, f engine.Fact) Fact {
	x := Fact{At: at, Node: int32(node), Fact: f}
	if a, ok := f.(view.Appended); ok {
		if a.AsLeader {
			x.Records = bytes.RecordIDs(a.Data)
		}
		a.Data = nil
		x.Fact = a
	}
	return x
}

// Facts are in the order in which they happened. A query narrows them down, and then asks for one type:
//
//	opened, at, _ := r.Facts.Until(crash).Of("orders-0").On(2).Last[view.LogOpened]()
type Facts []Fact

// Until returns the facts up to and including an instant.
func (l Facts) Until(at clock.Instant) Facts {
	return l[:sort.Search(len(l), func(i int) bool { return l[i].At > at })]
}

// Since returns the facts from an instant on.
func (l Facts) Since(at clock.Instant) Facts { return l[len(l.Until(at-1)):] }

// On returns the facts of one node.
func (l Facts) On(node int32) Facts {
	return xslices.Filter(l, func(x Fact) bool { return x.Node == node })
}

// Of returns the facts about the partitions with a name, such as orders-0.
func (l Facts) Of(partition string) Facts {
	topic, number := plan.SplitPartition(partition)
	return xslices.Filter(l, func(x Fact) bool {
		f, ok := x.Fact.(view.PartitionFact)
		return ok && f.About().Partition == number && f.About().Topic == topic
	})
}

// All returns the facts of a type that meet all conditions.
func (l Facts) All[F engine.Fact](conditions ...func(F) bool) iter.Seq2[Fact, F] {
	return matching(slices.All(l), conditions)
}

// Backward is All, with the latest fact first.
func (l Facts) Backward[F engine.Fact](conditions ...func(F) bool) iter.Seq2[Fact, F] {
	return matching(slices.Backward(l), conditions)
}

// First returns the first fact of All, with its time and node. The time is -1 if there is none.
func (l Facts) First[F engine.Fact](conditions ...func(F) bool) (F, clock.Instant, int32) {
	return first(l.All(conditions...))
}

// Last is First for the latest fact.
func (l Facts) Last[F engine.Fact](conditions ...func(F) bool) (F, clock.Instant, int32) {
	return first(l.Backward(conditions...))
}

func matching[F engine.Fact](facts iter.Seq2[int, Fact], conditions []func(F) bool) iter.Seq2[Fact, F] {
	return func(yield func(Fact, F) bool) {
		for _, x := range facts {
			f, ok := x.Fact.(F)
			for _, holds := range conditions {
				ok = ok && holds(f)
			}
			if ok && !yield(x, f) {
				return
			}
		}
	}
}

func first[F engine.Fact](facts iter.Seq2[Fact, F]) (none F, at clock.Instant, node int32) {
	for x, f := range facts {
		return f, x.At, x.Node
	}
	return none, -1, 0
}
