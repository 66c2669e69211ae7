// Package marks says where a weakness of Kafka excuses a rule: missing markers (loss case T), restored records (S), and
// topics that are deleted and created again (R).
//
// # Ranges
//
// The comments of the kinds give their ranges, with these refinements:
//
//   - MissingMarker covers the whole partition for V5, V7 and W17. After a missing marker in __consumer_offsets, no
//     consumer has to reach the end of its partition until the marker arrives.
//   - UncertainOffsets runs from the group's previous commit to the commit whose marker is missing. For G3 it covers
//     the whole group.
//   - Restored runs to the end of the deleted records that reappeared. If they differ from the committed ones, an era
//     ends for the log, linearizability and share group rules in that partition.
//   - Deleted only lets a consumer move back under L6.
//   - Recreated runs to the highest offset that the group had reached when a member last reset its position, or last
//     used an assignment from the deleted topic.
//
// # Invariants
//
//   - a mark excuses only the rules of its row in the table, and only in its partition, group and range
//   - each excuse is counted
//
// Not here: the loss of committed records (checks.EraEnd), and damaged internal logs (checks.LogStates).
package marks

import (
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
)

// All stands for all offsets of a partition. Only the mark of a whole partition covers it.
const All = -1

// scope is a partition as a group reads it. With group 0 it is the partition itself, for all its readers. Without a
// partition it is the group itself.
type scope struct {
	group int32
	part  checks.Part
}

type mark struct {
	kind        Kind
	first, last int64
}

// Set has the marks of a run for one checker.
type Set struct {
	marks    map[scope][]mark
	topics   map[history.TopicID]checks.KnownTopic
	findings *checks.Findings
}

// Of returns the marks of partitions. Their excuses are counted in f.
func Of(a *checks.Allowances, f *checks.Findings) *Set {
	s := &Set{map[scope][]mark{}, a.Topics, f}
	for _, u := range a.Unmarked {
		if u.Ranges == nil {
			s.Add(MissingMarker, 0, u.Part, All, math.MaxInt64)
		}
		for _, r := range u.Ranges {
			s.Add(MissingMarker, 0, u.Part, r.From, r.To-1)
		}
	}
	for _, e := range a.Ends {
		if restores(e) { // the range may have had the markers of earlier records
			s.Add(Restored, 0, e.Part, 0, e.Ranges[len(e.Ranges)-1].To-1)
		}
	}
	return s
}

func restores(e checks.EraEnd) bool { return e.Case == checks.CaseRestoredRecords && len(e.Ranges) > 0 }

// Losses returns the ends of eras that are no marks.
func Losses(a *checks.Allowances) []checks.EraEnd {
	return slices.DeleteFunc(slices.Clone(a.Ends), restores)
}

// Add marks the offsets from first to last for a group, or with group 0 for all readers.
func (s *Set) Add(k Kind, group int32, p checks.Part, first, last int64) {
	list := s.marks[scope{group, p}]
	if n := len(list) - 1; n >= 0 && list[n].kind == k && list[n].first <= first && first-1 <= list[n].last {
		list[n].last = max(list[n].last, last) // this keeps the list short in a long history
		return
	}
	s.marks[scope{group, p}] = append(list, mark{k, first, last})
}

// Find returns the kind of a mark that would excuse a rule at an offset.
func (s *Set) Find(rule string, group int32, p checks.Part, offset int64) (Kind, bool) {
	for _, m := range s.marks[scope{group, p}] {
		if m.first <= offset && offset <= m.last && slices.Contains(table[m.kind].rules, rule) {
			return m.kind, true
		}
	}
	if group == 0 {
		return Deleted, slices.Contains(table[Deleted].rules, rule) && s.topics[p.Topic].Removed
	}
	return s.Find(rule, 0, p, offset)
}

// Excuse reports whether a mark excuses a rule at an offset, and counts that.
func (s *Set) Excuse(rule string, group int32, p checks.Part, offset int64) bool {
	k, found := s.Find(rule, group, p, offset)
	return found && k.Excuses(rule, s.findings)
}
